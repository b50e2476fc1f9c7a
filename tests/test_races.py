"""Scenarios whose outcome has depended on a race, each many times."""

import pytest
import test_diskless
import test_provisioning
import test_quorum

pytestmark = [pytest.mark.long, pytest.mark.parametrize("run", range(20))]


def test_race_of_a_forced_demotion(cluster, run):
    """The old Primary meets the new one or the third node first."""
    test_quorum.test_force_secondary(cluster, run % 3, (run + 1) % 3, "retry-connect", (), True)


def test_race_of_the_last_peer(cluster, run):
    """Writes are in flight as a diskless Primary loses its peers."""
    test_diskless.test_last_peer_is_lost_and_another_returns(cluster, run % 2 * 2, False)


def test_race_of_state_and_bitmap(cluster, run):
    """A crashed Primary becomes a sync target; the capture is checked for the order of its packets."""
    test_diskless.test_crashed_primary_returns_without_quorum_rules(cluster, (2, 1, 0) if run % 2 else (0, 1, 2))


def test_race_of_a_skipped_initial_sync(cluster, run):
    """The new UUID reaches a diskless node from two disks."""
    test_provisioning.test_clear_bitmap_with_a_diskless_node(cluster, *((0, 2) if run % 2 else (2, 0)))

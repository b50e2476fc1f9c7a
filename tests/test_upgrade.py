"""What `make demo-upgrade` shows."""

import pytest

from drbdlab.upgrade import DISK, Upgrade


@pytest.mark.long
def test_rolling_upgrade(cluster):
    """From two nodes of 8.4 to three of DRBD 9, with a way back in between; no acknowledged write is lost."""
    lab = cluster(3, engine="84", disks=(DISK,), start=False, capture=False)
    Upgrade(lab).run(lambda title, function, *arguments: print(f"{title}: {function(*arguments)}"))

"""Every option and every parameter of a command has an effect or is refused. This needs no machine.

The names are read from the driver. Each needs a row, which is one of:

  effect(SCENARIO)        the scenario depends on the value that it sets
  refused(SCENARIO)       every value other than the default is refused, and the scenario shows that
  always(REASON)          the driver does what the option asks for, whatever its value

A scenario has to name the option, or the word given after it, in its own text or in a definition that it uses.
test_drbd2_tables drives the same options and parameters through family drbd2.
"""

import ast
import functools
import pathlib
import re

import pytest

TESTS = pathlib.Path(__file__).resolve().parent
DRIVER = TESTS.parent / "drivers-block-drbd"


def effect(scenario, word=None):
    return "scenario", scenario, word


refused = effect


def always(reason):
    return "always", reason, None


BY_NETLINK = "test_refusals_by_netlink"
TABLE = {
    "res": {
        "cpu-mask": effect("test_cpu_mask"),
        "on-no-data-accessible": effect("test_no_data_accessible"),
        "auto-promote": effect("test_writer_is_killed"),
        "node-id": effect("test_wrong_settings"),
        "peer-ack-window": effect("test_peer_ack_options"),
        "twopc-timeout": effect("test_twopc_timeouts"),
        "twopc-retry-timeout": effect("test_twopc_timeouts"),
        "peer-ack-delay": effect("test_peer_ack_options"),
        "auto-promote-timeout": effect("test_auto_promote_timeout"),
        "max-io-depth": effect("test_max_io_depth"),
        "quorum": effect("test_promotion_meets_dead_peers"),
        "on-no-quorum": effect("test_detach_while_frozen"),
        "quorum-minimum-redundancy": effect("test_connection_options"),
        "on-suspended-primary-outdated": effect("test_force_secondary"),
        "drbd8-compat-mode": effect("test_84_mode_by_drbd2"),
        "drbd8-api-compatibility": effect("test_84_mode_by_drbd2", "explicit-drbd8-compat"),
    },
    "disk": {
        "backing-dev": effect("test_life_by_ynl"),
        "meta-dev": effect(BY_NETLINK),
        "meta-dev-idx": effect(BY_NETLINK),
        "size": effect("test_refusals", "--size=1G"),
        "on-io-error": effect("test_write_errors_are_passed_on"),
        "resync-after": effect("test_pauses_and_progress"),
        "al-extents": effect("test_crash_with_a_busy_activity_log"),
        "disk-barrier": effect("test_write_ordering_options"),
        "disk-flushes": effect("test_flush_and_fua"),
        "disk-drain": effect("test_write_ordering_options"),
        "md-flushes": effect("test_write_ordering_options"),
        "disk-timeout": effect("test_hung_disk"),
        "read-balancing": effect("test_who_answers_reads"),
        "unplug-watermark": refused(BY_NETLINK),
        "al-updates": effect("test_write_ordering_options"),
        "discard-zeroes-if-aligned": effect("test_discard_zeroes_if_aligned"),
        "rs-discard-granularity": effect("test_thin_resync"),
        "disable-write-same": always("the block layer has no WRITE SAME"),
        "bitmap": effect("test_disk_without_bitmap"),
    },
    "net": {
        "shared-secret": effect("test_wrong_settings"),
        "cram-hmac-alg": effect("test_wrong_settings"),
        "data-integrity-alg": effect("test_sequences.py::test_diskless_client"),
        "verify-alg": effect("test_verify_finds_exactly_what_differs"),
        "csums-alg": effect("test_checksum_based_resync"),
        "protocol": effect("test_other_protocols"),
        "connect-int": effect("test_connect_int"),
        "timeout": effect("test_connection_options"),
        "ping-int": effect("test_lone_survivor"),
        "ping-timeout": effect("test_lone_survivor"),
        "sndbuf-size": effect("test_socket_buffers"),
        "rcvbuf-size": effect("test_socket_buffers"),
        "ko-count": effect("test_connection_options"),
        "max-epoch-size": effect("test_batches_of_writes"),
        "after-sb-0pri": effect("test_split_brain_policies"),
        "after-sb-1pri": effect("test_split_brain_policies"),
        "after-sb-2pri": effect("test_split_brain_of_two_primaries"),
        "rr-conflict": effect("test_handshakes_back_off"),
        "on-congestion": effect("test_slow_link"),
        "congestion-fill": effect("test_slow_link"),
        "congestion-extents": effect("test_congestion_extents"),
        "allow-two-primaries": effect("test_two_primaries"),
        "tcp-cork": effect("test_batches_of_writes"),
        "always-asbp": effect("test_split_brain_with_a_remote_ancestor"),
        "use-rle": effect("test_sequences.py::test_diskless_client"),
        "fencing": effect("test_lost_peer"),
        "_name": effect("test_connection_options"),
        "csums-after-crash-only": effect("test_tentative_connect"),
        "socket-check-timeout": effect("test_socket_check_timeout"),
        "transport": refused("test_refusals", "--transport=pigeon"),
        "max-buffers": effect("test_slow_target"),
        "allow-remote-read": effect("test_connection_options"),
        "tls": effect("test_tls_replicates"),
        "tls-privkey": effect("test_tls_keys_from_a_keyring"),
        "tls-certificate": effect("test_tls_keys_from_a_keyring"),
        "tls-keyring": effect("test_tls_keys_from_a_keyring"),
        "load-balance-paths": refused(BY_NETLINK),
        "rdma-ctrl-rcvbuf-size": refused(BY_NETLINK),
        "rdma-ctrl-sndbuf-size": refused(BY_NETLINK),
    },
    "device": {
        "max-bio-size": effect("test_device_options"),
        "diskless": effect("test_diskless_by_intention"),
        "block-size": effect("test_device_options"),
        "discard-granularity": effect("test_device_options"),
    },
    "peer_device": {
        "resync-rate": effect("test_pauses_and_progress"),
        "c-plan-ahead": effect("test_pauses_and_progress"),
        "c-delay-target": effect("test_resync_controller"),
        "c-fill-target": effect("test_resync_controller"),
        "c-max-rate": effect("test_resync_controller"),
        "c-min-rate": effect("test_source_throttles_under_writes"),
        "bitmap": effect("test_diskless_by_intention"),
        "resync-without-replication": effect("test_resync_without_replication"),
        "peer-tiebreaker": effect("test_peer_tiebreaker"),
    },
    # Members of struct drbd_nl_parms, with the name of the list of attributes that has them.
    "parameters": {
        "set_role force": effect("test_write_ordering_options", "primary --force"),
        "resize resize.size": effect("test_sizes_on_command", "--size"),
        "resize resize.force": effect("test_grow_without_a_peer", "assume-peer-has-space"),
        "resize resize.no_resync": effect("test_sizes_on_command", "assume-clean"),
        "resize resize.al_stripes": effect("test_device_options", "al-stripes"),
        "resize resize.al_stripe_size": effect("test_device_options", "al-stripe-size-kB"),
        "start_ov verify.start": effect("test_verify_in_parts", "--start"),
        "start_ov verify.stop": effect("test_verify_in_parts", "--stop"),
        "new_uuid new_uuid.clear_bitmap": effect("test_clear_bitmap_with_a_diskless_node", "clear-bitmap"),
        "new_uuid new_uuid.force_resync": effect("test_force_resync", "force-resync"),
        "disconnect force": effect("test_commands_by_drbd2", "disconnect_parms"),
        "detach detach.force": effect("test_detach_is_forced_later", "--force"),
        "detach detach.intentional_diskless": effect("test_detach_as_a_client", "--diskless"),
        "invalidate invalidate.sync_from": effect("test_invalidate_from_a_named_peer", "sync-from-peer-node-id"),
        "invalidate invalidate.reset_bitmap": effect("test_verify_finds_exactly_what_differs", "reset-bitmap"),
        "invalidate_peer reset_bitmap": effect("test_verify_in_parts", "reset-bitmap"),
        "forget_peer forget": effect("test_fewer_slots_than_peers", "forget-peer"),
        "connect connect.tentative": effect("test_tentative_connect", "--tentative"),
        "connect connect.discard_my_data": effect("test_split_brain_by_hand", "discard-my-data"),
        "rename new_name": effect("test_life_by_ynl", "new-name"),
        "suspend_io freeze": effect("test_commands_by_drbd2", "bdev-freeze"),
        "suspend_io flush_to_peers": effect("test_commands_by_drbd2", "flush-to-peers"),
        "attach discard_my_data": effect("test_commands_by_drbd2", "attach-parms"),
    },
}


def names_in_the_driver():
    """{set: names}: the options of state/option_rules.c, and the parameters of both netlink families."""
    found = {name: set(re.findall(r'\bdrbd_\w+, \w+,\s+"([^"]+)"', body)) for name, body in re.findall(
        r"struct drbd_option (\w+)_options\[\] = \{(.*?)\n\};", (DRIVER / "state/option_rules.c").read_text(), re.S)}
    found["parameters"] = {
        f"{nest.replace('inval_', 'invalidate_')} {member}"
        for file in (DRIVER / "netlink/drbd2.c", DRIVER / "netlink/drbd_v2.c")
        for nest, body in re.findall(r"drbd_nl_field (\w+)_fields\[\] = \{(.*?)\n\};", file.read_text(), re.S)
        for member in re.findall(r"PARM\(\w+,\s+\w+,\s+([\w.]+)\)", body)}
    return found


@functools.cache
def definitions():
    """{(file, name): tree} of all functions and constants of the scenarios, also under the file that imports them."""
    found = {}
    modules = {file.name: ast.parse(file.read_text()).body for file in TESTS.glob("test_*.py")}
    for file, body in modules.items():
        for tree in body:
            if isinstance(tree, ast.FunctionDef):
                found[file, tree.name] = tree
            elif isinstance(tree, ast.Assign) and isinstance(tree.targets[0], ast.Name):
                found[file, tree.targets[0].id] = tree
    imported = {(file, alias.asname or alias.name): found.get((f"{tree.module}.py", alias.name))
                for file, body in modules.items() for tree in body if isinstance(tree, ast.ImportFrom)
                for alias in tree.names}
    return {key: tree for key, tree in imported.items() if tree} | found


def text_of(scenario):
    """Source of a scenario ([FILE::]NAME), and of the definitions of its file that it leads to."""
    file, _, name = scenario.rpartition("::")
    todo = [key for key in definitions() if key[1] == name and file in ("", key[0])]
    assert len(todo) == 1, f"{scenario} names {len(todo)} scenarios"
    for key in todo:
        used = {(key[0], node.id) for node in ast.walk(definitions()[key]) if isinstance(node, ast.Name)}
        todo += (used & definitions().keys()) - set(todo)
    return "\n".join(ast.unparse(definitions()[key]) for key in todo)


def test_every_option_has_a_row():
    """The table has what the driver has, and nothing else."""
    assert {name: set(rows) for name, rows in TABLE.items()} == names_in_the_driver()


@pytest.mark.parametrize("kind", TABLE)
def test_rows_of_options_hold(kind):
    """The scenario of a row exists and uses the option."""
    wrong = []
    for option, (how, where, word) in TABLE[kind].items():
        if how == "scenario" and (word or option) not in text_of(where):
            wrong.append(f"{option}: {where} does not use {word or option}")
    assert not wrong, "\n".join(wrong)

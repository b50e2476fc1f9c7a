"""Signals to a task that is in the driver."""

import pytest
from test_control_plane import bring_up, finish, skip_initial_sync
from test_data_plane import FAST
from test_open_close import python

OPEN = """
    import errno, os, signal, time
    end = time.monotonic() + 60
    def tick(*_):
        if time.monotonic() > end:
            os.write(1, b"still restarting")
            os._exit(0)
    signal.signal(signal.SIGALRM, tick)
    signal.setitimer(signal.ITIMER_REAL, 0.05, 0.05)
    try:
        os.close(os.open("/dev/drbd0", os.%s))
        print("opened")
    except OSError as error:
        print(errno.errorcode[error.errno])
    signal.setitimer(signal.ITIMER_REAL, 0)
"""


@pytest.mark.parametrize("case", ["slow-vote", "peer-primary", "reader"])
def test_open_with_a_periodic_signal(cluster, case):
    """An open ends although a timer fires more often than it takes."""
    lab, resource = bring_up(cluster, nodes=2, options={"auto-promote": "yes", "auto-promote-timeout": "5"}, disk=FAST)
    skip_initial_sync(lab, resource)
    if case != "slow-vote":
        resource.primary(lab[1])
    lab.shape(0, 1, delay_ms=75)
    result = python(lab[0], OPEN % ("O_RDONLY" if case == "reader" else "O_RDWR"))
    lab.shape(0, 1)
    assert result.strip() == {"slow-vote": "opened", "peer-primary": "EROFS", "reader": "EMEDIUMTYPE"}[case]
    finish(lab, resource)

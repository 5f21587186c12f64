"""What pyplay remembers between runs for one user: its directory, and names that sort by time."""

import os
import time
from collections.abc import Mapping


def state_directory(environ: Mapping[str, str]) -> str:
    """Return pyplay's state directory, whether or not it exists.

    A relative `XDG_STATE_HOME` is ignored. Source: XDG Base Directory Specification.
    """
    state = environ.get("XDG_STATE_HOME", "")
    if not state.startswith("/"):
        state = f"{environ.get('HOME') or os.path.expanduser('~')}/.local/state"  # noqa: PTH111  # never raises
    return f"{state}/pyplay"


def is_before(first: str, second: str) -> bool:
    """Whether the run with the `timed_name` `first` began before the run `second`. An empty name is the earliest."""
    return first < second


def timed_name(at: float | None = None) -> str:
    """Return a unique name for something that happens now, or `at` that time. Such names sort by time."""
    seconds, fraction = divmod(time.time() if at is None else at, 1)
    moment = time.strftime("%Y%m%d-%H%M%S", time.gmtime(seconds))
    return f"{moment}-{int(fraction * 0x1000):03x}{os.urandom(2).hex()}"

"""Who runs pyplay."""

import getpass
import os


def user_name() -> str:
    """Return the user's name, or the number of a user who has none, as in some containers."""
    try:
        return getpass.getuser()
    except KeyError, OSError:
        return str(os.getuid())


def who_am_i() -> str:
    """Return `user@machine`."""
    return f"{user_name()}@{os.uname().nodename}"

"""A controlling terminal for a module, as `ssh -tt` gives one under Ansible. `sudo` needs it with `requiretty`.

Nobody types there: a program that reads the terminal gets end-of-file instead of waiting, and its output is dropped.
"""

import os

_owned = []  # the terminal of this process, and its process id


def open_pair() -> object:
    """Return the master and the slave of a new terminal, or None if the host has none to give."""
    try:
        import fcntl  # noqa: F401, PLC0415  # loaded here once, and not in each child
        import termios  # noqa: PLC0415

        master, slave = os.openpty()
    except (ImportError, OSError):
        return None
    modes = termios.tcgetattr(slave)
    modes[3] &= ~termios.ICANON
    modes[6][termios.VMIN] = modes[6][termios.VTIME] = 0
    termios.tcsetattr(slave, termios.TCSANOW, modes)
    return master, slave


def take(slave: int) -> None:
    """Make `slave` the controlling terminal of this process, which has just started a session."""
    import fcntl  # noqa: PLC0415
    import termios  # noqa: PLC0415

    try:
        fcntl.ioctl(slave, termios.TIOCSCTTY, 0)
    except OSError:
        return
    _owned[:] = slave, os.getpid()


def is_owned() -> bool:
    """Whether this process has taken a terminal."""
    return _owned[1:] == [os.getpid()]


def release() -> None:
    """Keep the exit of this process from ending the servers that the module has started in the background.

    When the leader of a session exits, the terminal's foreground group gets SIGHUP. So an empty group takes its place.
    """
    if not is_owned():
        return
    try:
        pid = os.fork()
        if not pid:
            os._exit(0)
        os.setpgid(pid, pid)
        os.tcsetpgrp(_owned[0], pid)
        os.waitpid(pid, 0)
    except OSError:
        return

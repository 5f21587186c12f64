"""Read small system files, such as those in /proc and /sys."""

import fcntl
import os

from pyplay.remote.module_utils.usage import usage


def get_file_content(path, default=None, strip=True):
    """Return a file's text, or `default` if it is empty or cannot be read."""
    if not os.path.exists(path) or not os.access(path, os.R_OK):
        return default
    try:
        with open(path, encoding="utf-8", errors="surrogateescape") as stream:
            flags = fcntl.fcntl(stream.fileno(), fcntl.F_GETFL)
            fcntl.fcntl(stream.fileno(), fcntl.F_SETFL, flags | os.O_NONBLOCK)  # some files in /sys block forever
            text = stream.read()
    except OSError:
        return default
    return (text.strip() if strip else text) or default


def get_file_lines(path, strip=True, line_sep=None):
    """Return a file's lines, or [] if it cannot be read."""
    text = get_file_content(path, strip=strip)
    if not text:
        return []
    if line_sep is None:
        return text.splitlines()
    return text.rstrip(line_sep).split(line_sep) if len(line_sep) == 1 else text.split(line_sep)


def get_mount_size(mountpoint):
    """Return the total and free space of a mount point, or {} if it cannot be queried."""
    return usage(mountpoint)

"""Inode flags of Linux file systems (as in lsattr and chattr), by ioctl. Source: ioctl_iflags(2)."""

import fcntl
import os
import stat
import struct

# in the order in which lsattr prints them
LETTERS = (
    ("s", 0x00000001, "securedeletion"),
    ("u", 0x00000002, "undelete"),
    ("S", 0x00000008, "sync"),
    ("D", 0x00010000, "dirsync"),
    ("i", 0x00000010, "immutable"),
    ("a", 0x00000020, "append"),
    ("d", 0x00000040, "nodump"),
    ("A", 0x00000080, "noatime"),
    ("c", 0x00000004, "compressed"),
    ("E", 0x00000800, "encrypted"),
    ("j", 0x00004000, "journalled"),
    ("I", 0x00001000, "indexed"),
    ("t", 0x00008000, "notailmerging"),
    ("T", 0x00020000, "topdir"),
    ("e", 0x00080000, "extents"),
    ("C", 0x00800000, "nocow"),
    ("x", 0x02000000, "dax"),
    ("F", 0x40000000, "casefolded"),
    ("N", 0x10000000, "inline"),
    ("P", 0x20000000, "project"),
    ("V", 0x00100000, "verity"),
)
_BIT = {letter: bit for letter, bit, _ in LETTERS}
OF_THE_FILE_SYSTEM = sum(_BIT[letter] for letter in "eINEV")
"""The flags that say how a file is stored. chattr cannot clear them, and a copy does not inherit them."""


def _ioctl_number(read: bool, kind: str, index: int) -> int:
    """Return the request number that the C macro `_IOR` computes for a long, or `_IOW` if `read` is false."""
    # These architectures encode the direction of an ioctl differently. Source: asm/ioctl.h.
    unusual_bits = os.uname().machine.startswith(("ppc", "mips", "sparc", "alpha"))
    direction = (2 if read else 4) << 29 if unusual_bits else (2 if read else 1) << 30
    return direction | (struct.calcsize("l") << 16) | (ord(kind) << 8) | index


def _open(path: str) -> object:
    """Open a regular file or directory and return the file descriptor. Returns None if it can have no flags.

    Symlinks are not followed, except for the paths below /proc that `files.descriptor_path` returns.
    """
    if os.uname().sysname != "Linux":  # the same ioctl numbers mean other things elsewhere
        return None
    is_descriptor_path = path.startswith("/proc/self/fd/")
    try:
        mode = os.stat(path, follow_symlinks=is_descriptor_path).st_mode
        if not (stat.S_ISREG(mode) or stat.S_ISDIR(mode)):
            return None
        return os.open(path, os.O_RDONLY | os.O_NONBLOCK | (0 if is_descriptor_path else os.O_NOFOLLOW))
    except OSError:
        return None


def _get(path: str, number: int) -> object:
    fd = _open(path)
    if fd is None:
        return None
    try:
        answer = fcntl.ioctl(fd, number, struct.pack("L", 0))
    except OSError:
        return None
    finally:
        os.close(fd)
    return struct.unpack("I", answer[:4])[0]


def read_flags(path: str) -> object:
    """Return the flags of a file as a number, or None if the file system has none."""
    return _get(path, _ioctl_number(True, "f", 1))


def read_version(path: str) -> object:
    """Return the generation of a file's inode, or None if the file system has none."""
    return _get(path, _ioctl_number(True, "v", 1))


def letters(flags: int) -> str:
    """Return flags as letters, as lsattr prints them."""
    return "".join(letter for letter, bit, _ in LETTERS if flags & bit)


def names(flags: int) -> list:
    """Return the names of the flags, such as `immutable`."""
    return [name for _, bit, name in LETTERS if flags & bit]


def wanted_flags(text: str, current: int) -> int:
    """Apply a chattr expression such as `+i`, `-a` or `=Ai` to the flags in `current`, and return the new flags.

    Letters without an operator mean `=`. Raises ValueError for an unknown letter.
    """
    operator = text[0] if text[:1] in ("+", "-", "=") else "="
    bits = 0
    for letter in text.lstrip("+-="):
        if letter not in _BIT:
            raise ValueError("%r in %r is not a file attribute" % (letter, text))
        bits |= _BIT[letter]
    if operator == "+":
        return current | bits
    if operator == "-":
        return current & ~bits
    return (current & OF_THE_FILE_SYSTEM) | bits


def write_flags(path: str, value: int) -> None:
    """Set the flags of a file. Raises OSError if the file system has no flags, or if permission is denied."""
    fd = _open(path)
    if fd is None:
        raise OSError(95, "%s does not support file attributes" % path)
    try:
        fcntl.ioctl(fd, _ioctl_number(False, "f", 2), struct.pack("L", value))
    finally:
        os.close(fd)

"""Carry extended attributes, among them ACLs, from one file to another."""

import errno
import os

from pyplay.remote.module_utils import labels

CAPABILITY = "security.capability"
_ACL = "system.posix_acl_access"
_DEFAULT_ACL = "system.posix_acl_default"
_OF_THE_CONTENT = ("security.ima", "security.evm")  # signatures, which would be wrong on another file


def _names(path: "str | int") -> "list[str]":
    try:
        return os.listxattr(path)
    except (AttributeError, OSError):  # Python offers extended attributes only on Linux
        return []


def read_xattrs(source: "str | int", label: bool = False) -> dict:
    """Return the extended attributes of a path or an open file, but its SELinux label only with `label`."""
    values = {}
    for name in _names(source):
        if name not in _OF_THE_CONTENT and (label or name != labels.XATTR):
            try:
                values[name] = os.getxattr(source, name)
            except OSError:
                continue
    return values


def drop_inherited_acls(path: "str | int") -> None:
    """Remove the ACLs that a new file has got from its directory, since it stands for a file that has its own."""
    for name in _names(path):
        if name.startswith("system.posix_acl"):
            os.removexattr(path, name)


def has_acl(path: "str | int") -> bool:
    """Whether a path or an open file has an ACL."""
    return _ACL in _names(path)


def inherited_mode(directory: str) -> int:
    """Return the mode that the default ACL of `directory` gives a new file, in place of the umask. Raises OSError."""
    acl = os.getxattr(directory, _DEFAULT_ACL)
    bits = {acl[start]: acl[start + 2] for start in range(4, len(acl), 8)}  # by tag; see `_acl_with_mode`
    return (bits[1] << 6 | bits.get(0x10, bits[4]) << 3 | bits[0x20]) & 0o666


def arrives_without_acl(directory: str, target_fd: int) -> bool:
    """Whether a file that is made in `directory`, and then moved to the open directory `target_fd`, has no ACL.

    It has one if `directory` has a default ACL, or if the move is a copy to another mount.
    """
    missing = os.urandom(12).hex()
    try:  # Linux compares the mounts before it looks for the file
        os.rename(os.path.join(directory, missing), missing, dst_dir_fd=target_fd)
    except OSError as error:
        if error.errno == errno.EXDEV:
            return False
    return _DEFAULT_ACL not in _names(directory)


def write_xattrs(target: "str | int", values: dict, mode: int) -> None:
    """Set extended attributes, skipping any that cannot be set.

    The ACL is adjusted to `mode` first, as chmod would do. That way it never grants more than `mode`, even briefly.
    """
    for name, value in values.items():
        try:
            os.setxattr(target, name, _acl_with_mode(value, mode) if name == _ACL else value)
        except OSError:
            continue


def _acl_with_mode(acl: bytes, mode: int) -> bytes:
    """Return an ACL, in the kernel's binary format, with its owner, group and other entries set from `mode`.

    Source: acl(5), the correspondence between ACL entries and file permission bits; linux/posix_acl_xattr.h.
    """
    entries = [acl[start : start + 8] for start in range(4, len(acl), 8)]
    tags = [int.from_bytes(entry[:2], "little") for entry in entries]
    bits = {1: mode >> 6 & 7, 0x10 if 0x10 in tags else 4: mode >> 3 & 7, 0x20: mode & 7}  # owner, mask or group, other
    return acl[:4] + b"".join(
        entry[:2] + bits[tag].to_bytes(2, "little") + entry[4:] if tag in bits else entry
        for tag, entry in zip(tags, entries)
    )

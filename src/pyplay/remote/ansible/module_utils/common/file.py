"""Constants and helpers for file permissions and chattr flags."""

import os
import re
import stat

FILE_ATTRIBUTES = {
    "A": "noatime",
    "a": "append",
    "c": "compressed",
    "C": "nocow",
    "d": "nodump",
    "D": "dirsync",
    "e": "extents",
    "E": "encrypted",
    "h": "blocksize",
    "i": "immutable",
    "I": "indexed",
    "j": "journalled",
    "N": "inline",
    "s": "zero",
    "S": "synchronous",
    "t": "notail",
    "T": "blockroot",
    "u": "undelete",
    "X": "compressedraw",
    "Z": "compresseddirty",
}
USERS_RE = re.compile(r"[^ugo]")
PERMS_RE = re.compile(r"[^rwxXstugo]")
MODE_OPERATOR_RE = re.compile(r"[+=-]")
S_IRANY = 0o0444
S_IWANY = 0o0222
S_IXANY = S_IRANU = 0o0111
S_IRWU_RWG_RWO = 0o0666
S_IRWU_RG_RO = 0o0644
S_IRWXU_RXG_RXO = 0o0755
_PERM_BITS = 0o7777
_DEFAULT_PERM = 0o0666
_EXEC_PERM_BITS = 0o0111


def is_executable(path):
    """Whether any of the file's execute bits is set. Raises OSError."""
    return bool((stat.S_IXUSR | stat.S_IXGRP | stat.S_IXOTH) & os.stat(path)[stat.ST_MODE])


def format_attributes(attributes):
    """Convert lsattr's flag letters to their names: `"ai"` becomes `["append", "immutable"]`."""
    return [FILE_ATTRIBUTES[letter] for letter in attributes if letter in FILE_ATTRIBUTES]


def get_flags_from_attributes(attributes):
    """Convert flag names to lsattr's letters: `["append", "immutable"]` becomes `"ai"`."""
    return "".join(letter for letter, word in FILE_ATTRIBUTES.items() if word in attributes)


def get_file_arg_spec():
    """Return the argument spec for owner, group, SELinux context and attributes."""
    names = ("owner", "group", "seuser", "serole", "setype", "selevel", "attributes")
    return {name: {"type": "str"} for name in names}


class LockTimeout(Exception):
    """A lock could not be acquired in time."""

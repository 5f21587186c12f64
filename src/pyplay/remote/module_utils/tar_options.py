"""Work out how a user's extra GNU tar options affect where files are written."""

import os
import re

from pyplay.remote.module_utils import quoted

LIST_OPTIONS = ("--verbose", "--block-number", "--numeric-owner", "--show-transformed-names", "--quoting-style=c")
"""Options that make `tar -t` print the format that `parse_listing` reads."""

_DIRECTORY = re.compile(r"(?:-C|--dir[a-z]*=?)(.*)", re.DOTALL)
_IN_PLACE = re.compile(r"-[a-z]*[CPGg]|--(dir|ab|listed|inc|to-c|ba|su|recursive)")
"""Matches the options that rule out a staging directory, in their shortest abbreviations.

They are --directory, --absolute-names, --listed-incremental, --incremental, --to-command, --backup, --suffix and
--recursive-unlink.
"""


def split_directory(words: list) -> tuple:
    """Return the directory that the options make tar change to, or "" if there is none, and the remaining options.

    If there are several `-C`, they all stay in the options, because each applies only to the member names after it.
    """
    directories, others = [], []
    remaining = iter(words)
    for word in remaining:
        match = _DIRECTORY.match(word)
        if match:
            directories.append(match.group(1) or next(remaining, ""))
        elif word.startswith("--one-top-level=/"):
            parent, name = os.path.split(word.partition("=")[2].rstrip("/"))
            directories.append(parent)
            others.append("--one-top-level=" + name)
        else:
            others.append(word)
    return (directories[0], others) if len(directories) == 1 and directories[0] else ("", words)


def works_in_place(words: list) -> bool:
    """Whether the options make tar touch files other than the archive's members, so that `staging` cannot be used."""
    return any(_IN_PLACE.match(word) for word in words)


def parse_listing(output: bytes) -> list:
    """Return (offset in the archive, name, link target or None) of each member in the output of `tar -t` with LIST."""
    members = []
    for line in output.split(b"\n"):
        block = re.match(rb"block (\d+): ", line)
        names = quoted.names_in(line)
        if block and names:
            members.append((int(block.group(1)) * 512, names[0], names[1] if len(names) > 1 else None))
    return members

"""Work out how a user's extra GNU tar options affect where files are written."""

import os
import re

from pyplay.remote.module_utils import quoted

LIST_OPTIONS = ("--verbose", "--block-number", "--numeric-owner", "--show-transformed-names", "--quoting-style=c")
"""Options that make `tar -t` print the format that `parse_listing` reads."""

_DIRECTORY = re.compile(r"(?:-C|--dir[a-z]*=?)(.*)", re.DOTALL)
_STAGED = re.compile(
    r"[^-]|-[ijJkmopSvz]+$|--(anchored|bzip2|delay-dir|exclude|group|gunzip|gzip|ignore-|keep-|mode|no-|numeric-owner"
    r"|one-top-level|owner|preserve-perm|same-|show-|skip-old|sparse|strip|touch|transform|ungzip|verbose|warning"
    r"|wildcards|xform|xz|zstd)"
)
"""Matches values, and the options with which tar does the same in a staging directory as in the destination."""


def split_directory(options: list) -> tuple:
    """Split tar's options into the directory that they make tar change to, and the remaining options.

    The directory is "" if there is none. It is also "" if `-C` occurs several times. In that case all options are kept,
    because each `-C` applies only to the file names after it.
    """
    directories, others = [], []
    remaining = iter(options)
    for option in remaining:
        match = _DIRECTORY.match(option)
        if match:
            directories.append(match.group(1) or next(remaining, ""))
        elif option.startswith("--one-top-level=/"):
            parent, name = os.path.split(option.partition("=")[2].rstrip("/"))
            directories.append(parent)
            others.append("--one-top-level=" + name)
        else:
            others.append(option)
    return (directories[0], others) if len(directories) == 1 and directories[0] else ("", options)


def stripped_components(options: list) -> int:
    """Return the number of leading directories that --strip-components removes from each name."""
    counts = re.findall(r"(?:^| )--strip[a-z-]*[= ](\d+)", " ".join(options))
    return int(counts[-1]) if counts else 0


def works_in_place(options: list) -> bool:
    """Whether an option may depend on the files in the destination, as --overwrite does, which rules out `staging`."""
    return not all(_STAGED.match(option) for option in options if option)


def keeps_directory_links(options: list) -> bool:
    """Whether tar leaves a link to a directory where the archive has a directory."""
    return any(re.match(r"--(keep-d|deref|skip-old)|-h$", option) for option in options)


def parse_listing(output: bytes) -> list:
    """Parse the output of `tar -t` with LIST_OPTIONS.

    Returns (offset in the archive, name, link target or None) for each file in the archive.
    """
    members = []
    for line in output.split(b"\n"):
        block = re.match(rb"block (\d+): ", line)
        names = quoted.names_in(line)
        if block and names:
            members.append((int(block.group(1)) * 512, names[0], names[1] if len(names) > 1 else None))
    return members

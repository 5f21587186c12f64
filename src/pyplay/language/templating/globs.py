"""Find the files on the controller that match a shell pattern, which a host may have chosen.

Unlike `glob.glob`, this has a limit, and it reads through `base.source.inputs`, so that plans record what it reads.
"""

# ruff: noqa: PTH118  # paths stay as users wrote them

import errno
import fnmatch
import os
from contextlib import suppress

from pyplay.base.blocking import require_thread
from pyplay.base.source import inputs, read_log

MAX_NAMES = 500_000
"""How many names one pattern may be compared with. With `/*/../*/..` and so on, their number grows exponentially."""
_MANY_NAMES = 5_000  # more than this take too long for the event loop
_MAX_PATH_LENGTH = 4096


def matching_files(pattern: str, limit: int = MAX_NAMES) -> list[str]:
    """Return the files, not directories, that match `pattern`, sorted. Raises OSError after `limit` names."""
    if len(pattern) > _MAX_PATH_LENGTH:
        return []
    inputs.read_ahead("glob", pattern)
    top, parts = pattern, list[str]()
    while _has_wildcard(top):
        top, part = os.path.split(top)
        parts.append(part)
    paths, count = [top], 0
    for part in reversed(parts):
        directories, paths, is_pattern = paths, list[str](), _has_wildcard(part)
        for directory in directories:
            names = _names_in(directory) if is_pattern else [part]
            count += 1 + len(names)
            if count > limit:
                raise OSError(errno.E2BIG, f"the pattern has to be compared with more than {limit} names")
            if count > _MANY_NAMES:
                require_thread()
            if is_pattern:
                names = [name for name in fnmatch.filter(names, part) if name[0] != "." or part[0] == "."]
            paths += [os.path.join(directory, name) for name in names]
    files = sorted(filter(inputs.is_file, paths))
    read_log.note(read_log.FILES, pattern, pattern if files else "")
    return files


def _names_in(directory: str) -> list[str]:
    with suppress(OSError):
        return inputs.listdir(directory or ".")
    return []


def _has_wildcard(pattern: str) -> bool:
    return any(character in pattern for character in "*?[")

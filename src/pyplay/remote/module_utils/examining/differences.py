"""Tell a drift check which files a call would change, and what state they are in."""

import os

from pyplay.remote.module_utils import files
from pyplay.remote.module_utils.resources.path import observe
from pyplay.remote.module_utils.resources.survey import Survey, digest

_MAX_ROWS = 5000


def describe(survey: Survey, targets: list, has_failed: bool) -> list:
    """Return [path, aspect, present attributes] for each of the `Survey.differences`. One row sums up the excess."""
    differences = sorted(set(survey.differences(targets)), key=lambda pair: (pair[1] != "content", pair))
    rows = [[os.path.normpath(path), aspect, _state(path, aspect)] for path, aspect in differences]
    rows, excess = rows[:_MAX_ROWS], rows[_MAX_ROWS:]
    if excess:
        rows.append([os.path.commonpath([row[0] for row in excess]), "files", _summary(excess)])
    for target in targets[-1:] if has_failed and rows else ():  # such a call reports nothing, not even a commit
        rows.append([target.identity.partition("#")[0], "files", _summary(target.before)])
    return rows


def _summary(value: object) -> dict:
    return {"content": digest(ascii(value))}


def _state(top: str, aspect: str) -> object:
    if aspect != "files":
        return observe(top, content=aspect == "content")
    paths = [os.path.normpath(top)]
    for directory, subdirectories, names in os.walk(top) if top.endswith("/") else ():
        paths += [os.path.join(directory, name) for name in subdirectories + names]
    return _summary([(path, getattr(files.lstat(path), "st_ctime_ns", None)) for path in sorted(paths)])

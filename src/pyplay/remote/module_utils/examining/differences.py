"""Tell a drift check which files a call would change, and what state they are in."""

import os

from pyplay.remote.module_utils import files
from pyplay.remote.module_utils.resources.path import observe
from pyplay.remote.module_utils.resources.survey import Survey, digest


def describe(survey: Survey, targets: list) -> list:
    """Return [path, aspect, present attributes] for each of the `Survey.differences`."""
    differences = sorted(set(survey.differences(targets)))
    return [[os.path.normpath(path), aspect, _state(path, aspect)] for path, aspect in differences]


def _state(top: str, aspect: str) -> object:
    if aspect != "files":
        return observe(top, content=aspect == "content")
    paths = [os.path.normpath(top)]
    for directory, subdirectories, names in os.walk(top) if top.endswith("/") else ():
        paths += [os.path.join(directory, name) for name in subdirectories + names]
    times = [(path, getattr(files.lstat(path), "st_ctime_ns", None)) for path in sorted(paths)]
    return {"content": digest(ascii(times))}

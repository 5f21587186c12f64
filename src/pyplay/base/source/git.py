"""Ask git about the files of a checkout on the controller."""

# ruff: noqa: PTH100, PTH114, PTH118, PTH120  # a tree has many files, and `Path` is slow

from __future__ import annotations

import os
import subprocess
from collections import defaultdict
from functools import cache
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from collections.abc import Collection, Iterable

_SET_FOR_HOOKS = ("GIT_DIR", "GIT_INDEX_FILE", "GIT_WORK_TREE")  # they may name another repository


def git_output(directory: str, *arguments: str, stdin: bytes = b"", codes: Collection[int] = (0,)) -> bytes | None:
    """Return what git prints in `directory`, or None if it is missing or its exit code is not among `codes`."""
    environ = {name: value for name, value in os.environ.items() if name not in _SET_FOR_HOOKS} | {"GIT_FLUSH": "0"}
    command = ["git", "--no-optional-locks", "-C", directory, *arguments]
    try:
        done = subprocess.run(command, env=environ, input=stdin, capture_output=True, check=False)
    except OSError, ValueError:
        return None
    return done.stdout if done.returncode in codes else None


def ignored_files(paths: Iterable[str], project: str) -> set[str]:
    """Return those of `paths` that git ignores. No plan, revision or playset stores one unless a run has read it.

    A file also counts if a link on the way to it is ignored, or if it is in a clone that the repository of the
    directory `project` ignores. Where git cannot read a repository, all its files count.
    """

    @cache
    def top_of(directory: str) -> str:
        if os.path.lexists(os.path.join(directory, ".git")):
            return os.path.join(directory, "")
        return "" if directory == "/" else top_of(os.path.dirname(directory))

    @cache
    def real_names(path: str) -> tuple[str, ...]:
        """Return the real path, followed by the links that lead to it."""
        parent, name = os.path.split(path)
        if not name:
            return (path,)
        directory, *links = real_names(parent)
        own = os.path.join(directory, name)
        return (os.path.realpath(own), own, *links) if os.path.islink(own) else (own, *links)

    own_top = top_of(os.path.realpath(project))
    names = {path: real_names(os.path.abspath(path)) for path in paths}
    by_top: defaultdict[str, set[str]] = defaultdict(set)
    for name in set[str]().union(*names.values()):
        for top in {top_of(os.path.dirname(name)), own_top}:
            if top and name.startswith(top):
                by_top[top].add(name.removeprefix(top))
    ignored = {top + name for top, inside in by_top.items() for name in _ignored_in(top, inside)}
    return {path for path, own in names.items() if not ignored.isdisjoint(own)}


def _ignored_in(top: str, names: set[str]) -> set[str]:
    # With the index, `check-ignore` takes quadratic time. The prefix keeps a name from being read as a pathspec.
    listed = b"".join(os.fsencode(f"./{name}\0") for name in names)
    matching = git_output(top, "check-ignore", "--no-index", "--stdin", "-z", stdin=listed, codes=(0, 1))
    tracked = matching and git_output(top, "ls-files", "-z")
    if matching is None or tracked is None:
        return names
    ignored = {name.removeprefix("./") for name in os.fsdecode(matching).split("\0") if name}
    return ignored.difference(os.fsdecode(tracked).split("\0"))

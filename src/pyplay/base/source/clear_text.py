"""Know the text that a reviewer can read in the project: its playbooks, roles, templates and variables.

Only the usual source directories count, because a project's directory may also hold what its tasks have written. The
files are read from disk, and not through `inputs`: they decide what is shown, so a plan must not store them.
"""

# ruff: noqa: PTH113, PTH118, PTH123, PTH202, PTH208  # a tree has many files, and `Path` is slow

import os
import re
from collections.abc import Callable, Iterable, Iterator
from contextlib import suppress
from functools import cached_property
from itertools import islice

from pyplay.base.source import inputs
lazy from pyplay.base.source.git import ignored_files

_FOLDERS = frozenset({
    "tasks", "handlers", "defaults", "vars", "group_vars", "host_vars", "templates", "files", "roles", "playbooks",
})  # fmt: skip
_SUFFIXES = (".yml", ".yaml", ".j2")
_MAX_FILES = 20_000
_MAX_FILE_SIZE = 256 << 10
_MAX_TOTAL_SIZE = 16 << 20
_WORD = re.compile(r"[^\W_]+")
_ESCAPE = re.compile(r"""\\[nt"\\]""")
_UNESCAPED = {r"\n": "\n", r"\t": "\t", r"\"": '"', "\\\\": "\\"}


class ClearText:
    """The sources of a project, which are read on first use. `text in clear_text` says whether one has that text.

    `locations` returns the project's directories, starting with its main one, and any single files. `excluded` are
    files that do not count. Neither do those that git ignores.
    """

    def __init__(self, locations: Callable[[], Iterable[str]], excluded: Iterable[str] = ()) -> None:
        self._locations = locations
        self._excluded = set(map(inputs.abspath, excluded))
        self._answers: dict[str, bool] = {}

    def __contains__(self, text: str) -> bool:
        if text not in self._answers:
            is_possible = self._words.issuperset(_WORD.findall(text)) and text in self._text
            # It must not be a part of a longer word, such as a ciphertext.
            pattern = rf"{re.escape(text)}(?<![^\W_].{{{len(text)}}})(?![^\W_])" if _WORD.search(text) else ""
            self._answers[text] = is_possible and re.search(pattern, self._text, re.DOTALL) is not None
        return self._answers[text]

    def unreadable_files(self) -> dict[str, bytes]:
        """Return the content of the sources that a reviewer cannot read in full: the ignored and the encrypted ones."""
        return {path: data for path, data in self._files.items() if path in self._ignored or b"$ANSIBLE_VAULT;" in data}

    @cached_property
    def _files(self) -> dict[str, bytes]:
        paths = (path for location in dict.fromkeys(self._locations()) for path in _sources(inputs.abspath(location)))
        files: dict[str, bytes] = {}
        room = _MAX_TOTAL_SIZE
        for path in dict.fromkeys(islice(paths, _MAX_FILES)):
            if room > 0 and (data := _content(path)):
                files[path] = data
                room -= len(data)
        return files

    @cached_property
    def _ignored(self) -> set[str]:
        return self._excluded | ignored_files(self._files, next(iter(self._locations()), "."))

    @cached_property
    def _text(self) -> str:
        contents = (data for path, data in self._files.items() if path not in self._ignored and b"\0" not in data)
        text = b"\n".join(contents).decode("utf-8", "replace")
        return _ESCAPE.sub(lambda escape: _UNESCAPED[escape[0]], text)  # as in a quoted string of YAML

    @cached_property
    def _words(self) -> frozenset[str]:
        return frozenset(_WORD.findall(self._text))


def _content(path: str) -> bytes:
    """Return the content of a file, or nothing if it is large or unreadable. A rollback has that of its revision."""
    if (recorded := inputs.view().recorded_content(path)) is not None:
        return recorded
    with suppress(OSError, ValueError):
        if os.path.isfile(path) and os.path.getsize(path) <= _MAX_FILE_SIZE:
            with open(path, "rb") as file:
                return file.read(_MAX_FILE_SIZE)
    return b""


def _sources(location: str) -> Iterator[str]:
    """Yield the source files in the directory `location`, or `location` itself if it is no directory."""
    try:
        names = sorted(os.listdir(location))
    except OSError, ValueError:
        yield location
        return
    yield from (os.path.join(location, name) for name in names if name.endswith(_SUFFIXES))
    for folder in sorted(_FOLDERS.intersection(names)):
        for directory, subdirectories, files in os.walk(os.path.join(location, folder)):
            subdirectories[:] = sorted(name for name in subdirectories if not name.startswith("."))
            yield from (os.path.join(directory, name) for name in sorted(files))

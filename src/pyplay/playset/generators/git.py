"""The generator `git`: the directories of a repository, or the contents of its files."""

import os
from collections.abc import Iterator, Mapping, Sequence
from fnmatch import fnmatchcase
from typing import Any

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.lfs import is_pointer
from pyplay.base.source.decoding import decode
from pyplay.base.source.shapes import is_map
from pyplay.base.source.yaml import load_text
from pyplay.playset.commit_files import CommitFiles
from pyplay.playset.definition.selector import as_list
from pyplay.playset.definition.text_rules import in_parameters
from pyplay.playset.errors import PlaysetError
from pyplay.playset.generators.base import Context, Parameters, normalize, validate_sets
from pyplay.playset.git import DIRECTORY, LINK, SUBMODULE, TreeEntry
from pyplay.playset.limits import Limits

_MAX_BYTES = 32 << 20
_UNREADABLE_HINT = "commit its files, or delete it; leaving it out with `exclude: true` removes its application"


def from_git(options: Mapping[str, Any], context: Context) -> Iterator[Parameters]:
    """Yield a parameter set for each matching directory, or the parameter sets that the matching files contain."""
    repository = context.repositories.get(context.templates.repository(options["repo"], context.outer))
    tree = CommitFiles(repository, repository.commit(context.text(options.get("revision", "HEAD"))))
    prefix = options.get("path_param_prefix")
    if "directories" in options:
        for directory in _Selection(options["directories"], context, is_of_directories=True).find_in(tree):
            yield _path_parameters(directory.path, prefix)
        return
    files = _Selection(options["files"], context, is_of_directories=False).find_in(tree)
    if sum(file.size for file in files) > _MAX_BYTES:
        message = f"the matching files in {repository.url} are larger than {_MAX_BYTES >> 20} MB"
        raise PlaysetError.of("playset-generator", message, help="narrow `files`")
    limits = Limits()
    for file, content in zip(files, repository.read(files), strict=True):
        parent, _, name = file.path.rpartition("/")
        path = _path_parameters(parent or ".", prefix, filename=name, filename_normalized=normalize(name))
        yield from ({**params, **path} for params in _sets_in(content, f"{file.path} in {repository.url}", limits))


def _sets_in(content: bytes, source: str, limits: Limits) -> list[Parameters]:
    if is_pointer(content):
        raise PlaysetError.of(
            "playset-git", f"{source} is in Git LFS, which is not supported", help="commit it as it is"
        )
    try:
        document = load_text(decode(content, source), source, trusted=False, duplicates="error", as_text=in_parameters)
    except AuthorError as error:
        raise error.with_prefix(f"{source}:") from error
    return validate_sets([{}] if document is None else as_list(document), source, limits)


def _path_parameters(directory: str, prefix: str | None, **more: str) -> Parameters:
    segments = directory.split("/")
    names = {"basename": segments[-1], "basename_normalized": normalize(segments[-1])}
    parameters = {"path": {"path": directory, "segments": segments, **names, **more}}
    return {str(prefix): parameters} if prefix else parameters


class _Selection:
    """The files or directories that some of the `raw` patterns include, and none excludes."""

    def __init__(self, raw: Any, context: Context, *, is_of_directories: bool) -> None:
        self._is_of_directories = is_of_directories
        self._included: list[list[str]] = []
        self._excluded: list[list[str]] = []
        for item in as_list(raw):
            rule = item if is_map(item) else {"path": item}
            patterns = self._excluded if rule.get("exclude") else self._included
            patterns.append(context.text(rule["path"]).removeprefix("./").strip("/").split("/"))

    def find_in(self, tree: CommitFiles) -> list[TreeEntry]:
        """Return what is selected. Raises PlaysetError for what cannot be read, since it may hold an application."""
        found: list[TreeEntry] = []
        for entry in tree.walk("", enters=self._may_select_below):
            if not entry.path or any(() in _left_of(pattern, entry.path) for pattern in self._excluded):
                continue
            is_selected = () in self._left_after(entry.path)
            is_unknown = entry.mode in (LINK, SUBMODULE) and self._may_select_below(entry.path)
            if is_unknown or (is_selected and entry.mode == LINK):
                raise tree.unreadable(entry, _UNREADABLE_HINT)
            if is_selected and (entry.mode in (DIRECTORY, SUBMODULE)) == self._is_of_directories:
                found.append(entry._replace(path=os.fsencode(entry.path).decode(errors="replace")))
        return found

    def _may_select_below(self, directory: str) -> bool:
        return not directory or any(self._left_after(directory))

    def _left_after(self, path: str) -> set[tuple[str, ...]]:
        hides_dots = self._is_of_directories
        return {left for pattern in self._included for left in _left_of(pattern, path, hides_dots=hides_dots)}


def _left_of(pattern: Sequence[str], path: str, *, hides_dots: bool = False) -> set[tuple[str, ...]]:
    """Return each rest of `pattern` that can be left after it has matched `path`. The empty rest is a whole match.

    `*` matches within one segment, and `**` matches any number of segments. With `hides_dots`, a name that begins with
    a dot is matched only by a segment that does, too.
    """
    rests = _with_skipped_stars(tuple(pattern))
    for name in path.split("/"):
        is_hidden = hides_dots and name.startswith(".")
        matching = [rest for rest in rests if rest and fnmatchcase(name, rest[0])]
        rests = set[tuple[str, ...]]()
        for rest in matching:
            if rest[0].startswith(".") or not is_hidden:
                rests |= _with_skipped_stars(rest if rest[0] == "**" else rest[1:])
    return rests


def _with_skipped_stars(pattern: tuple[str, ...]) -> set[tuple[str, ...]]:
    """Return `pattern`, and what is left of it if a leading `**` matches no segment."""
    return {pattern} | _with_skipped_stars(pattern[1:]) if pattern[:1] == ("**",) else {pattern}

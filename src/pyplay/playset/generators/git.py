"""The generator `git`: the directories of a repository, or the contents of its files."""

from __future__ import annotations

from fnmatch import fnmatchcase
from typing import TYPE_CHECKING, Any

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source.decoding import decode
from pyplay.base.source.shapes import is_map
from pyplay.base.source.yaml import load_text
from pyplay.playset.definition.selector import as_list
from pyplay.playset.definition.text_rules import in_parameters
from pyplay.playset.errors import PlaysetError
from pyplay.playset.generators.base import Context, Parameters, normalize, validate_sets
from pyplay.playset.git import DIRECTORY, FILES, TreeEntry
from pyplay.playset.limits import Limits

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping, Sequence

_MAX_BYTES = 32 << 20


def from_git(options: Mapping[str, Any], context: Context) -> Iterator[Parameters]:
    """Yield a parameter set for each matching directory, or the parameter sets that the matching files contain."""
    repository = context.repositories.get(context.templates.repository(options["repo"], context.outer))
    entries = repository.entries(repository.commit(context.text(options.get("revision", "HEAD"))))
    prefix = options.get("path_param_prefix")
    if "directories" in options:
        visible = [entry for entry in entries if entry.mode == DIRECTORY and "/." not in f"/{entry.path}"]
        for directory in _select_entries(visible, options["directories"], context):
            yield _path_parameters(directory.path, prefix)
        return
    files = _select_entries([entry for entry in entries if entry.mode in FILES], options["files"], context)
    if sum(file.size for file in files) > _MAX_BYTES:
        message = f"the matching files in {repository.url} are larger than {_MAX_BYTES >> 20} MB"
        raise PlaysetError.of("playset-generator", message, help="narrow `files`")
    limits = Limits()
    for file, content in zip(files, repository.read(files), strict=True):
        parent, _, name = file.path.rpartition("/")
        path = _path_parameters(parent or ".", prefix, filename=name, filename_normalized=normalize(name))
        yield from ({**params, **path} for params in _sets_in(content, f"{file.path} in {repository.url}", limits))


def _sets_in(content: bytes, source: str, limits: Limits) -> list[Parameters]:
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


def _select_entries(entries: Sequence[TreeEntry], raw: Any, context: Context) -> list[TreeEntry]:
    """Return the entries that some pattern includes and none excludes."""
    included: set[str] = set()
    excluded: set[str] = set()
    for item in as_list(raw):
        rule = item if is_map(item) else {"path": item}
        pattern = context.text(rule["path"]).removeprefix("./").strip("/").split("/")
        paths = excluded if rule.get("exclude") else included
        paths.update(entry.path for entry in entries if _matches(entry.path.split("/"), pattern))
    return [entry for entry in entries if entry.path in included and entry.path not in excluded]


def _matches(path: Sequence[str], pattern: Sequence[str]) -> bool:
    """Whether a path matches a pattern. Both are already split at `/`.

    `*` matches within one segment, and `**` matches any number of segments.
    """
    if pattern and pattern[0] == "**":
        return any(_matches(path[start:], pattern[1:]) for start in range(len(path) + 1))
    if not path or not pattern:
        return not path and not pattern
    return fnmatchcase(path[0], pattern[0]) and _matches(path[1:], pattern[1:])

"""Find the descriptions that the arguments of `pyplay doc` name, among the built-ins and in the project's files."""

import shlex
from collections.abc import Collection, Mapping
from pathlib import Path
from typing import Any, cast

lazy from jinja2 import Environment

from pyplay.base.diagnostics.errors import OptionsError
from pyplay.base.diagnostics.suggest import did_you_mean
from pyplay.base.source.prefixes import BUILTIN_COLLECTION, POSIX_PREFIX, short_name
from pyplay.commands.doc.builtin import BUILTIN_KINDS, builtin_entries, builtin_names, full_name
from pyplay.commands.doc.text import DocEntry
from pyplay.transport.connection.kinds import CORE_KINDS, CORE_METHODS
lazy from pyplay.commands.doc.files import DocFiles

JINJA_PAGE = "https://jinja.palletsprojects.com/en/stable/templates/"


def list_files(files: DocFiles, kind: str, names: Collection[str]) -> dict[str, Path]:
    """Return the files of the third-party plugins that `names` select."""
    paths = {} if kind == "strategy" else files.paths(kind)
    return {name: path for name, path in paths.items() if _is_chosen(name, names)}


def list_entries(
    files: DocFiles, kind: str, names: Collection[str], entry_point: str, *, full_names: bool = False
) -> dict[str, DocEntry]:
    """Return the descriptions that `names` select: the built-in ones, and then those of `list_files`."""
    paths = list_files(files, kind, names)
    entries = {
        full_name(kind, name) if full_names else name: entry
        for name, entry in builtin_entries(kind).items()
        if name not in paths and (BUILTIN_COLLECTION in names or _is_chosen(name, names))
    }
    return entries | {
        name: entry for name, path in paths.items() if (entry := files.entry(kind, name, path, entry_point))
    }


def find_entries(
    files: DocFiles, kind: str, names: Collection[str], entry_point: str, *, as_typed: bool = False
) -> Mapping[str, DocEntry]:
    """Return the entries for `names`, in order. If `names` is empty, return all built-in entries.

    Raises OptionsError for an unknown name or entry point.
    """
    built_in = builtin_entries(kind)
    if not names:
        return built_in
    paths = files.paths(kind)
    short_names = {full_name(kind, name): name for name in built_in}
    entries: dict[str, DocEntry] = {}
    for typed_name in names:
        name = (
            typed_name
            if typed_name in paths
            else short_names.get(typed_name) or short_name(typed_name).removeprefix(POSIX_PREFIX)
        )
        path = paths.get(name)
        if path is None and name not in built_in:
            if kind in ("filter", "test") and name in _jinja_names(kind):
                message = f"the {kind} '{name}' is part of Jinja, and is described in Jinja's documentation"
                raise OptionsError.of("no-doc", message, help=f"see {_jinja_link(kind, name)}")
            raise OptionsError.of("no-doc", f"unknown {kind} '{name}'", help=_hint(name, kind, {**built_in, **paths}))
        entry = built_in[name] if path is None else files.entry(kind, name, path, entry_point)
        if entry is None:
            raise OptionsError.of("no-doc", f"the {kind} '{name}' has no entry point '{entry_point}'")
        entries[typed_name if as_typed else name] = entry
    return entries


def _is_chosen(name: str, names: Collection[str]) -> bool:
    """Whether the command line arguments `names` select `name`. An argument may be a whole collection or namespace."""
    return not names or any(name == prefix or name.startswith(f"{prefix}.") for prefix in map(short_name, names))


def _hint(name: str, kind: str, entries: Mapping[str, Any]) -> str:
    """Suggest where to find the unknown `name`: under another kind, in Jinja, or under a similar name."""
    if name in {"connection": CORE_KINDS, "become": CORE_METHODS}.get(kind, ()):
        return f"ansible-core executes the tasks that need it: run its `ansible-doc -t {kind} {name}`"
    if kind not in BUILTIN_KINDS:
        return did_you_mean(name, entries) or f"run `pyplay doc -t {kind} -l` to list what is available"
    for other in BUILTIN_KINDS:
        if other != kind and name in builtin_names(other):
            return f"there is a {other} with this name: pyplay doc -t {other} {shlex.quote(name)}"
    for other in ("test", "filter") if kind == "test" else ("filter", "test"):
        if name in _jinja_names(other):
            return f"Jinja has a {other} with this name: {_jinja_link(other, name)}"
    return did_you_mean(name, entries)


def _jinja_link(kind: str, name: str) -> str:
    return f"{JINJA_PAGE}#jinja-{kind}s.{name}"


def _jinja_names(kind: str) -> Collection[str]:
    environment = Environment(autoescape=False)  # noqa: S701  # renders nothing
    # Jinja's type hints are incomplete
    return cast("dict[str, object]", environment.filters if kind == "filter" else environment.tests)  # pyright: ignore[reportUnknownMemberType]

"""Tell `source.read_log` what templates read besides variables.

The tables list what is known to depend only on its arguments, or to note its own reads. Everything else counts as the
host's state. So a new function, or a plugin, can only make `--prune` keep too much. Nor does `memo` keep a value
that was computed with one.
"""

from __future__ import annotations

import functools
from typing import TYPE_CHECKING, Any

from pyplay.source.prefixes import short_name
from pyplay.source.read_log import FACT, GROUP, MEMBERSHIP, PRESENT, STATE, VARIABLE, note
from pyplay.templating.lazy import RAW_MAP, LazyMap
from pyplay.templating.marks import is_builtin_function
from pyplay.templating.memo import note_impure

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator

_PURE_FILTER_MODULES = (
    "collections", "comments", "encoding", "masking", "merging", "numbers", "regex", "serialization", "sets", "values",
)  # fmt: skip
_PURE_MODULES = frozenset({
    "jinja2.filters", "jinja2.tests", "markupsafe", "builtins", "operator", "_operator", "math",
    *(f"pyplay.templating.filters.{name}" for name in _PURE_FILTER_MODULES),
    *(f"pyplay.templating.tests.{name}" for name in ("members", "regexes", "results", "uris", "versions")),
})  # fmt: skip
_PURE_BUILTINS = frozenset({
    "abs", "basename", "commonpath", "dirname", "is_abs", "normpath", "path_join", "splitext", "to_datetime", "unvault",
    "win_basename", "win_dirname", "win_splitdrive",
})  # fmt: skip
"""The pure functions of the modules that also have others."""
_PURE_PLUGINS = frozenset({
    "json_query", "community.general.json_query", "community.general.dict_kv", "community.general.lists_mergeby",
    "ansible.utils.ipaddr", "ansible.utils.ipv4", "ansible.utils.ipv6",
})  # fmt: skip
_CONFIGURATION_LOOKUPS = frozenset({
    "csvfile", "dict", "env", "file", "fileglob", "first_found", "indexed_items", "ini", "items", "list", "nested",
    "sequence", "subelements", "template", "together", "unvault", "vars",
    "cartesian", "community.general.cartesian", "flattened", "community.general.flattened",
})  # fmt: skip


def noting_state(kind: str, name: str, function: Callable[..., Any]) -> Callable[..., Any]:
    """Return the filter or test `function`. Unless it is known to be pure, each call is noted as a read of state."""
    if is_builtin_function(function):
        is_pure = function.__module__ in _PURE_MODULES or short_name(name) in _PURE_BUILTINS
    else:
        is_pure = name in _PURE_PLUGINS
    if is_pure:
        return function
    phrase = f"the {kind} `{name}` may read the host's state"

    @functools.wraps(function)
    def call(*args: Any, **options: Any) -> Any:
        note(STATE, phrase)
        note_impure()
        return function(*args, **options)

    return call


def note_lookup(name: str) -> None:
    """Note a call of the lookup `name`."""
    if short_name(name) == "inventory_hostnames":
        note(VARIABLE, "hostvars", PRESENT)  # it depends on the inventory and on `--limit` in the same way
    elif short_name(name) not in _CONFIGURATION_LOOKUPS:
        note(STATE, f"the lookup `{name}` may read the host's state")


class _NotedMap(LazyMap):
    """A variable whose keys are separate sources. Using it as a whole reads them all."""

    __slots__ = ()

    def _note_key(self, key: str, *, is_present: bool) -> None:
        raise NotImplementedError

    def _note_whole(self) -> None:
        raise NotImplementedError

    def __contains__(self, key: object) -> bool:
        is_present = super().__contains__(key)
        self._note_key(str(key), is_present=is_present)
        return is_present

    def __getitem__(self, key: Any) -> Any:
        self._note_key(str(key), is_present=super().__contains__(key))
        return super().__getitem__(key)

    def _render_all(self) -> dict[Any, Any]:
        self._note_whole()
        return super()._render_all()

    def __iter__(self) -> Iterator[Any]:
        self._note_whole()
        return super().__iter__()

    def __len__(self) -> int:
        self._note_whole()
        return super().__len__()

    def keys(self) -> Any:
        self._note_whole()
        return super().keys()

    def copy(self) -> LazyMap:
        self._note_whole()
        return super().copy()


class _NotedFacts(_NotedMap):
    __slots__ = ()

    def _note_key(self, key: str, *, is_present: bool) -> None:
        note(VARIABLE, f"ansible_facts.{key}", FACT if is_present else "")

    def _note_whole(self) -> None:
        note(STATE, "`ansible_facts` holds the host's state")


class _NotedGroups(_NotedMap):
    __slots__ = ()

    def _note_key(self, key: str, *, is_present: bool) -> None:
        note(GROUP, key, PRESENT if is_present else "")

    def _note_whole(self) -> None:
        for group in RAW_MAP.keys(self):
            note(MEMBERSHIP, "groups", group)


NOTED_MAPS: dict[str, type[LazyMap]] = {"ansible_facts": _NotedFacts, "groups": _NotedGroups}
"""By the name of a variable, the class that a template gets while reads are logged."""

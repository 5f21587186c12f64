"""Lookups during planning.

A lookup's result is unknown until the plan is applied in two cases: one of its terms is unknown, or an earlier task may
write a file that the lookup reads.

Say that a task fetches `key.pub` to the controller, and the next one uses `lookup('file', 'key.pub')`. The plan has not
fetched it, so the lookup would fail or return the old key. `Unknown.refuse` raises an error that marks the value as
unknown instead.
"""

from __future__ import annotations

import functools
import posixpath
from collections.abc import Callable, Iterator, Mapping
from typing import Any

from pyplay.planning.model.forecast import OPAQUE, Forecast
from pyplay.source.prefixes import short_name
from pyplay.source.shapes import is_list
from pyplay.templating.marks import is_lazy
from pyplay.templating.unknowns.value import Unknown, unknown_in

_READ_NAMED_FILES = frozenset({"file", "ini", "csvfile", "unvault"})
_READ_ANY_FILE = frozenset({"fileglob", "pipe", "lines"})
_REARRANGE = frozenset({"items", "list", "indexed_items", "nested", "together", "dict"})


class PlannedLookups(Mapping[str, "Callable[..., Any]"]):
    """Wraps `lookups` for planning. `controller` returns the predicted changes to the controller's own machine."""

    def __init__(self, lookups: Mapping[str, Callable[..., Any]], controller: Callable[[], Forecast]) -> None:
        self._lookups, self._controller = lookups, controller

    def __getitem__(self, name: str) -> Callable[..., Any]:
        return _PlannedLookup(short_name(name), self._lookups[name], self._controller)

    def __iter__(self) -> Iterator[str]:
        return iter(self._lookups)

    def __len__(self) -> int:
        return len(self._lookups)


class _PlannedLookup:
    def __init__(self, name: str, lookup: Callable[..., Any], controller: Callable[[], Forecast]) -> None:
        functools.update_wrapper(self, lookup)
        self._name, self._lookup, self._controller = name, lookup, controller

    @property
    def pyplay_lazy(self) -> bool:
        """Whether the lookup accepts undefined values. See `marks.lazy`."""
        return is_lazy(self._lookup)

    @property
    def definitions(self) -> Any:
        """The options that the lookup documents, or None if it is built in."""
        return getattr(self._lookup, "definitions", None)

    def __call__(self, terms: Any, *args: Any, **options: Any) -> Any:
        # These lookups pass unknown terms through. Only a term that may be a list makes the number of items unknown.
        if self._name in _REARRANGE and is_list(terms):
            unknown = next((term for term in terms if isinstance(term, Unknown) and term.members is None), None)
        else:
            unknown = unknown_in((terms, options))
        if unknown is not None:
            unknown.refuse()
        if cause := self._writer((terms, options)):
            Unknown(f"what the lookup '{self._name}' reads after '{cause}'").refuse()
        return self._lookup(terms, *args, **options)

    def _writer(self, arguments: Any) -> str:
        """Return the name of an earlier task that may write a file that this lookup reads, or ""."""
        if self._name in _READ_ANY_FILE:
            return self._controller().first  # the first task that may change anything there
        if self._name not in _READ_NAMED_FILES:
            return ""
        forecast, arguments_text = self._controller(), str(arguments)
        if task := forecast.task_with_mark(OPAQUE):  # such as a command, which may write any file
            return task
        # A lookup searches several directories for a relative path, so only the file's name is compared.
        for path, task in forecast.paths.items():
            if posixpath.basename(path.rstrip("/")) in arguments_text:
                return task
        return ""

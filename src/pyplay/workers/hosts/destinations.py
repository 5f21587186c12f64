"""A cache of destinations: a host's tasks mostly share one, and resolving it takes fifty lookups.

A destination is derived from variables, keywords, options and settings. The raw variables and keywords are the cache
key, so no invalidation is needed. Templated ones are resolved every time, because their values may change.
"""

from __future__ import annotations

from operator import attrgetter
from typing import TYPE_CHECKING, Any

from pyplay.playbook.keywords import DESTINATION
from pyplay.source.text import Computed, Trusted
from pyplay.templating.atoms import ATOMS
from pyplay.templating.syntax import is_template

if TYPE_CHECKING:
    from collections.abc import Hashable

    from pyplay.workers.hosts.connection_options import Destination, OptionReader
    from pyplay.workers.hosts.option_words import OptionSources

_keywords = attrgetter(*(row.field for row in DESTINATION))
_KEPT = 20_000


class Destinations:
    """The destinations that one worker has read, all with the same options and settings."""

    def __init__(self) -> None:
        self._known: dict[Hashable, Destination] = {}

    def read(self, reader: OptionReader) -> Destination:
        """Return the destination of `reader`, cached if possible. The reader's errors propagate."""
        key = _key(reader.words, delegated=reader.delegated)
        destination = None if key is None else self._known.get(key)
        if destination is not None:
            return destination
        destination = reader.destination()
        if key is not None and not reader.reads_more:
            if len(self._known) > _KEPT:
                self._known.clear()
            self._known[key] = destination
        return destination


def _key(words: OptionSources, *, delegated: bool) -> Hashable:
    """Return the cache key of a destination, or None if it depends on templates."""
    templar, names = words.templar, sorted(words.defined)
    keywords = _keywords(words.task)
    values = [templar.scope.get(name) for name in names]
    if not all(map(_is_plain, keywords)) or not all(map(_is_plain, values)):
        return None
    return words.host, templar.basedir, delegated, *keywords, *names, *values


def _is_plain(value: Any) -> bool:
    return value.__class__ in ATOMS or (value.__class__ in (Trusted, Computed) and not is_template(value))

"""A cache of destinations. A `Destination` says where and as whom a task runs: connection, become, interpreter.

Resolving one takes about fifty variable lookups, and most tasks of a host get the same result. The cache key consists
of the unrendered connection variables and keywords, so entries never need to be invalidated. If any of these is a
template, the destination is resolved every time.
"""

from collections.abc import Hashable
from operator import attrgetter
from typing import Any

from pyplay.base.source.text import Computed, Trusted
from pyplay.language.playbook.keywords import DESTINATION
from pyplay.language.templating.atoms import ATOMS
from pyplay.language.templating.syntax import is_template
lazy from pyplay.tasks.hosts.connection_options import Destination, OptionReader
lazy from pyplay.tasks.hosts.option_sources import OptionSources

_keywords = attrgetter(*(row.field for row in DESTINATION))
_MAX_CACHE_SIZE = 20_000


class Destinations:
    """The destinations that one worker has resolved. They all share the run's options and settings."""

    def __init__(self) -> None:
        self._cache: dict[Hashable, Destination] = {}

    def read(self, reader: OptionReader) -> Destination:
        """Return the destination of `reader`, cached if possible. The reader's errors propagate."""
        key = _key(reader.sources, delegated=reader.delegated)
        destination = None if key is None else self._cache.get(key)
        if destination is not None:
            return destination
        destination = reader.destination()
        if key is not None and not reader.is_uncacheable:
            if len(self._cache) > _MAX_CACHE_SIZE:
                self._cache.clear()
            self._cache[key] = destination
        return destination


def _key(sources: OptionSources, *, delegated: bool) -> Hashable:
    """Return the cache key of a destination, or None if it depends on templates."""
    templar, names = sources.templar, sorted(sources.defined)
    keywords = _keywords(sources.task)
    values = [templar.scope.get(name) for name in names]
    if not all(map(_is_plain, keywords)) or not all(map(_is_plain, values)):
        return None
    return sources.host, templar.basedir, delegated, *keywords, *names, *values


def _is_plain(value: Any) -> bool:
    """Whether `value` is a scalar without templates, and can therefore be part of a cache key."""
    return value.__class__ in ATOMS or (value.__class__ in (Trusted, Computed) and not is_template(value))

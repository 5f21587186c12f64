"""Combine variables from several sources by replacing or merging, according to `hash_behaviour`."""

from collections.abc import Iterable, Mapping
from typing import Any, Self, cast

from pyplay.base.diagnostics.model import Origin
from pyplay.base.source.reads import is_data
from pyplay.base.source.text import SourceMap, VaultPath, origin_of


class Overridden:
    """A context in which `add_vars` remembers the values that it replaces, and where all values were written."""

    def __init__(self) -> None:
        # by the id of a mapping; holding the mapping keeps its id unique
        self._of: dict[int, tuple[object, dict[Any, list[tuple[Any, Origin | None]]]]] = {}

    def __enter__(self) -> Self:
        _tracing.append(self)
        return self

    def __exit__(self, *_: object) -> None:
        _tracing.pop()

    def of(self, values: Mapping[Any, Any], name: Any) -> list[tuple[Any, Origin | None]]:
        """Return the values that `name` had in `values` before, with their origins, last first."""
        return self._of[id(values)][1].get(name, []) if id(values) in self._of else []

    def note(self, target: dict[Any, Any], values: Mapping[Any, Any]) -> None:
        """Note that `values` are about to be added to `target`."""
        for name in values:
            replaced = [(target[name], key_origin(target, name)), *self.of(target, name)] if name in target else []
            if earlier := [*self.of(values, name), *replaced]:
                self._of.setdefault(id(target), (target, {}))[1][name] = earlier
            if isinstance(target, SourceMap) and (origin := key_origin(values, name)):
                target.key_origins[name] = origin


_tracing: list[Overridden] = []


def key_origin(values: Mapping[Any, Any], name: Any) -> Origin | None:
    """Return where the key `name` of `values` was written, or else its value."""
    return (values.key_origins.get(name) if isinstance(values, SourceMap) else None) or origin_of(values[name])


def merge(below: Mapping[Any, Any], above: Mapping[Any, Any]) -> dict[Any, Any]:
    """Merge two mappings recursively. Where the two values are not both mappings, the one in `above` wins.

    If either mapping is untrusted (see `reads.is_data`), the result is a plain dict, which is untrusted, too.
    """
    result = dict(below) if is_data(below) or is_data(above) else SourceMap(below, getattr(above, "origin", None))
    for part in (below, above):
        _copy_vault_origins(result, part)
    for key, value in above.items():
        old = result.get(key)
        if isinstance(old, Mapping) and isinstance(value, Mapping):
            value = merge(cast("Mapping[Any, Any]", old), cast("Mapping[Any, Any]", value))  # noqa: PLW2901  # merged
        result[key] = value
    return result


def add_vars(target: dict[Any, Any], values: Mapping[Any, Any], *, merging: bool) -> None:
    """Update `target` with `values`.

    If `merging` is true and a key holds a mapping on both sides, the two mappings are merged recursively. Nested
    mappings are never modified, because other hosts may share them.

    If `target` is a `SourceMap`, it also records which of the new values came from an encrypted file.
    """
    if _tracing:
        _tracing[-1].note(target, values)
    _copy_vault_origins(target, values)
    if not merging:
        target.update(values)
        return
    for name, value in values.items():
        old = target.get(name)
        if isinstance(old, Mapping) and isinstance(value, Mapping):
            target[name] = merge(cast("Mapping[Any, Any]", old), cast("Mapping[Any, Any]", value))
        else:
            target[name] = value


def _copy_vault_origins(target: dict[Any, Any], values: Mapping[Any, Any]) -> None:
    """Record in `target` which keys of `values` were written in an encrypted file.

    The origin (file and line) of such a key has a `VaultPath`. If `target` already has an origin for a key that
    `values` overwrites, that origin is replaced, too.
    """
    if isinstance(target, SourceMap) and (origins := getattr(values, "key_origins", None)):
        target_origins = target.key_origins
        target_origins.update(
            {
                name: origin
                for name, origin in origins.items()
                if name in target_origins or type(origin.path) is VaultPath
            }
        )


def combine_layers(layers: Iterable[Mapping[Any, Any]], *, merging: bool) -> dict[Any, Any]:
    """Combine `layers`, which are ordered from lowest to highest precedence, into one mapping."""
    result = SourceMap()
    for layer in layers:
        add_vars(result, layer, merging=merging)
    return result

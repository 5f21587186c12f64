"""Combine variables from several sources by replacing or merging, according to `hash_behaviour`."""

from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, cast

from pyplay.source.reads import is_data
from pyplay.source.text import SourceMap, VaultPath

if TYPE_CHECKING:
    from collections.abc import Iterable


def merge(below: Mapping[Any, Any], above: Mapping[Any, Any]) -> dict[Any, Any]:
    """Merge two mappings recursively; for other values `above` wins. Untrusted data stays untrusted."""
    result = dict(below) if is_data(below) or is_data(above) else SourceMap(below, getattr(above, "origin", None))
    for part in (below, above):
        _note_encrypted(result, part)
    for key, value in above.items():
        old = result.get(key)
        if isinstance(old, Mapping) and isinstance(value, Mapping):
            value = merge(cast("Mapping[Any, Any]", old), cast("Mapping[Any, Any]", value))  # noqa: PLW2901  # merged
        result[key] = value
    return result


def add_vars(target: dict[Any, Any], values: Mapping[Any, Any], *, merging: bool) -> None:
    """Update `target` with `values`. With `merging`, values that are mappings in both are merged.

    No mapping within `target` or `values` is changed: they may be shared. A `SourceMap` also learns which of the
    values were encrypted.
    """
    _note_encrypted(target, values)
    if not merging:
        target.update(values)
        return
    for name, value in values.items():
        old = target.get(name)
        if isinstance(old, Mapping) and isinstance(value, Mapping):
            target[name] = merge(cast("Mapping[Any, Any]", old), cast("Mapping[Any, Any]", value))
        else:
            target[name] = value


def _note_encrypted(target: dict[Any, Any], values: Mapping[Any, Any]) -> None:
    if isinstance(target, SourceMap) and (origins := getattr(values, "key_origins", None)):
        known = target.key_origins
        known.update({name: at for name, at in origins.items() if name in known or type(at.path) is VaultPath})


def combine_layers(layers: Iterable[Mapping[Any, Any]], *, merging: bool) -> dict[Any, Any]:
    """Return one mapping of `layers`, lowest precedence first."""
    result = SourceMap()
    for layer in layers:
        add_vars(result, layer, merging=merging)
    return result

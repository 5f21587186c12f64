"""Convert values on their way to an inventory plugin, and from it into the inventory."""

from collections.abc import Callable, Mapping
from typing import Any

from pyplay.base.source.text import SourceList, SourceMap
from pyplay.base.source.vault import VaultText
from pyplay.language.templating.vault_values import DecryptedText, Undecryptable
lazy from pyplay.language.templating.templar import Templar


def copied(value: Any, convert: Callable[[Any], Any] = lambda scalar: scalar) -> Any:
    """Return a copy of the mappings and lists in `value`, with `convert` applied to all else."""
    kind = value.__class__
    if issubclass(kind, list):
        members = [copied(member, convert) for member in value]
        return SourceList(members, value.origin) if kind is SourceList else members
    if issubclass(kind, str) or not issubclass(kind, Mapping):
        return convert(value)
    items = {key: copied(member, convert) for key, member in value.items()}
    return SourceMap(items, value.origin, dict(value.key_origins)) if kind is SourceMap else items


def opened(value: Any, templar: Templar) -> Any:
    """Return a copy of `value` whose vault values are decrypted, and masked in output from now on.

    One that cannot be decrypted fails only when it is used.
    """
    return copied(value, lambda scalar: templar.render(scalar) if scalar.__class__ is VaultText else scalar)


def closed(value: Any) -> Any:
    """Return a copy of `value` with the ciphertext of its vault values: the reverse of `opened`."""
    return copied(value, _ciphertext)


def _ciphertext(scalar: Any) -> Any:
    kind = scalar.__class__
    return scalar.ciphertext if kind is DecryptedText else scalar.text if kind is Undecryptable else scalar

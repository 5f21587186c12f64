"""Tests of a value's tags: whether it is trusted, has an origin, or is vaulted.

They are named as in ansible-core's private collection `ansible._protomatter`, and are meant for debugging playbooks.
"""

from __future__ import annotations

from typing import Any

from jinja2 import Undefined

from pyplay.source.text import SourceList, SourceMap, Trusted
from pyplay.source.vault import Secret, VaultText
from pyplay.templating.filters.errors import FilterError
from pyplay.templating.filters.plain import raise_undefined
from pyplay.templating.marks import lazy
from pyplay.templating.vault_values import DecryptedText, Undecryptable

KINDS: dict[str, tuple[type, ...]] = {
    "Origin": (Trusted, SourceMap, SourceList),
    "TrustedAsTemplate": (Trusted,),
    "VaultedValue": (VaultText, Secret, Undecryptable, DecryptedText),
}
"""For each of ansible-core's tags, the pyplay types that count as having it."""


@lazy
def tagged_with(value: Any, name: str) -> bool:
    """Whether a value has the tag `name`.

    The tags are TrustedAsTemplate (the user wrote the value), Origin (its location is known) and VaultedValue.
    """
    if isinstance(value, Undefined):
        raise_undefined(value)
    kinds = KINDS.get(str(name))
    if kinds is None:
        raise FilterError(f"unknown mark {name!r}", help=f"one of {', '.join(KINDS)}")
    return isinstance(value, kinds)


@lazy
def tagged(value: Any) -> bool:
    """Whether a value has any tag."""
    return any(tagged_with(value, name) for name in KINDS)

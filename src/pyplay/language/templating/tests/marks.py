"""Tests of a value's tags: whether it is trusted, has an origin, or is vaulted.

`tagged` and `tagged_with` are named as in ansible-core's private collection `ansible._protomatter`, and are meant for
debugging playbooks.
"""

from typing import Any

from jinja2 import Undefined

from pyplay.base.source import inputs
from pyplay.base.source.text import SourceList, SourceMap, Trusted
from pyplay.base.source.vault import HEADER, Secret, VaultText
from pyplay.language.templating.effects import Reads, effects, pure
from pyplay.language.templating.filters.errors import FilterError
from pyplay.language.templating.filters.plain import raise_undefined, short_repr
from pyplay.language.templating.marks import lazy
from pyplay.language.templating.vault_values import DecryptedText, Undecryptable

KINDS: dict[str, tuple[type, ...]] = {
    "Origin": (Trusted, SourceMap, SourceList),
    "TrustedAsTemplate": (Trusted,),
    "VaultedValue": (VaultText, Secret, Undecryptable, DecryptedText),
}
"""For each of ansible-core's tags, the pyplay types that count as having it."""


@pure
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


@pure
@lazy
def tagged(value: Any) -> bool:
    """Whether a value has any tag."""
    return any(tagged_with(value, name) for name in KINDS)


@pure
@lazy
def vault_encrypted(value: Any) -> bool:
    """Whether a value is encrypted (`!vault`) in the file that it comes from."""
    if isinstance(value, Undefined):
        raise_undefined(value)
    return isinstance(value, (VaultText, Undecryptable, DecryptedText)) or (isinstance(value, Secret) and value.literal)


@effects(Reads.FILES)
def vaulted_file(value: Any) -> bool:
    """Whether a file of the controller is encrypted as a whole."""
    try:
        with inputs.open_bytes(str(value)) as stream:
            return stream.read(len(HEADER)) == HEADER.encode()
    except OSError as error:
        raise FilterError(f"cannot read {short_repr(value)}: {(error.strerror or '').lower()}") from error

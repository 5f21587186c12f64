"""Tests for vault encryption."""

from __future__ import annotations

from typing import Any

from jinja2 import Undefined

from pyplay.source import inputs
from pyplay.source.vault import HEADER, Secret, VaultText
from pyplay.templating.filters.errors import FilterError
from pyplay.templating.filters.plain import raise_undefined, short_repr
from pyplay.templating.marks import lazy
from pyplay.templating.vault_values import DecryptedText, Undecryptable


@lazy
def vault_encrypted(value: Any) -> bool:
    """Whether a value is encrypted (`!vault`) in the file that it comes from."""
    if isinstance(value, Undefined):
        raise_undefined(value)
    return isinstance(value, (VaultText, Undecryptable, DecryptedText)) or (isinstance(value, Secret) and value.literal)


def vaulted_file(value: Any) -> bool:
    """Whether a file of the controller is encrypted as a whole."""
    try:
        with inputs.open_bytes(str(value)) as stream:
            return stream.read(len(HEADER)) == HEADER.encode()
    except OSError as error:
        raise FilterError(f"cannot read {short_repr(value)}: {(error.strerror or '').lower()}") from error

"""JSON for the values that plugins handle."""

import json
from collections.abc import Iterator, Mapping
from datetime import date, time
from typing import Any, cast

from pyplay.base.source.shapes import is_list, is_map
from pyplay.base.source.vault import VaultText
from pyplay.language.templating.vault_values import DecryptedText


class AnsibleJSONEncoder(json.JSONEncoder):
    """A JSON encoder that also handles dates, sets, bytes and mappings of any class.

    Inline vault values stay encrypted, unless `vault_to_text` is true.
    """

    def __init__(self, *, preprocess_unsafe: Any = None, vault_to_text: Any = None, **options: Any) -> None:
        del preprocess_unsafe
        super().__init__(**options)
        self._vault_to_text = vault_to_text

    def encode(self, o: Any) -> str:
        """Return `o` as JSON. The base class would write a string without calling `iterencode`."""
        return "".join(self.iterencode(o))

    def iterencode(self, o: Any, _one_shot: bool = False) -> Iterator[str]:  # the library's signature
        """Yield `o` as JSON, piece by piece."""
        return super().iterencode(o if self._vault_to_text else _with_ciphertexts(o), _one_shot)

    def default(self, o: Any) -> Any:
        """Return a value that JSON can hold. Raises TypeError."""
        if isinstance(o, date | time):
            return o.isoformat()
        if isinstance(o, bytes):
            return o.decode("utf-8", "replace")
        if isinstance(o, Mapping):
            return dict(cast("Mapping[Any, Any]", o))
        return list(cast("set[Any]", o)) if isinstance(o, set | frozenset) else super().default(o)


def _with_ciphertexts(value: Any) -> Any:
    if isinstance(value, DecryptedText | VaultText):
        return {"__ansible_vault": str.__str__(value.ciphertext if isinstance(value, DecryptedText) else value)}
    if is_map(value):
        return {key: _with_ciphertexts(member) for key, member in value.items()}
    return [_with_ciphertexts(member) for member in value] if is_list(value) else value


AnsibleJSONDecoder = json.JSONDecoder

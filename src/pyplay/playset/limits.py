"""Check that the values from a playset or a generator are safe to store, display and pass to a run."""

import re
from typing import Any

from pyplay.base.source.shapes import is_list, is_map
from pyplay.base.source.vault import VaultText
from pyplay.playset.errors import PlaysetError

_MAX_SIZE, _VALUE_SIZE, _MAX_DEPTH, _MAX_BITS = 64 << 20, 64, 40, 4096
_SURROGATE = re.compile("[\\ud800-\\udfff]")


class Limits:
    """Limits the total size of the values from one source, since YAML aliases can make a small file huge.

    Vault values are accepted only if `trusted` is true. An untrusted source could otherwise copy any ciphertext and
    have a run decrypt it.
    """

    def __init__(self, *, trusted: bool = False) -> None:
        self._trusted, self._remaining = trusted, _MAX_SIZE

    def check(self, value: Any, source: str, depth: int = 0) -> None:
        """Add the size of `value` to the total. Raises PlaysetError if the value is unacceptable.

        `source` says in the message where the value came from.
        """
        self._remaining -= _VALUE_SIZE + (len(value) if isinstance(value, str | bytes) else 0)
        if self._remaining < 0 or depth > _MAX_DEPTH or (isinstance(value, int) and value.bit_length() > _MAX_BITS):
            raise PlaysetError.of("playset-value", f"{source} is too large or too deeply nested", help="simplify it")
        if isinstance(value, VaultText) and not self._trusted:
            hint = "keep secrets in the playset's `vars`, the inventory or the playbook's own files"
            raise PlaysetError.of("playset-secret", f"{source} contains a vault value", help=hint)
        if isinstance(value, str) and _SURROGATE.search(value):
            raise PlaysetError.of("playset-value", f"{source} contains invalid Unicode", help="correct it")
        for member in (*value, *value.values()) if is_map(value) else value if is_list(value) else ():
            self.check(member, source, depth + 1)

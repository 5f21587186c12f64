"""The diffs and failure output of a run, which the history holds only in encrypted form."""

import binascii
import json
import os
from collections.abc import Mapping
from functools import cached_property

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.user_key import DecryptionError, Key, ensure_key, find_key

KEY_PURPOSE = "history"


class Outputs:
    """Encrypts and decrypts the outputs of the run `run_id`.

    An output may have the texts `failure` and `diff`, and `stderr`, the last line of that of a failed command.
    """

    def __init__(self, run_id: str) -> None:
        self._run_id = run_id

    def encrypt(self, output: Mapping[str, str]) -> str:
        """Return `output` encrypted, or "" if the user's key cannot be used. The key is created if there is none."""
        if self._encrypting_key is None:
            return ""
        try:
            encrypted = self._encrypting_key.encrypt(json.dumps(output).encode(), self._run_id)
        except ImportError, MemoryError:  # the cipher is loaded on first use, when memory may have run out
            return ""
        return binascii.b2a_base64(encrypted, newline=False).decode()

    def open(self, encrypted: str) -> dict[str, str] | None:
        """Return what `encrypt` was given, or None if the user's key is missing or is another one."""
        if self._decrypting_key is None:
            return None
        try:
            return json.loads(self._decrypting_key.decrypt(binascii.a2b_base64(encrypted), self._run_id))
        except DecryptionError, ValueError:
            return None

    @cached_property
    def _encrypting_key(self) -> Key | None:
        try:
            return ensure_key(os.environ).derive(KEY_PURPOSE)
        except AuthorError:
            return None

    @cached_property
    def _decrypting_key(self) -> Key | None:
        try:
            key = find_key(os.environ)
        except AuthorError:
            return None
        return key and key.derive(KEY_PURPOSE)

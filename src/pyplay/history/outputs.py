"""The diffs and failure output of a run, which the history holds only in encrypted form."""

from __future__ import annotations

import binascii
import json
import os
from typing import TYPE_CHECKING

from pyplay.diagnostics.errors import AuthorError
from pyplay.source.user_key import BrokenSealError, ensure_key, find_key
from pyplay.startup.fork_safety import cached_property

if TYPE_CHECKING:
    from collections.abc import Mapping

    from pyplay.source.user_key import Key

_PURPOSE = "history"


class Outputs:
    """Seals and opens the outputs of the run `run_id`. An output has the texts `failure` and `diff`."""

    def __init__(self, run_id: str) -> None:
        self._run_id = run_id

    def seal(self, output: Mapping[str, str]) -> str:
        """Return `output` encrypted, or "" if the user's key cannot be used. The key is created if there is none."""
        if self._sealing_key is None:
            return ""
        sealed = self._sealing_key.seal(json.dumps(output).encode(), self._run_id)
        return binascii.b2a_base64(sealed, newline=False).decode()

    def open(self, sealed: str) -> dict[str, str] | None:
        """Return what `seal` was given, or None if the user's key is missing or is another one."""
        if self._opening_key is None:
            return None
        try:
            return json.loads(self._opening_key.unseal(binascii.a2b_base64(sealed), self._run_id))
        except (BrokenSealError, ValueError):
            return None

    @cached_property
    def _sealing_key(self) -> Key | None:
        try:
            return ensure_key(os.environ).derive(_PURPOSE)
        except AuthorError:
            return None

    @cached_property
    def _opening_key(self) -> Key | None:
        try:
            key = find_key(os.environ)
        except AuthorError:
            return None
        return key and key.derive(_PURPOSE)

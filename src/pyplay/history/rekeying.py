"""Encrypt the outputs in the local and the shared history with another key. Repeating that does no harm."""

import os

from pyplay.base.reencryption import Reencryption
from pyplay.base.user_key import Key
from pyplay.history.database import database_path, writing
from pyplay.history.outputs import KEY_PURPOSE
from pyplay.history.shared_logs import edited
lazy from pyplay.history.sharing import Sharing


class HistoryRekeying:
    """Replaces the user's key `old` with `new`. The methods raise AuthorError."""

    def __init__(self, old: Key, new: Key) -> None:
        self._keys = old.derive(KEY_PURPOSE), new.derive(KEY_PURPOSE)

    def _of_text(self, run_id: str, text: str) -> str:
        return Reencryption(*self._keys, label=run_id).of_text(text)

    def _of_log(self, run_id: str, log: bytes) -> bytes:
        return edited(log, lambda text: self._of_text(run_id, text))

    def rekey_local(self, state: str) -> bool:
        """Convert the history in the state directory `state`, with its unsent logs. Return whether there is one."""
        if not os.path.lexists(database_path(state)):
            return False
        with writing(state) as database:
            database.execute("PRAGMA secure_delete = ON")
            database.create_function("of_text", 2, self._of_text)
            database.create_function("of_log", 2, self._of_log)
            database.execute("UPDATE outputs SET sealed = of_text(id, sealed) FROM runs WHERE runs.run = outputs.run")
            database.execute("UPDATE outbox SET log = of_log(id, log) FROM runs WHERE runs.run = outbox.run")
        return True

    def rekey_shared(self, sharing: Sharing) -> None:
        """Convert the shared history."""
        sharing.edit_logs(self._of_log)

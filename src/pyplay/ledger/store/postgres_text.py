"""Store any text in PostgreSQL, which rejects NUL, lone surrogates, and characters that the database's encoding lacks.

Only such characters are escaped, each on its own. So all other text is stored as it is, and a prefix stays a prefix.
An escape has five characters, which keeps the longest name of an entry within the limit of an index.
"""

import re
from base64 import b64decode, b64encode
from typing import Any

import psycopg

_MARK = "\x1f"
_ESCAPE = re.compile(rf"{_MARK}((?:[A-D][A-Za-z0-9+/]|E[A-P])[A-Za-z0-9+/]{{2}})")  # U+0000 to U+10FFFF in Base64
_DOUBTFUL = re.compile(rf"[^\x01-\x7f]|{_MARK}")
_NEVER_STORED = re.compile(rf"[\x00{_MARK}\ud800-\udfff]")


class TextEscapes:
    """The escapes for one database."""

    def __init__(self) -> None:
        self._is_storable: dict[str, bool] = {}

    def escaped(self, value: Any, connection: psycopg.Connection[Any]) -> Any:
        """Return a parameter as it is sent over `connection`. Raises psycopg.Error."""
        if not isinstance(value, str):
            return value
        return _DOUBTFUL.sub(lambda match: self._stored_form(match[0], connection), value)

    def _stored_form(self, character: str, connection: psycopg.Connection[Any]) -> str:
        if character not in self._is_storable:
            self._is_storable[character] = _can_store(character, connection)
        if self._is_storable[character]:
            return character
        return _MARK + b64encode(ord(character).to_bytes(3)).decode()


def _can_store(character: str, connection: psycopg.Connection[Any]) -> bool:
    """Ask the server, whose conversion tables differ from Python's."""
    if _NEVER_STORED.match(character):
        return False
    if connection.info.parameter_status("server_encoding") in ("UTF8", "SQL_ASCII"):
        return True
    try:
        with connection.transaction():  # within a transaction, this is a savepoint
            return connection.execute("SELECT %s", [character]).fetchone() == (character,)
    except psycopg.DataError:
        return False


def unescaped(value: Any) -> Any:
    """Return the original of a value that was selected."""
    if not isinstance(value, str) or _MARK not in value:
        return value
    return _ESCAPE.sub(lambda match: chr(int.from_bytes(b64decode(match[1]))), value)

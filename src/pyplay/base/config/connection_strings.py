"""Turn libpq's `key=value` connection strings into URLs, so that all other code knows one form."""

from __future__ import annotations

import re
from urllib.parse import quote

_NAMES_A_DATABASE = re.compile(r"(?:^|\s)(?:host|hostaddr|port|dbname|user|password|passfile|service|sslmode)\s*=")
_PAIR = re.compile(r"(\w+)\s*=\s*+(?:'((?:[^'\\]|\\.)*+)'|(?!')((?:[^\s\\]|\\.)*+))|\S+", re.DOTALL)


def as_url(location: str) -> str:
    """Return the URL for a connection string, and a path or a URL as it is. A malformed string gives an invalid URL."""
    if not _NAMES_A_DATABASE.search(location):
        return location
    database, parameters = "", list[str]()
    for key, quoted, bare in _PAIR.findall(location):
        value = quote(re.sub(r"(?s)\\(.)", r"\1", quoted or bare), safe="", errors="surrogateescape")
        if key == "dbname":
            database = value
        else:
            parameters.append(f"{key}={value}" if key else "malformed")
    return f"postgresql:///{database}?{'&'.join(parameters)}".removesuffix("?")

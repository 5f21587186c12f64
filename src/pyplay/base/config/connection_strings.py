"""Read the location of a database: a path, a URL, or a `key=value` connection string of libpq, which becomes a URL."""

import re
from urllib.parse import quote

_NAMES_A_DATABASE = re.compile(r"(?:^|\s)(?:host|hostaddr|port|dbname|user|password|passfile|service|sslmode)\s*=")
_PAIR = re.compile(r"(\w+)\s*=\s*+(?:'((?:[^'\\]|\\.)*+)'|(?!')((?:[^\s\\]|\\.)*+))|\S+", re.DOTALL)
_SCHEME = re.compile(r"[A-Za-z][\w+.-]*://")
_EXPLICIT_PATH = re.compile(r"/(?!/)|\.\.?/|~")
_NEVER_IN_A_PATH = re.compile(r"://|:.*@|\$|\{\{")  # a scheme, a login, or a variable that nothing expands
_USUAL_IN_A_URL = re.compile(r"[:@]|//|=.*=")
_DATABASE_FILES = (".db", ".sqlite", ".sqlite3")


def is_mistyped(location: str) -> bool:
    """Whether `location` is neither a URL nor a connection string, and is unlikely to be meant as a path."""
    if _SCHEME.match(as_url(location)) or _EXPLICIT_PATH.match(location):
        return False
    if _NEVER_IN_A_PATH.search(location):
        return True
    return bool(_USUAL_IN_A_URL.search(location)) and not location.endswith(_DATABASE_FILES)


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

"""The words that make a name look secret: that of an option, a variable, an HTTP header or a lookup."""

import re

SECRET_WORD = (
    r"(?:pass(?:word|wd|phrase)|(?<![a-z])pass|secret|token|jwt"
    r"|(?:api|access|secret|private|session|subscription)[-_]?key)"
)
"""A pattern for the words that stand for a secret. Use it without regard to case."""
_RELATED_WORD = r"pass|cred"
_LOGIN_WORD = r"auth|cookie|-api$"  # the last as in X-JFrog-Art-Api
_VAGUE_WORD = r"key|pw|pin\b|\bsig\b|signature|session"
_ABOUT_SECRET = re.compile(r"^update_|_(path|file|dir|size|length|type|usage|method|plugin|algorithm|name)$")


def names_secret(name: str) -> bool:
    """Whether the value of `name` is itself a secret, like that of `db_password` and unlike `password_file`."""
    return bool(re.search(SECRET_WORD + "$", name, re.IGNORECASE))


def is_about_secret(name: str) -> bool:
    """Whether `name` only says how a secret is kept or used, like `update_password` and `password_file`."""
    return bool(_ABOUT_SECRET.search(name))


def mentions_secret(name: str) -> bool:
    """Whether `name` has to do with secrets."""
    return bool(re.search(SECRET_WORD + "|" + _RELATED_WORD, name, re.IGNORECASE))


def may_hold_login(name: str) -> bool:
    """Whether the value of `name` may contain a secret or a login."""
    return mentions_secret(name) or bool(re.search(_LOGIN_WORD, name, re.IGNORECASE))


def may_be_secret(name: str) -> bool:
    """Whether anything in `name` hints at a secret. This is for places where a false alarm costs nothing."""
    return may_hold_login(name) or bool(re.search(_VAGUE_WORD, name, re.IGNORECASE))

"""Hide the credentials in a task's arguments that no vault or secret store has marked. Their names give them away."""

from __future__ import annotations

import json
import re
from contextlib import suppress
from typing import Any

from pyplay.base.source.shapes import is_list, is_map
from pyplay.remote.module_utils.no_log import MASK
from pyplay.remote.module_utils.secret_names import may_be_secret
from pyplay.report.places import without_password_in

_LOGIN = re.compile(r"(?<=://)[^/\s]{1,2000}(?=@)")
_NEXT_FIELD = re.compile(r"(?=[?&][\w.%\[\]-]++=)")  # of a query or a form
_NAME = re.compile(r"""(?<![\w./@%\[\]-])([\w.%\[\]-]++)\\?["']? *+[=:>] *+""")
_SCHEME = re.compile(r"\b((?:Bearer|Basic) )\S+")  # of HTTP authentication
_LONG_WORD = re.compile(r"[A-Za-z0-9]{20,}")


def without_credentials(value: Any) -> Any:
    """Return `value` with a mask for whatever has a name that hints at a secret, at any depth."""
    if is_map(value):
        return {name: _named(str(name), member) for name, member in value.items()}
    if is_list(value):
        return list(map(_member, value))
    return _text(value) if isinstance(value, str) else value


def without_logins(text: str) -> str:
    """Return `text` without the users and passwords in its URLs. The user's place often holds a token."""
    return _LOGIN.sub(MASK, text)


def _named(name: str, value: Any) -> Any:
    return MASK if may_be_secret(name) and not isinstance(value, bool) else without_credentials(value)


def _member(value: Any) -> Any:
    """Mask a member of a list. The fields of a form may be given as pairs of a name and a value."""
    if is_list(value) and len(value) == 2 and isinstance(value[0], str):
        return [_text(value[0]), _named(value[0], value[1])]
    return without_credentials(value)


def _text(text: str) -> str:
    if text.lstrip().startswith(("{", "[")):
        with suppress(ValueError, RecursionError):
            data = json.loads(text)
            shown = without_credentials(data)
            return text if shown == data else json.dumps(shown)
    text = _SCHEME.sub(rf"\1{MASK}", without_logins(text))
    return "".join(map(_field, _NEXT_FIELD.split(text)))


def _field(text: str) -> str:
    """Cut `text` off where a secret begins, since nothing tells where it ends."""
    if text.startswith(("http://", "https://")):
        text = "/".join(MASK if _looks_random(part) else part for part in text.split("/"))
    secret = next((name for name in _NAME.finditer(text) if may_be_secret(name[1])), None)
    return without_password_in(text[: secret.end()] + MASK if secret else text)


def _looks_random(text: str) -> bool:
    """Whether `text` is like the token in the address of a webhook, and unlike a name or a checksum."""
    return any(word not in (word.lower(), word.upper()) for word in _LONG_WORD.findall(text))

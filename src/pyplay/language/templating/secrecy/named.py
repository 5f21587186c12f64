"""Recognize a secret by the name of its variable, key or environment variable, such as `db_password`.

Plans are posted for review, so in a plan and its apply such a value is a secret. Unless the environment or `-e` has
supplied it under that name, it stays visible if the project has it in clear text. It therefore does not matter where
else the value came from: a prompt, a program or a file that git ignores.
"""

import re
from collections.abc import Container, Iterator
from enum import IntEnum
from functools import lru_cache
from typing import Any, cast

from pyplay.base.source.text import Trusted
from pyplay.base.source.vault import Secret, VaultText
from pyplay.language.templating.atoms import AtomList
from pyplay.language.templating.lazy import RAW_LIST, RAW_MAP, LazyList, LazyMap
from pyplay.language.templating.secrecy.forms import MIN_LENGTH
from pyplay.language.templating.secrecy.hidden import DESCRIPTIVE_KEYS, is_plain_word
from pyplay.language.templating.secrets import Derived, DerivedWord, SecretTexts
from pyplay.language.templating.syntax import has_template
from pyplay.remote.module_utils.secret_names import SECRET_WORD, is_about_secret

_MAX_DEPTH = 20
_MAX_REMEMBERED = 20_000
_MAX_NUMBER = 1 << 128
_MAX_SHORT_WORD = 5  # characters; such a secret is masked only as a whole word
_CAMEL_CASE = re.compile(r"(?<=[a-z])(?=[A-Z])")
_SECRET_NAME = re.compile(
    rf"(?:{SECRET_WORD}|(?:db|ssh)pass|_pwd?|credential|(?:encryption|signing|licen[cs]e|master|auth)[-_]?key)"
    r"s?(?![a-z])(?=(?P<rest>.*))"
)
_NO_SECRET = re.compile(
    r"(?i:true|false|none|null|always|on_create)|-?\d{1,5}|\*+|NOT_LOGGING_\w+|VALUE_SPECIFIED_IN_NO_LOG_PARAMETER"
    r"|(?!.*[a-z\d]{20})("  # a location, unless it has a token in it
    r"([a-z]+:/?|~|\.\.?)?/[a-z\d_.:/-]*|[a-z\d.-]+:\d{2,5}|[\w./-]+\.(pem|key))"
)
_SETTING = re.compile(r"[a-z]{1,12}\d{,3}([-_.][a-z]{1,8})?|\d{1,10}[a-z]{,3}")  # such as `strict`, `sha512` or `30min`


class Hint(IntEnum):
    """What a name says of its value."""

    NONE = 0
    MENTION = 1  # as in `secret_key_base` or `token_scope`: the value is a secret unless it is like a setting
    SECRET = 2  # as in `db_password`


@lru_cache(maxsize=_MAX_REMEMBERED)
def hint_of(name: str) -> Hint:
    """Return what the `name` of a variable, a key or an environment variable says of its value."""
    name = _CAMEL_CASE.sub("_", name[-200:]).lower()
    matches = list(_SECRET_NAME.finditer(name))
    if not matches or is_about_secret(name):
        return Hint.NONE
    return Hint.MENTION if matches[-1]["rest"].strip("_0123456789") else Hint.SECRET


def is_secret(text: str, hint: Hint, clear_text: Container[str]) -> bool:
    """Whether `text` is a secret, given the `hint` of its name."""
    if not hint or len(text) < MIN_LENGTH or _NO_SECRET.fullmatch(text):
        return False
    return not (hint is Hint.MENTION and _SETTING.fullmatch(text)) and text not in clear_text


def members_of(value: Any, hint: Hint) -> Iterator[tuple[Any, Hint]]:
    """Yield the unrendered members of a mapping or list whose name gives `hint`, each with its own hint."""
    if isinstance(value, list):
        if hint or not isinstance(value, AtomList):
            yield from ((member, hint) for member in RAW_LIST.copy(cast("Any", value)))
        return
    members = dict(RAW_MAP.items(value))
    is_result = "changed" in members  # a registered result also describes its task
    for key, member in members.items():
        name = members.get("name", members.get("key")) if key == "value" else key
        own = hint_of(name) if isinstance(name, str) else Hint.NONE
        if is_result:
            inherits = key in ("stdout", "content", "results")
        else:
            inherits = hint is Hint.SECRET and key not in DESCRIPTIVE_KEYS and not is_about_secret(str(key))
        yield member, max(own, hint) if inherits else own


def _is_unencrypted_scalar(value: object) -> bool:
    """Whether `value` is a text or an integer that is not from a vault, whose values are secrets once they are used."""
    if isinstance(value, str):
        return not isinstance(value, Secret | VaultText)
    return type(value) is int and abs(value) < _MAX_NUMBER


class NamedSecrets:
    """Adds to `secrets` the values that have the name of a secret, and that are not in `clear_text`."""

    def __init__(self, secrets: SecretTexts, clear_text: Container[str]) -> None:
        self._secrets, self._clear_text = secrets, clear_text
        # Both are by id, and keep the object so that its id is not used again.
        self._searched: dict[tuple[int, Hint], object] = {}  # containers
        self._templates: dict[int, tuple[str, Hint]] = {}  # those in containers, which are rendered later

    def add(self, name: str, value: object, *, is_supplied: bool = False) -> None:
        """Add the secrets in the `value` of `name`, at any depth. `is_supplied`: it is from the environment or `-e`."""
        self._add(value, hint_of(name), _MAX_DEPTH, is_supplied=is_supplied)

    def add_result(self, template: str, value: object) -> None:
        """Add the secrets in `value`, the result of `template`, if `add` has found that template in a container."""
        if known := self._templates.get(id(template)):
            self._add(value, known[1], _MAX_DEPTH, is_supplied=False)

    def _add(self, value: Any, hint: Hint, depth: int, *, is_supplied: bool) -> None:
        if type(value) is Trusted and has_template(value):
            if hint or id(value) not in self._templates:
                self._templates[id(value)] = value, hint
        elif isinstance(value, dict | list):
            container = cast("Any", value)
            if depth and (id(container), hint) not in self._searched:
                for member, own_hint in members_of(container, hint):
                    self._add(member, own_hint, depth - 1, is_supplied=is_supplied)
                self._remember(container, hint)
        elif hint and _is_unencrypted_scalar(value):
            self._add_text(str(value).strip(), hint, is_supplied=is_supplied)

    def _remember(self, container: object, hint: Hint) -> None:
        if len(self._searched) >= _MAX_REMEMBERED:
            self._searched.clear()
        if not isinstance(container, LazyMap | LazyList):  # each read makes a new one
            self._searched[id(container), hint] = container

    def _add_text(self, text: str, hint: Hint, *, is_supplied: bool) -> None:
        # A weak password may be a word that the project has anyway. A reviewer still does not know which.
        clear_text = () if is_supplied and hint is Hint.SECRET else self._clear_text
        if text in self._secrets or not is_secret(text, hint, clear_text):
            return
        if is_plain_word(text):  # it may be a word of pyplay's own messages, in which derived secrets are not masked
            self._secrets.add(DerivedWord(text) if len(text) <= _MAX_SHORT_WORD else Derived(text))
        else:
            self._secrets.add(text, derived=not is_supplied)

"""Treat what a task with `no_log` has registered, set or loaded as a secret, once a task without `no_log` reads it.

Such a variable is recognized by its name. Its value keeps its types, because they tell who may have chosen a text.
A result also holds much that is no secret, such as `root` or `0644`, and masking that would garble all other output.
"""

import re
from collections.abc import Iterator
from contextvars import ContextVar
from typing import Any, cast

from pyplay.language.templating.atoms import Placeholder
from pyplay.remote.module_utils.secret_names import names_secret

IS_UNSHOWN: ContextVar[bool] = ContextVar("is_unshown", default=False)
"""Whether nothing shows what templates read now, as in a condition or a task with `no_log`."""

FACTS = "ansible_facts"
LOADED = "loaded"
"""`loaded.NAME` among the hidden names means that NAME came with others, as from a file, and so may be a setting."""

_MAX_DEPTH = 20
_MAX_NUMBER = 1 << 128
_COMMON_VALUE = re.compile(r"[A-Za-z]{,7}|-?[0-9]{,5}|localhost|127\.0\.0\.1")
_PLAIN_WORD = re.compile(r"[A-Z]?[a-z]*+\d{,4}|[A-Z]++")
_SETTING = re.compile(r"[a-z]{1,12}(-[a-z]{1,8})?")  # such as `production` or `www-data`, under a key such as `user`
_PATH = re.compile(r"(/[a-z_.-]{1,24}([0-9][0-9.]{,4})?)+/?")  # such as `/srv/app`, but no path with a token in it
_KEYWORDS = ("true", "false", "none", "null")
_OUTPUT_KEYS = ("stdout", "stderr", "content")
DESCRIPTIVE_KEYS = frozenset({
    "path", "dest", "src", "source", "name", "state", "mode", "owner", "group", "groups", "home", "shell", "cmd",
    "invocation", "start", "end", "delta", "skip_reason", "false_condition", "ansible_loop_var", "ansible_index_var",
})  # fmt: skip


def is_common(text: str) -> bool:
    """Whether `text` is a short word or a small number, which output often holds for other reasons."""
    return _COMMON_VALUE.fullmatch(text) is not None


def is_plain_word(word: str) -> bool:
    """Whether a `word` of letters and digits is like `backup`, `Debian12` or `ALL`, and unlike a token."""
    return _PLAIN_WORD.fullmatch(word) is not None


def hidden_texts(name: str, value: object, depth: int = 0) -> Iterator[str]:
    """Yield the texts and integers that may be secret in `value`, which a variable or key of that `name` has."""
    if type(value) is int and abs(value) < _MAX_NUMBER:
        value = str(value)
    if isinstance(value, str):
        if _may_be_secret(name, value.strip(), is_nested=depth > 0):
            yield value
    elif depth > _MAX_DEPTH:
        return
    elif isinstance(value, dict):
        for key, member in dict[Any, Any].items(cast("Any", value)):
            if key not in DESCRIPTIVE_KEYS:
                yield from hidden_texts(str(key), member, depth + 1)
    elif isinstance(value, list | Placeholder):
        for member in value.known_parts() if isinstance(value, Placeholder) else list[Any].copy(cast("Any", value)):
            yield from hidden_texts(name, member, depth + 1)


def _may_be_secret(name: str, text: str, *, is_nested: bool) -> bool:
    if names_secret(name):
        return text.lower() not in _KEYWORDS
    is_setting = is_nested and not name.startswith(_OUTPUT_KEYS) and _SETTING.fullmatch(text)
    return not (is_setting or is_common(text) or _PATH.fullmatch(text))

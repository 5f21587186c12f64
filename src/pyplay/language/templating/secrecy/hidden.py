"""Treat what a task with `no_log` has registered or set as a secret, once a task without `no_log` reads it.

Such a variable is recognized by its name. Its value keeps its types, because they tell who may have chosen a text.
A result also holds much that is no secret, such as `root` or `0644`, and masking that would garble all other output.
"""

from __future__ import annotations

import re
from contextvars import ContextVar
from typing import TYPE_CHECKING, Any, cast

if TYPE_CHECKING:
    from collections.abc import Iterator

IS_UNSHOWN: ContextVar[bool] = ContextVar("is_unshown", default=False)
"""Whether nothing shows what templates read now, as in a condition or a task with `no_log`."""

_MAX_DEPTH = 20
_MAX_NUMBER = 1 << 128
_COMMON_VALUE = re.compile(r"[A-Za-z]{,7}|-?[0-9]{,5}|localhost|127\.0\.0\.1")
_DESCRIPTIVE_KEYS = frozenset({
    "path", "dest", "src", "source", "name", "state", "mode", "owner", "group", "groups", "home", "shell", "cmd",
    "invocation", "start", "end", "delta", "skip_reason", "false_condition", "ansible_loop_var", "ansible_index_var",
})  # fmt: skip


def is_common(text: str) -> bool:
    """Whether `text` is a short word or a small number, which output often holds for other reasons."""
    return _COMMON_VALUE.fullmatch(text) is not None


def hidden_texts(value: object, depth: int = _MAX_DEPTH) -> Iterator[str]:
    """Yield the texts and integers in `value`, except under keys that only describe a call or a resource."""
    if isinstance(value, str):
        yield value
    elif type(value) is int and abs(value) < _MAX_NUMBER:
        yield str(value)
    elif isinstance(value, dict) and depth:
        for key, member in dict[Any, Any].items(cast("Any", value)):
            if key not in _DESCRIPTIVE_KEYS:
                yield from hidden_texts(member, depth - 1)
    elif isinstance(value, list) and depth:
        for member in list[Any].copy(cast("Any", value)):
            yield from hidden_texts(member, depth - 1)

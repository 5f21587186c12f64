"""Describe the values that a condition compares, to explain why an `assert` has failed.

An *operand* is the text between comparisons, tests and boolean operators: `a.b | length` and `limit` in
`a.b | length > limit`. Each is evaluated once more. That must have no effect and give the same value, so an operand
that needs a lookup, the clock or a random number is left out.
"""

import re
from collections.abc import Iterator, Mapping, Sequence, Sized
from typing import Any

from jinja2 import TemplateSyntaxError

from pyplay.base.blocking import BlockingLookup, without_blocking
from pyplay.base.diagnostics.errors import AuthorError, UndefinedError
from pyplay.language.templating.secrecy.short import pair_of
lazy from pyplay.language.templating.templar import Templar

type Token = tuple[str, str]  # kind and text

MAX_OPERANDS = 12
MAX_VALUE_LENGTH = 200

_SEPARATORS = frozenset({"==", "!=", "<", "<=", ">", ">=", ",", "and", "or", "not", "in", "is", "if", "else"})
_CONSTANTS = frozenset({"true", "false", "none", "True", "False", "None"})
_UNREPEATABLE = frozenset({"lookup", "query", "q", "now", "random", "shuffle", "pop", "popitem", "append", "update"})
_ALL_VARIABLES = ("hostvars", "vars")  # too costly to search for secrets
_DEPTH = {"(": 1, "[": 1, "{": 1, ")": -1, "]": -1, "}": -1}
_VARIABLE_PATH = re.compile(r"""(?<![\w.|'"])[A-Za-z_]\w*+(?:\.\w++|\[(?:\d+|'[^']*'|"[^"]*")\])*+(?!\()""")


def describe_operands(templar: Templar, condition: str, *, show_values: bool) -> list[str]:
    """Return a line such as `free_mb is 212` for each operand of `condition` that is not a constant.

    `condition` must have been evaluated, which proves that it is trusted. Unless `show_values` is true, values other
    than numbers and booleans are described by their type and length.
    """
    text = condition.strip()
    try:
        lexed = list(templar.environment.jinja.lex(text if text.startswith("{{") else f"{{{{ {text} }}}}"))
    except TemplateSyntaxError:
        return []
    tokens = [(kind, value) for _, kind, value in lexed[1:-1]]
    if any(kind.endswith(("_begin", "_end")) or kind == "data" for kind, _ in tokens):
        return []
    notices = len(templar.notices)
    lines: list[str] = []
    for operand in list(dict.fromkeys(_operands(tokens)))[:MAX_OPERANDS]:
        try:
            description = without_blocking(
                _describe, templar, operand, show_values, repeatable=False, side_effects=False
            )
        except UndefinedError:
            description = "undefined"
        except AuthorError, BlockingLookup:
            continue
        lines.append(f"{operand} is {description}")
    del templar.notices[notices:]  # the condition may never have reached the operand that caused them
    return lines


def _operands(tokens: Sequence[Token]) -> Iterator[str]:
    """Yield the operands in `tokens`, including those in parentheses and in the arguments of tests."""
    for is_test, part in _split(tokens):
        words = [token for token in part if token[0] != "whitespace"]
        names = {text for kind, text in words if kind == "name"}
        if is_test:
            arguments = next((index for index, token in enumerate(part) if token == ("operator", "(")), len(part))
            yield from _operands(part[arguments:])
        elif _is_parenthesised(words):
            yield from _operands(part[part.index(words[0]) + 1 : len(part) - part[::-1].index(words[-1]) - 1])
        elif names - _CONSTANTS and names.isdisjoint(_UNREPEATABLE):
            yield "".join(" " if kind == "whitespace" else text for kind, text in part).strip()


def _split(tokens: Sequence[Token]) -> Iterator[tuple[bool, list[Token]]]:
    """Yield the parts between the separators outside brackets, each with whether it follows `is` or `is not`."""
    part: list[Token] = []
    depth, previous, is_test = 0, "", False
    for kind, text in tokens:
        depth += _DEPTH.get(text, 0)
        if depth == 0 and text in _SEPARATORS and previous not in (".", "|"):
            if part:
                yield is_test, part
            part, is_test = [], text == "is" or (text == "not" and previous == "is")
        else:
            part.append((kind, text))
        previous = previous if kind == "whitespace" else text
    if part:
        yield is_test, part


def _is_parenthesised(words: Sequence[Token]) -> bool:
    """Whether `words` start with a parenthesis that only their last word closes."""
    depth = 0
    for _, text in words[:-1]:
        depth += _DEPTH.get(text, 0)
        if depth == 0:
            return False
    return len(words) > 1 and words[0][1] == "("


def _describe(templar: Templar, operand: str, show_values: bool) -> str:  # noqa: FBT001  # `without_blocking` passes no keywords
    value = templar.evaluate(operand)
    secrets = templar.environment.secrets
    paths = [path for path in _VARIABLE_PATH.findall(operand) if path not in _ALL_VARIABLES]
    if secrets and any(_is_secret(templar, path) for path in (operand, *paths)):
        return "secret"
    if value is None or isinstance(value, bool):
        return str(value).lower()
    if isinstance(value, int | float):
        return str(value)
    if not show_values:
        return _type_and_length(value)
    text = secrets.mask(repr(value))  # before it is cut, or a part of a secret could remain
    return text if len(text) <= MAX_VALUE_LENGTH else f"{text[:MAX_VALUE_LENGTH]}… ({_type_and_length(value)})"


def _is_secret(templar: Templar, path: str) -> bool:
    """Whether the variable at `path` holds a secret. Masking would miss a number that was computed from one."""
    try:
        value = templar.evaluate(path)
    except AuthorError:  # the name of a filter, or a word in a string
        return False
    secrets, pair = templar.environment.secrets, pair_of(path, value)
    return secrets.occur_in(value) or (pair is not None and pair in secrets)


def _type_and_length(value: Any) -> str:
    if not isinstance(value, Sized):
        return f"a {type(value).__name__}"
    size, plural = len(value), "s" * (len(value) != 1)
    if isinstance(value, str):
        return f"a string of {size} character{plural}"
    return f"a mapping with {size} key{plural}" if isinstance(value, Mapping) else f"a list of {size} item{plural}"

r"""A Jinja lexer that follows Ansible's rule for backslashes in string literals.

In a playbook value, string literals inside `{{ }}` are raw, so `regex_replace('\d', …)` works without doubling the
backslash. Inside `{% %}`, in conditions and in template files, Jinja's normal escapes apply.
Source: observed in ansible-core 2.21.
"""

import re
from collections.abc import Iterable, Iterator

from jinja2 import Environment, lexer

_ESCAPE = re.compile(r"\\(.)", re.DOTALL)
_KNOWN_ESCAPES = frozenset("\\'\"abfnrtvxuUN01234567\n")


class TemplateLexer(lexer.Lexer):
    """Jinja's lexer. If `raw` is true, backslashes in string literals inside `{{ }}` are not escapes.

    In other string literals, a backslash sequence that is not a Python escape is kept as it is, without a warning.
    """

    def __init__(self, environment: Environment, *, raw: bool) -> None:
        super().__init__(environment)
        self._raw = raw

    def wrap(
        self, stream: Iterable[tuple[int, str, str]], name: str | None = None, filename: str | None = None
    ) -> Iterator[lexer.Token]:
        """Return the tokens of `stream`."""
        return super().wrap(self._escape_strings(stream), name, filename)

    def _escape_strings(self, stream: Iterable[tuple[int, str, str]]) -> Iterator[tuple[int, str, str]]:
        raw = False
        for line, kind, value in stream:
            if kind in (lexer.TOKEN_VARIABLE_BEGIN, lexer.TOKEN_VARIABLE_END):
                raw = self._raw and kind == lexer.TOKEN_VARIABLE_BEGIN
            if kind == lexer.TOKEN_STRING and "\\" in value:
                value = value.replace("\\", "\\\\") if raw else _ESCAPE.sub(_keep_unknown_escape, value)  # noqa: PLW2901  # same token
            yield line, kind, value


def _keep_unknown_escape(match: re.Match[str]) -> str:
    return match[0] if match[1] in _KNOWN_ESCAPES else f"\\{match[0]}"

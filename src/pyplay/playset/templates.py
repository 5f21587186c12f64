"""Render the templates in a playset.

Parameters may come from untrusted sources, such as the branch name of a pull request. The methods for paths, URLs and
host patterns therefore check that a parameter cannot reach beyond what the playset's author wrote.
"""

from __future__ import annotations

import os
import re
from collections.abc import Callable, Mapping
from functools import lru_cache
from typing import Any
from urllib.parse import unquote
lazy from pathlib import Path

from pyplay.base.dataclass import dataclass
from pyplay.base.source.shapes import is_list, is_map
from pyplay.base.source.text import Trusted, may_be_evaluated, origin_of
from pyplay.language.templating.syntax import has_template
from pyplay.playset.errors import PlaysetError

REMOTE_REPOSITORY = re.compile(r"(https?|ssh|git)://[^-\s]\S*|\w[\w.@-]*:(?!:|//)\S+")
_SERVER = re.compile(r"\w+://[^/]*|[^:/]*:")
_EXPRESSION = re.compile(r"\{\{.*?\}\}", re.DOTALL)
_PARAMETER = re.compile(r"\{\{ *([a-z_]\w*) *\}\}")
_NAME_IN_PATTERN = re.compile(r"[^,:*?~!&\[\]\s]+")


@dataclass(frozen=True)
class Templates:
    """Renders a playset's templates. Any method may raise AuthorError, with the location of the template.

    In all methods, `raw` is the unrendered value from the playset file.

    Attributes:
        render: Renders one template with Jinja, given its variables.
        mask: Hides the secrets in a text.
        directory: The directory of the playset file.
    """

    render: Callable[[Any, Mapping[str, Any]], Any]
    mask: Callable[[str], str]
    directory: Path

    def value(self, raw: Any, parameters: Mapping[str, Any]) -> Any:
        """Return `raw` with its templates rendered. Vault values in it stay encrypted."""
        if is_map(raw):
            return {key: self.value(member, parameters) for key, member in raw.items()}
        if is_list(raw):
            return [self.value(member, parameters) for member in raw]
        if not (may_be_evaluated(raw) and has_template(raw)):
            return raw
        value = _substitute(raw, parameters)
        if value is None:
            value = self.render(raw, parameters)
        if self.mask(str(value)) != str(value):
            hint = "use it in `vars`, which is rendered when the playbook runs"
            raise PlaysetError.of("playset-secret", "a secret would be stored in plain text", raw.origin, help=hint)
        return value

    def text(self, raw: Any, parameters: Mapping[str, Any]) -> str:
        """Return the one line of text that `raw` renders to."""
        value = self.value(raw, parameters)
        if type(value) is int:
            return str(value)
        if not isinstance(value, str) or not value.strip() or not value.isprintable():
            message = f"this evaluates to {value!r:.80}, but a single line of text is needed"
            raise PlaysetError.of("playset-value", message, origin_of(raw), help="quote or correct the parameter")
        return value

    def path(self, raw: str, parameters: Mapping[str, Any]) -> str:
        """Render a path, and check that it stays in the directory that the author wrote.

        For example, `apps/{{ name }}/site.yml` must stay inside `apps/`.
        """
        path = self.text(raw, parameters)
        if not may_be_evaluated(path):
            literal_prefix = raw.partition("{")[0]
            rest = path[literal_prefix.rfind("/") + 1 :]
            if rest.startswith("/") or {"..", ".pyplay"} & set(rest.split("/")) or (":" in rest and ":" not in raw):
                message = f"a parameter produces the path '{path}', which escapes its directory"
                hint = "put the directory in the playset, and take only the rest from parameters"
                raise PlaysetError.of("playset-path", message, origin_of(raw), help=hint)
        return str(path)

    def repository(self, raw: str, parameters: Mapping[str, Any]) -> str:
        """Return the URL of a git repository, or its absolute path."""
        url = self.text(raw, parameters)
        if re.match(r"https?://[^/]*@", url):
            message, hint = "a repository URL contains credentials", "use an SSH key or a git credential helper"
            raise PlaysetError.of("playset-secret", message, help=hint)
        if REMOTE_REPOSITORY.fullmatch(url) and not url.startswith("file:"):
            if not may_be_evaluated(url) and not _stays_within(raw, url):
                message = f"a parameter produces the URL '{url}', which escapes its server or directory"
                hint = "put the server and directory in the playset, and take only the rest from parameters"
                raise PlaysetError.of("playset-path", message, origin_of(raw), help=hint)
            return str(url)
        return os.path.normpath(self.directory / self.path(raw, parameters).removeprefix("file://"))

    def pattern(self, raw: str, parameters: Mapping[str, Any]) -> str:
        """Render a host pattern.

        If a parameter is only part of the pattern, it must not add or remove operators (`:&!*`).
        """
        pattern = self.text(raw, parameters)
        if _operators(raw) not in (None, _NAME_IN_PATTERN.sub("x", pattern)):
            message = f"a parameter is empty or contains operators, and produces the host pattern '{pattern}'"
            hint = "if a parameter is a whole pattern, make it a separate list item: ['{{ pattern }}', '&prod']"
            raise PlaysetError.of("playset-hosts", message, origin_of(raw), help=hint)
        return str(pattern)


def _stays_within(raw: str, url: str) -> bool:
    """Whether the rendered `url` contains no `..`, and points to the server that the template `raw` names.

    If `raw` starts with a template expression, the parameter may choose the server.
    """
    if ".." in re.split(r"[/:\\]", unquote(url)):
        return False
    if raw.startswith("{"):
        return True
    expected, actual = _SERVER.match(_EXPRESSION.sub("\0", raw)), _SERVER.match(url)
    return bool(expected and actual and re.fullmatch(re.escape(expected[0]).replace("\0", r"[\w.-]+"), actual[0]))


def _substitute(raw: str, parameters: Mapping[str, Any]) -> Any:
    """Render a template without Jinja if it only inserts string or integer parameters. Otherwise return None.

    Most templates are this simple. With thousands of applications, Jinja would take most of a reconcile's time.
    """
    form, names = _as_format(raw)
    values: list[Any] = [*map(parameters.get, names)]
    for value in values:
        if type(value) is not int and (type(value) not in (str, Trusted) or "{" in value or "\n" in value):
            return None
    return values[0] if form == "%s" else form % tuple(values) if names else None


@lru_cache(256)
def _as_format(raw: str) -> tuple[str, list[str]]:
    """Convert a template to a `%` format string and a list of parameter names.

    The list is empty if the template does anything more than insert parameters.
    """
    form = _PARAMETER.sub("%s", raw.replace("%", "%%"))
    return form, [] if "{" in form or "\n" in form else _PARAMETER.findall(raw)


@lru_cache(256)
def _operators(raw: str) -> str | None:
    """Return a host pattern with each name replaced by `x`, or None if its structure depends on a template.

    For example, `web:&{{ env }}` gives `x:&x`.
    """
    skeleton = _EXPRESSION.sub("x", raw)
    return None if skeleton == "x" or has_template(skeleton) else _NAME_IN_PATTERN.sub("x", skeleton)


def contains_template(raw: Any) -> bool:
    """Whether there is a template anywhere in `raw`."""
    if is_map(raw):
        return any(map(contains_template, raw.values()))
    return any(map(contains_template, raw)) if is_list(raw) else may_be_evaluated(raw) and has_template(raw)

"""Render parts of a playset, without letting parameters escape the paths and patterns that the author wrote."""

from __future__ import annotations

import os
import re
from functools import lru_cache
from typing import TYPE_CHECKING, Any
from urllib.parse import unquote

from pyplay.playset.errors import PlaysetError
from pyplay.source.shapes import is_list, is_map
from pyplay.source.text import Trusted, may_be_evaluated, origin_of
from pyplay.startup.dataclass import dataclass
from pyplay.templating.syntax import has_template

if TYPE_CHECKING:
    from collections.abc import Callable, Mapping
    from pathlib import Path

REMOTE_REPOSITORY = re.compile(r"(https?|ssh|git)://[^-\s]\S*|\w[\w.@-]*:(?!:|//)\S+")
_SERVER = re.compile(r"\w+://[^/]*|[^:/]*:")
_EXPRESSION = re.compile(r"\{\{.*?\}\}", re.DOTALL)
_PARAMETER = re.compile(r"\{\{ *([a-z_]\w*) *\}\}")
_NAME_IN_PATTERN = re.compile(r"[^,:*?~!&\[\]\s]+")


@dataclass(frozen=True)
class Templates:
    """Renders templates with `render`. `mask` hides secrets. `directory` is that of the playset file.

    Every method raises AuthorError with the template's place.
    """

    render: Callable[[Any, Mapping[str, Any]], Any]
    mask: Callable[[str], str]
    directory: Path

    def value(self, written: Any, parameters: Mapping[str, Any]) -> Any:
        """Return `written` with its templates rendered. Vault values in it stay encrypted."""
        if is_map(written):
            return {key: self.value(member, parameters) for key, member in written.items()}
        if is_list(written):
            return [self.value(member, parameters) for member in written]
        if not (may_be_evaluated(written) and has_template(written)):
            return written
        value = _substituted(written, parameters)
        if value is None:
            value = self.render(written, parameters)
        if self.mask(str(value)) != str(value):
            hint = "use it in `vars`, which is rendered when the playbook runs"
            raise PlaysetError.of("playset-secret", "a secret would be stored in plain text", written.origin, help=hint)
        return value

    def text(self, written: Any, parameters: Mapping[str, Any]) -> str:
        """Return the one line of text that `written` renders to."""
        value = self.value(written, parameters)
        if type(value) is int:
            return str(value)
        if not isinstance(value, str) or not value.strip() or not value.isprintable():
            message = f"this evaluates to {value!r:.80}, but a single line of text is needed"
            raise PlaysetError.of("playset-value", message, origin_of(written), help="quote or correct the parameter")
        return value

    def path(self, written: str, parameters: Mapping[str, Any]) -> str:
        """Return a path. Data cannot escape the directory that is written before the first template."""
        path = self.text(written, parameters)
        if not may_be_evaluated(path):
            fixed = written.partition("{")[0]
            rest = path[fixed.rfind("/") + 1 :]
            if rest.startswith("/") or {"..", ".pyplay"} & set(rest.split("/")) or (":" in rest and ":" not in written):
                message = f"a parameter produces the path '{path}', which escapes its directory"
                hint = "put the directory in the playset, and take only the rest from parameters"
                raise PlaysetError.of("playset-path", message, origin_of(written), help=hint)
        return str(path)

    def repository(self, written: str, parameters: Mapping[str, Any]) -> str:
        """Return the URL of a git repository, or its absolute path."""
        url = self.text(written, parameters)
        if re.match(r"https?://[^/]*@", url):
            message, hint = "a repository URL contains credentials", "use an SSH key or a git credential helper"
            raise PlaysetError.of("playset-secret", message, help=hint)
        if REMOTE_REPOSITORY.fullmatch(url) and not url.startswith("file:"):
            if not may_be_evaluated(url) and not _stays_within(written, url):
                message = f"a parameter produces the URL '{url}', which escapes its server or directory"
                hint = "put the server and directory in the playset, and take only the rest from parameters"
                raise PlaysetError.of("playset-path", message, origin_of(written), help=hint)
            return str(url)
        return os.path.normpath(self.directory / self.path(written, parameters).removeprefix("file://"))

    def pattern(self, written: str, parameters: Mapping[str, Any]) -> str:
        """Return a host pattern. A parameter that is only a part of it cannot add or remove operators."""
        pattern = self.text(written, parameters)
        if _operators(written) not in (None, _NAME_IN_PATTERN.sub("x", pattern)):
            message = f"a parameter is empty or contains operators, and produces the host pattern '{pattern}'"
            hint = "if a parameter is a whole pattern, make it a separate list item: ['{{ pattern }}', '&prod']"
            raise PlaysetError.of("playset-hosts", message, origin_of(written), help=hint)
        return str(pattern)


def _stays_within(written: str, url: str) -> bool:
    """Whether parameters added only names to a repository URL. A parameter at the very start may set the rest."""
    if ".." in re.split(r"[/:\\]", unquote(url)):
        return False
    if written.startswith("{"):
        return True
    wanted, actual = _SERVER.match(_EXPRESSION.sub("\0", written)), _SERVER.match(url)
    return bool(wanted and actual and re.fullmatch(re.escape(wanted[0]).replace("\0", r"[\w.-]+"), actual[0]))


def _substituted(written: str, parameters: Mapping[str, Any]) -> Any:
    """Return the result of a template that only inserts parameters that are text or whole numbers, else None.

    Most templates are like that, and with thousands of applications Jinja would dominate a reconcile.
    """
    form, names = _as_format(written)
    values: list[Any] = [*map(parameters.get, names)]
    for value in values:
        if type(value) is not int and (type(value) not in (str, Trusted) or "{" in value or "\n" in value):
            return None
    return values[0] if form == "%s" else form % tuple(values) if names else None


@lru_cache(256)
def _as_format(written: str) -> tuple[str, list[str]]:
    """Return a template as a `%` format and its parameter names. There are no names if it does more than insert."""
    form = _PARAMETER.sub("%s", written.replace("%", "%%"))
    return form, [] if "{" in form or "\n" in form else _PARAMETER.findall(written)


@lru_cache(256)
def _operators(written: str) -> str | None:
    """Return a written host pattern with x for each name, or None if the whole pattern is a template."""
    skeleton = _EXPRESSION.sub("x", written)
    return None if skeleton == "x" or has_template(skeleton) else _NAME_IN_PATTERN.sub("x", skeleton)


def holds_template(written: Any) -> bool:
    """Whether there is a template anywhere in `written`."""
    if is_map(written):
        return any(map(holds_template, written.values()))
    return (
        any(map(holds_template, written)) if is_list(written) else may_be_evaluated(written) and has_template(written)
    )

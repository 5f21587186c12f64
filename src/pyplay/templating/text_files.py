"""Rendering the content of template files to text: options, the `#jinja2:` line, and places in the file.

Source: the Ansible documentation, "ansible.builtin.template".
"""

from __future__ import annotations

import os
import re
from typing import TYPE_CHECKING, Any

from pyplay.diagnostics.errors import AuthorError, TemplateError
from pyplay.diagnostics.model import Origin
from pyplay.diagnostics.suggest import did_you_mean
from pyplay.source import outside
from pyplay.source.text import Trusted
from pyplay.startup.patterns import late_pattern
from pyplay.templating import errors
from pyplay.templating.undefined import UndefinedUse
from pyplay.templating.values import concat, finish, text_of

if TYPE_CHECKING:
    from pyplay.templating.rendering import Renderer

HEADER = "#jinja2:"
OPTIONS = {
    "block_start_string": str,
    "block_end_string": str,
    "variable_start_string": str,
    "variable_end_string": str,
    "comment_start_string": str,
    "comment_end_string": str,
    "line_statement_prefix": str,
    "line_comment_prefix": str,
    "trim_blocks": bool,
    "lstrip_blocks": bool,
    "newline_sequence": str,
    "keep_trailing_newline": bool,
}
"""The Jinja options that a template may set, and their types."""

_ENTRY = late_pattern(r"""\s*([A-Za-z_]\w*)\s*:\s*("(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|[^,]*?)\s*(?:,|$)""")
_ESCAPES = {"\\n": "\n", "\\r": "\r", "\\t": "\t", "\\\\": "\\"}


def render_text(templar: Renderer, content: str, *, path: str | None = None, **options: Any) -> str:
    """Return the text of the template `content`; newlines at its end are kept.

    `path` is the file it was read from: errors name it, and includes are searched in its directory too. `options` are
    the names of `OPTIONS`, None for the default (`trim_blocks` is on). A first line `#jinja2: name: value, …` overrides
    them and is not part of the text. Raises UndefinedError and TemplateError with the line of the file.
    """
    return _text(render_native(templar, content, path=path, **options), templar, path)


def render_native(templar: Renderer, content: str, *, path: str | None = None, **options: Any) -> Any:
    """Render `content` as `render_text` does, but keep the type of a single expression (lookup `template`).

    The result is not finished: it may be undefined, or contain undefined values. Text ends with at least as many
    newlines as `content`, even where a block tag consumes the following newline (observed in ansible-core 2.21).
    """
    set_options = {name: value for name, value in options.items() if value is not None}
    body, header = split_header(content, path)
    set_options.update(header)
    shift = 1 if header else 0
    if path:
        templar = templar.with_search_directory(os.path.dirname(outside.abspath(path)))  # noqa: PTH120  # plain strings
    origin = Origin(path) if path else None
    state = templar.environment.state
    outer = state.enter(Trusted("", origin), templar.notices)
    try:
        compiled = templar.environment.compile_template(body, set_options, path)
        newline = str(set_options.get("newline_sequence") or "\n")
        with state.loading_for(templar):
            return _with_newlines(concat(compiled.parts(templar)), content, newline)
    except UndefinedUse as error:
        place = errors.locate_in_files(path, error, shift) if path else None
        return error.undefined.placed("", place or origin)
    except AuthorError:
        raise
    except Exception as error:
        fault = errors.template_error(error, path or content, origin, templar)
        place = errors.locate_in_files(path, error, shift) if path else None
        raise (errors.add_file_location(fault, path, place) if path else fault) from error
    finally:
        state.leave(outer)


def _with_newlines(value: Any, content: str, newline: str) -> Any:
    if value is None and not content.strip("\r\n"):  # not even a comment
        value = ""
    if not isinstance(value, str):
        return value
    return value + newline * (_newlines_at_end(content) - _newlines_at_end(value))


def _newlines_at_end(text: str) -> int:
    end = text[len(text.rstrip("\r\n")) :]
    return max(end.count("\n"), end.count("\r"))


def _text(value: Any, templar: Renderer, path: str | None) -> str:
    try:
        return text_of(finish(value))
    except UndefinedUse as error:
        raise errors.undefined_error(error.undefined, templar, Origin(path) if path else None) from error


def split_header(content: str, path: str | None = None) -> tuple[str, dict[str, Any]]:
    """Return the template without its `#jinja2:` line, and the options in it. Raises TemplateError for unknown ones."""
    if not content.startswith(HEADER):
        return content, {}
    line, _, body = content.partition("\n")
    origin = Origin(path, 1) if path else None
    options: dict[str, Any] = {}
    position, text = 0, line[len(HEADER) :].rstrip("\r")
    while position < len(text) and text[position:].strip():
        match = _ENTRY.match(text, position)
        if match is None:
            raise TemplateError.of(
                "bad-header", f"Missing key-value separator: the first line is not `{HEADER} name: value, …`", origin
            )
        name, value = match[1].strip(), match[2]
        options[name] = _option(name, value, origin)
        position = match.end()
    return body, options


def _option(name: str, value: str, origin: Origin | None) -> Any:
    kind = OPTIONS.get(name)
    if kind is None:
        raise TemplateError.of(
            "unknown-option", f"unknown template option '{name}'", origin, help=did_you_mean(name, OPTIONS)
        )
    if kind is bool:
        word = value.strip("\"'").lower()
        if word not in ("true", "false", "yes", "no"):
            raise TemplateError.of("bad-option", f"{name} must be True or False, not {value}", origin)
        return word in ("true", "yes")
    if value[:1] in ("'", '"') and value[-1:] == value[:1]:
        value = value[1:-1]
    return re.sub(r"\\[nrt\\]", lambda match: _ESCAPES[match[0]], value)

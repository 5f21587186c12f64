"""Render template files, for the `template` module and lookup.

This handles their Jinja options, the `#jinja2:` header line, trailing newlines, and line numbers in errors.
Source: the Ansible documentation, "ansible.builtin.template".
"""

import os
import re
from typing import Any

from jinja2 import TemplateSyntaxError

from pyplay.base.diagnostics.deprecated import old_form
from pyplay.base.diagnostics.encodings import encoding_of
from pyplay.base.diagnostics.errors import AuthorError, TemplateError
from pyplay.base.diagnostics.model import Diagnostic, Origin, Severity
from pyplay.base.diagnostics.suggest import did_you_mean
from pyplay.base.source import inputs
from pyplay.base.source.decoding import BOM, NOT_UTF8
from pyplay.base.source.text import Trusted
from pyplay.language.templating import errors
from pyplay.language.templating.undefined import UndefinedUse
from pyplay.language.templating.values import concat, finish, text_of
lazy from pyplay.language.templating.rendering import Renderer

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

_ENTRY = re.compile(r"""\s*([A-Za-z_]\w*)\s*:\s*("(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|[^,]*?)\s*(?:,|$)""")
_ESCAPES = {"\\n": "\n", "\\r": "\r", "\\t": "\t", "\\\\": "\\"}


def render_text(templar: Renderer, content: str, *, path: str | None = None, **options: Any) -> str:
    """Render the template `content` to a string, keeping its trailing newlines.

    `path` is the file that `content` was read from. It appears in errors, and its directory is searched for includes.
    `options` are Jinja options from `OPTIONS`; a value of None selects the default (`trim_blocks` is on by default). A
    first line of the form `#jinja2: name: value, …` overrides them, and is removed from the output.
    Raises UndefinedError or TemplateError, with the line in the file.
    """
    return _to_text(render_native(templar, content, path=path, **options), templar, path)


def render_native(templar: Renderer, content: str, *, path: str | None = None, **options: Any) -> Any:
    """Like `render_text`, but if the template is a single expression, return its value. Used by the `template` lookup.

    The result may be undefined or contain undefined values, until it is passed to `values.finish`. A string result ends
    with at least as many newlines as `content`, even if a block tag has consumed the last one (observed in ansible-core
    2.21).
    """
    if content.startswith(BOM):
        warn_of_bom(templar.notices, path)
    if not has_markup(content, options):  # ansible-core keeps the line endings of such a file
        return str.__str__(content)
    set_options = {name: value for name, value in options.items() if value is not None}
    notices = templar.notices if templar.environment.settings.accepts_legacy_syntax else None
    body, header = split_header(content, path, notices)
    set_options.update(header)
    line_offset = int(body is not content)
    if path:
        templar = templar.with_search_directory(os.path.dirname(inputs.abspath(path)))  # noqa: PTH120  # plain strings
    origin = Origin(path) if path else None
    state = templar.environment.state
    outer = state.enter(Trusted("", origin), templar.notices, body)
    try:
        compiled = templar.environment.compile_template(body, set_options, path)
        newline = str(options.get("newline_sequence") or "\n")
        join = concat if templar.environment.old is None else templar.environment.old.join_text
        with state.loading_for(templar):
            return _restore_newlines(join(compiled.parts(templar)), content, newline)
    except UndefinedUse as error:
        place = errors.locate_in_files(path, error, line_offset) if path else None
        return error.undefined.with_origin("", place or origin)
    except AuthorError:
        raise
    except Exception as error:
        if isinstance(error, TemplateSyntaxError) and error.filename == path:
            error.lineno += line_offset
        author_error = errors.template_error(error, path or content, origin, templar)
        place = errors.locate_in_files(path, error, line_offset) if path else None
        raise (errors.add_file_location(author_error, path, place) if path else author_error) from error
    finally:
        state.leave(outer)


def has_markup(content: str, options: dict[str, Any]) -> bool:
    """Whether `content` has a header, or anything that Jinja would act on with these `options`."""
    starts = {"block_start_string": "{%", "variable_start_string": "{{", "comment_start_string": "{#"}
    marks = [options.get(name) or usual for name, usual in starts.items()]
    marks += filter(None, map(options.get, ("line_statement_prefix", "line_comment_prefix")))
    return content.removeprefix(BOM).startswith(HEADER) or any(str(mark) in content for mark in marks)


def _restore_newlines(value: Any, content: str, newline: str) -> Any:
    if not isinstance(value, str):
        return value
    return value + newline * (_newlines_at_end(content) - _newlines_at_end(value))


def _newlines_at_end(text: str) -> int:
    """Count the line feeds that end `text`. As in ansible-core, a carriage return stops the count."""
    return len(text) - len(text.rstrip("\n"))


def _to_text(value: Any, templar: Renderer, path: str | None) -> str:
    try:
        return text_of(finish(value))
    except UndefinedUse as error:
        raise errors.undefined_error(error.undefined, templar, Origin(path) if path else None) from error


def split_header(
    content: str, path: str | None = None, notices: list[Diagnostic] | None = None
) -> tuple[str, dict[str, Any]]:
    """Return the template without its `#jinja2:` line, and the options set in that line. A BOM is kept.

    Raises TemplateError for an unknown or invalid option. With `notices`, an unknown one adds a warning there instead.
    """
    if not content.startswith((HEADER, BOM + HEADER)):
        return content, {}
    bom = BOM if content.startswith(BOM) else ""
    line, _, body = content.removeprefix(BOM).partition("\n")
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
        if name in OPTIONS:
            options[name] = _parse_option(name, value, origin)
        else:
            fields = {"name": name, "instead": did_you_mean(name, OPTIONS) or "remove it"}
            unknown = old_form("unknown-option", fields, origin, accepted=notices is not None)
            if notices is None:
                raise TemplateError([unknown])
            notices.append(unknown)
        position = match.end()
    return bom + body, options


def _parse_option(name: str, value: str, origin: Origin | None) -> Any:
    if OPTIONS[name] is bool:
        word = value.strip("\"'").lower()
        if word not in ("true", "false", "yes", "no"):
            raise TemplateError.of("bad-option", f"{name} must be True or False, not {value}", origin)
        return word in ("true", "yes")
    if value[:1] in ("'", '"') and value[-1:] == value[:1]:
        value = value[1:-1]
    return re.sub(r"\\[nrt\\]", lambda match: _ESCAPES[match[0]], value)


def decode_template(data: bytes, path: str) -> str:
    """Return the text of the template at `path`, with its BOM and stray bytes (see `base.source.decoding`).

    Its bytes reach the output unchanged, so nothing is normalised here.
    Raises TemplateError for UTF-16. ansible-core finds no `{{` in such a file, and installs it without rendering it.
    """
    inputs.note_parsed(path)
    encoding = encoding_of(data)
    if not encoding.startswith("utf-8"):
        message = f"the template {path} is not UTF-8 text, but {encoding[:6].upper()}"
        hint = "save it as UTF-8; if the host needs another encoding, set output_encoding"
        raise TemplateError([Diagnostic(NOT_UTF8, message, Origin(path, 1), help=hint, source="")])
    return data.decode("utf-8", "surrogateescape")


def warn_of_bom(notices: list[Diagnostic], path: str | None) -> None:
    """Add the warning for a template that starts with a byte order mark to `notices`."""
    message = f"the template {path} starts with a byte order mark (BOM), which is copied to the output"
    hint = "unless the host needs it, save the template as UTF-8 without a BOM"
    origin = Origin(path, 1) if path else None
    notices.append(Diagnostic("template-bom", message, origin, help=hint, severity=Severity.WARNING, source=""))

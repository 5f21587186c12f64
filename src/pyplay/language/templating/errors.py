"""Convert template errors into diagnostics with a message, a location and a suggested fix."""

import re
from collections.abc import Iterable, Mapping
from types import TracebackType
from typing import Any, cast

import jinja2
from jinja2.utils import missing

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError, TemplateError, UndefinedError
from pyplay.base.diagnostics.libraries import advice_for
from pyplay.base.diagnostics.model import Diagnostic, Origin
from pyplay.base.diagnostics.suggest import did_you_mean
from pyplay.base.shortening import shorten
from pyplay.base.source.diagnostic_text import source_line
from pyplay.base.source.read_log import unlogged
from pyplay.base.source.syntax_trees import parse_expression
from pyplay.base.source.vault import Secret
from pyplay.language.collections.homes import home_hint
from pyplay.language.templating.compiler.named_calls import named_calls
from pyplay.language.templating.old_forms import OLD_VALUE_HINT, may_have_worked
from pyplay.language.templating.scope import ALIASES, MISSING
from pyplay.language.templating.undefined import Undefined, UndefinedUse, type_name
lazy from pyplay.base.source.vars_directories import unread_definition_hint
lazy from pyplay.language.templating.compiler.calls import CallTable
lazy from pyplay.language.templating.rendering import Renderer
lazy from pyplay.language.templating.template_fixes import find_fix

_UNKNOWN_FUNCTION = r"[Nn]o (filter|test) named '([^']*)'"
_FOREIGN_OPERATORS = (
    (re.compile(r"^'=' after|'end of (?:print statement|statement block)', got '='"), "'==' compares"),
    (re.compile(r"^unexpected char '&'"), "write 'and' instead of '&&'"),
    (re.compile(r"^unexpected char '!'"), "write 'not' instead of '!'"),
    (re.compile("^unexpected char '[\u2018-\u201e]'"), "write a straight quote instead of this curly one"),
    (re.compile(r"got '\|'$"), "write 'or' instead of '||'"),
)
"""Operators from other languages: the parser message that each one causes, and the hint to show for it."""
_UNFINISHED = (
    (re.compile(r"^unexpected '\}'$"), "close the template with '}}'"),
    (re.compile(r"end of template.*expected.*end of print"), "close the template with '}}'"),
    (re.compile(r"end of template.*expected.*end of statement block"), "close the statement with '%}'"),
    (re.compile(r"'end of template'|end of print statement'$"), "the expression is incomplete"),
    (re.compile(r"expected token ',', got|'end of print statement', got|after the end of the expression"),
     "an operator, a comma or a quote is missing before this word"),
)  # fmt: skip
"""Hints for incomplete templates that no single edit fixes."""
_UNEXPECTED_WORD = r"got '([^']+)'|unexpected(?: char)? '([^']+)'|^'([^']+)' after"
_MAX_SHOWN = 60


def undefined_error(undefined: Undefined, templar: Renderer, used: Origin | None = None) -> AuthorError:
    """Return the error for using `undefined`. `used` is the origin of the outermost template."""
    name, text = undefined.name, undefined.text
    origin = undefined.origin or used
    if isinstance(undefined.error, AuthorError):
        return undefined.error
    if undefined.error is not None:
        return template_error(undefined.error, text or (origin.path if origin else ""), origin, templar)
    code = "undefined-variable" if undefined.owner is missing else "undefined-attribute"
    hint = unlogged(_undefined_hint, undefined, templar)
    if unlogged(may_have_worked, undefined, templar.environment.omitted_keys):
        hint = _with_old_value_hint(hint, templar)
    origin, length = _locate_name(origin, text, name)
    notes = (f"used at {used}",) if used and undefined.origin and used != undefined.origin else ()
    return UndefinedError([Diagnostic(code, undefined.message, origin, length=length, help=hint, notes=notes)])


def _with_old_value_hint(hint: str, templar: Renderer) -> str:
    """Return `hint`, and the advice to set `compat = 2.16` unless it is set."""
    return hint if templar.environment.settings.gives_old_values else "; ".join(filter(None, (hint, OLD_VALUE_HINT)))


def _undefined_hint(undefined: Undefined, templar: Renderer) -> str:
    """Return a hint for a variable, attribute or key that is missing, or ""."""
    if undefined.owner is missing and undefined.name in ALIASES:
        return "no setting, option or keyword defines it here: set it in the inventory, or use `default`"
    if undefined.name and (undefined.owner is missing or type_name(undefined.owner).startswith("hostvars")):
        directories = [templar.scope.get(name) for name in ("playbook_dir", "inventory_dir")]
        if hint := unread_definition_hint(undefined.name, [path for path in directories if isinstance(path, str)]):
            return hint
    candidates = templar.scope.names() if undefined.owner is missing else _members(undefined.owner)
    hint = did_you_mean(undefined.name, sorted({str(key) for key in candidates})) if undefined.name else ""
    if not hint and _lacks_facts(undefined, templar):
        return "no facts have been gathered for this host: enable gather_facts, or run the setup module"
    return hint


def _lacks_facts(undefined: Undefined, templar: Renderer) -> bool:
    """Whether the undefined name is probably a fact, and no facts have been gathered."""
    if undefined.owner is missing:
        facts = templar.scope.get("ansible_facts")
        return str(undefined.name).startswith("ansible_") and (facts is MISSING or facts == {})
    owner: Any = undefined.owner
    return isinstance(owner, Mapping) and not owner and "ansible_facts" in (undefined.text or "")


def _members(value: Any) -> Iterable[Any]:
    """Return the keys or public attribute names of `value`, for spelling suggestions."""
    if isinstance(value, Mapping):
        return cast("Mapping[Any, Any]", value).keys()
    return (n for n in dir(value) if not n.startswith("_"))


def template_error(error: Exception, text: str, origin: Origin | None, templar: Renderer) -> AuthorError:
    """Convert `error`, raised by the template `text` at `origin`, to an error with a diagnostic."""
    if isinstance(error, UndefinedUse):
        return undefined_error(error.undefined.with_origin(text, origin), templar, origin)
    if isinstance(error, TemplateError):  # raised while looking up a filter or test
        return type(error)(
            [replace(diagnostic, origin=diagnostic.origin or origin) for diagnostic in error.diagnostics]
        )
    if isinstance(error, jinja2.TemplateSyntaxError):
        return _syntax_error(error, text, origin, templar)
    if isinstance(error, jinja2.TemplateNotFound):
        searched = ", ".join(templar.template_directories())
        message = f"template file '{error.name}' not found"
        return TemplateError.of("template-not-found", message, origin, help=f"searched: {searched}")
    if isinstance(error, jinja2.exceptions.SecurityError):
        return TemplateError.of("unsafe-template", f"not allowed in templates: {error}", origin)
    message = str(error) or ("not enough memory" if isinstance(error, MemoryError) else type(error).__name__)
    if isinstance(error.__cause__, jinja2.TemplateRuntimeError) and (
        match := re.search(_UNKNOWN_FUNCTION, str(error.__cause__))
    ):
        return TemplateError([unknown_call(match[1], match[2], text, origin, templar)])  # as in `map('nope')`
    if not isinstance(error, jinja2.TemplateError | MemoryError):
        message = f"{message} ({type(error).__name__})"
    hint = str(getattr(error, "help", "") or "") or advice_for(message)
    if type(error) is TypeError or getattr(error, "is_old_form", False):  # an operator raises a bare TypeError
        hint = _with_old_value_hint(hint, templar)
    return TemplateError.of("template-failed", f"in template {_quote_template(text)}: {message}", origin, help=hint)


def _syntax_error(
    error: jinja2.TemplateSyntaxError, text: str, origin: Origin | None, templar: Renderer
) -> AuthorError:
    message = error.message or "the template cannot be parsed"
    if error.filename:  # the error is in a template file, possibly an included one
        origin, text = Origin(error.filename, error.lineno), ""
    match = re.search(_UNKNOWN_FUNCTION, message)
    if match is not None:
        return TemplateError([unknown_call(match[1], match[2], text, origin, templar)])
    operator_hint = next((hint for pattern, hint in _FOREIGN_OPERATORS if pattern.search(message)), "")
    fix_hint = _suggest_fix(text, origin, templar)
    help_text = "; ".join(filter(None, (operator_hint, fix_hint))) or next(
        (hint for pattern, hint in _UNFINISHED if pattern.search(message)), ""
    )
    where, length = _locate_token(origin, text, message)
    shown = f"template {_quote_template(text)}" if text else "this template"
    diagnostic = Diagnostic(
        "template-syntax", f"syntax error in {shown}: {message}", where, length=length, help=help_text
    )
    return TemplateError([diagnostic])


def _suggest_fix(text: str, origin: Origin | None, templar: Renderer) -> str:
    """Return a hint that shows the corrected line of a template with a syntax error, or "" if no fix is found."""
    if isinstance(text, Secret):  # once corrected, it would not be recognized and masked
        return ""
    jinja: Any = templar.environment.jinja
    is_expression = "{{" not in text and "{%" not in text

    def is_valid(candidate: str) -> bool:
        try:
            tree = parse_expression(jinja, candidate) if is_expression else jinja.parse(candidate)
        except jinja2.TemplateSyntaxError:
            return False
        tables = {"filter": jinja.filters, "test": jinja.tests}
        return all(name in tables[kind] for kind, name, _ in named_calls(tree))

    fixed = find_fix(text, is_valid)
    if not fixed or "\n" in text.strip("\n"):
        return ""
    line = (source_line(origin) or "").strip() if origin is not None else ""
    return f"write: {line.replace(text.strip(), fixed.strip(), 1) if text.strip() in line else fixed.strip()}"


def unknown_call(kind: str, name: str, text: str, origin: Origin | None, templar: Renderer) -> Diagnostic:
    """Return the diagnostic for an unknown filter or test (`kind`) in the template `text`."""
    jinja: Any = templar.environment.jinja
    table: CallTable = jinja.filters if kind == "filter" else jinja.tests
    hint = home_hint(kind, name) or did_you_mean(name, sorted(set(table.all_names())))
    where, length = _locate_name(origin, text, name)
    return Diagnostic(f"unknown-{kind}", f"unknown {kind} '{name}'", where, length=length, help=hint)


def _locate_token(origin: Origin | None, text: str, message: str) -> tuple[Origin | None, int]:
    """Return the origin and length of the token named in a parser's `message`.

    If the token does not occur exactly once in the line, return `origin` and a length of 0.
    """
    match = re.search(_UNEXPECTED_WORD, message)
    token = (match[1] or match[2] or match[3]) if match is not None else ""
    if origin is None or not token or not origin.line or len(text.rstrip("\n").split("\n")) > 1:
        return origin, 0
    line = source_line(origin) or ""
    start = max(origin.column - 1, 0)
    at = line.find(token, start)
    if at < 0 or line.count(token, start) != 1:
        return origin, 0
    return Origin(origin.path, origin.line, at + 1), len(token)


def locate_in_files(path: str, error: BaseException, line_offset: int) -> Origin | None:
    """Return the template file and line where `error` was raised, or None.

    The file is the template at `path` or one that it includes. `line_offset` is the number of lines that were removed
    from the top of `path` (its `#jinja2:` header).
    """
    place = None
    trace = error.__traceback__
    while trace is not None:
        name = trace.tb_frame.f_code.co_filename
        if "debug_info" in trace.tb_frame.f_globals and not name.startswith("<") and (line := _template_line(trace)):
            place = Origin(name, line + line_offset if name == path else line)
        trace = trace.tb_next
    return place


def add_file_location(error: AuthorError, path: str, place: Origin | None) -> AuthorError:
    """Return `error`, raised by the template file at `path`, with `place` as its location if that is known."""
    if place is None:
        return error
    diagnostics = [d if d.origin and d.origin.path != path else replace(d, origin=place) for d in error.diagnostics]
    return type(error)(diagnostics)


def _template_line(trace: TracebackType) -> int:
    """Return the template line that the frame of `trace` is executing, or 0 if it is unknown.

    Jinja stores pairs of template line and Python line in the compiled code, in the form `1=12&3=20`.
    """
    line = 0
    for pair in str(trace.tb_frame.f_globals.get("debug_info") or "").split("&"):
        template_line, _, code_line = pair.partition("=")
        if code_line and int(code_line) <= trace.tb_lineno:
            line = int(template_line)
    return line


def _locate_name(origin: Origin | None, text: str | None, name: str | None) -> tuple[Origin | None, int]:
    """Return the origin and length of `name` within the YAML value `text`, which starts at `origin`.

    A multi-line block scalar begins on the line after its origin. If `name` is not found, return `origin` and a length
    of 0.
    """
    if origin is None or not name or not origin.line:
        return origin, 0
    word = re.compile(rf"(?<!\w){re.escape(name)}(?!\w)")
    line, column = origin.line, max(origin.column - 1, 0)
    lines = (text or "").rstrip("\n").split("\n")
    if len(lines) > 1:
        line_offset = next((number for number, text_line in enumerate(lines) if word.search(text_line)), None)
        if line_offset is None:
            return origin, 0
        line, column = line + 1 + line_offset, 0
    source = source_line(Origin(origin.path, line))
    match = word.search(source, column) if source is not None else None
    return (Origin(origin.path, line, match.start() + 1), len(name)) if match else (origin, 0)


def recursion_error(chain: list[str], origin: Origin | None) -> AuthorError:
    """Return the error for variables that refer to each other. `chain` lists the cycle, such as `[a, b, a]`."""
    shown = " → ".join(chain)
    return TemplateError.of(
        "recursive-variable",
        f"recursive variable definition: {shown}",
        origin,
        help="a variable cannot be defined in terms of itself; rename one of them",
    )


def depth_error(chain: list[str], limit: int, origin: Origin | None) -> AuthorError:
    """Return the error for the variables in `chain`, each of which refers to the next, nested too deeply."""
    shown = " → ".join(chain if len(chain) < 6 else [*chain[:2], "…", *chain[-2:]])
    problem = (
        f"variables refer to each other in a chain of more than {limit}"
        if len(chain) > limit
        else "a template or its data is nested more deeply than Python allows, or is recursive"
    )
    return TemplateError.of(
        "recursive-variable", f"{problem}: {shown}", origin, help="store a value on the way with set_fact"
    )


def _quote_template(text: str) -> str:
    return f"'{shorten(' '.join(text.split()), _MAX_SHOWN)}'"

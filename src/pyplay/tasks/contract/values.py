"""Convert rendered keyword values, and turn playbook errors into task results. Scheduler and workers both use these."""

from collections.abc import Callable
from contextlib import suppress
from contextvars import ContextVar
from typing import Any

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.deprecated import removal_version
from pyplay.base.diagnostics.errors import AuthorError, PlaybookError
from pyplay.base.diagnostics.model import Diagnostic, Origin, Severity
from pyplay.base.source.booleans import read_boolean
from pyplay.base.source.text import origin_of
from pyplay.language.templating.own_variables import read_option
from pyplay.remote.module_utils.core_version import COMPAT_NOTE
from pyplay.tasks.contract import outcome
from pyplay.tasks.contract.hints import REPORTED_ONCE, hint_of
lazy from pyplay.base.source.shapes import Result
lazy from pyplay.language.templating.templar import Templar

KEYWORD_ERROR_PREFIX = "Error processing keyword '{}':"
"""The prefix of the error message for a keyword. Users' scripts match on this text."""


KEYWORD: ContextVar[str] = ContextVar("keyword", default="")
"""The keyword that `for_keyword` is evaluating, or ""."""


def for_keyword[T](keyword: str, evaluate: Callable[..., T], *args: Any) -> T:
    """Return `evaluate(*args)`, which evaluates `keyword`. Those who watch reads can tell that from `KEYWORD`."""
    token = KEYWORD.set(keyword)
    try:
        return evaluate(*args)
    finally:
        KEYWORD.reset(token)


def resolve_keyword(templar: Templar, raw: object, keyword: str) -> Any:
    """Render a keyword's value. Raises AuthorError with the keyword prefixed to its message."""
    try:
        return for_keyword(keyword, templar.resolve, raw)
    except AuthorError as error:
        raise error.with_prefix(KEYWORD_ERROR_PREFIX.format(keyword)) from error


def truth(value: object, keyword: str, origin: Origin | None = None) -> bool:
    """Convert the rendered value of a boolean keyword. None and the empty string are false.

    Raises PlaybookError if the value is not a boolean. The error names `keyword`, and points at `origin` if `value` has
    no origin of its own.
    """
    boolean = False if value is None or value == "" else read_boolean(value)
    if boolean is None:
        message = f"{keyword} is not a boolean: {value!r}"
        raise PlaybookError.of("not-boolean", message, origin_of(value) or origin)
    return boolean


def number(value: Any, keyword: str, origin: Origin | None = None) -> float:
    """Convert a numeric keyword's rendered value. Raises PlaybookError naming `keyword` if it is not a number."""
    with suppress(TypeError, ValueError, OverflowError):
        if (converted := float(value)) - converted == 0:  # false for infinity and NaN
            return converted
    raise PlaybookError.of("not-number", f"{keyword} is not a number: {value!r}", origin_of(value) or origin)


def author_failure(error: AuthorError) -> Result:
    """Return a failed result for `error`, a mistake in the playbook. Its location goes into `_ansible_origin`."""
    origins = [d.origin.shown for d in error.diagnostics if d.origin is not None and d.origin.shown]
    place = {"_ansible_origin": origins[0]} if origins else {}
    explanation = "; ".join(explain_diagnostic(_without_repeated_help(d)) for d in error.diagnostics)
    return outcome.failure(f"Task failed: {explanation}", **place, **hint_of(error.diagnostics))


def _without_repeated_help(diagnostic: Diagnostic) -> Diagnostic:
    return replace(diagnostic, help="") if diagnostic.code in REPORTED_ONCE else diagnostic


def explain(error: AuthorError) -> str:
    """Format a playbook error as one line: message, location, and the fix if one is known."""
    return "; ".join(explain_diagnostic(d) for d in error.diagnostics)


def explain_diagnostic(diagnostic: Diagnostic) -> str:
    """Return `message (file:line:column); help` of one diagnostic."""
    text = diagnostic.message
    if diagnostic.origin is not None and diagnostic.origin.shown:
        text += f" ({diagnostic.origin})"
    return "; ".join(filter(None, (text, diagnostic.help, COMPAT_NOTE if COMPAT_NOTE in diagnostic.notes else "")))


def variable(templar: Templar, name: str) -> Any:
    """Return the rendered value of a variable that pyplay itself uses, such as `ansible_host`.

    `base.source.reads` defines which of these variables a host may influence.
    """
    return read_option(templar, name)


def add_notices(result: Result, notices: list[Diagnostic]) -> None:
    """Add `notices`, the diagnostics from rendering templates, to the result's warnings and deprecations, in place.

    Each deprecation has the keys `msg`, `code`, `origin` and `help`, which names the replacement. As in ansible-core,
    it also has `version`, `collection_name` and `deprecator`.
    """
    if not notices:
        return
    warnings = [explain_diagnostic(d) for d in notices if d.severity is not Severity.DEPRECATION]
    deprecations = [
        {
            "msg": d.message,
            "help": d.help,
            "code": d.code,
            "origin": str(d.origin or ""),
            "version": removal_version(d.code),
            "collection_name": "ansible.builtin",
            "deprecator": {"resolved_name": "ansible.builtin", "type": None},
        }
        for d in notices
        if d.severity is Severity.DEPRECATION
    ]
    if warnings:
        result["warnings"] = list(dict.fromkeys([*(result.get("warnings") or ()), *warnings]))
    if deprecations:
        result["deprecations"] = [*(result.get("deprecations") or ()), *deprecations]

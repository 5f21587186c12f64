"""The global functions of templates: `lookup`, `query`, `q`, `now` and `undef`."""

import datetime as dt
from typing import Any

import jinja2

from pyplay.base.source import inputs
from pyplay.base.source.text import Trusted
from pyplay.language.templating.context import ScopeContext
from pyplay.language.templating.effects import Effects, Reads
from pyplay.language.templating.lookup_call import call_lookup
from pyplay.language.templating.marks import lazy
from pyplay.language.templating.read_hook import Call, report_clock
from pyplay.language.templating.undefined import Undefined


@lazy
@jinja2.pass_context
def lookup(context: ScopeContext, name: str, /, *terms: Any, wantlist: bool = False, **options: Any) -> Any:
    """Call the lookup `name`.

    If `wantlist` is true, the result is a list. Otherwise a single result is returned by itself, and several strings
    are joined with commas.
    Source: the Ansible documentation, "Lookups".
    """
    return call_lookup(_templar(context), name, list(terms), options, wantlist=wantlist)


@lazy
@jinja2.pass_context
def query(context: ScopeContext, name: str, /, *terms: Any, **options: Any) -> Any:
    """Call the lookup `name`; always return a list."""
    options.pop("wantlist", None)
    return call_lookup(_templar(context), name, list(terms), options, wantlist=True)


@jinja2.pass_environment
def now(environment: Any, utc: bool = False, fmt: str | None = None) -> Any:  # noqa: FBT001, FBT002  # Ansible's signature
    """Return the current local or UTC time as a naive datetime, or as a string if the format `fmt` is given."""

    def read() -> Any:
        moment = inputs.answer(("clock", utc), lambda: dt.datetime.now(dt.UTC if utc else None).replace(tzinfo=None))
        return moment.strftime(fmt) if fmt else moment

    report_clock()
    return environment.owner.reader(Call("function", "now", Effects(Reads.CLOCK), ((utc, fmt), None)), read)


def undef(hint: object = None) -> Undefined:
    """Return an undefined value; `hint` is the error message if it is used."""
    return Undefined(str(hint) if hint else "a variable is deliberately undefined and must be set")


def json_default(value: Any) -> Any:
    """Reject a value that JSON cannot hold. Raises UndefinedUse if it is undefined, otherwise TypeError."""
    if isinstance(value, Undefined):
        value.fail()
    raise TypeError(f"cannot convert a {type(value).__name__} to JSON")


@jinja2.pass_context
def render_constant(context: ScopeContext, text: str) -> Any:
    """Render a string constant that contains a template, unless `allow_embedded_templates` is off.

    Compiled templates call this; see `compiler.codegen.embed`.
    """
    templar = _templar(context)
    if not getattr(templar.environment.settings, "allow_embedded_templates", True):
        return text
    templar.notice_embedded(text)
    return templar.render(Trusted(text))


def _templar(context: ScopeContext) -> Any:
    """Return the templar of `context`. A template imported without context uses the importing template's templar."""
    jinja: Any = context.environment
    return context.templar or jinja.owner.state.templar


GLOBALS = {"lookup": lookup, "query": query, "q": query, "now": now, "undef": undef}

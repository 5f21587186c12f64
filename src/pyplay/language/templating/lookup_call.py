"""Call a lookup: prepare its arguments, convert its result, and handle its errors."""

from collections.abc import Callable
from functools import partial
from typing import Any, cast

import jinja2

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import PyplayError
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.base.diagnostics.suggest import did_you_mean
from pyplay.base.source import read_log
from pyplay.base.source.prefixes import BUILTIN_PREFIX, short_name
from pyplay.base.source.text import origin_of
from pyplay.language.collections.homes import home_hint
from pyplay.language.templating import read_hook
from pyplay.language.templating.atoms import Placeholder
from pyplay.language.templating.context import VarsView
from pyplay.language.templating.effects import effects_of
from pyplay.language.templating.lookups.base import LookupCall, LookupFailed
from pyplay.language.templating.lookups.registry import is_secret_store
from pyplay.language.templating.marks import is_lazy
from pyplay.language.templating.old_forms import SIGNS
from pyplay.language.templating.omit import OMIT
from pyplay.language.templating.read_hook import Call
from pyplay.language.templating.undefined import Undefined, UndefinedUse
from pyplay.language.templating.values import finish, plain, plain_keeping_trust
from pyplay.remote.module_utils.no_log import texts_in
lazy from pyplay.language.templating.rendering import Renderer
lazy from pyplay.language.templating.secrets import SecretTexts

ERRORS = ("strict", "warn", "ignore")


def find_lookup(templar: Renderer, name: str) -> Callable[..., Any]:
    """Return the lookup `name`, which may be a short or a full name. Raises LookupFailed if there is none."""
    lookups = templar.environment.lookups
    bare = short_name(name)
    function = lookups.get(name) or lookups.get(bare) or lookups.get(BUILTIN_PREFIX + bare)
    if function is None:
        raise LookupFailed(f"unknown lookup '{name}'", help=home_hint("lookup", name) or did_you_mean(bare, lookups))
    return function


def lookup_call(templar: Renderer, *, wantlist: bool = True) -> LookupCall:
    """Return the context for a lookup called by `templar`."""
    environment = templar.environment
    extra: dict[str, Any] = {}
    if environment.inventory_hostnames is not None:
        extra["inventory_hostnames"] = environment.inventory_hostnames
    if environment.secrets.named is not None:
        extra["keep_if_secret"] = partial(environment.secrets.named.add, is_supplied=True)
    return LookupCall(
        templar=templar,
        variables=VarsView(templar),
        settings=environment.settings,
        read_bytes=environment.read_bytes,
        on_warning=templar.notices.append,
        wantlist=wantlist,
        template=templar.environment.state.template,
        subdir=templar.subdir,
        keep_secret=environment.secrets.add,
        **extra,
    )


def run_lookup(
    templar: Renderer, name: str, terms: Any, options: dict[str, Any] | None = None, *, wantlist: bool = True
) -> list[Any]:
    """Run the lookup `name` on the already rendered `terms`, and return its results as a plain list.

    This is the list that a `with_<name>` loop iterates over. Raises LookupFailed, UndefinedUse or one of pyplay's
    errors.
    """
    call = lookup_call(templar, wantlist=wantlist)
    function = find_lookup(templar, name)
    effects = effects_of(name, function)
    decrypted_texts: list[str] = []  # the contents of the encrypted files that the lookup reads
    if (read := call.read_bytes) is not None:
        call = replace(
            call, read_bytes=partial(_read_and_note_secret, decrypted_texts, read, templar.environment.secrets)
        )

    def ask() -> list[Any]:
        return plain_keeping_trust(list(function(terms, call, **(options or {}))))

    try:
        results = read_hook.read(Call("lookup", name, effects, (terms, options)), ask, templar.environment.reader)
    except PyplayError, jinja2.UndefinedError, LookupFailed:
        raise
    except Exception as error:  # plugin code may raise anything
        raise LookupFailed(f"lookup '{name}': {str(error) or type(error).__name__}") from error
    if not effects.passes_values:  # results that were computed from a secret are secret, too
        templar.environment.secrets.derive((terms, options, decrypted_texts), results)
    if templar.environment.secrets.named and is_secret_store(name):  # plans are posted for review
        for text in texts_in(results):
            templar.environment.secrets.add(text, derived=True)
    return results


def _read_and_note_secret(
    decrypted_texts: list[str], read: Callable[[str], bytes], secrets: SecretTexts, path: str
) -> bytes:
    """Return the content of the file at `path`.

    If the file was encrypted, also append its text to `decrypted_texts`.
    """
    data = read(path)
    if secrets and (text := data.decode("utf-8", "replace").strip()) in secrets:
        decrypted_texts.append(text)
    return data


def call_lookup(templar: Renderer, name: str, terms: list[Any], options: dict[str, Any], *, wantlist: bool) -> Any:
    """Implement the template functions `lookup` and `query`.

    The option `errors` selects what a failure causes: an error (`strict`), a warning (`warn`) or nothing (`ignore`).
    In the last two cases, a failed lookup returns None, or an empty list if `wantlist` is true.
    Source: the Ansible documentation, "Lookups".
    """
    errors = options.pop("errors", "strict")
    for argument in (name, wantlist, errors):
        if isinstance(argument, Undefined):
            return argument
    if errors not in ERRORS:
        raise LookupFailed(
            f"lookup '{name}': invalid value {errors!r} for errors", help=f"choose from {', '.join(ERRORS)}"
        )
    arguments = None
    try:
        prepare = _argument_preparer(find_lookup(templar, name))
        arguments = prepare(terms), prepare(options)
        if templar.environment.settings.gives_old_values and (signs := SIGNS.get()) is not None:
            templar.notices.extend(signs.warnings(arguments[0], origin_of(templar.environment.state.template)))
        results = run_lookup(templar, name, *arguments, wantlist=wantlist)
    except (UndefinedUse, PyplayError, LookupFailed) as error:
        if isinstance(error, UndefinedUse) and (errors == "strict" or not arguments or error.undefined.error is None):
            return error.undefined  # it can be replaced by `default`, and fails if it is used
        # While planning, the lookup needed a value that is not known yet. `errors` must not hide that.
        if isinstance(getattr(error, "unknown", None), Placeholder):
            raise
        if errors == "strict":
            return templar.environment.state.tolerate(error)
        read_log.note(read_log.STATE, f"the lookup `{name}` failed, and that was ignored")
        if errors == "warn":
            message = f"lookup '{name}' failed: {error}"
            templar.notices.append(Diagnostic("lookup-failed", message, severity=Severity.WARNING))
        return [] if wantlist else None
    if wantlist or not results:
        return results
    if len(results) == 1:
        return results[0]
    return ",".join(results) if all(isinstance(value, str) for value in results) else results


def _argument_preparer(function: Callable[..., Any]) -> Callable[[Any], Any]:
    """Return the function that converts the terms and options of the lookup `function` to plain data.

    Undefined values are kept only if the lookup is marked as accepting them.
    """
    return _prepare_keeping_undefined if is_lazy(function) else finish


def _prepare_keeping_undefined(value: Any) -> Any:
    """Return terms or options as plain data, keeping undefined values and dropping omitted ones."""
    data: Any = plain(value)
    if isinstance(data, dict):
        return {key: item for key, item in cast("dict[Any, Any]", data).items() if item is not OMIT}
    return [item for item in data if item is not OMIT]

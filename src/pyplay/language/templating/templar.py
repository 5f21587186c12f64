"""The `Templar`, which renders values with the variables of one scope. It is the entry point of this package.

Only `Trusted` strings, which the user wrote, are templates. A template's result is a plain value and is never rendered
again. But a variable that the template reads is rendered first, and may itself refer to further variables. A
template that is a single expression returns that expression's value, not a string.
Source: Ansible 2.19, "Templating"; details observed in ansible-core 2.21.
"""

import re
from collections.abc import Callable, Sequence
from typing import Any, NoReturn, cast

import jinja2

from pyplay.base.diagnostics.errors import PyplayError, TemplateError, UndefinedError
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.base.source import inputs
from pyplay.base.source.read_log import READS
from pyplay.base.source.shapes import Variables
from pyplay.base.source.text import Computed, SourceList, SourceMap, Trusted, Verbatim, may_be_evaluated, origin_of
from pyplay.base.source.vault import SECRET_SCALARS, Secret, VaultText, as_plain
from pyplay.language.templating import conditional, errors, lookup_call, text_files
from pyplay.language.templating.atoms import ATOMS, AtomList, Placeholder
from pyplay.language.templating.context import NameView, VarsVariable
from pyplay.language.templating.identity import IDENTITIES
from pyplay.language.templating.lazy import LazyCopy, LazyList, LazyMap
from pyplay.language.templating.lookups.search import find_file, search_directories
from pyplay.language.templating.memo import INPUTS, RawValues, note_hostvars, note_impure
from pyplay.language.templating.noted_reads import NOTED_MAPS, HiddenFacts
from pyplay.language.templating.old_forms import OldSigns, note_omitted, without_omitted
from pyplay.language.templating.omit import OMIT, OMIT_TEXT
from pyplay.language.templating.result_size import MAY_HOLD_INTEGERS, check_integers
from pyplay.language.templating.scope import MISSING, OverlayScope, Scope, Stage, StagedScope, Unconnected, unwrapped
from pyplay.language.templating.secrecy.hidden import FACTS
from pyplay.language.templating.secrecy.short import is_from_vault, is_short
from pyplay.language.templating.secrets import Derived
from pyplay.language.templating.syntax import has_template
from pyplay.language.templating.undefined import Undefined, UndefinedUse, deferred_error
from pyplay.language.templating.values import KEEPS_OMIT, UnstorableError, defined_members, finish
from pyplay.language.templating.vault_values import DecryptedText, Undecryptable
lazy from pyplay.language.templating.environment import TemplateEnvironment
lazy from pyplay.language.templating.rendering import Renderer

MAX_DEPTH = 80
"""The maximum depth of variable references, far below Python's recursion limit."""

_FACT_PREFIX = "ansible_"
_LOGIN_PASSWORDS = frozenset(
    f"ansible_{use}{word}" for use in ("", "ssh_", "become_", "sudo_", "su_") for word in ("pass", "password")
)
_DEPRECATED_NAMES = {"play_hosts": "play-hosts", "vars": "vars-dictionary"}
_SINGLE_EXPRESSION = re.compile(r"\{\{ ([^{}\\]+) \}\}")
_MAPS = (dict, SourceMap, LazyCopy)
_LISTS = (list, SourceList)


class Templar:
    """Renders values with the variables of `scope`.

    `search_path` lists the directories in which relative file names are searched, nearest first. `basedir` is the
    playbook's directory. `subdir` is the subdirectory that lookups search for the current task: `files`, `templates` or
    `vars`. Warnings and deprecations collect in `notices` until the caller fetches them with `take_notices`.
    """

    __slots__ = ("basedir", "environment", "notices", "scope", "search_path", "subdir")

    def __init__(
        self,
        environment: TemplateEnvironment,
        scope: Scope,
        *,
        search_path: Sequence[str] = (),
        basedir: str = "",
        notices: list[Diagnostic] | None = None,
        subdir: str = "files",
    ) -> None:
        self.environment = environment
        self.scope = scope
        self.search_path = search_path
        self.basedir = basedir
        self.subdir = subdir
        self.notices: list[Diagnostic] = notices if notices is not None else []

    # public interface

    def resolve(self, value: object) -> Any:
        """Render `value` and everything nested in it, and return the result as plain containers.

        Items whose value is `omit` are dropped, but a top-level `omit` is returned. Strings without template syntax are
        returned unchanged.
        Raises UndefinedError or TemplateError, with the template's location.
        """
        try:
            return self._resolve(value)
        except jinja2.TemplateError as error:
            text = "" if isinstance(value, jinja2.Undefined) else str(value)
            raise errors.template_error(error, text, origin_of(value), self) from error

    def resolve_listing(self, value: object) -> Any:
        """Like `resolve`, for a loop's items. Under `compat = 2.16`, their values that are `omit` are kept."""
        if not self.environment.settings.gives_old_values:
            return self.resolve(value)
        try:
            lazy = (
                self._render_template(value) if type(value) is Trusted and has_template(value) else self.render(value)
            )
            return finish(lazy, {KEEPS_OMIT: (None, None)})
        except jinja2.TemplateError as error:
            self._raise_error(error, value if isinstance(value, str) else "")

    def compare_with_old(self, render: Callable[[], Any], raw: object, *, is_stored: bool) -> Any:
        """Return `render()`, which is the value of `raw`. Under `compat = 2.16`, warn if that release had another.

        `is_stored` says that 2.16 kept the value, and rendered it again when it was used.
        """
        if not self.environment.settings.gives_old_values:
            return render()
        with OldSigns(is_stored=is_stored) as signs:
            value = render()
        self.notices.extend(signs.warnings(value if is_stored else None, origin_of(raw)))
        return value

    def resolve_with(self, render: Callable[[Renderer], Any], template: str) -> Any:
        """Like `resolve(template)`, but call `render` in place of the template's own code."""
        try:
            return self._finish(self._run(render, template, ""), template)
        except jinja2.TemplateError as error:
            self._raise_error(error, template)

    def resolve_defined(self, value: object) -> Any:
        """Like `resolve`, but leave out undefined items at any depth.

        It is still an error if `value` itself is undefined.
        """
        try:
            return defined_members(self.render(value))
        except jinja2.TemplateError as error:
            raise errors.template_error(error, str(value), origin_of(value), self) from error

    def evaluate(self, expression: str) -> Any:
        """Evaluate an expression written without `{{ }}`, and render the result fully. Raises like `resolve`.

        This does not check trust: the caller must never pass text that came from a host.
        """
        try:
            return finish(self.expression(expression))
        except jinja2.TemplateError as error:
            raise errors.template_error(error, expression, origin_of(expression), self) from error

    def condition(self, value: object) -> bool:
        """Whether `value`, a condition or a list of them, is true.

        Raises the same errors as `resolve`, and TemplateError if a condition's result is not a boolean.
        """
        return conditional.check(self, value).holds

    def check(self, value: object) -> conditional.ConditionResult:
        """Evaluate like `condition`, and also return the first condition that was false."""
        return conditional.check(self, value)

    def render_text(self, text: str, **options: Any) -> str:
        """Render `text`, the content of a template file, to a string. See `text_files.render_text` for the options."""
        return text_files.render_text(self, text, **options)

    def render_native(self, text: str, **options: Any) -> Any:
        """Render `text`, the content of a template file.

        If it is a single expression, return that expression's value.
        """
        return finish(text_files.render_native(self, text, **options))

    def lookup(self, name: str, terms: Any, options: dict[str, Any] | None = None) -> list[Any]:
        """Run the lookup `name` on already rendered `terms`, and return the items for a `with_<name>` loop.

        Raises TemplateError.
        """
        try:
            return lookup_call.run_lookup(self, name, terms, options)
        except PyplayError:
            raise
        except Exception as error:  # plugin code may raise anything
            raise errors.template_error(error, f"with_{name}", origin_of(terms), self) from error

    def with_vars(self, extra: Variables) -> Templar:
        """Return a templar in which the unrendered variables `extra` take precedence over all others."""
        return self.with_scope(OverlayScope(extra, self.scope))

    def at(self, stage: Stage, delegate: str | None = None) -> Templar:
        """Return a templar that has the connection variables of `stage`, and takes their defaults from `delegate`."""
        return self.with_scope(StagedScope(self.scope, stage, delegate))

    def with_scope(self, scope: Scope) -> Templar:
        """Return a templar that sees the variables of `scope` instead."""
        return type(self)(
            self.environment,
            scope,
            search_path=self.search_path,
            basedir=self.basedir,
            notices=self.notices,
            subdir=self.subdir,
        )

    def with_search_directory(self, directory: str) -> Templar:
        """Return a templar that searches `directory` for files first."""
        path = (directory, *self.search_path)
        return type(self)(self.environment, self.scope, search_path=path, basedir=self.basedir, notices=self.notices)

    def take_notices(self) -> list[Diagnostic]:
        """Return and clear the warnings and deprecations collected since the last call, without duplicates."""
        if not self.notices:
            return []
        reported = self.environment.reported
        new_notices = [notice for notice in dict.fromkeys(self.notices) if notice.key not in reported]
        reported.update(notice.key for notice in new_notices if notice.key)
        self.notices.clear()
        return new_notices

    # used by templates and this package

    def render(self, value: Any) -> Any:
        """Render `value` if it is a template. A container is wrapped so that its items are rendered on access.

        If the result is undefined or rendering fails, return an `Undefined`, which raises when it is used.
        """
        kind = value.__class__
        if kind in ATOMS:
            return value
        if kind is Trusted:
            return self._recall_or_render(value) if has_template(value) else value
        if kind in _MAPS:
            return (
                self._lazy_map_tracking_secrets(value)
                if self.environment.secrets.expects_short
                else LazyMap(self.render, value)
            )
        if kind in _LISTS:
            return LazyList(self.render, value)
        return self._render_other_type(value)

    def _lazy_map_tracking_secrets(self, mapping: dict[Any, Any]) -> LazyMap:
        """Return a `LazyMap` of `mapping`, and record any of its values that are short secrets.

        A secret such as `true` is too short to search for in output, so it is masked only next to its key; see
        `secrecy.short`. The value of a template is recorded later, when it is rendered.
        """
        names: dict[int, Any] = {}
        for name, raw in mapping.items():
            if is_short(raw):
                self._track_short_item(mapping, name, raw)
            elif isinstance(raw, (Trusted, VaultText)):
                names[id(raw)] = name

        def render(raw: Any) -> Any:
            value = self.render(raw)
            if id(raw) in names:
                self._track_short_item(mapping, names[id(raw)], value)
            return value

        return LazyMap(render if names else self.render, mapping)

    def _track_short_item(self, mapping: dict[Any, Any], name: Any, value: Any) -> None:
        raw = dict[Any, Any].get(mapping, name)
        origin = mapping.key_origins.get(name) if isinstance(mapping, SourceMap) else None
        self.environment.secrets.add_short(name, value, raw, encrypted=is_from_vault(raw, origin))

    def _track_short_variable(self, name: str, raw: Any, value: Any) -> None:
        """Record the variable `name` as a secret if its `value` is short and came from a vault; see `secrecy.short`."""
        if is_short(value):
            scope = unwrapped(self.scope)
            while hasattr(scope, "parts") and name not in scope.parts[0]:  # skip overlays that do not define it
                scope = unwrapped(scope.parts[1])
            source = None if hasattr(scope, "parts") or not hasattr(scope, "source_of") else scope.source_of(name)
            self.environment.secrets.add_short(name, value, raw, encrypted=is_from_vault(raw, source and source.origin))

    def _render_other_type(self, value: Any) -> Any:
        if isinstance(value, (LazyMap, LazyList)):
            return cast("Any", value)
        if isinstance(value, AtomList):
            # a copy, which the template may change; only a lazy one keeps its identity
            return AtomList(value) if IDENTITIES.get() is None else LazyList(self.render, value)
        if isinstance(value, VaultText):  # as in ansible-core, its content is not a template
            try:
                secret = value.reveal()
            except PyplayError as error:
                return Undecryptable(value, error)
            self.environment.secrets.add(secret)
            return DecryptedText(str.__str__(secret), value)
        if isinstance(value, Secret):
            return self._render_secret(value)
        if isinstance(value, Derived):
            self.environment.secrets.add(value)
            return str.__str__(value)
        if type(value) is Unconnected:
            note_impure()
            templar, single = self.at(Stage.UNCONNECTED, ""), _SINGLE_EXPRESSION.fullmatch(value)
            # An expression keeps its type even under `compat`, so that a port stays a number.
            return templar.expression(single[1]) if single else templar._render_template(value)  # noqa: SLF001
        if isinstance(value, Trusted):
            return self._render_template(value) if has_template(value) and may_be_evaluated(value) else value
        if type(value) is Verbatim:
            return OMIT if value == OMIT_TEXT else value
        if isinstance(value, SECRET_SCALARS):
            self.environment.secrets.add_scalar(as_plain(value))
            return as_plain(value)
        if isinstance(value, dict):
            return LazyMap(self.render, cast("dict[Any, Any]", value))
        if isinstance(value, list):
            return LazyList(self.render, cast("list[Any]", value))
        if type(value) is tuple:
            return tuple(self.render(item) for item in cast("tuple[Any, ...]", value))
        if not isinstance(value, (str, Undefined)):
            note_impure()  # an unknown of a plan, or an object of a plugin
        return value.rendered(self.render) if isinstance(value, Placeholder) else value

    def _render_secret(self, value: Secret) -> Any:
        """Render text from an encrypted file, remembering both it and the result as secrets."""
        self.environment.secrets.add(value)
        if value.literal or not has_template(value):
            return value
        result = self._render_template(value)
        if isinstance(result, str):
            self.environment.secrets.add(result, derived=True)
        return result

    def variable(self, name: str) -> Any:
        """Return the variable or global `name`, rendered as by `render`, or Jinja's `missing` if there is none."""
        raw = self.scope.get(name)
        if (inputs := INPUTS.get()) is not None:
            inputs.add(self.scope, {name: raw})
            if name == "vars" or (
                issubclass(type(cast("object", raw)), (dict, list, tuple)) and not self.scope.is_constant(name)
            ):
                note_impure()
        if name[:8] == _FACT_PREFIX or name in _DEPRECATED_NAMES:
            self._warn_if_deprecated(name, raw)
        if raw is MISSING:
            return VarsVariable(self, rendered={}) if name == "vars" else self.environment.function(name)
        kind = raw.__class__
        value = raw if kind in ATOMS else self._render_variable(name, raw)
        if (named := self.environment.secrets.named) is not None:
            named.add(name, raw if kind in _MAPS or kind in _LISTS else value)
        if name in _LOGIN_PASSWORDS and isinstance(value, str):
            self.environment.secrets.add(value)
        if name in self.environment.secrets.hidden_names:
            note_impure()  # whether the read counts depends on who reads
            value = self._hidden(name, raw, value)
        if self.environment.secrets.expects_short:
            self._track_short_variable(name, raw, value)
        return value

    def _hidden(self, name: str, raw: Any, value: Any) -> Any:
        """Return the `value` of a variable that a task with `no_log` has set, and make its texts secrets."""
        secrets = self.environment.secrets
        if name == FACTS and isinstance(raw, dict):
            return HiddenFacts(self.render, cast("dict[Any, Any]", raw), secrets)
        secrets.add_hidden(name, value if isinstance(raw, str) else raw)
        return self._hiding_templates(raw, value)

    def _hiding_templates(self, raw: Any, value: Any) -> Any:
        """Return `value`. If it is a container, the result of each template in it becomes a secret when it is read."""

        def render_member(member: Any) -> Any:
            result = self.render(member)
            if type(member) is Trusted and has_template(member):
                self.environment.secrets.add_hidden("", result)
            return self._hiding_templates(member, result)

        is_container = type(value) in (LazyMap, LazyList) and isinstance(raw, dict | list)
        return type(value)(render_member, raw) if is_container else value

    def _render_variable(self, name: str, raw: Any) -> Any:
        kind = raw.__class__
        if kind is Trusted:
            return self._recall_or_render(raw, name) if has_template(raw) else raw
        if kind is Computed:
            return raw
        if name == "hostvars" and isinstance(raw, NameView):
            note_hostvars()
            return raw
        if name in NOTED_MAPS and READS.get() is not None and isinstance(raw, dict):
            return NOTED_MAPS[name](self.render, cast("dict[Any, Any]", raw))
        return self.render(raw)

    def _warn_if_deprecated(self, name: str, raw: Any) -> None:
        """Record the use of a deprecated variable name, or of a fact that is injected only by default."""
        environment = self.environment
        if name in _DEPRECATED_NAMES:
            if name == "vars" or raw is not MISSING:
                environment.deprecate(_DEPRECATED_NAMES[name])
        elif name not in environment.reported and self.scope.is_injected(name):
            environment.deprecate("injected-fact", name=name, short=name.removeprefix(_FACT_PREFIX))

    def expression(self, expression: str, *, is_condition: bool = False) -> Any:
        """Evaluate an expression written without `{{ }}`. The result may be an `Undefined` or a lazy container."""
        try:
            compiled = self.environment.compile_expression(expression, conditional=is_condition)
        except Exception as error:  # noqa: BLE001  # Jinja's compiler runs users' extensions
            self._raise_error(error, expression)
        return self._run(compiled.run, expression, "")

    def notice_embedded(self, constant: str) -> None:
        """Warn that the string `constant` inside an expression contains a template."""
        self.notices.append(
            Diagnostic(
                "template-in-constant",
                f"the constant '{constant}' is itself a template",
                severity=Severity.WARNING,
                help="inside {{ }}, refer to variables directly and join strings with ~",
            )
        )

    def template_directories(self) -> list[str]:
        """Return the directories where included templates are searched, nearest first."""
        return list(dict.fromkeys(search_directories(self.search_path, self.basedir, "templates")))

    def find_template(self, name: str) -> str | None:
        """Return the path of the template file `name`, or None if it is not found."""
        inputs.read_ahead("source", tuple(self.search_path), self.basedir, "templates", name)
        return find_file(self.search_path, self.basedir, "templates", name)

    def _resolve(self, value: Any, cache: dict[int, Any] | None = None) -> Any:
        """Render `value` fully. `cache` holds rendered containers by id, so that a YAML alias is rendered only once."""
        kind = value.__class__
        if kind in ATOMS:
            return value
        if kind is Trusted:
            return self._finish(self._render_template(value), value) if has_template(value) else value
        if kind in _MAPS or kind in _LISTS:
            cache = {} if cache is None else cache
            rendered = cache.get(id(value))
            if rendered is None:
                rendered = cache[id(value)] = self._resolve_items(value, cache)
            return rendered
        return finish(self._render_other_type(value))

    def _resolve_items(self, value: Any, cache: dict[int, Any]) -> Any:
        resolve = self._resolve
        if isinstance(value, dict):
            rendered: dict[Any, Any] = {}
            for key, item in cast("dict[Any, Any]", value).items():
                result = item if item.__class__ in ATOMS else resolve(item, cache)
                if result is OMIT:
                    note_omitted(key)
                else:
                    rendered[key] = result
            for key, result in rendered.items() if self.environment.secrets.expects_short else ():
                self._track_short_item(cast("dict[Any, Any]", value), key, result)
            return rendered
        return without_omitted([item if item.__class__ in ATOMS else resolve(item, cache) for item in value])

    def _finish(self, value: Any, template: str) -> Any:
        try:
            return finish(value)
        except UnstorableError as error:
            self._raise_error(error, template)

    def _recall_or_render(self, template: str, name: str = "") -> Any:
        """Like `_render_template`, but reuse an earlier result if that is sure to be the same. See `memo`."""
        value = self.environment.memo.value_of(
            template, self.scope, lambda: self._render_template(template, name), self._are_current
        )
        if (named := self.environment.secrets.named) is not None:
            named.add_result(template, value)
        return value

    def _are_current(self, inputs: RawValues) -> bool:
        """Whether each of the variables `inputs` has that raw value here."""
        if READS.get() is not None and not NOTED_MAPS.keys().isdisjoint(inputs):
            return False  # only rendering notes which of their keys are read
        get, expects_short = self.scope.get, self.environment.secrets.expects_short
        for name, earlier in inputs.items():
            raw = get(name)
            if raw is not earlier and not (type(raw) is type(earlier) is str and raw == earlier):
                return False
            if expects_short:  # `true` may be a secret on this host alone
                self._track_short_variable(name, raw, raw)
        return True

    def _render_template(self, template: str, name: str = "") -> Any:
        try:
            compiled = self.environment.compile_text(template)
        except Exception as error:  # noqa: BLE001  # Jinja's compiler runs users' extensions
            return self._defer_error(error, template)
        return self._run(compiled.run, template, name)

    def _run(self, render: Callable[[Renderer], Any], template: str, name: str) -> Any:
        """Run the code of `template`, which is the value of the variable `name` unless that is "".

        Most errors, including a cycle of variables, are returned as an `Undefined` that raises when it is used.
        """
        state = self.environment.state
        stack = state.stack
        entry = (id(self.scope), id(template), name or template)
        if entry in stack or len(stack) >= MAX_DEPTH:
            note_impure()
            return deferred_error(_nesting_error(stack, entry, template))
        outer = state.enter(template, self.notices)
        stack.append(entry)
        try:
            value = render(self)
            if value.__class__ in MAY_HOLD_INTEGERS:
                check_integers(value, template)
        except UndefinedUse as error:
            value = error.undefined
        except PyplayError as error:
            if type(error) not in (TemplateError, UndefinedError):  # such as the use of an unknown value in a plan
                raise
            note_impure()  # it may be a timeout
            value = deferred_error(error)
        except RecursionError as error:
            raise _nesting_error(stack[:-1], entry, template) from error
        except Exception as error:  # noqa: BLE001  # a user's expression may raise anything
            value = self._defer_error(error, template)
        finally:
            stack.pop()
            state.leave(outer)
        if isinstance(value, Undefined):
            return value.with_origin(template, origin_of(template))
        return value

    def _defer_error(self, error: Exception, template: str) -> Undefined:
        return deferred_error(errors.template_error(error, template, origin_of(template), self))

    def _raise_error(self, error: Exception, template: str) -> NoReturn:
        raise errors.template_error(error, template, origin_of(template), self) from error


def _nesting_error(stack: list[tuple[int, int, str]], entry: tuple[int, int, str], template: str) -> PyplayError:
    """Return the error for a template that cannot be rendered inside those on `stack`: a cycle, or a long chain."""
    names = [label for _, _, label in (*stack, entry)]
    # A cycle through `hostvars` or a lookup has a new scope in each round.
    templates = [(template_id, label) for _, template_id, label in stack]
    if entry in stack or entry[1:] in templates:
        start = stack.index(entry) if entry in stack else len(stack) - 1 - templates[::-1].index(entry[1:])
        return errors.recursion_error(names[start:], origin_of(template))
    return errors.depth_error(names, MAX_DEPTH, origin_of(template))

"""The Templar: renders values for one scope.

Only `Trusted` strings are templates. A template's result is plain and is not rendered again, but variables that it
names are rendered when they are read, however deep. Results are native: a single expression returns its value. Source:
Ansible 2.19, "Templating"; details observed in ansible-core 2.21.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any, NoReturn, cast

import jinja2
from jinja2.utils import missing

from pyplay.diagnostics.errors import PyplayError, TemplateError, UndefinedError
from pyplay.diagnostics.model import Diagnostic, Severity
from pyplay.source.text import Computed, SourceList, SourceMap, Trusted, origin_of
from pyplay.source.vault import SECRET_SCALARS, Secret, VaultText, as_plain
from pyplay.templating import conditional, errors, lookup_call, text_files
from pyplay.templating.atoms import ATOMS, AtomList
from pyplay.templating.context import VarsView
from pyplay.templating.defined import defined_members
from pyplay.templating.lazy import LazyList, LazyMap
from pyplay.templating.lookups.search import find_file, search_directories
from pyplay.templating.omit import OMIT
from pyplay.templating.scope import MISSING, OverlayScope, SelfReference
from pyplay.templating.sealed import DecryptedText, Sealed
from pyplay.templating.secrecy.short import is_from_vault, is_short
from pyplay.templating.syntax import has_template
from pyplay.templating.undefined import Undefined, UndefinedUse, failed
from pyplay.templating.values import UnstorableError, finish

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence

    from pyplay.templating.environment import Compiled, PathTemplate, TemplateEnvironment
    from pyplay.templating.scope import Scope

MAX_DEPTH = 80
"""The maximum depth of variable references, far below Python's recursion limit."""

_FACT = "ansible_"
_OLD_NAMES = {"play_hosts": "play-hosts", "vars": "vars-dictionary"}
_MAPS = (dict, SourceMap)
_LISTS = (list, SourceList)


class Templar:
    """Renders values with the variables of `scope`.

    `search_path` are the directories that relative file names are searched in, nearest first; `basedir` is the
    playbook's. `subdir` is the directory that lookups search for the task's module: `files`, `templates` or `vars`.
    `notices` collects warnings and deprecations met while rendering; whoever reports them takes them out.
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

    def resolve(self, value: Any) -> Any:
        """Return `value` rendered all the way down, as plain containers.

        `omit` members are dropped, but a top-level `omit` is kept.
        Strings without template syntax are returned unchanged. Raises UndefinedError and TemplateError with the
        template's location.
        """
        try:
            return self._deep(value)
        except jinja2.TemplateError as error:
            text = "" if isinstance(value, jinja2.Undefined) else str(value)
            raise errors.template_error(error, text, origin_of(value), self) from error

    def resolve_defined(self, value: Any) -> Any:
        """Return `value` as `resolve` does, but leave out undefined members at any depth.

        Raises as `resolve`; a `value` that is undefined itself is an error.
        """
        try:
            return defined_members(self.render(value))
        except jinja2.TemplateError as error:
            raise errors.template_error(error, str(value), origin_of(value), self) from error

    def evaluate(self, expression: str) -> Any:
        """Return the value of a bare expression, rendered recursively. Raises as `resolve`.

        The caller is responsible for trust: text that came from a host must never get here.
        """
        try:
            return finish(self.expression(expression))
        except jinja2.TemplateError as error:
            raise errors.template_error(error, expression, origin_of(expression), self) from error

    def condition(self, value: Any) -> bool:
        """Whether `value`, a condition or a list of them, holds. Raises as `resolve`, also for a non-boolean."""
        return conditional.check(self, value).holds

    def check(self, value: Any) -> conditional.ConditionResult:
        """Evaluate like `condition`, and also return the first condition that was false."""
        return conditional.check(self, value)

    def render_text(self, text: str, **options: Any) -> str:
        """Render the template file content `text` to a string.

        See `text_files.render_text` for the options.
        """
        return text_files.render_text(self, text, **options)

    def render_native(self, text: str, **options: Any) -> Any:
        """Render the template file content `text`; a single expression returns its native value."""
        return finish(text_files.render_native(self, text, **options))

    def lookup(self, name: str, terms: Any, options: dict[str, Any] | None = None) -> list[Any]:
        """Run the lookup `name` on resolved `terms`, returning the list that `with_name` loops over.

        Raises TemplateError.
        """
        try:
            return lookup_call.run_lookup(self, name, terms, options)
        except PyplayError:
            raise
        except Exception as error:  # plugin code may raise anything
            raise errors.template_error(error, f"with_{name}", origin_of(terms), self) from error

    def with_vars(self, extra: Mapping[str, Any]) -> Templar:
        """Return a templar that sees the variables `extra`, raw, before all others."""
        return self.with_scope(OverlayScope(extra, self.scope))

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
        """Return a templar that searches files in `directory` before all others."""
        path = (directory, *self.search_path)
        return type(self)(self.environment, self.scope, search_path=path, basedir=self.basedir, notices=self.notices)

    def take_notices(self) -> list[Diagnostic]:
        """Return the warnings and deprecations since the last call, each once."""
        if not self.notices:
            return []
        reported = self.environment.reported
        taken = [notice for notice in dict.fromkeys(self.notices) if notice.key not in reported]
        reported.update(notice.key for notice in taken if notice.key)
        self.notices.clear()
        return taken

    # used by templates and this package

    def render(self, value: Any) -> Any:
        """Return `value` rendered at its top level only. Containers render their members on access.

        An undefined or failed result is given as an `Undefined`, to fail when it is used.
        """
        kind = value.__class__
        if kind in ATOMS:
            return value
        if kind is Trusted:
            return self._template(value) if has_template(value) else value
        if kind in _MAPS:
            return self._noting_map(value) if self.environment.secrets.expects_short else LazyMap(self.render, value)
        if kind in _LISTS:
            return LazyList(self.render, value)
        return self._render_rare(value)

    def _noting_map(self, mapping: dict[Any, Any]) -> LazyMap:
        """Return the lazy form of `mapping`, remembering those of its members that are short secrets."""
        names: dict[int, Any] = {}
        for name, raw in mapping.items():
            if is_short(raw):
                self._note_member(mapping, name, raw)
            elif isinstance(raw, (Trusted, VaultText)):
                names[id(raw)] = name

        def render(raw: Any) -> Any:
            value = self.render(raw)
            if id(raw) in names:
                self._note_member(mapping, names[id(raw)], value)
            return value

        return LazyMap(render if names else self.render, mapping)

    def _note_member(self, mapping: dict[Any, Any], name: Any, value: Any) -> None:
        raw = dict[Any, Any].get(mapping, name)
        origin = mapping.key_origins.get(name) if isinstance(mapping, SourceMap) else None
        self.environment.secrets.add_short(name, value, raw, encrypted=is_from_vault(raw, origin))

    def _note_variable(self, name: str, raw: Any, value: Any) -> None:
        if is_short(value):
            scope: Any = self.scope
            while hasattr(scope, "parts") and name not in scope.parts[0]:
                scope = scope.parts[1]
            source = None if hasattr(scope, "parts") or not hasattr(scope, "source_of") else scope.source_of(name)
            self.environment.secrets.add_short(name, value, raw, encrypted=is_from_vault(raw, source and source.origin))

    def _render_rare(self, value: Any) -> Any:
        if isinstance(value, (LazyMap, LazyList)):
            return cast("Any", value)
        if isinstance(value, AtomList):
            return AtomList(value)  # a copy, which the template may change
        if isinstance(value, VaultText):  # as in core, its content is not a template
            try:
                secret = value.reveal()
            except PyplayError as error:
                return Sealed(value, error)
            self.environment.secrets.add(secret)
            return DecryptedText(str.__str__(secret), value)
        if isinstance(value, Secret):
            return self._render_secret(value)
        if isinstance(value, Trusted):
            return self._template(value) if has_template(value) else value
        if isinstance(value, SECRET_SCALARS):
            self.environment.secrets.add_scalar(as_plain(value))
            return as_plain(value)
        if isinstance(value, dict):
            return LazyMap(self.render, cast("dict[Any, Any]", value))
        if isinstance(value, list):
            return LazyList(self.render, cast("list[Any]", value))
        if type(value) is tuple:
            return tuple(self.render(member) for member in cast("tuple[Any, ...]", value))
        return value

    def _render_secret(self, value: Secret) -> Any:
        """Render text from an encrypted file, remembering both it and the result as secrets."""
        self.environment.secrets.add(value)
        if not has_template(value):
            return value
        result = self._template(value)
        if isinstance(result, str):
            self.environment.secrets.add(result)
        return result

    def variable(self, name: str) -> Any:
        """Return the variable or global `name`, rendered at its top; Jinja's `missing` if there is none."""
        raw = self.scope.get(name)
        if name[:8] == _FACT or name in _OLD_NAMES:
            self._notice_name(name, raw)
        if raw is MISSING:
            return VarsView(self) if name == "vars" else self.environment.function(name)
        kind = raw.__class__
        value = raw if kind in ATOMS else self._render_variable(name, raw)
        if self.environment.secrets.expects_short:
            self._note_variable(name, raw, value)
        return value

    def _render_variable(self, name: str, raw: Any) -> Any:
        kind = raw.__class__
        if kind is Trusted:
            return self._template(raw, name) if has_template(raw) else raw
        if kind is Computed:
            return raw
        if kind is SelfReference:
            busy = any(label == name for _, _, label in self.environment.state.stack)
            return missing if busy else self._template(raw, name)
        return self.render(raw)

    def _notice_name(self, name: str, raw: Any) -> None:
        """Record the use of a deprecated variable name, or of a fact that is injected only by default."""
        environment = self.environment
        if name in _OLD_NAMES:
            if name == "vars" or raw is not MISSING:
                environment.deprecate(_OLD_NAMES[name])
        elif name not in environment.reported and self.scope.is_injected(name):
            environment.deprecate("injected-fact", name=name, short=name.removeprefix(_FACT))

    def expression(self, expression: str, *, is_condition: bool = False) -> Any:
        """Return the value of a bare expression, rendered at its top, an `Undefined` if it is undefined."""
        try:
            compiled = self.environment.compile_expression(expression, conditional=is_condition)
        except Exception as error:  # noqa: BLE001  # Jinja's compiler runs users' extensions
            self._fail(error, expression)
        return self._run(compiled, expression, "")

    def notice_embedded(self, constant: str) -> None:
        """Record that a constant of an expression is itself a template."""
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
        """Return the path of the template file `name`, or None if it is nowhere."""
        return find_file(self.search_path, self.basedir, "templates", name)

    def _deep(self, value: Any, known: dict[int, Any] | None = None) -> Any:
        """Return `value` rendered. `known` caches containers, so that YAML aliases are rendered once."""
        kind = value.__class__
        if kind in ATOMS:
            return value
        if kind is Trusted:
            return self._finished(value) if has_template(value) else value
        if kind in _MAPS or kind in _LISTS:
            known = {} if known is None else known
            rendered = known.get(id(value))
            if rendered is None:
                rendered = known[id(value)] = self._deep_members(value, known)
            return rendered
        return finish(self._render_rare(value))

    def _deep_members(self, value: Any, known: dict[int, Any]) -> Any:
        deep = self._deep
        if isinstance(value, dict):
            rendered: dict[Any, Any] = {}
            for key, member in cast("dict[Any, Any]", value).items():
                done = member if member.__class__ in ATOMS else deep(member, known)
                if done is not OMIT:
                    rendered[key] = done
            for key, done in rendered.items() if self.environment.secrets.expects_short else ():
                self._note_member(cast("dict[Any, Any]", value), key, done)
            return rendered
        every = [member if member.__class__ in ATOMS else deep(member, known) for member in value]
        return [done for done in every if done is not OMIT] if OMIT in every else every

    def _finished(self, template: str) -> Any:
        try:
            return finish(self._template(template))
        except UnstorableError as error:
            self._fail(error, template)

    def _template(self, template: str, name: str = "") -> Any:
        try:
            compiled = self.environment.compile_text(template)
        except Exception as error:  # noqa: BLE001  # Jinja's compiler runs users' extensions
            return self._failed(error, template)
        return self._run(compiled, template, name)

    def _run(self, compiled: Compiled | PathTemplate, template: str, name: str) -> Any:
        state = self.environment.state
        stack = state.stack
        entry = (id(self.scope), id(template), name or template)
        if entry in stack or len(stack) >= MAX_DEPTH:
            return failed(errors.recursion_error(_cycle(stack, entry), origin_of(template)))
        outer = state.enter(template, self.notices)
        stack.append(entry)
        try:
            value = compiled.run(self)
        except UndefinedUse as error:
            value = error.undefined
        except PyplayError as error:
            if type(error) not in (TemplateError, UndefinedError):  # such as the use of an unknown value in a plan
                raise
            value = failed(error)
        except RecursionError as error:
            raise errors.recursion_error(_cycle(stack, entry), origin_of(template)) from error
        except Exception as error:  # noqa: BLE001  # expressions of users may raise anything
            value = self._failed(error, template)
        finally:
            stack.pop()
            state.leave(outer)
        if isinstance(value, Undefined):
            return value.placed(template, origin_of(template))
        return value

    def _failed(self, error: Exception, template: str) -> Undefined:
        return failed(errors.template_error(error, template, origin_of(template), self))

    def _fail(self, error: Exception, template: str) -> NoReturn:
        raise errors.template_error(error, template, origin_of(template), self) from error


def _cycle(stack: list[tuple[int, int, str]], entry: tuple[int, int, str]) -> list[str]:
    """Return the names that form the cycle."""
    start = stack.index(entry) if entry in stack else max(0, len(stack) - 5)
    return [label for _, _, label in stack[start:]] + [entry[2]]

"""Our `ansible.template.Templar`, which action, lookup and callback plugins get or create."""

# ruff: noqa: SLF001  # a templar sets up its own copies

import ast
import copy
import re
import sys
from collections.abc import Callable, Generator, Sequence
from contextlib import contextmanager
from functools import cache
from typing import Any

import jinja2

from pyplay.base.config.settings import Settings
from pyplay.base.diagnostics.errors import AuthorError, UndefinedError
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.base.source import inputs
from pyplay.base.source.shapes import Variables, is_list, is_map
from pyplay.base.source.text import Trusted, may_be_evaluated
from pyplay.language.templating.atoms import Placeholder
from pyplay.language.templating.environment import TemplateEnvironment
from pyplay.language.templating.filters.plain import is_listlike
from pyplay.language.templating.scope import MapScope
from pyplay.language.templating.syntax import has_template
from pyplay.language.templating.templar import Templar
from pyplay.language.templating.text_files import HEADER, OPTIONS
from pyplay.plugins.api.ansible.errors import (
    AnsibleTemplateError,
    AnsibleUndefinedVariable,
    TemplateTrustCheckFailedError,
)
from pyplay.plugins.api.standard import standard_environment
from pyplay.plugins.api.variables import with_plugin_variables
from pyplay.tasks.contract.values import explain


@cache
def _bare_environment() -> TemplateEnvironment:
    return standard_environment(Settings())


@cache
def _constants_of(path: str) -> frozenset[object]:
    """Return the literals in the Python file at `path`."""
    try:
        tree = ast.parse(inputs.read_bytes(path))
    except OSError, SyntaxError:
        return frozenset()
    return frozenset(node.value for node in ast.walk(tree) if isinstance(node, ast.Constant))


class PluginTemplar:
    """Renders trusted text (text that the user wrote) for a plugin, with `variables` and no others.

    The `loader` supplies the run's filters and search path as `default_templar`. Its `check_known` ends an action
    plugin during planning, if a template needs a value that is not known yet.
    """

    def __init__(self, loader: Any = None, variables: Variables | None = None) -> None:
        self._loader = loader
        self._variables: Variables = {} if variables is None else variables
        self._base: Templar = getattr(loader, "default_templar", None) or Templar(_bare_environment(), MapScope({}))
        self._check: Callable[[Any], None] = getattr(loader, "check_known", lambda _: None)
        self._overrides: dict[str, Any] = {}
        self._directories: Sequence[str] = ()
        self._jinja: Any = None

    @property
    def available_variables(self) -> Any:
        """The variables that templates see."""
        return self._variables

    @available_variables.setter
    def available_variables(self, variables: Variables) -> None:
        self._variables = variables

    _available_variables = available_variables

    @property
    def basedir(self) -> str:
        """The playbook's directory."""
        return self._base.basedir

    @property
    def environment(self) -> Any:
        """A private copy of the Jinja environment. Delimiters or a search path set on it apply to this templar only."""
        if self._jinja is None:
            self._jinja = copy.copy(self._base.environment.jinja)
            self._jinja.loader = jinja2.FileSystemLoader(self._directories)
        return self._jinja

    def copy_with_new_env(self, available_variables: Variables | None = None, **context: Any) -> PluginTemplar:
        """Return a copy of this templar with different variables, `searchpath` or Jinja options."""
        other = copy.copy(self)
        path = context.get("searchpath") or self._search_path()
        other._variables = self._variables if available_variables is None else available_variables
        other._directories, other._jinja = [path] if isinstance(path, str) else path, None
        other._overrides = {**self._options(), **{name: context[name] for name in OPTIONS.keys() & context.keys()}}
        return other

    @contextmanager
    def set_temporary_context(self, **context: Any) -> Generator[PluginTemplar]:
        """Apply the changes of `copy_with_new_env` to this templar during the block."""
        before = dict(vars(self))
        vars(self).update(vars(self.copy_with_new_env(**context)))
        try:
            yield self
        finally:
            vars(self).update(before)

    def template(self, variable: Any, *_: Any, fail_on_undefined: bool | None = True, **kwargs: Any) -> Any:
        """Render a value recursively. Raises AnsibleUndefinedVariable, AnsibleTemplateError."""
        if self._base.environment.settings.accepts_legacy_syntax:
            variable = self.with_old_trust(variable, sys._getframe(1).f_code.co_filename)  # pyright: ignore[reportPrivateUsage]  # documented
        options: dict[str, Any] = {**self._options(), **(kwargs.get("overrides") or {})}
        is_text = may_be_evaluated(variable)
        stays_text = kwargs.get("convert_data") is False and self._base.environment.settings.gives_old_values
        try:
            if is_text and kwargs.get("convert_bare") and re.split(r"[.\[| ]", variable)[0] in self.available_variables:
                value = self.evaluate_expression(variable)
            elif is_text and (
                options or stays_text or kwargs.get("escape_backslashes") is False or variable.startswith(HEADER)
            ):
                value = self._render_with(lambda templar: templar.render_native(variable, **options))
            else:
                value = self._render_with(lambda templar: templar.resolve(variable))
        except AnsibleUndefinedVariable:
            if fail_on_undefined is False:
                return variable
            raise
        trims = is_text and kwargs.get("preserve_trailing_newlines") is False
        return value.removesuffix("\n") if trims and isinstance(value, str) else value

    do_template = template

    def evaluate_expression(self, expression: str, **kwargs: Any) -> Any:
        """Return the value of a trusted expression. The keyword `local_variables` supplies additional variables."""
        if not may_be_evaluated(expression):
            raise TemplateTrustCheckFailedError("the expression comes from untrusted data, so it is not evaluated")
        return self._render_with(
            lambda templar: templar.with_vars(kwargs.get("local_variables") or {}).evaluate(expression)
        )

    def evaluate_conditional(self, conditional: Any) -> bool:
        """Whether a trusted condition holds."""
        return self._render_with(lambda templar: templar.condition(conditional))

    def resolve_variable_expression(self, expression: str, **kwargs: Any) -> Any:
        """Return the value of a dotted variable name."""
        if not all(word.isidentifier() or word.isdecimal() for word in expression.split(".")):
            raise AnsibleTemplateError(f"{expression!r} does not name a variable")
        return self.evaluate_expression(Trusted(expression), **kwargs)

    def is_template(self, data: Any) -> bool:
        """Whether a value holds a template."""
        if may_be_evaluated(data):
            return "{{" in data or "{%" in data
        members: Any = data.values() if is_map(data) else data if is_listlike(data) else ()
        return any(map(self.is_template, members))

    is_possibly_template = is_template

    def with_old_trust(self, value: Any, plugin: str) -> Any:
        """Trust the templates in `value` that a user has written, as plugins did not mark them before 2.19."""
        if value.__class__ is dict and is_map(value):
            return {key: self.with_old_trust(member, plugin) for key, member in value.items()}
        if value.__class__ is list and is_list(value):
            return [self.with_old_trust(member, plugin) for member in value]
        if type(value) is not str or not has_template(value):
            return value
        if value in _constants_of(plugin) or (hasattr(self._loader, "has_given") and self._loader.has_given(value)):
            return Trusted(value)
        message = f"{plugin} passes a template that is not rendered, since a host may have had a part in it"
        hint = "if the plugin has built it from your own text, pass it through ansible.template.trust_as_template"
        self._base.notices.append(Diagnostic("unrendered-text", message, help=hint, severity=Severity.WARNING))
        return value

    def _search_path(self) -> Sequence[str]:
        return self._directories if self._jinja is None else self._jinja.loader.searchpath

    def _options(self) -> dict[str, Any]:
        shared = self._base.environment.jinja
        current = {name: getattr(self._jinja or shared, name) for name in OPTIONS}
        return self._overrides | {name: value for name, value in current.items() if value != getattr(shared, name)}

    def _render_with(self, render: Callable[[Templar], Any]) -> Any:
        templar = with_plugin_variables(self._base, self._variables, only=True)
        for directory in reversed(self._search_path()):
            templar = templar.with_search_directory(directory)
        try:
            value = render(templar)
        except AuthorError as error:
            self._check(error)
            if isinstance(getattr(error, "unknown", None), Placeholder):  # a plan must see this, not the plugin
                raise
            kind = AnsibleUndefinedVariable if isinstance(error, UndefinedError) else AnsibleTemplateError
            raise kind(explain(error)) from error
        self._check(value)
        return value

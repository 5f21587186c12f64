"""Jinja's `Context` and `Template` classes, changed to look up variables in a `Templar` on demand.

Jinja's own context copies all variables before rendering. Ours holds only the variables that the template itself
defines.
"""

from collections.abc import Iterator, Mapping
from functools import cached_property
from typing import Any, cast

import jinja2
from jinja2.nodes import EvalContext
from jinja2.runtime import Context
from jinja2.utils import missing

from pyplay.base.source.reads import check_user_written
from pyplay.language.templating.scope import MISSING, Stage, StagedScope, unwrapped
lazy from pyplay.language.templating.rendering import Renderer


class NameView(Mapping[str, Any]):
    """The base class of mappings of variables, such as `vars` and `hostvars`.

    In a template, `view.name` always reads the key `name`, unless `name` is `get`, `items`, `keys` or `values`.
    """

    def name_in_messages(self) -> str:
        """Return this mapping's name for messages."""
        return "vars"


class VarsView(NameView):
    """The `vars` mapping: all variables of a templar, rendered on access.

    If `rendered` is given, it keeps the values, so that each variable is rendered only once.
    """

    def __init__(
        self, templar: Renderer, local: Mapping[str, Any] | None = None, rendered: dict[str, Any] | None = None
    ) -> None:
        self.templar = templar
        self.local = local or {}
        self.rendered = rendered

    def __getitem__(self, name: str) -> Any:
        if name in self.local:
            return self.local[name]
        if self.templar.scope.get(name) is MISSING:
            raise KeyError(name)
        if self.rendered is None:
            return self.templar.variable(name)
        if name not in self.rendered:
            self.rendered[name] = self.templar.variable(name)
        return self.rendered[name]

    def __contains__(self, name: object) -> bool:
        return name in self.local or (isinstance(name, str) and self.templar.scope.get(name) is not MISSING)

    def __iter__(self) -> Iterator[str]:
        return iter(dict.fromkeys([*self.local, *self.templar.scope.names()]))

    def __len__(self) -> int:
        return sum(1 for _ in self)

    def name_in_messages(self) -> str:
        """Return this mapping's name for messages: `hostvars['name']` for another host's variables, else `vars`."""
        scope = unwrapped(self.templar.scope)
        host = getattr(scope, "name", None)
        return f"hostvars['{host}']" if host is not None and getattr(scope, "play", None) is None else "vars"

    def __repr__(self) -> str:
        return "<variables>"


class VarsVariable(VarsView):
    """The variable `vars`, which lacks the defaults of connection variables."""

    def __getitem__(self, name: str) -> Any:
        if name not in self:
            raise KeyError(name)
        return super().__getitem__(name)

    def __contains__(self, name: object) -> bool:
        return StagedScope(self.templar.scope, Stage.UNCONNECTED, None).get(str(name)) is not MISSING


def option_variable(variables: Any, name: str) -> Any:
    """Return the value of the variable `name` for use as a plugin option, or None if it is unset or is a fact.

    Raises OptionsError if the variable accepts only user-written values (see `base.source.reads`) but holds data.
    """
    variables = getattr(variables, "pyplay_view", variables)  # the dict that a plugin got
    if isinstance(variables, VarsView):
        scope = variables.templar.scope
        if scope.is_fact(name):
            return None
        check_user_written(name, scope.get(name))
    elif variables:  # a plugin's own copy, which no longer says where a value came from
        facts: Any = variables.get("ansible_facts") or {}
        if facts.get(name.removeprefix("ansible_"), MISSING) == variables.get(name):
            return None
    return variables.get(name) if variables else None


class ScopeContext(Context):
    """The variables that one template sees. Its own variables win over the templar's, which win over the globals.

    Jinja asks for a name again in each loop, macro and included file. All contexts of one rendering therefore share
    `rendered`, so that a variable has one value throughout, and keeps what the template does to it.
    """

    def __init__(  # noqa: PLR0917  # Jinja's signature
        self,
        environment: jinja2.Environment,
        parent: dict[str, Any],
        name: str | None,
        blocks: dict[str, Any],
        globals: Any = None,  # noqa: A002  # Jinja's name
        templar: Renderer | None = None,
    ) -> None:
        # A context is created for every rendering, so this skips the rarely used parts of Jinja's constructor.
        self.parent, self.vars, self.environment, self.name = parent, {}, environment, name
        self.exported_vars: set[str] = set()
        self.globals_keys: set[str] = set(globals or ())
        self.blocks = {key: [block] for key, block in blocks.items()} if blocks else {}
        self.templar = templar
        self.rendered: dict[str, Any] = {}

    def __deepcopy__(self, _memo: Any) -> ScopeContext:
        """Return this context. A plugin may copy data that refers to it, such as a template's `self`."""
        return self

    @cached_property
    def eval_ctx(self) -> EvalContext:
        """The evaluation context, which says whether output is escaped."""
        return EvalContext(self.environment, self.name)

    def resolve_or_missing(self, key: str) -> Any:
        """Return the value of `key`, or Jinja's `missing`."""
        if key in self.vars:
            return self.vars[key]
        if key in self.parent:
            return self.parent[key]
        if self.templar is None:
            return globals_of(self.environment).get(key, missing)
        if key not in self.rendered:
            self.rendered[key] = self.templar.variable(key)
        return self.rendered[key]

    def get_all(self) -> Any:
        """Return a mapping of all variables. The templar's variables are looked up only when they are read."""
        if self.templar is None:
            return {**self.parent, **self.vars}
        return VarsView(self.templar, {**self.parent, **self.vars}, self.rendered)

    def derived(self, locals: dict[str, Any] | None = None) -> ScopeContext:  # noqa: A002  # Jinja's name
        """Return an independent context in the same template."""
        context = derive(self.environment, self.name, {}, self.get_all(), locals)
        context.eval_ctx = self.eval_ctx
        context.blocks.update((name, list(stack)) for name, stack in self.blocks.items())
        return context


def derive(
    environment: jinja2.Environment, name: str | None, blocks: dict[str, Any], variables: Any, local: Any
) -> ScopeContext:
    """Return a context for `variables` (a `VarsView` or a dict). The variables in `local` take precedence over them."""
    templar = variables.templar if isinstance(variables, VarsView) else None
    local_variables: dict[str, Any] = dict(variables.local if isinstance(variables, VarsView) else variables or {})
    local_variables.update(
        (key, value) for key, value in cast("dict[str, Any]", local or {}).items() if value is not missing
    )
    context = ScopeContext(environment, local_variables, name, blocks, None, templar)
    if isinstance(variables, VarsView) and variables.rendered is not None:
        context.rendered = variables.rendered
    return context


def globals_of(environment: Any) -> dict[str, Any]:
    """Return the global functions and values of a Jinja `environment`."""
    return environment.globals


class ScopedTemplate(jinja2.Template):
    """A compiled template whose contexts are `ScopeContext`s."""

    def new_context(
        self,
        vars: Any = None,  # noqa: A002  # Jinja's name
        shared: bool = False,  # noqa: FBT001, FBT002  # Jinja's signature
        locals: Mapping[str, Any] | None = None,  # noqa: A002  # Jinja's name
    ) -> ScopeContext:
        """Return the context that this template renders in."""
        del shared  # nothing is copied either way
        return derive(self.environment, self.name, self.blocks, vars, locals)

    def _get_default_module(self, ctx: Context | None = None) -> Any:
        """Return this file as a module, for `import`.

        Jinja would keep the module for ever. But macros can change its variables, and the next rendering must not see
        those changes.
        """
        del ctx  # all templates have the same globals
        imports = cast("Any", self.environment).owner.state.imports
        if self not in imports:
            imports[self] = self.make_module()
        return imports[self]

    def open(self, templar: Renderer, local: dict[str, Any] | None = None) -> Iterator[Any]:
        """Render the template with the variables of `templar`, yielding the output part by part."""
        context = ScopeContext(self.environment, local or {}, self.name, self.blocks, None, templar)
        return cast("Iterator[Any]", self.root_render_func(context))

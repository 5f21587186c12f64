"""Collect the facts and variables that a task sets, and make them visible to its later loop items.

The controller adds them to the variable store only when the whole task has finished. The store has one *layer* for each
source of variables, such as `facts`, `set_facts` and `include_vars`.
"""

from collections.abc import Callable, Iterable, Mapping
from typing import Any

from pyplay.base.source.combining import add_vars
from pyplay.base.source.shapes import Result, Variables
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.model import Task
from pyplay.language.templating.scope import MISSING, Scope, unwrapped
from pyplay.language.variables.magic import may_be_injected
from pyplay.language.variables.scope import VariableScope
from pyplay.language.variables.store import UNEXPECTED_PREFIX, new_layer, strip_fact_prefixes
from pyplay.tasks.contract.values import variable
from pyplay.tasks.projections import TASK, projections
lazy from pyplay.language.templating.templar import Templar

CACHEABLE = "_ansible_facts_cacheable"


class FactStore:
    """Collects the variables that one task sets, by layer of the store and host."""

    def __init__(self) -> None:
        self.layers: dict[str, dict[str, dict[str, Any]]] = {}

    def take(self, result: Result, task: Task, host: str) -> dict[str, Any] | None:
        """Collect the `ansible_facts` in `result` for `host`. Return the facts, or None if there are none."""
        facts = result.get("ansible_facts")
        cacheable = bool(result.pop(CACHEABLE, False))
        layer = traits_of(task.resolved_action).layer
        if not isinstance(facts, dict) or layer is None:
            return None
        self._put(layer, host, facts)  # pyright: ignore[reportUnknownArgumentType]  # JSON
        if layer == "set_facts" and cacheable:
            self._put("facts", host, facts)  # pyright: ignore[reportUnknownArgumentType]  # JSON
        return facts  # pyright: ignore[reportUnknownVariableType]  # JSON

    def mark_unexpected(self, names: Iterable[str], host: str) -> None:
        """Give the lowest precedence to the facts of `host` that are listed in `names`."""
        self._put("facts", host, {UNEXPECTED_PREFIX + name: True for name in names})

    def merge(self, layers: Mapping[str, Mapping[str, Mapping[str, Any]]]) -> None:
        """Add `layers`, the variables that an action set directly, as {layer: {host: {name: value}}}."""
        for layer, hosts in layers.items():
            for host, values in hosts.items():
                self._put(layer, host, values)

    def _put(self, layer: str, host: str, values: Mapping[str, Any]) -> None:
        add_vars(self.layers.setdefault(layer, {}).setdefault(host, new_layer(layer)), values, merging=False)


def overruled_facts(unexpected: Iterable[str], scope: Scope, result: Result) -> set[str]:
    """Return the `unexpected` facts that must not replace an inventory variable or role default of the same name.

    A fact is unexpected if it is mentioned neither in the module's code nor in the task. If any fact is overruled, a
    warning is added to `result`.
    """
    scope = unwrapped(scope)
    if not isinstance(scope, VariableScope):
        return set()
    names = {name for name in unexpected if may_be_injected(name) and scope.find_without_facts(name) is not MISSING}
    if names := names - scope.above_facts(names):
        names_shown, first = ", ".join(sorted(names)[:5]), min(names).removeprefix("ansible_")
        warning = (
            "these facts do not replace your variables, since neither the module nor the task names them: "
            f"{names_shown}. To accept one, use `set_fact` with `ansible_facts.{first}`"
        )
        result["warnings"] = [*result.get("warnings", ()), warning]
    return names


def facts_as_variables(
    facts: Variables, task: Task, templar: Templar, scope: Callable[[], Scope], *, injects: bool
) -> dict[str, Any]:
    """Return the variables through which later loop items see the `facts` that `task` has just set.

    If `injects` is set, facts also become top-level variables. `scope` returns the task's variables. A fact never hides
    one of those that has a higher precedence.
    """
    if traits_of(task.resolved_action).layer != "facts":
        return dict(facts)
    before: Mapping[str, Any] = variable(templar, "ansible_facts") or {}
    injected = {name: value for name, value in facts.items() if may_be_injected(name)} if injects else {}
    layers = unwrapped(scope())
    overriding = layers.above_facts(injected.keys()) if isinstance(layers, VariableScope) else ()
    for name in (*overriding, TASK, *projections(task)):
        injected.pop(name, None)
    return {**injected, "ansible_facts": {**before, **strip_fact_prefixes(facts)}}

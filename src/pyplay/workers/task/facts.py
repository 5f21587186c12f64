"""Route the facts and variables in results to their store layer, and expose them to later loop items."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from pyplay.playbook.action_table import traits_of
from pyplay.source.combining import add_vars
from pyplay.templating.scope import MISSING
from pyplay.variables.facts import may_be_injected
from pyplay.variables.scope import VariableScope
from pyplay.variables.store import UNEXPECTED, namespaced, new_layer
from pyplay.workers.contract.values import variable
from pyplay.workers.task.projections import TASK, projections

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Mapping

    from pyplay.playbook.model import Task
    from pyplay.templating.scope import Scope
    from pyplay.templating.templar import Templar

CACHEABLE = "_ansible_facts_cacheable"


class FactStore:
    """Collects the variables that one task sets, by layer of the store and host."""

    def __init__(self) -> None:
        self.layers: dict[str, dict[str, dict[str, Any]]] = {}

    def take(self, result: dict[str, Any], task: Task, host: str) -> dict[str, Any] | None:
        """Collect `ansible_facts` of `result` for `host`; return them, or None if there are none."""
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
        """Give the facts `names` of `host` the lowest precedence."""
        self._put("facts", host, {UNEXPECTED + name: True for name in names})

    def merge(self, layers: Mapping[str, Mapping[str, Mapping[str, Any]]]) -> None:
        """Collect the values that an action assigned to layers itself."""
        for layer, hosts in layers.items():
            for host, values in hosts.items():
                self._put(layer, host, values)

    def _put(self, layer: str, host: str, values: Mapping[str, Any]) -> None:
        add_vars(self.layers.setdefault(layer, {}).setdefault(host, new_layer(layer)), values, merging=False)


def overruled(unexpected: Iterable[str], scope: Scope, result: dict[str, Any]) -> set[str]:
    """Return the `unexpected` facts that would replace a variable of the inventory or a role default, and warn."""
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


def visible(
    facts: Mapping[str, Any], task: Task, templar: Templar, scope: Callable[[], Scope], *, injects: bool
) -> dict[str, Any]:
    """Return the variables that expose the `facts` just set by `task`, until the store has them.

    With `injects`, facts also become top-level variables, under the same rules as in the store: a fact never hides a
    variable from a higher layer of the task's `scope()`.
    """
    if traits_of(task.resolved_action).layer != "facts":
        return dict(facts)
    before: Mapping[str, Any] = variable(templar, "ansible_facts") or {}
    own = {name: value for name, value in facts.items() if may_be_injected(name)} if injects else {}
    layers = scope()
    stronger = layers.above_facts(own.keys()) if isinstance(layers, VariableScope) else ()
    for name in (*stronger, TASK, *projections(task)):
        own.pop(name, None)
    return {**own, "ansible_facts": {**before, **namespaced(facts)}}

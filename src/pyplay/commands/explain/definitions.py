"""The definitions of a variable, and why one outranks another."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any, cast

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.model import Origin
from pyplay.base.source.combining import Overridden, key_origin
from pyplay.base.source.shapes import is_list, is_map
from pyplay.base.source.text import SourceMap
from pyplay.base.source.vault import SECRET_SCALARS, Secret
from pyplay.language.inventory.members import Group
from pyplay.language.templating.scope import MISSING
from pyplay.language.templating.secrecy.short import is_from_vault
from pyplay.language.templating.unknowns.value import Unknown
from pyplay.language.variables.magic import MAGIC
from pyplay.language.variables.precedence import PRECEDENCE
from pyplay.remote.module_utils.no_log import MASK
lazy from pyplay.language.variables.scope import VariableScope

VAULTED = Unknown("a vault value", defined=True, text=MASK)
"""Stands for a vault value. Whatever a template makes of it is unknown too, and so cannot be shown."""

RANKS = {layer.name: rank for rank, layer in enumerate(PRECEDENCE)}
_LABELS = {
    "vars_files of the host": "vars_files",
    "magic variables of the host": "magic variables",
    "facts": "cached facts",
}


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class Definition:
    """One place that gives a variable a value.

    Attributes:
        label: The kind of place, such as `role defaults`.
        rank: Its index in `PRECEDENCE`. A lower one wins.
        written: The value as it is written, with its templates.
        value: What a template that reads the variable gets. It differs from `written` where a task computes it.
        certain: Whether it applies in every run. A task with a condition on a fact, for example, may not.
        group: The inventory group that it belongs to.
        items: The loop variables of the task that sets it.
    """

    label: str
    rank: int
    origin: Origin | None
    written: Any
    value: Any
    certain: bool = True
    group: Group | None = None
    items: frozenset[str] = frozenset()


def hidden(raw: Any, origin: Origin | None) -> Any:
    """Return `raw` with `VAULTED` in place of everything encrypted. `origin` is that of the key that holds it."""
    if is_from_vault(raw, origin) or isinstance(raw, (Secret, *SECRET_SCALARS)):
        return VAULTED
    if isinstance(raw, dict):
        values = cast("dict[Any, Any]", raw)
        return SourceMap({key: hidden(item, key_origin(values, key)) for key, item in values.items()})
    return [hidden(item, None) for item in raw] if is_list(raw) else raw


def written_definitions(scope: VariableScope, name: str, overridden: Overridden) -> Iterator[Definition]:
    """Yield the definitions of `name` in the inventory, the playbook and the options, highest precedence first."""
    if name in MAGIC and (value := MAGIC[name](scope)) is not MISSING:
        yield Definition(label="magic variables", rank=-1, origin=None, written=value, value=value)
    seen: set[Origin | None] = set()  # a role's files may apply through several of its uses
    for layer, values in scope.layers_with(name):
        for raw, origin in ((values[name], key_origin(values, name)), *overridden.of(values, name)):
            if origin is None or not origin.line or origin.path.startswith("<") or origin not in seen:
                seen.add(origin)
                label, group = _inventory_place(scope, values, origin) if layer.name == "inventory" else ("", None)
                label = label or _LABELS.get(layer.name, layer.name)
                yield Definition(
                    label=label, rank=RANKS[layer.name], origin=origin, written=raw, value=raw, group=group
                )
    if not seen and name not in MAGIC and (value := scope.get(name)) is not MISSING:
        yield Definition(label="connection defaults", rank=len(RANKS), origin=None, written=value, value=value)


def _inventory_place(
    scope: VariableScope, values: Mapping[str, Any], origin: Origin | None
) -> tuple[str, Group | None]:
    """Return the label of one of the inventory's mappings, and its group if it has one."""
    if scope.host is None:
        return "", None
    if values is scope.host.vars:
        return "inventory, host", None
    path = origin.path if origin else ""
    groups = scope.manager.inventory.groups_of(scope.host)
    for group in groups:
        if values is group.vars:
            return f"inventory, group {group.name}", group
    if path.rfind("/host_vars/") > path.rfind("/group_vars/"):
        return "host_vars", None
    entry = path.rpartition("/group_vars/")[2].partition("/")[0]
    for group in groups:
        if group.name in (entry, entry.rpartition(".")[0]):
            return f"group_vars, group {group.name}", group
    return "", None


def why_first(first: Definition, second: Definition, scope: VariableScope) -> str:
    """Return the rule by which `first` outranks `second`."""
    if not first.certain:
        return "the definitions marked 'may win' are decided at run time; the highest one that applies is used"
    if scope.manager.merging and is_map(first.value) and is_map(second.value):
        return "hash_behaviour is merge, so the mappings are merged; for each key, the higher one wins"
    if first.rank != second.rank or first.rank != RANKS["inventory"]:
        if first.rank == second.rank:
            return f"among {first.label}, the nearest or the last one wins"
        return f"{first.label.partition(',')[0]} has precedence over {second.label.partition(',')[0]}"
    if first.label == second.label:
        return "the file that is read last wins: files in name order, and those beside the playbook last"
    if "precedence" in scope.manager.settings.origins and first.group:
        return "the setting `precedence` defines this order"
    if first.group is None:
        return "a host's variables outrank its groups'" if second.group else "host_vars outrank the inventory file"
    if second.group is None or first.label[0] != second.label[0]:
        return "group_vars outrank the group variables in an inventory file"
    if second.group.name == "all":
        return "every group outranks the group all"
    return _why_group(first.group, second.group, scope)


def _why_group(first: Group, second: Group, scope: VariableScope) -> str:
    groups = scope.manager.inventory.groups

    def depth(group: Group) -> int:
        return max((depth(groups[parent]) + 1 for parent in group.parents if parent != "all"), default=0)

    if depth(first) > depth(second):
        return f"{first.name} is deeper in the group hierarchy than {second.name}"
    if depth(first) == depth(second) and first.priority > second.priority:
        return f"{first.name} has a higher ansible_group_priority than {second.name}"
    if depth(first) == depth(second) and first.priority == second.priority and first.name > second.name:
        return f"the groups are equally deep, and {first.name} sorts after {second.name}"
    return "the directory that is read last wins: group_vars beside the playbook outrank those beside the inventory"

"""The `compare` stage: decide which applications to create, update or remove.

A *spec* is the rendered template of one application. This stage compares the newly rendered specs with the specs of the
applications that the playset already owns. The playset's policy and its limits on deletion may *hold back* an action.
Such an action is reported but not carried out.
"""

from __future__ import annotations

import marshal
from collections.abc import Iterator, Mapping, Sequence
from enum import StrEnum
from typing import Any

from pyplay.base.dataclass import dataclass
from pyplay.base.source.shapes import is_map
from pyplay.playset.values import digest, is_tagged
lazy from pyplay.playset.application import Spec
lazy from pyplay.playset.definition.model import Playset


class Action(StrEnum):
    """What to do with an application. `FORGET` drops it from the playset without touching its hosts."""

    NONE = "none"
    CREATE = "create"
    UPDATE = "update"
    RENAME = "rename"
    FORGET = "forget"
    DESTROY = "destroy"
    CONFLICT = "conflict"


@dataclass(frozen=True, slots=True)
class Difference:
    """The result of the comparison for one application.

    Attributes:
        spec: The spec that the application should now have. None if it is to be removed, or belongs elsewhere.
        fields: The dotted paths of the fields that changed.
        held: Why the action is held back. Empty if it is not.
        alarming: Whether an operator needs to look into why the action is held back.
        old_name: The name that a renamed application has had until now.
    """

    name: str
    action: Action
    spec: Spec | None = None
    fields: tuple[str, ...] = ()
    held: str = ""
    alarming: bool = False
    old_name: str = ""

    @property
    def is_pending(self) -> bool:
        """Whether a sync would carry out an action."""
        return self.action is not Action.NONE and not self.held


def compare(
    playset: Playset,
    rendered: Mapping[str, Spec],
    owned: Mapping[str, Spec],
    other_owners: Mapping[str, str],
    empty: Sequence[int] = (),
) -> list[Difference]:
    """Return a difference for each application that is newly rendered or that the playset already owns.

    Args:
        playset: The playset, whose policy and limits apply.
        rendered: The new specs, by application name.
        owned: The specs of the applications that the playset has owned until now.
        other_owners: For each application name that is in use outside this playset, a description of who uses it.
        empty: The numbers of the generators that produced nothing, counted from 1.
    """
    differences: list[Difference] = []
    for name, spec in rendered.items():
        if name in owned:
            differences.append(_update(playset, name, owned[name], spec))
        elif name in other_owners:
            held = f"it belongs to {other_owners[name]}; use `pyplay playset adopt` to take it over"
            differences.append(Difference(name, Action.CONFLICT, held=held, alarming=True))
        else:
            differences.append(Difference(name, Action.CREATE, spec))
    gone = [name for name in owned if name not in rendered]
    action = Action.FORGET if playset.preserve_on_deletion else Action.DESTROY
    held, alarming = _removal_guard(playset, len(gone), len(owned), empty)
    return differences + [Difference(name, action, held=held, alarming=alarming) for name in gone]


def _removal_guard(playset: Playset, removal_count: int, total: int, empty: Sequence[int]) -> tuple[str, bool]:
    """Return why the removals must be held back (or ""), and whether that needs an operator's attention."""
    if not playset.policy.deletes:
        return f"the policy is {playset.policy}", False
    if not playset.prune:
        return "`prune` is false", False
    if empty and not playset.allow_empty:
        return f"generator {empty[0]} returned nothing; set `allow_empty: true` if that is intended", True
    if removal_count > (limit := playset.max_delete.of(total)):
        return (
            f"{removal_count} would be removed, but `max_delete` allows {limit}; use `pyplay playset delete --app`",
            True,
        )
    return "", False


def _update(playset: Playset, name: str, old: Spec, new: Spec) -> Difference:
    for path in playset.preserved_fields:
        new = _preserve_field(old, new, path)
    # Compare the serialized forms, because `==` would treat 1, 1.0 and True as equal. Use marshal format 2, because the
    # output of later formats depends on object identity.
    if marshal.dumps(dict(old), 2) == marshal.dumps(dict(new), 2):
        return Difference(name, Action.NONE, old)
    ignored = tuple(f"{path}." for path in playset.ignore_differences)
    fields = tuple(path for path in _differing_paths(old, new) if not f"{path}.".startswith(ignored))
    if not fields:
        return Difference(name, Action.NONE, old)
    if not playset.policy.updates:
        return Difference(name, Action.UPDATE, old, fields, f"the policy is {playset.policy}")
    return Difference(name, Action.UPDATE, new, fields)


def _are_mappings(*values: Any) -> bool:
    return all(is_map(value) and not is_tagged(value) for value in values)


def _differing_paths(old: Spec, new: Spec) -> Iterator[str]:
    """Yield the dotted paths at which two specs differ."""
    for key in {**old, **new}:
        if _are_mappings(old.get(key), new.get(key)):
            yield from (f"{key}.{path}" for path in _differing_paths(old[key], new[key]))
        elif key not in old or key not in new or digest(old[key]) != digest(new[key]):
            yield key


def _preserve_field(old: Spec, new: Spec, path: str) -> Spec:
    """Return `new` with the value at the dotted `path` copied from `old`. If `old` lacks it, change nothing."""
    if path in old:
        return {**new, path: old[path]}
    key, _, rest = path.partition(".")
    if _are_mappings(old.get(key), new.get(key, {})):
        return {**new, key: _preserve_field(old[key], new.get(key, {}), rest)}
    return new

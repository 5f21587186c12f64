"""Decide which attributes of a resource an apply compares with its plan: those that the task sets or reads.

An automatic upgrade changes a package's `version`. That makes no difference to a task with `state: present`, so it
stops no apply. A later task that reads the version from a registered result has its own check.
"""

from collections.abc import Collection
from typing import Any

from pyplay.base.dataclass import replace
from pyplay.base.source.prefixes import short_name
from pyplay.ledger.drift import is_pinned, watched_attributes, watched_groups
from pyplay.ledger.resources.model import FILE_CONTENT, Attributes, Change, Resource
lazy from pyplay.state.plan.model.steps import Call


def ignored_attributes(call: Call, resource: Resource) -> set[str]:
    """Return the attributes of `resource` that the planned `call` neither sets nor reads."""
    before = resource.before
    if before is None or resource.change is Change.READ:
        return {FILE_CONTENT}
    module = short_name(call.module)
    existing = replace(resource, after=before, implied=False)
    watched = watched_attributes(existing, module, call.args, edits=False, pinned=_pins_version(call, resource))
    changing = {name for name, value in (resource.after or {}).items() if before.get(name) != value}
    changing.update(resource.unknown if resource.changes else ())
    if watched_groups(watched):  # the task appends groups, and leaves the others as they are
        changing.discard("groups")
    compared = {*watched, *changing, *resource.moving, *(resource.wanted or ())} - {FILE_CONTENT}
    if module == "file":  # it reports a file's content only if that would be lost
        compared.add("content")
    if "version" in compared:
        return set(before) - compared
    return {*before, "side_by_side"} - compared  # an upgrade installs a second kernel


def _pins_version(call: Call, package: Resource) -> bool:
    """Whether `call` declares a version of `package`. In `name: [nginx=1.2, curl]`, only the first has one."""
    names: Any = call.args.get("name")
    name_and_architecture = package.id.identity.rpartition("#")[2]  # without an installation root
    is_plain_name = isinstance(names, list) and name_and_architecture.partition(":")[0] in names
    return is_pinned({**call.args, "name": None} if is_plain_name else call.args)


def without(attributes: Attributes | None, ignored: Collection[str]) -> Attributes | None:
    """Return `attributes` without the `ignored` ones. None stands for a resource that does not exist."""
    if attributes is None:
        return None
    return {name: value for name, value in attributes.items() if name not in ignored}

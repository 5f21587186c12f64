"""The inventory: all hosts and groups of a run.

Hosts and groups refer to each other by name, not by reference. This keeps pickling cheap, which matters because the
controller sends the inventory to the workers. It also means that one host or group can be copied without the rest.
"""

import re
from collections.abc import Collection, Iterable, Mapping
from itertools import pairwise, product
from typing import Any

from pyplay.base.config.settings import GROUP_PRECEDENCE
from pyplay.base.diagnostics.cycles import cycle_notes, format_cycle
from pyplay.base.diagnostics.errors import InventoryError
from pyplay.base.diagnostics.model import Diagnostic, Origin
from pyplay.base.source import inputs
from pyplay.base.source.combining import add_vars
from pyplay.base.source.shapes import Variables
from pyplay.base.source.text import SourceMap, Trusted
from pyplay.language.inventory.hosts import Hosts, HostStub
from pyplay.language.inventory.members import NO_VARS, Group, Host
from pyplay.language.inventory.packing import pack, unpack
lazy from pyplay.language.inventory.varfiles import VarsFiles

LOCALHOST_NAMES = ("localhost", "127.0.0.1", "::1")
"""Names that stand for the controller when the inventory has no such host."""

INVALID_IN_GROUP_NAMES = re.compile(r"^[\d\W]|\W")
"""The characters that make a group's name unusable as a variable name."""


class Inventory:
    """All hosts and groups of a run. The groups `all` and `ungrouped` always exist.

    Attributes:
        version: Incremented whenever membership or group variables change. Cached values are valid for one version.
        parsed: Each file or host list that was tried as a source, and whether it could be read.
        empty: The sources that were read, but define no host and no group.
        incomplete: By source, what it lacked although it was read.
        unfilled: The groups that a script lists, but that have no hosts.
        vars_files: The `group_vars` and `host_vars` next to the inventory sources, in the order of the sources.
        overrides: By host, the variables that take precedence over all others of the inventory.
        former_names: The name in the sources of each host that `rename_host` has renamed.
        precedence: The order of the layers of group variables.
        merging: Whether `hash_behaviour` is `merge`.
        replace_invalid: Whether characters that are invalid in a variable name are replaced by `_` in group names.
        mismatch: What to do about a pattern that matches nothing: `warning`, `error` or `ignore`.
    """

    unfilled: frozenset[str] = frozenset()  # older checkpoints lack it
    overrides: Mapping[str, Variables] = NO_VARS
    former_names: Mapping[str, str] = NO_VARS

    def __init__(
        self,
        *,
        precedence: tuple[str, ...] = GROUP_PRECEDENCE,
        merging: bool = False,
        replace_invalid: bool = False,
        mismatch: str = "warning",
    ) -> None:
        self.hosts = Hosts()
        self.groups: dict[str, Group] = {"all": Group("all"), "ungrouped": Group("ungrouped")}
        self.sources: list[str] = []
        self.parsed: dict[str, bool] = {}
        self.empty: set[str] = set()
        self.incomplete: dict[str, str] = {}
        self.vars_files: list[VarsFiles] = []
        self.precedence, self.merging = precedence, merging
        self.replace_invalid, self.mismatch = replace_invalid, mismatch
        self.version = 0
        self._implicit: dict[str, Host] = {}
        self._cache_version = -1
        self._cache: dict[Any, Any] = {}
        self._link("all", "ungrouped")

    def __getstate__(self) -> dict[str, Any]:
        """Return the state to pickle: hosts and groups packed, and no caches."""
        return {**self.__dict__, "hosts": None, "groups": pack(self.hosts, self.groups), "_cache": None}

    def __setstate__(self, state: dict[str, Any]) -> None:
        """Restore the state from `__getstate__`."""
        self.__dict__.update(state)
        self.hosts, self.groups = unpack(state["groups"])
        self._cache, self._cache_version = {}, -1

    def replace_with(self, fresh: Inventory) -> None:
        """Replace the contents of this inventory with those of `fresh`, a newly loaded inventory."""
        version = max(self.version, fresh.version) + 1
        self.__dict__.update(fresh.__dict__)
        self.version = version

    # -- reading

    def cache(self) -> dict[Any, Any]:
        """Return a dict in which callers can cache values derived from the inventory. Every change empties it."""
        if self._cache_version != self.version:
            self._cache = {}
            self._cache_version = self.version
        return self._cache

    def localhost(self, name: str = "localhost") -> Host | None:
        """Return the implicit localhost under `name`.

        Return None if `name` is not a name for localhost, or if the inventory lists a localhost of its own.

        The implicit localhost belongs to no group unless `group_by` adds it to one, but it does get the variables of
        `all`. It runs modules locally, with the Python that runs pyplay.
        """
        if name not in LOCALHOST_NAMES or any(alias in self.hosts for alias in LOCALHOST_NAMES):
            return None
        if name not in self._implicit:
            values = {"ansible_connection": Trusted("local"), "ansible_python_interpreter": Trusted(inputs.python())}
            self._implicit[name] = Host(name, SourceMap(values), implicit=True)
        return self._implicit[name]

    def get_host(self, name: str) -> Host | None:
        """Return the host `name`, or None if there is none.

        As in Ansible, `localhost`, `127.0.0.1` and `::1` are interchangeable. If the inventory does not list the
        requested name, the first of the three that it does list is used. The last resort is the implicit localhost.
        """
        if name in self.hosts:
            return self.hosts[name]
        if name not in LOCALHOST_NAMES:
            return None
        listed = next((host_name for host_name in self.hosts if host_name in LOCALHOST_NAMES), None)
        return self.hosts[listed] if listed else self.localhost(name)

    def groups_of(self, host: Host) -> list[Group]:
        """Return all groups of `host`, ancestors included, in the order in which their variables are merged.

        The groups are sorted by depth, then priority, then name, so that a child's value overrides its parent's. The
        list is shared between hosts with the same groups, so do not change it.
        """
        cache = self.cache()
        key = ("groups", host.groups)
        groups: list[Group] | None = cache.get(key)
        if groups is None:
            groups = cache[key] = self._ordered_ancestry(host.groups)
        return groups

    def group_names(self, host: Host) -> list[str]:
        """Return the sorted names of the groups of `host`, except `all` (the magic variable `group_names`)."""
        return sorted(group.name for group in self.groups_of(host) if group.name != "all")

    def hosts_in(self, name: str) -> list[str]:
        """Return the names of all hosts in the group `name` and its descendants, a parent's own hosts first.

        The list is shared, so do not change it. It is empty if the group does not exist. The implicit localhost can be
        in any group except `all`.
        """
        cache = self.cache()
        key = ("hosts", name)
        names: list[str] | None = cache.get(key)
        if names is None:
            members: dict[str, None] = {}
            for group in self.descendants(name):
                members.update(self.groups[group].hosts)
            drop_implicit = name == "all" and self._implicit  # the implicit localhost is never in `all`
            names = cache[key] = [host for host in members if host in self.hosts] if drop_implicit else list(members)
        return names

    def descendants(self, name: str) -> list[str]:
        """Return `name` and all groups below it, level by level."""
        if name not in self.groups:
            return []
        seen = {name: None}
        level = [name]
        while level:
            below = dict.fromkeys(
                child for group in level for child in self.groups[group].children if child not in seen
            )
            seen.update(below)
            level = list(below)
        return list(seen)

    def depth(self, name: str) -> int:
        """Return the length of the longest path from `all` (depth 0) to the group `name`."""
        cache = self.cache()
        depths: dict[str, int] | None = cache.get("depths")
        if depths is None:
            depths = cache["depths"] = self._depths()
        return depths[name]

    def groups_map(self) -> dict[str, list[str]]:
        """Return the host names by group name (the magic variable `groups`). It is shared, so do not change it."""
        cache = self.cache()
        by_group: dict[str, list[str]] | None = cache.get("groups_map")
        if by_group is None:
            by_group = cache["groups_map"] = {name: self.hosts_in(name) for name in self.groups}
        return by_group

    def group_name(self, name: str) -> str:
        """Return the name under which the group `name` is stored, with invalid characters replaced if configured."""
        return INVALID_IN_GROUP_NAMES.sub("_", name) if self.replace_invalid else name

    # -- changing

    def add_host(
        self,
        name: str,
        groups: Iterable[str] = (),
        variables: Variables | None = None,
        *,
        port: int | None = None,
        source: str | None = None,
    ) -> Host:
        """Add the host `name`, or add `groups` and `variables` to it if it exists. Missing groups are created.

        `port` is the port written after the name, and applies only to a new host. A host whose only group is `all` is
        also put in `ungrouped`.
        """
        host = self.ensure_host(name, dict(variables or {}), port=port, source=source)
        for raw_name in groups:
            group = self.group_name(raw_name)
            if group not in self.groups:
                self.add_group(group)
            self.join(group, (name,))
        self.update_ungrouped((name,))
        return host

    def ensure_host(
        self, name: str, variables: Variables | None, *, port: int | None = None, source: str | None = None
    ) -> Host:
        """Return the host `name` with `variables` merged in, creating the host if necessary.

        A new host is in no group until `update_ungrouped` is called. If `variables` is a SourceMap, a new host stores
        it without a copy, so the caller must not reuse it.
        """
        if name not in self.hosts:
            self.version += 1
            self.hosts[name] = Host(name, _first_vars(variables, port), source=source)
        elif variables:
            merge_vars(self.hosts[name].own_vars(), variables, merging=self.merging)
        return self.hosts[name]

    def ensure_hosts(self, hosts: Mapping[str, Variables], ports: Mapping[str, int], source: str | None) -> None:
        """Do what `ensure_host` does for many hosts at once. `hosts` maps each name to its variables."""
        existing = self.hosts
        new_names = [name for name in hosts if name not in existing] if existing else list(hosts)
        existing.add_many(new_names, HostStub(source=source))
        configured = dict.fromkeys([*(name for name, variables in hosts.items() if variables is not NO_VARS), *ports])
        new = set(new_names) if configured else set[str]()
        for name in configured:
            if name in new:
                existing[name] = Host(name, _first_vars(hosts[name], ports.get(name)), source=source)
            else:
                self.ensure_host(name, hosts[name])
        self.version += 1

    def join(self, group: str, hosts: Iterable[str]) -> None:
        """Put existing `hosts` into the existing `group`, in this order."""
        members = self.groups[group].hosts
        new_members = [name for name in hosts if name not in members] if members else list(hosts)
        for name in new_members:
            members[name] = None
        for name in [name for name in new_members if name not in self.hosts] if self._implicit else ():
            host = self._implicit[name]
            host.groups = (*host.groups, group)
            new_members.remove(name)
        self.hosts.add_to_group(group, new_members)
        self.version += 1

    def rename_host(self, old: str, new: str) -> None:
        """Give a host another name. It keeps its place and its `host_vars`, and patterns still find it as `old`."""
        hosts = [(new if name == old else name, self.hosts.pop(name)) for name in list(self.hosts)]
        self.hosts.update(hosts)
        self.hosts[new].name = new
        for group in self.groups.values():
            group.hosts = {new if name == old else name: None for name in group.hosts}
        self.former_names = {**self.former_names, new: old}
        self.add_host(new, [old])

    def leave(self, group: str, hosts: Iterable[str]) -> None:
        """Take `hosts` out of `group`, which lists them."""
        for name in hosts:
            self.hosts[name].groups = tuple(other for other in self.hosts[name].groups if other != group)
            del self.groups[group].hosts[name]
            self.version += 1

    def update_ungrouped(self, hosts: Collection[str]) -> None:
        """Update the membership of `hosts` in `ungrouped`. A host belongs there if it has no group except `all`."""
        ungrouped: list[str] = []
        unchanged: Host | HostStub | None = None
        for name, entry in zip(hosts, self.hosts.entries(hosts), strict=True):
            if entry is unchanged:
                continue
            groups = entry.groups
            grouped = len(groups) > ("all" in groups) + ("ungrouped" in groups)
            if grouped and "ungrouped" in groups:
                self.leave("ungrouped", (name,))
            elif grouped or "ungrouped" in groups:
                unchanged = entry  # other hosts that share this stub need no change either
            else:
                ungrouped.append(name)
        self.join("ungrouped", ungrouped)

    def add_group(
        self,
        name: str,
        *,
        parents: Iterable[str] = (),
        variables: Variables | None = None,
        origin: Origin | None = None,
    ) -> Group:
        """Add the group `name`. If it already exists, add `parents` and `variables` to it.

        A group without parents is a child of `all`. Raises InventoryError if a group would become its own ancestor.
        """
        name = self.group_name(name)
        group = self.ensure_group(name)
        for parent in map(self.group_name, parents):
            self.add_child(parent, name, origin=origin)
        if variables:
            self.set_group_vars(name, variables, origin=origin)
        self.adopt_orphans((name,))
        return group

    def add_child(self, parent: str, child: str, *, origin: Origin | None = None, adopt: bool = True) -> bool:
        """Make the group `child` a child of the group `parent`, and return whether this link is new.

        Missing groups are created. As in Ansible, a group that is already a child of `all` stays one. If `adopt` is
        true, a `parent` without a parent of its own becomes a child of `all`. Otherwise the caller must call
        `adopt_orphans` later.
        Raises InventoryError, naming the cycle, if `child` is an ancestor of `parent`.
        """
        existing = self.groups.get(child)
        if existing is not None and parent in existing.parents:
            return False
        path = [parent] if parent == child else self._path(child, parent) if existing and existing.children else []
        if path:
            origins = [origin, *(self.groups[above].children[below] for above, below in pairwise(path))]
            raise InventoryError([_cycle_diagnostic(path, origins)])
        self.ensure_group(parent)
        self.ensure_group(child)
        self._link(parent, child, origin)
        if adopt:
            self.adopt_orphans((parent,))
        return True

    def remove_groups(self, groups: Iterable[str], links: Iterable[tuple[str, str]] = ()) -> None:
        """Remove the (parent, child) `links`, and the `groups` with all their links. Their hosts stay."""
        for parent, child in links:
            self.groups[parent].children.pop(child, None)
            self.groups[child].parents.pop(parent, None)
        for name in filter(self.groups.__contains__, groups):
            group = self.groups[name]
            self.leave(name, list(group.hosts))
            self.remove_groups((), [*product(group.parents, [name]), *product([name], group.children)])
            del self.groups[name]
        self.version += 1

    def ensure_group(self, name: str) -> Group:
        """Return the group `name`, creating it if necessary. A new group has no parent until `adopt_orphans`."""
        group = self.groups.get(name)
        if group is None:
            group = self.groups[name] = Group(name)
            self.version += 1
        return group

    def adopt_orphans(self, names: Iterable[str]) -> None:
        """Make each group in `names` that has no parent a child of `all`."""
        for name in names:
            if not self.groups[name].parents and name != "all":
                self._link("all", name)

    def reconcile(self) -> None:
        """Give all groups a parent, and fill `ungrouped`. Plugins see the inventory before this is done."""
        self.adopt_orphans(self.groups)
        self.update_ungrouped(self.hosts.keys())

    def set_group_vars(self, name: str, variables: Variables, *, origin: Origin | None = None) -> None:
        """Merge `variables` into the group `name`.

        `ansible_group_priority` sets the group's priority, and is not stored as a variable. Raises InventoryError if it
        is not an integer.
        """
        group = self.groups[name]
        values = variables
        if "ansible_group_priority" in variables:
            values = {key: value for key, value in variables.items() if key != "ansible_group_priority"}
            self.set_priority(name, variables["ansible_group_priority"], origin)
        merge_vars(group.vars, values, getattr(variables, "key_origins", None), merging=self.merging)
        self.version += 1

    def set_priority(self, name: str, value: object, origin: Origin | None = None) -> None:
        """Set a group's `ansible_group_priority`. Raises InventoryError unless `value` is an integer."""
        self.groups[name].priority = _priority(value, name, origin)
        self.version += 1

    # -- internals

    def _link(self, parent: str, child: str, origin: Origin | None = None) -> None:
        self.groups[parent].children[child] = origin
        self.groups[child].parents[parent] = None
        self.version += 1

    def _path(self, start: str, goal: str) -> list[str]:
        """Return the chain of groups from `start` down to `goal`, or an empty list if `goal` is not below `start`."""
        if start == goal:
            return [start]
        came_from: dict[str, str] = {start: start}
        queue = [start]
        for name in queue:
            for child in self.groups[name].children:
                if child in came_from:
                    continue
                came_from[child] = name
                if child == goal:
                    return _walk_back(came_from, goal)
                queue.append(child)
        return []

    def _ordered_ancestry(self, names: Iterable[str]) -> list[Group]:
        ancestry = dict.fromkeys(names)
        ancestry["all"] = None
        queue = list(ancestry)
        for name in queue:
            new_parents = [parent for parent in self.groups[name].parents if parent not in ancestry]
            ancestry.update(dict.fromkeys(new_parents))
            queue.extend(new_parents)
        return sorted((self.groups[name] for name in ancestry), key=lambda g: (self.depth(g.name), g.priority, g.name))

    def _depths(self) -> dict[str, int]:
        depths = dict.fromkeys(self.groups, 0)
        waiting = {name: len(group.parents) for name, group in self.groups.items()}
        ready = [name for name, count in waiting.items() if not count]
        for name in ready:
            for child in self.groups[name].children:
                depths[child] = max(depths[child], depths[name] + 1)
                waiting[child] -= 1
                if not waiting[child]:
                    ready.append(child)
        return depths


def _first_vars(variables: Variables | None, port: int | None) -> Variables:
    """Return the variables for a new host. A SourceMap is not copied, since parsers create one for each host."""
    if port is None and isinstance(variables, SourceMap):
        return variables
    if port is None and not variables:
        return NO_VARS
    own = SourceMap() if port is None else SourceMap({"ansible_port": port})
    merge_vars(own, variables or {})
    return own


def merge_vars(
    target: SourceMap,
    values: Variables,
    key_origins: Mapping[Any, Origin] | None = None,
    *,
    merging: bool = False,
) -> None:
    """Update `target` with `values` and their locations. If `merging` is true, nested mappings are merged."""
    add_vars(target, values, merging=merging)
    origins = key_origins if key_origins is not None else getattr(values, "key_origins", None)
    if origins:
        target.key_origins.update(origins)


def _cycle_diagnostic(path: list[str], origins: list[Origin | None]) -> Diagnostic:
    """Return the error for groups that contain each other.

    `path` leads from a group down to the descendant that was about to become its parent. `origins` holds the location
    of that new link, followed by the location of each link along `path`.
    """
    names = [path[-1], *path]
    message = (
        f"group '{path[0]}' cannot be its own child"
        if len(path) == 1
        else f"groups contain each other: {format_cycle(names)}"
    )
    notes = cycle_notes(names, origins) if len(path) > 1 else ()
    return Diagnostic("group-cycle", message, origins[0], help="remove one of these children", notes=notes)


def _walk_back(came_from: Mapping[str, str], goal: str) -> list[str]:
    path = [goal]
    while came_from[path[-1]] != path[-1]:
        path.append(came_from[path[-1]])
    return path[::-1]


def _priority(value: object, group: str, origin: Origin | None) -> int:
    try:
        return int(str(value))
    except ValueError:
        message = f"ansible_group_priority of group '{group}' is not an integer: {value}"
        raise InventoryError(
            [Diagnostic("group-priority", message, getattr(value, "origin", None) or origin)]
        ) from None

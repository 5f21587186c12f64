"""The parsing context of a task: its play, role and file, and the keywords that it inherits.

A `Context` is immutable. Whenever the parser descends into a block, role or file, it derives a new context.
"""

from __future__ import annotations

import os
from collections.abc import Mapping
from dataclasses import field
from typing import Any

from pyplay.base.dataclass import dataclass, replace
from pyplay.base.diagnostics.model import Origin
from pyplay.base.source.shapes import Variables
from pyplay.language.playbook.addresses import AddressScope, file_step
from pyplay.language.playbook.keywords import INHERITED
from pyplay.language.playbook.model import Play, Role, Task
lazy from pyplay.language.playbook.trail import TrailLink


@dataclass(frozen=True, slots=True, kw_only=True)
class Context:
    """The context in which a task list is parsed.

    Attributes:
        play: The play that the tasks belong to.
        file: The file being read. It is empty after an include_role is entered, until the role's task file is read.
        trail: The chain of imports and includes that led to `file`.
        addresses: Assigns the tasks' addresses (their stable names; see `addresses.py`).
        fields: The inherited attributes, in the form that `Task` stores.
        role: The innermost enclosing role.
        handler: Whether the tasks are handlers.
        include_dirs: The directory part of the file name in each enclosing import or include, nearest first.
    """

    play: Play
    file: str
    trail: TrailLink
    addresses: AddressScope = field(default_factory=AddressScope)
    fields: Mapping[str, Any] = field(default_factory=dict[str, Any])
    role: Role | None = None
    handler: bool = False
    include_dirs: tuple[str, ...] = ()
    dynamic_roles: frozenset[int] = frozenset()  # ids of the roles outside the nearest dynamic include_role
    # The number of conditions at the start of the inherited `when` that come from `roles` or `dependencies` entries.
    role_conditions: int = 0

    def inherit(self, values: Mapping[str, Any], variables: Variables | None = None) -> Context:
        """Return the context for the children of a play, block or import.

        `values` holds the keywords of that parent, and `variables` holds its `vars`.
        """
        fields = self.inherited(values)
        if variables:
            fields["block_vars"] = (*fields.get("block_vars", ()), variables)
        return replace(self, fields=fields)

    def inherit_entry(self, values: Mapping[str, Any], variables: Variables | None = None) -> Context:
        """Return the context for a role listed in `roles` or `dependencies`, given the entry's keywords and `vars`.

        The `when` conditions of the role's tasks are evaluated in this order:

        1. The conditions of outer entries.
        2. The conditions of this entry.
        3. The conditions inherited from an import_role or include_role that started the chain of dependencies.
        """
        inner = self.inherit({name: value for name, value in values.items() if name != "when"})
        if variables:  # lower precedence than the vars of enclosing blocks and imports
            inner = replace(
                inner, fields={**inner.fields, "block_vars": (variables, *self.fields.get("block_vars", ()))}
            )
        if not values.get("when"):
            return inner
        conditions: tuple[Any, ...] = self.fields.get("when", ())
        entry_conditions = accumulate(conditions[: self.role_conditions], values["when"])
        fields = {**inner.fields, "when": accumulate(entry_conditions, conditions[self.role_conditions :])}
        return replace(inner, fields=fields, role_conditions=len(entry_conditions))

    def inherited(self, values: Mapping[str, Any]) -> dict[str, Any]:
        """Return a task's inheritable attributes: those of this context, combined with the task's own `values`."""
        fields = dict(self.fields)
        for name, value in values.items():
            row = INHERITED.get(name)
            if row is None:
                continue
            if row.name == "collections":  # a search path: the innermost is searched first
                fields[row.field] = accumulate(value, fields.get(row.field, ()))
            elif row.adds:
                fields[row.field] = accumulate(fields.get(row.field, ()), value)
            else:
                # Keep the inherited value, which applies if the template renders to `omit`.
                if isinstance(value, str) and "{{" in value:
                    outer: Mapping[str, tuple[Any, ...]] = fields.get("outer", {})
                    previous = fields.get(row.field)
                    fields["outer"] = {**outer, row.field: (previous, *outer.get(row.field, ()))}
                fields[row.field] = value
        return fields

    def with_params(self, *params: Variables, merging: bool = False) -> Context:
        """Return the context for the tasks of a dynamic include. `params` are the variables that the include passes.

        `merging` is true if `hash_behaviour = merge`. Even then, an include's variables replace the variables of
        enclosing blocks instead of being merged with them (observed with ansible-core 2.21). To achieve that, they are
        also added to `block_vars`.
        """
        non_empty = tuple(mapping for mapping in params if mapping)
        if not non_empty:
            return self
        fields = {**self.fields, "include_params": (*self.fields.get("include_params", ()), *non_empty)}
        if merging:
            fields["block_vars"] = (*self.fields.get("block_vars", ()), *non_empty)
        return replace(self, fields=fields)

    def with_rescue(self, *, in_rescue: bool) -> Context:
        """Return a context whose tasks have this value for `Task.in_rescue`."""
        return replace(self, fields={**self.fields, "in_rescue": in_rescue})

    def with_collections(self, collections: tuple[str, ...]) -> Context:
        """Return a context in which short module and role names are searched in `collections`."""
        return replace(self, fields={**self.fields, "collections": collections})

    def enter_file(
        self, path: str, name_as_written: str, origin: Origin | None, *, dynamic: bool = False, arguments: Any = None
    ) -> Context:
        """Return the context for an imported or included file.

        Args:
            path: The resolved path of the file.
            name_as_written: The file name as it appears in the import or include.
            origin: The location of the import or include.
            dynamic: Whether the file is included at run time. An included file may import one of the files that led to
                it without causing a cycle error.
            arguments: The `vars` of an import, which become part of the tasks' addresses.
        """
        directory = os.path.dirname(name_as_written)  # noqa: PTH120  # text as written, not a Path
        dirs = (directory, *self.include_dirs) if name_as_written else self.include_dirs
        addresses = self.addresses.enter(file_step(path, self.role.path if self.role else self.play.basedir), arguments)
        trail = self.trail.extend(path, origin, dynamic=dynamic)
        return replace(self, file=path, trail=trail, include_dirs=dirs, addresses=addresses).with_search_dirs()

    def enter_role(self, role: Role, file: str) -> Context:
        """Return the context for the tasks in `file` of `role`. Only the role's own `collections` are searched."""
        fields = {**self.fields, "role": role, "collections": role.collections}
        trail = self.trail.extend(file, role.origin)
        return replace(self, role=role, fields=fields, file=file, trail=trail, include_dirs=()).with_search_dirs()

    def with_addresses(self, addresses: AddressScope) -> Context:
        """Return the context whose tasks get their addresses from `addresses`."""
        return replace(self, addresses=addresses)

    def as_handler(self) -> Context:
        """Return the context for handlers."""
        return replace(self, handler=True, addresses=self.addresses.enter("handlers:"))

    def enter_dynamic_include(self, origin: Origin) -> Context:
        """Return the context inside the include_role at `origin`.

        In that context, using one of the enclosing roles again does not count as a cycle.
        """
        ids = [role.id for role in (self.role, *self.role.parents)] if self.role else []
        return replace(
            self,
            dynamic_roles=self.dynamic_roles.union(ids),
            file="",
            trail=self.trail.extend("", origin, dynamic=True),
        )

    def with_search_dirs(self) -> Context:
        """Return a context whose `search_dirs` lists the directories where tasks search for files, nearest first.

        The order is: the role, its parent roles, the directory of the current file, the playbook's directory.
        Source: `ansible_search_path`, as observed with ansible-core.
        """
        roles = (self.role, *self.role.parents) if self.role else ()
        dirs = [role.path for role in roles]
        dirs += [os.path.dirname(self.file), self.play.basedir]  # noqa: PTH120
        return replace(self, fields={**self.fields, "search_dirs": tuple(dict.fromkeys(dirs))})

    def stand_in(self) -> Task:
        """Return a task that sees the same variables as any task in this context. It is never run."""
        origin = self.play.origin
        return Task(id=-1, play_id=self.play.id, action="", resolved_action="", origin=origin, **self.fields)


def accumulate(outer: tuple[Any, ...], inner: tuple[Any, ...]) -> tuple[Any, ...]:
    """Join the outer and inner values of a cumulative keyword such as `when` or `tags`, dropping repeated strings."""
    if not outer:
        return inner
    return (*outer, *(item for item in inner if not isinstance(item, str) or item not in outer))

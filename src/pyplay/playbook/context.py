"""The parsing context of a task: its play, role and file, and the keywords that it inherits."""

from __future__ import annotations

import os
from collections import ChainMap
from dataclasses import field
from typing import TYPE_CHECKING, Any

from pyplay.playbook.addresses import AddressScope, file_step
from pyplay.playbook.keywords import INHERITED
from pyplay.startup.dataclass import dataclass, replace

if TYPE_CHECKING:
    from collections.abc import Mapping

    from pyplay.diagnostics.model import Origin
    from pyplay.playbook.model import Play, Role
    from pyplay.playbook.trail import TrailLink


@dataclass(frozen=True, slots=True, kw_only=True)
class Context:
    """The context in which a task list is parsed.

    `fields` are the inherited attributes, in the form that `Task` stores. `file` is the file being read and `trail` the
    chain of files that led to it. `include_dirs` are the directories of the enclosing includes as written, nearest
    first.
    """

    play: Play
    file: str
    trail: TrailLink
    addresses: AddressScope = field(default_factory=AddressScope)
    fields: Mapping[str, Any] = field(default_factory=dict[str, Any])
    role: Role | None = None
    handler: bool = False
    include_dirs: tuple[str, ...] = ()
    dynamic_roles: frozenset[int] = frozenset()  # roles that enclose this context through a dynamic include
    role_conditions: int = 0  # the number of leading inherited conditions that come from `roles` and `dependencies`

    def inherit(self, values: Mapping[str, Any], variables: Mapping[str, Any] | None = None) -> Context:
        """Return the context for the children of an object with the keywords `values` and the vars `variables`."""
        fields = self.inherited(values)
        if variables:
            fields["block_vars"] = (*fields.get("block_vars", ()), variables)
        return replace(self, fields=fields)

    def inherit_entry(self, values: Mapping[str, Any], variables: Mapping[str, Any] | None = None) -> Context:
        """Return the context of the role in an entry of `roles` or `dependencies` with these keywords and `vars`.

        An entry's conditions are evaluated before those enclosing the import or include of the outermost role.
        """
        inner = self.inherit({name: value for name, value in values.items() if name != "when"})
        if variables:  # lower precedence than the vars of enclosing blocks and imports
            inner = replace(
                inner, fields={**inner.fields, "block_vars": (variables, *self.fields.get("block_vars", ()))}
            )
        if not values.get("when"):
            return inner
        around: tuple[Any, ...] = self.fields.get("when", ())
        entries = added(around[: self.role_conditions], values["when"])
        fields = {**inner.fields, "when": added(entries, around[self.role_conditions :])}
        return replace(inner, fields=fields, role_conditions=len(entries))

    def inherited(self, values: Mapping[str, Any]) -> dict[str, Any]:
        """Return the inheritable attributes of a task in this context that has the keywords `values`."""
        fields = dict(self.fields)
        for name, value in values.items():
            row = INHERITED.get(name)
            if row is None:
                continue
            if row.name == "collections":  # a search path: the innermost is searched first
                fields[row.field] = added(value, fields.get(row.field, ()))
            elif row.adds:
                fields[row.field] = added(fields.get(row.field, ()), value)
            else:
                if isinstance(value, str) and "{{" in value:  # it may render to `omit`
                    outer: Mapping[str, tuple[Any, ...]] = fields.get("outer", {})
                    around = fields.get(row.field)
                    fields["outer"] = {**outer, row.field: (around, *outer.get(row.field, ()))}
                fields[row.field] = value
        return fields

    def with_params(self, *params: Mapping[str, Any], merging: bool = False) -> Context:
        """Return the context of tasks that a dynamic include with the variables `params` brings in.

        Even if mappings are merged across layers (`merging`), an include's vars replace the vars of enclosing blocks,
        so they are added to the block vars as well (observed with ansible-core 2.21).
        """
        non_empty = tuple(mapping for mapping in params if mapping)
        if not non_empty:
            return self
        fields = {**self.fields, "include_params": (*self.fields.get("include_params", ()), *non_empty)}
        if merging:
            fields["block_vars"] = (*self.fields.get("block_vars", ()), *non_empty)
        return replace(self, fields=fields)

    def searching(self, collections: tuple[str, ...]) -> Context:
        """Return the context in which bare names are searched in `collections`."""
        return replace(self, fields={**self.fields, "collections": collections})

    def enter_file(
        self, path: str, written: str, origin: Origin | None, *, dynamic: bool = False, arguments: Any = None
    ) -> Context:
        """Return the context of the file at `path`, which was imported or included as `written` at `origin`.

        A `dynamic` file is included at run time, so importing an enclosing file from it is not a cycle. `arguments` are
        the `vars` of an import.
        """
        directory = os.path.dirname(written)  # noqa: PTH120  # text as written, not a Path
        dirs = (directory, *self.include_dirs) if written else self.include_dirs
        addresses = self.addresses.enter(file_step(path, self.role.path if self.role else self.play.basedir), arguments)
        trail = self.trail.to(path, origin, dynamic=dynamic)
        return replace(self, file=path, trail=trail, include_dirs=dirs, addresses=addresses).placed()

    def enter_role(self, role: Role, file: str) -> Context:
        """Return the context for the tasks in `file` of `role`. Only the role's own `collections` are searched."""
        fields = {**self.fields, "role": role, "collections": role.collections}
        trail = self.trail.to(file, role.origin)
        return replace(self, role=role, fields=fields, file=file, trail=trail, include_dirs=()).placed()

    def at(self, addresses: AddressScope) -> Context:
        """Return the context whose tasks get their addresses from `addresses`."""
        return replace(self, addresses=addresses)

    def as_handler(self) -> Context:
        """Return the context for handlers."""
        return replace(self, handler=True, addresses=self.addresses.enter("handlers:"))

    def within_dynamic(self, origin: Origin) -> Context:
        """Return the context inside the dynamic include at `origin`, where reusing a role is not a cycle."""
        ids = [role.id for role in (self.role, *self.role.parents)] if self.role else []
        return replace(
            self, dynamic_roles=self.dynamic_roles.union(ids), file="", trail=self.trail.to("", origin, dynamic=True)
        )

    def placed(self) -> Context:
        """Return the context with the directories in which its tasks search files, nearest first.

        Source: observed with ansible-core as `ansible_search_path`: role, parent roles, file's directory, playbook.
        """
        roles = (self.role, *self.role.parents) if self.role else ()
        dirs = [role.path for role in roles]
        dirs += [os.path.dirname(self.file), self.play.basedir]  # noqa: PTH120
        return replace(self, fields={**self.fields, "search_dirs": tuple(dict.fromkeys(dirs))})

    def static_variables(self, extra: Mapping[str, Any]) -> Mapping[str, Any]:
        """Return the variables available to import names at parse time, highest precedence first."""
        layers: list[Any] = [extra, *reversed(self.fields.get("include_params", ()))]
        layers += reversed(self.fields.get("block_vars", ()))
        roles = (self.role, *self.role.parents) if self.role else ()
        layers += [role.params for role in roles]
        layers += [layer for role in roles for layer in (role.vars, role.entry_vars)]
        layers += [self.play.file_vars, self.play.vars] + [role.defaults for role in roles]
        layers.append({"playbook_dir": self.play.basedir})
        if self.role:
            layers.append(
                {"role_path": self.role.path, "role_name": self.role.name, "ansible_role_name": self.role.fqcn}
            )
        return ChainMap(*layers)


def added(outer: tuple[Any, ...], inner: tuple[Any, ...]) -> tuple[Any, ...]:
    """Return the values of a cumulative keyword, outermost first, without repeating outer strings."""
    if not outer:
        return inner
    return (*outer, *(item for item in inner if not isinstance(item, str) or item not in outer))

"""Parse one use of a role in a play: read its files and build its dependencies and tasks.

A role is used through a play's `roles`, another role's `dependencies`, import_role or include_role. Each of these is
first turned into a `RoleUse`, from which `RoleParser.make` builds the `Role`.
"""

from __future__ import annotations

import os
from collections.abc import Mapping
from typing import Any

from pyplay.base.dataclass import dataclass, replace
from pyplay.base.diagnostics.cycles import cycle_notes, format_cycle
from pyplay.base.diagnostics.model import Origin
from pyplay.base.diagnostics.suggest import nearest, shell_word
from pyplay.base.source import inputs
from pyplay.base.source.booleans import read_boolean
from pyplay.base.source.combining import add_vars
from pyplay.base.source.prefixes import short_name
from pyplay.base.source.reserved import reserved_variables
from pyplay.base.source.shapes import Variables, is_list, is_map
from pyplay.base.source.text import SourceMap, origin_of
from pyplay.language.collections.homes import install_hint
from pyplay.language.playbook import keywords
from pyplay.language.playbook.addresses import AddressScope, file_step
from pyplay.language.playbook.fields import describe
from pyplay.language.playbook.model import Block, Role, Task, TaskKind
from pyplay.language.playbook.objects import LIFECYCLE_VARIABLE, read_keywords
from pyplay.language.playbook.role_handlers import HandlerParser, with_dependencies
from pyplay.language.playbook.search import find_role, role_file, searched_for_role
from pyplay.language.playbook.taskparse import TaskParser
from pyplay.language.playbook.workspace import Workspace, is_template
lazy from pyplay.language.playbook.context import Context


@dataclass(frozen=True, slots=True, kw_only=True)
class RoleUse:
    """A reference to a role: its name, keywords, variables, and which of its files to use."""

    name: str
    origin: Origin | None
    values: Mapping[str, Any]
    variables: Variables
    params: Mapping[str, Any]
    tasks_from: str = "main"
    vars_from: str = "main"
    defaults_from: str = "main"
    handlers_from: str = "main"
    allow_duplicates: bool | None = None  # None: use the value in the role's meta/main.yml
    public: bool = True
    validate: bool = True
    imported: bool = False  # by import_role or include_role, not from `roles` or dependencies


@dataclass(frozen=True, slots=True)
class _RoleLocation:
    """The name and directory of a role that has not been built yet."""

    name: str
    path: str


class RoleParser:
    """Builds roles. The attribute `tasks` is the parser for their tasks."""

    def __init__(self, workspace: Workspace) -> None:
        self.workspace = workspace
        self.tasks = TaskParser(workspace, self.import_role)
        self.handlers = HandlerParser(self.tasks)
        self._metas: dict[str, Mapping[str, Any]] = {}

    # ways to reference a role

    def parse_roles(self, raw: Any, context: Context, origin: Origin | None) -> list[Role]:
        """Return the roles listed in a play's `roles`, recording any errors."""
        uses = self._parse_entries(raw, context, "roles", origin)
        return [role for use in uses if (role := self.make(use, context, ())) is not None]

    def import_role(
        self,
        name: str | SourceMap,
        options: Mapping[str, Any],
        own: Mapping[str, Any],
        context: Context,
        origin: Origin | None,
    ) -> list[Block]:
        """Return the blocks that an import_role expands to. `context` already has the import's keywords and vars."""
        values = {key: own[key] for key in ("when", "tags") if key in own}
        use = self.use_from_options(str(name), options, values, own.get("vars") or {}, origin, public=True)
        role = self.make_imported(use, name, context)
        if role is None:
            return []
        context.play.roles.append(role)
        return compile_role(role)

    def make_imported(self, use: RoleUse, written: object, context: Context) -> Role | None:
        """Return the role of an import_role or include_role, whose name may be `written` like an item of `roles`."""
        if isinstance(written, SourceMap):
            entry = self._parse_entry(written, context, "name", use.origin)
            if entry is None:
                return None
            use = replace(use, name=entry.name, params=entry.params)
            context = context.inherit_entry(entry.values, entry.variables)
        return self.make(use, context, (context.role, *context.role.parents) if context.role else (), resolved=True)

    def use_from_options(
        self, name: str, options: Mapping[str, Any], values: Mapping[str, Any], variables: Variables,
        origin: Origin | None, *, public: bool,
    ) -> RoleUse:  # fmt: skip
        """Return the `RoleUse` that the `options` of an import_role or include_role describe."""
        files = {key: str(options[key]) for key in _FILE_OPTIONS if options.get(key)}
        return RoleUse(
            name=name, origin=origin, values=values, variables=variables, params={}, **files,
            allow_duplicates=_as_boolean(options.get("allow_duplicates"), default=True),
            public=_as_boolean(options.get("public"), default=self._is_public_by_default(default=public)),
            validate=_as_boolean(options.get("rolespec_validate"), default=True), imported=True,
        )  # fmt: skip

    def _parse_entries(self, raw: Any, context: Context, what: str, origin: Origin | None) -> list[RoleUse]:
        if raw is None:
            return []
        if not is_list(raw):
            self.workspace.error(
                "not-a-list", f"'{what}' takes a list, not {describe(raw)}", origin_of(raw) or origin,
                hint="start each role with '- '",
            )  # fmt: skip
            return []
        items: list[Any] = raw
        return [
            use
            for item in items
            if (use := self._parse_entry(item, context, what, origin_of(raw) or origin)) is not None
        ]

    def _parse_entry(self, item: Any, context: Context, what: str, origin: Origin | None) -> RoleUse | None:
        if isinstance(item, str):
            name = self._render(item, context)
            return RoleUse(
                name=name, origin=origin_of(item) or origin, values={}, variables={}, params={},
                public=self._is_public_by_default(default=True),
            )  # fmt: skip
        if not isinstance(item, SourceMap):
            self.workspace.error("not-a-role", f"an item of '{what}' must name a role, not {describe(item)}", origin)
            return None
        key = next((key for key in ("role", "name") if isinstance(item.get(key), str)), None)
        if key is None:
            self.workspace.error(
                "no-role", f"an item of '{what}' does not name a role", item.origin, hint="write 'role: NAME'"
            )
            return None
        table = keywords.keywords_of(keywords.ROLE)
        entry = SourceMap({k: v for k, v in item.items() if k != "name"}, item.origin, item.key_origins)
        values = read_keywords(self.workspace, entry, keywords.ROLE, context)
        params = {k: v for k, v in item.items() if k not in table and k not in ("role", "name")}
        self._warn_about_lifecycle_param(item)
        name, origin = self._render(item[key], context), origin_of(item[key]) or item.origin
        return RoleUse(
            name=name, origin=origin, values=values, variables=values.get("vars") or {}, params=params,
            public=self._is_public_by_default(default=True),
        )  # fmt: skip

    def _warn_about_lifecycle_param(self, entry: SourceMap) -> None:
        """Warn if a role entry has a `lifecycle` key. As in Ansible, it is just a role parameter and sets no rules."""
        for key in ("lifecycle", LIFECYCLE_VARIABLE):
            if isinstance(rules := entry.get(key), SourceMap) and any(name in rules for name in keywords.LIFECYCLE):
                self.workspace.warn(
                    "bad-lifecycle", f"'{key}' is only a role parameter here, and sets no rules",
                    entry.key_origins.get(key), length=len(key), hint=f"write `vars: {{{LIFECYCLE_VARIABLE}: ...}}`",
                )  # fmt: skip

    def _is_public_by_default(self, *, default: bool) -> bool:
        """Whether a role's variables are visible to the rest of the play when `public` is not given.

        The setting `private_role_vars` decides if the user has set it. Otherwise `default` applies.
        """
        settings = self.workspace.settings
        return not settings.private_role_vars if "private_role_vars" in settings.origins else default

    def _render(self, raw: str, context: Context) -> str:
        if is_template(raw):
            with self.workspace.recording_errors():
                return str(self.workspace.render_name(raw, context))
        return str(raw)

    # making a role

    def make(self, use: RoleUse, context: Context, parents: tuple[Role, ...], *, resolved: bool = False) -> Role | None:
        """Return the role that `use` refers to, or record an error and return None.

        `parents` are the roles that depend on, include or import this role, nearest first. `resolved` is true for
        imports and includes, where `context` already contains the keywords and variables of `use`.
        """
        sibling_dir = os.path.dirname(parents[0].path) if parents else None  # noqa: PTH120  # str, not Path
        location = find_role(self.workspace, use.name, context, sibling_dir=sibling_dir)
        if location is None:
            self._report_missing_role(use, context, sibling_dir)
            return None
        path, fqcn = location
        if self._report_if_cycle(use, path, parents, context):
            return None
        meta, home = self._meta(path), _RoleLocation(_short_name(fqcn), path)
        role = Role(
            id=self.workspace.new_id(), name=home.name, fqcn=fqcn, path=path,
            entry=use.tasks_from, identity=_identity(path, use), params=use.params, parents=parents,
            public=use.public, origin=use.origin, keywords=use.values,
            allow_duplicates=self._allows_duplicates(use, meta, context), collections=_collections(meta, fqcn),
            imported=use.imported, entry_vars={} if resolved else use.variables,
            defaults=self._read_variables(home, "defaults", use.defaults_from, use),
            vars=self._read_variables(home, "vars", use.vars_from, use),
        )  # fmt: skip
        self.workspace.services.add_role(path)
        context = context.with_addresses(_address_scope(use, fqcn, context))
        inner = replace(context, role_conditions=0) if resolved else context.inherit_entry(use.values, use.variables)
        entry_context = inner if resolved else context.inherit_entry(use.values)
        meta_context = entry_context.enter_role(role, os.path.join(path, "meta", "main.yml"))  # noqa: PTH118  # str, not Path
        role.dependencies.extend(self._make_dependencies(role, meta, meta_context))
        self.workspace.roles[role.id] = role  # after its dependencies: workers search for modules in this order
        self._add_handlers(role, use, inner)
        role.tasks.extend(self._parse_tasks(role, use, meta, inner))
        return role

    def _report_missing_role(self, use: RoleUse, context: Context, sibling_dir: str | None) -> None:
        places = searched_for_role(self.workspace, use.name, context, sibling_dir)
        names = {name for place in places if inputs.is_dir(place) for name in inputs.listdir(place)}
        match = nearest(use.name, names)
        self.workspace.error(
            "missing-role", f"role '{use.name}' not found", use.origin, length=len(use.name),
            hint=f"did you mean '{match}'?" if match else _install_hint(use.name),
            notes=[f"searched: {', '.join(places)}"],
        )  # fmt: skip

    def _report_if_cycle(self, use: RoleUse, path: str, parents: tuple[Role, ...], context: Context) -> bool:
        """Record an error and return True if the role at `path` is already among its own `parents`."""
        chain = [role for role in parents if role.id not in context.dynamic_roles]
        repeat_index = next(
            (i for i, role in enumerate(chain) if (role.path, role.entry) == (path, use.tasks_from)), None
        )
        if repeat_index is None:
            return False
        cycle = chain[repeat_index::-1]
        names = [*(role.name for role in cycle), use.name]
        self.workspace.error(
            "role-cycle", f"these roles depend on each other: {format_cycle(names)}", use.origin, length=len(use.name),
            hint="remove one of the dependencies, or use 'include_role' with a condition",
            notes=cycle_notes(names, [*(role.origin for role in cycle[1:]), use.origin]),
        )  # fmt: skip
        return True

    def _allows_duplicates(self, use: RoleUse, meta: Mapping[str, Any], context: Context) -> bool:
        if use.allow_duplicates is not None:
            return use.allow_duplicates
        raw = meta.get("allow_duplicates")
        return _as_boolean(self._render(raw, context) if isinstance(raw, str) else raw, default=False)

    def _meta(self, path: str) -> Mapping[str, Any]:
        if path not in self._metas:
            self._metas[path] = self._read_meta(path)
        return self._metas[path]

    def _read_meta(self, path: str) -> Mapping[str, Any]:
        meta: dict[str, Any] = {}
        with self.workspace.recording_errors():
            if file := role_file(self.workspace, path, "meta", "main"):
                raw = self.workspace.read_role_file(file)
                if is_map(raw):
                    meta.update(raw)
                elif raw is not None:
                    self.workspace.error(
                        "bad-meta", f"a role's meta must be a mapping, not {describe(raw)}", origin_of(raw)
                    )
            if file := role_file(self.workspace, path, "meta", "argument_specs"):
                raw = self.workspace.read_role_file(file)
                if is_map(raw):
                    meta["argument_specs"] = raw.get("argument_specs") or {}
            self._check_specs(meta.get("argument_specs"))
        return meta

    def _check_specs(self, specs: Any) -> None:
        """Record an error unless `specs` maps entry points to specifications."""
        if specs and not is_map(specs):
            message = f"'argument_specs' must be a mapping of entry points, not {describe(specs)}"
            self.workspace.error("bad-meta", message, origin_of(specs), hint="write 'main: {options: …}' below it")
        for entry, spec in specs.items() if is_map(specs) else ():
            if spec and not is_map(spec):
                message = f"the specification of '{entry}' must be a mapping, not {describe(spec)}"
                self.workspace.error("bad-meta", message, origin_of(spec), hint="write 'options: …' below it")

    def _read_variables(self, role: _RoleLocation, kind: str, name: str, use: RoleUse) -> Variables:
        """Return the role's defaults or vars, depending on `kind`.

        They come from the file `name`, or from all files in a directory of that name.
        """
        merged = SourceMap()
        directory = os.path.join(role.path, kind, name)  # noqa: PTH118  # str, not Path
        files = sorted(_variable_files(directory)) if inputs.is_dir(directory) else []
        if not files:
            file = role_file(self.workspace, role.path, kind, name)
            if file is None and name != "main":
                self._report_missing_file(role, kind, name, use)
            files = [file] if file else []
        for file in files:
            with self.workspace.recording_errors():
                raw = self.workspace.read_role_file(file)
                if isinstance(raw, SourceMap):
                    for warning in reserved_variables(raw):
                        self.workspace.services.warn(warning)
                    add_vars(merged, raw, merging=False)
                    merged.add_origins(raw)
                elif raw is not None:
                    self.workspace.error(
                        "not-a-mapping", f"a variable file must contain a mapping, not {describe(raw)}", origin_of(raw)
                    )
        return merged

    def _report_missing_file(self, role: Role | _RoleLocation, kind: str, name: str, use: RoleUse) -> None:
        directory = os.path.join(role.path, kind)  # noqa: PTH118  # str, not Path
        others = inputs.listdir(directory) if inputs.is_dir(directory) else []
        names = [os.path.splitext(other)[0] for other in others]  # noqa: PTH122  # str, not Path
        match = nearest(name, names)
        self.workspace.error(
            "missing-role-file", f"role '{role.name}' has no {kind} '{name}'", use.origin,
            hint=f"did you mean '{match}'?" if match else "", notes=[f"searched: {directory}"],
        )  # fmt: skip

    def _make_dependencies(self, role: Role, meta: Mapping[str, Any], context: Context) -> tuple[Role, ...]:
        uses = self._parse_entries(meta.get("dependencies") or None, context, "dependencies", role.origin)
        parents = (role, *role.parents)
        return tuple(dependency for use in uses if (dependency := self.make(use, context, parents)) is not None)

    def _add_handlers(self, role: Role, use: RoleUse, context: Context) -> None:
        file = role_file(self.workspace, role.path, "handlers", use.handlers_from)
        if file is not None:
            self.handlers.add(role, context.enter_role(role, file).as_handler())
        elif use.handlers_from != "main":
            self._report_missing_file(role, "handlers", use.handlers_from, use)

    def _parse_tasks(self, role: Role, use: RoleUse, meta: Mapping[str, Any], context: Context) -> list[Block]:
        file = role_file(self.workspace, role.path, "tasks", use.tasks_from)
        if file is None and use.tasks_from != "main":
            self._report_missing_file(role, "tasks", use.tasks_from, use)
        inner = context.enter_role(role, file or os.path.join(role.path, "tasks", "main.yml"))  # noqa: PTH118
        items: list[Task | Block] = []
        if use.validate:
            items += self._make_validation_tasks(role, use, meta, inner)
        if file is not None:
            with self.workspace.recording_errors():
                items += self.tasks.parse_list(self.workspace.read_role_file(file), inner, file, None)
        end = self._make_meta_task(role, inner, "role_complete")
        return [Block(tasks=items, role=role), Block(tasks=[end], role=role, ends_role=True)]

    def _make_validation_tasks(self, role: Role, use: RoleUse, meta: Mapping[str, Any], context: Context) -> list[Task]:
        """Return a list with the task that validates the role's arguments, or [] if it has no `argument_specs`."""
        specs = meta.get("argument_specs")
        if not is_map(specs):
            return []
        entry = use.tasks_from
        # Accept `tasks_from: x.yml` for the entry point `x`. ansible-core would skip the validation instead.
        if entry not in specs and entry.endswith((".yml", ".yaml", ".json")):
            entry = entry.rpartition(".")[0]
        spec: Any = specs.get(entry)
        if not spec or not is_map(spec):
            return []
        description: str = spec.get("short_description") or ""
        name = f"Validating arguments against arg spec '{entry}'{f' - {description}' if description else ''}"
        args = {
            "argument_spec": spec.get("options") or {},
            "provided_arguments": dict(use.params),
            "validate_args_context": {
                "type": "role",
                "name": role.name,
                "argument_spec_name": entry,
                "path": role.path,
            },
        }
        tags = (*context.fields.get("tags", ()), "always")
        return [self._make_task(role, context, "ansible.builtin.validate_argument_spec", args, name=name, tags=tags)]

    def _make_meta_task(self, role: Role, context: Context, action: str) -> Task:
        fields: dict[str, Any] = {"kind": TaskKind.META, "implicit": True, "tags": ("always",), "when": ()}
        return self._make_task(role, context, "ansible.builtin.meta", {"_raw_params": action}, **fields)

    def _make_task(self, role: Role, context: Context, action: str, args: dict[str, Any], **fields: Any) -> Task:
        origin = role.origin or context.play.origin
        fields["lifecycle"] = None  # inherited lifecycle rules do not apply to generated tasks
        task = Task(
            id=self.workspace.new_id(), play_id=context.play.id, action=action, resolved_action=action, origin=origin,
            args=args, address=context.addresses.add(f"(implicit {short_name(action)})"),
            **{**context.fields, **fields},
        )  # fmt: skip
        self.workspace.tasks[task.id] = task
        return task


_FILE_OPTIONS = ("tasks_from", "vars_from", "defaults_from", "handlers_from")


def _address_scope(use: RoleUse, fqcn: str, context: Context) -> AddressScope:
    """Return the scope that gives the tasks of one use of a role their addresses (see `addresses.py`).

    The role's arguments become part of the address. For include_role they are left out, because the address of the
    include task already covers them.
    """
    entry = "" if use.tasks_from == "main" else f"/{use.tasks_from}"
    included = not context.file  # see `Context.enter_dynamic_include`
    arguments = () if included else (use.params, use.variables)
    return context.addresses.enter(f"role:{file_step(fqcn, context.play.basedir)}{entry}", *arguments)


def compile_role(role: Role) -> list[Block]:
    """Return the blocks of a role in the order in which they run: dependencies, own tasks, the end of the role."""
    return [block for use in with_dependencies(role) for block in use.tasks]


def role_handlers(role: Role) -> list[Block]:
    """Return the handlers of a role, with those of its dependencies first."""
    return [block for use in with_dependencies(role) for block in use.handlers]


def _variable_files(directory: str) -> list[str]:
    """Return the vars files below `directory`, skipping hidden files and editor backups."""
    paths = (
        os.path.join(base, name)  # noqa: PTH118  # str, not Path
        for base, _, names in inputs.walk(directory)
        for name in names
        if name.endswith((".yml", ".yaml", ".json")) and not name.startswith(".")
    )
    return list(filter(inputs.is_file, paths))


def _as_boolean(value: Any, *, default: bool) -> bool:
    boolean = read_boolean(value)
    return default if boolean is None else boolean


def _collections(meta: Mapping[str, Any], fqcn: str) -> tuple[str, ...]:
    """Return the collections in which a role searches for short names: its own, then those in its meta file."""
    parts = fqcn.split(".")
    own = (".".join(parts[:2]),) if len(parts) > 2 else ()
    listed: Any = meta.get("collections")
    return (*own, *(str(name) for name in listed)) if is_list(listed) else own


def _short_name(fqcn: str) -> str:
    """Return a role's name without its collection. A name that has no collection is returned unchanged."""
    parts = fqcn.split(".")
    return ".".join(parts[2:]) if len(parts) > 2 and all(part.isidentifier() for part in parts) else fqcn


def _identity(path: str, use: RoleUse) -> Any:
    """Return the key that identifies duplicate uses of a role.

    The key covers the parameters, `vars`, `when`, `tags` and the files used, but not other keywords such as `become`.
    Source: observed with ansible-core 2.21.
    """
    own = [dict(use.params), dict(use.variables), list(use.values.get("when", ())), list(use.values.get("tags", ()))]
    files = (use.tasks_from, use.vars_from, use.defaults_from, use.handlers_from)
    return (path, use.imported, files, tuple(freeze(part) for part in own))


def freeze(value: Any) -> Any:
    """Return a hashable copy of `value`. Equal values give equal copies."""
    if is_map(value):
        return ("map", frozenset((key, freeze(item)) for key, item in value.items()))
    if is_list(value):
        return ("list", tuple(map(freeze, value)))
    return str(value) if isinstance(value, str) else (type(value).__name__, value)


def _install_hint(name: str) -> str:
    """Suggest how to install a missing role. Galaxy roles are OWNER.NAME; collection roles have three parts."""
    if name.count(".") >= 2:
        return install_hint(name)
    command = f" (pyplay install --role {shell_word(name)})" if name.count(".") == 1 else ""
    return f"install it{command}, or add its directory to roles_path"

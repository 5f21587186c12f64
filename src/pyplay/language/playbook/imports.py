"""Expand the static imports in a task list, import_tasks and import_role, while parsing."""

from collections.abc import Callable, Mapping
from typing import Any

from pyplay.base.diagnostics.cycles import cycle_notes, format_cycle
from pyplay.base.diagnostics.model import Origin
from pyplay.base.source.shapes import ModuleOptions
from pyplay.base.source.text import SourceMap
from pyplay.language.playbook import builtin, keywords
from pyplay.language.playbook.arguments import RAW, ActionUse, check_options
from pyplay.language.playbook.model import Block, Task
from pyplay.language.playbook.search import find_tasks_file, report_missing_tasks_file
from pyplay.language.playbook.workspace import Workspace, is_template
lazy from pyplay.language.playbook.context import Context
lazy from pyplay.language.playbook.trail import Cycle

type ParseList = Callable[[Any, Context, str, Origin | None], list[Task | Block]]
type ImportRole = Callable[[str | SourceMap, ModuleOptions, Mapping[str, Any], Context, Origin | None], list[Block]]
"""See `RoleParser.import_role`."""


class StaticImports:
    """Replaces each import_tasks and import_role with the tasks that it imports."""

    def __init__(self, workspace: Workspace, parse_list: ParseList, import_role: ImportRole) -> None:
        self.workspace, self.parse_list, self.import_role = workspace, parse_list, import_role
        self.templated_count = 0  # the imports so far whose target depended on variables

    def expand(
        self, short: str, raw: SourceMap, use: ActionUse, values: dict[str, Any], context: Context
    ) -> list[Task | Block]:
        """Return the tasks that an import expands to, recording any errors.

        `short` is "import_tasks" or "import_role". `use` holds the import's arguments. `values` holds its keywords,
        which the tasks inherit.
        """
        self._check_keywords(raw, use)
        if use.args.get("apply") == {}:
            del use.args["apply"]
        inner = context.inherit(values, values.get("vars"))
        if short == "import_role":
            return self._expand_role(raw, use, values, inner)
        return self._expand_tasks(use, inner, values.get("vars"))

    def _check_keywords(self, raw: SourceMap, use: ActionUse) -> None:
        for key in map(str, raw):
            if key in keywords.loop_keys(raw):
                self.workspace.error(
                    "loop-on-import", f"'{use.name}' is expanded at parse time, so it cannot loop with '{key}'",
                    raw.key_origins.get(key), length=len(key), hint=f"use '{use.name.replace('import', 'include')}'",
                )  # fmt: skip
            elif (row := keywords.KEYWORDS.get(key)) and not (row.inherited or row.on_import):
                self.workspace.warn(
                    "no-effect", f"'{key}' has no effect on '{use.name}'", raw.key_origins.get(key), length=len(key),
                    hint="an import is not a task itself: put the keyword on the imported tasks",
                )  # fmt: skip

    def _expand_tasks(self, use: ActionUse, context: Context, variables: Any) -> list[Task | Block]:
        check_options(self.workspace, use, ("file",))
        raw_name = use.args.get("file", use.args.get(RAW))
        name = self._render_target(raw_name, use, context)
        if name is None:
            return []
        path = find_tasks_file(self.workspace, name, context, static=True)
        if path is None:
            report_missing_tasks_file(
                self.workspace, name, context, use.origins.get(RAW) or use.origins.get("file") or use.origin
            )
            return []
        origin = use.origins.get(RAW) or use.origins.get("file") or use.origin
        if (cycle := context.trail.find_cycle(path, origin)) is not None:
            self._report_cycle(cycle, use)
            return []
        with self.workspace.recording_errors():
            inner = context.enter_file(path, name, origin, arguments=variables)
            if (tasks := self.workspace.read(path)) is None:
                hint = "write [] in it if it is meant to have no tasks"
                self.workspace.warn("empty-import", f"the imported file {name} is empty", origin, hint=hint)
            return self.parse_list(tasks or None, inner, path, None)
        return []

    def _expand_role(
        self, raw: SourceMap, use: ActionUse, values: dict[str, Any], context: Context
    ) -> list[Task | Block]:
        check_options(self.workspace, use, tuple(name for name in builtin.ROLE_OPTIONS if name != "apply"))
        options = dict(use.args)
        written = options.pop("name", None) or options.pop("role", None)
        name = written if isinstance(written, SourceMap) else self._render_target(written, use, context)
        if name is None:
            return []
        for option, raw_value in options.items():
            if is_template(raw_value):
                with self.workspace.recording_errors():
                    options[option] = self.workspace.render_name(raw_value, context)
        return list(self.import_role(name, options, values, context, use.origin or raw.origin))

    def _render_target(self, raw_name: Any, use: ActionUse, context: Context) -> str | None:
        """Return the rendered import target, or record an error and return None."""
        if not isinstance(raw_name, str) or not raw_name.strip():
            self.workspace.error(
                "no-target", f"'{use.name}' does not say what to import", use.origin, length=len(use.name)
            )
            return None
        self.templated_count += is_template(raw_name)
        with self.workspace.recording_errors():
            name = self.workspace.render_name(raw_name, context)
            return str(name).strip()
        return None

    def _report_cycle(self, cycle: Cycle, use: ActionUse) -> None:
        self.workspace.error(
            "import-cycle", f"these files import each other: {format_cycle(cycle.names)}",
            use.origin, length=len(use.name),
            hint="use 'include_tasks' for an import that depends on a condition",
            notes=cycle_notes(cycle.names, cycle.origins),
        )  # fmt: skip

"""The package's entry point: load playbooks and dynamic includes as plays, blocks and tasks.

The controller creates one `PlaybookLoader` per run. It loads the playbooks before the run starts, and the scheduler
calls it again whenever hosts reach an include_tasks or include_role.
"""

from collections import Counter
from collections.abc import Iterable, Mapping
from typing import Any

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.cycles import cycle_notes, format_cycle
from pyplay.base.diagnostics.model import AD_HOC
from pyplay.base.source import inputs, yaml
from pyplay.base.source.shapes import ModuleOptions, Variables
from pyplay.base.source.text import SourceMap
from pyplay.base.source.vault import VaultSecrets
from pyplay.language.playbook.addresses import AddressScope
from pyplay.language.playbook.context import Context, accumulate
from pyplay.language.playbook.model import Block, Play, Role, Task
from pyplay.language.playbook.objects import LIFECYCLE_VARIABLE, read_keywords
from pyplay.language.playbook.playparse import PlayParser
from pyplay.language.playbook.roleparse import RoleParser, compile_role
from pyplay.language.playbook.search import find_tasks_file, report_missing_tasks_file, searched_for_tasks
from pyplay.language.playbook.walk import tasks_of
from pyplay.language.playbook.workspace import Workspace
lazy from pyplay.base.config.settings import Settings
lazy from pyplay.language.playbook.services import LoaderServices


class PlaybookLoader:
    """Loads the playbooks and includes of one run. Each file of plays, tasks or roles is read only once.

    `tasks`, `roles` and `plays` hold every object created so far, by id.
    """

    def __init__(
        self,
        settings: Settings,
        services: LoaderServices,
        *,
        extra_vars: Variables | None = None,
        vault: VaultSecrets | None = None,
    ) -> None:
        self._workspace = Workspace(settings, services, extra_vars=extra_vars or {}, vault=vault)
        self._roles = RoleParser(self._workspace)
        self._tasks = self._roles.tasks
        self._plays = PlayParser(self._workspace, self._tasks, self._roles)
        self.tasks: dict[int, Task] = self._workspace.tasks
        self.own_keywords = self._workspace.own_keywords
        self.pauses = self._tasks.repeats.pauses
        self.roles: dict[int, Role] = self._workspace.roles
        self.plays: dict[int, Play] = self._workspace.plays
        self.tag_changes = 0  # the calls of `add_tags`

    def load_playbook(self, path: str) -> list[Play]:
        """Return the plays of the playbook at `path`, with imports expanded.

        Raises PlaybookError with every error found.
        """
        with self._workspace.collecting_errors():
            plays = self._plays.parse_file(inputs.named_by_user(inputs.abspath(path)))
            _count_namesakes(plays)
            return plays
        return []

    def read_file(self, path: str) -> Any:
        """Return the contents of the YAML file at `path`. Each file is parsed only once. Raises PlaybookError."""
        return self._workspace.read(path)

    def read_vars_file(self, path: str) -> Any:
        """Return the present contents of a running play's file in `vars_files`. See `Workspace.read_vars_file`."""
        return self._workspace.read_vars_file(path, for_tasks=True)

    def load_text(self, text: str, name: str, *, basedir: str | None = None) -> list[Play]:
        """Return the plays in `text`. Raises PlaybookError with every error found.

        `name` stands for the file name in messages. Relative paths are resolved from `basedir`, which defaults to the
        working directory.
        """
        with self._workspace.collecting_errors():
            raw = yaml.load_text(text, name, vault=self._workspace.vault, on_warning=self._workspace.services.warn)
            return self._plays.parse_plays(raw, name, basedir=basedir or inputs.getcwd())
        return []

    def empty_play(self, basedir: str) -> Play:
        """Return a play for all hosts that has no tasks. It stands in where a command is given no playbook."""
        return self.load_text('[{"hosts": "all", "gather_facts": false}]', AD_HOC, basedir=basedir)[0]

    def load_plays(self, raw: Any, path: str) -> list[Play]:
        """Return the plays in `raw`, the already parsed YAML of the file at `path`. Raises PlaybookError."""
        with self._workspace.collecting_errors():
            return self._plays.parse_plays(raw, path)
        return []

    def make_task(self, play: Play, action: str, args: ModuleOptions, **fields: Any) -> Task:
        """Create a task for `play` that is not written in any file, such as fact gathering or an ad-hoc command.

        `fields` are attributes of `Task`. The task does not inherit the play's keywords, which are in `play.keywords`.
        """
        return self._plays.make_task(play, action, args, **fields)

    def add_tags(self, tags: tuple[str, ...], ids: Iterable[int], *, play_id: int | None, is_inherited: bool) -> None:
        """Add `tags` to the tasks `ids` and to a play. If `is_inherited`, what those tasks include gets them too."""
        self.tag_changes += 1
        contexts = self._tasks.contexts
        for task in (self.tasks[number] for number in ids if number in self.tasks):
            task.tags = accumulate(task.tags, tags)
            if is_inherited and task.id in contexts:
                contexts[task.id] = contexts[task.id].inherit({"tags": tags})
        if play_id is not None:
            self.plays[play_id].tags = accumulate(self.plays[play_id].tags, tags)

    def load_tasks(
        self,
        path: str,
        parent: Task,
        *,
        handler: bool = False,
        params: Variables | None = None,
        apply: Mapping[str, Any] | None = None,
        key: str = "",
    ) -> list[Block]:
        """Return the tasks that the include task `parent` loads from the file `path`. Raises PlaybookError.

        The tasks inherit keywords from the blocks around the include and from its `apply`, but not from the include
        task itself. The include's `vars`, together with `params`, become their `include_params`.

        Args:
            path: The file name from the include, already rendered.
            parent: The include task.
            handler: Whether the tasks are handlers.
            params: The include's rendered variables and loop variables.
            apply: The rendered form of `parent.apply`.
            key: If the include has a loop, the `[key]` suffix that identifies the item (see `addresses.py`).
        """
        if parent.body is not None:  # a run calls `load_block`
            return [parent.body]
        workspace = self._workspace
        with workspace.collecting_errors():
            context = self._include_context(parent, handler=handler, params=params, apply=apply, key=key)
            file = find_tasks_file(workspace, path, context, static=False)
            if file is None:
                report_missing_tasks_file(
                    workspace, path, context, parent.arg_origins.get("_raw_params") or parent.origin
                )
                return []
            if self._is_endless(context, parent):
                return []
            inner = context.enter_file(file, path, parent.origin, dynamic=True)
            return [Block(tasks=self._tasks.parse_list(workspace.read(file), inner, file, None), role=inner.role)]
        return []

    def load_block(
        self,
        parent: Task,
        args: ModuleOptions,
        *,
        handler: bool,
        params: Variables,
        key: str,
        item: str,
        is_hidden: bool,
    ) -> Block:
        """Return one item or attempt of the block that `parent` repeats. See `load_tasks` and `Repeats.load`.

        `is_hidden` says that the item, which is in `params`, must not be shown.
        """
        block = Block(role=parent.role)
        with self._workspace.collecting_errors():
            context = self._include_context(parent, handler=handler, params=params, key=key)
            if is_hidden:
                hidden = (*context.fields.get("hidden_variables", ()), *params)
                context = replace(context, fields={**context.fields, "hidden_variables": hidden})
            block.tasks = self._tasks.repeats.load(parent, context, args, item)
        return block

    def load_task_text(self, text: str, name: str, parent: Task) -> Block:
        """Return the tasks in `text`, as if `parent` had included a file called `name`. Raises PlaybookError."""
        block = Block()
        with self._workspace.collecting_errors():
            block.tasks = self._tasks.parse_list(yaml.load_text(text, name), self._include_context(parent), name, None)
        return block

    def find_tasks(self, path: str, parent: Task, *, handler: bool = False) -> str | None:
        """Resolve `path` for the include task `parent`; return None if there is no such file."""
        return find_tasks_file(self._workspace, path, self._include_context(parent, handler=handler), static=False)

    def searched_tasks(self, path: str, parent: Task, *, handler: bool = False) -> list[str]:
        """Return the locations searched for the file `path` of the include task `parent`, in order."""
        return searched_for_tasks(self._workspace, path, self._include_context(parent, handler=handler), static=False)

    def load_role(
        self,
        name: str,
        parent: Task,
        *,
        handler: bool = False,
        params: Variables | None = None,
        apply: Mapping[str, Any] | None = None,
        key: str = "",
        **options: Any,
    ) -> tuple[Role, list[Block]]:
        """Return the role `name` that the task `parent` includes, and its blocks (dependencies first).

        `options` come from include_role: tasks_from, vars_from, defaults_from, handlers_from, public, allow_duplicates,
        rolespec_validate. The other arguments are as for `load_tasks`. Use `compile.role_handlers` to get the role's
        handlers. Raises PlaybookError.
        """
        results: list[tuple[Role, list[Block]]] = []
        with self._workspace.collecting_errors():
            context = self._include_context(parent, handler=handler, params=params, apply=apply, key=key)
            variables = {**parent.vars, **(params or {})}
            use = self._roles.use_from_options(name, options, {}, variables, parent.origin, public=False)
            written = parent.args.get("name") or parent.args.get("role")
            inner = context.enter_dynamic_include(parent.origin).with_collections(parent.collections)
            endless = self._is_endless(context, parent)
            role = None if endless else self._roles.make_imported(use, written, inner)
            if role is not None:
                results.append((role, compile_role(role)))
        return results[0]

    def _is_endless(self, context: Context, parent: Task) -> bool:
        """Whether the include `parent` is in a file that includes itself endlessly. If so, record an error."""
        cycle = context.trail.find_endless_cycle()
        if cycle is None:
            return False
        self._workspace.error(
            "include-cycle", f"these files include each other endlessly: {format_cycle(cycle.names)}", parent.origin,
            hint="add a 'when' condition to one of the includes to stop the recursion",
            notes=cycle_notes(cycle.names, cycle.origins),
        )  # fmt: skip
        return True

    def _include_context(
        self,
        parent: Task,
        *,
        handler: bool = False,
        params: Variables | None = None,
        apply: Mapping[str, Any] | None = None,
        key: str = "",
    ) -> Context:
        """Return the context for the tasks that the include `parent` loads. `load_tasks` describes the arguments."""
        context = self._tasks.contexts[parent.id].with_addresses(AddressScope(parent.address + key))
        if parent.in_rescue:
            context = context.with_rescue(in_rescue=False)
        if LIFECYCLE_VARIABLE in parent.vars:
            context = context.inherit({"lifecycle": (parent.vars[LIFECYCLE_VARIABLE],)})
        raw = parent.apply
        if isinstance(raw, SourceMap):
            if apply is not None:
                raw = SourceMap(apply, raw.origin, raw.key_origins)
            values = read_keywords(self._workspace, raw, "block", context)
            context = context.inherit(values, values.get("vars"))
        merging = self._workspace.settings.hash_behaviour == "merge"
        context = context.with_params(parent.vars, params or {}, merging=merging)
        return replace(context, handler=True) if handler else context


def _count_namesakes(plays: list[Play]) -> None:
    """Set `namesakes` of the plays' own handlers, so that one which is pending is not taken for another."""
    earlier = Counter[str]()
    for play in plays:
        handlers = [handler for handler in tasks_of(play.handlers) if handler.name and handler.role is None]
        for handler in handlers:
            handler.namesakes = earlier[str(handler.name)]
        earlier.update({str(handler.name) for handler in handlers})

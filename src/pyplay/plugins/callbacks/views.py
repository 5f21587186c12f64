"""Playbooks, plays, tasks and roles with the attributes and methods that callback plugins expect.

Each of these *views* wraps one of pyplay's own objects, which is in the view's `source` attribute. `edits` says what
becomes of a plugin's changes to a view.

Source: the attributes that published callbacks read, observed with ansible-core 2.21.
"""

import uuid
from collections.abc import Iterable
from functools import cached_property
from itertools import groupby
from pathlib import Path
from types import SimpleNamespace
from typing import Any

from pyplay.language.playbook import model
from pyplay.language.playbook.compile import compile_play, compile_role, role_handlers
from pyplay.language.playbook.walk import tasks_of
from pyplay.plugins.api.ansible.playbook import block as block_api
from pyplay.plugins.api.ansible.playbook import play as play_api
from pyplay.plugins.api.ansible.playbook import role as role_api
from pyplay.plugins.api.ansible.playbook import task as task_api
from pyplay.plugins.api.ansible.playbook.base import ModelView
from pyplay.plugins.api.ansible.vars.clean import copy_as_plain
from pyplay.plugins.callbacks.edits import Tagging, Watched
from pyplay.report.masking import mask_value
from pyplay.scheduler.render import flattened
from pyplay.tasks.contract.events import PlayStart
lazy from pyplay.plugins.callbacks.run_access import RunAccess

_LOOP_CONTROL = ("break_when", "extended", "extended_allitems", "index_var", "label", "loop_var", "pause")


class _View(Watched, ModelView):
    """The base of all views. Keywords have their unrendered values, with secrets masked."""

    def __init__(self, source: Any, run: RunAccess) -> None:
        super().__init__(source)
        self._run, self._uuid = run, str(uuid.uuid4())
        self._loader, self._variable_manager = run.loader, run.variable_manager

    def _shown(self, value: Any) -> Any:
        return copy_as_plain(mask_value(value, self._run.mask))

    def copy(self, **changes: Any) -> Any:
        """Return another view of the same object. Changes to it are the plugin's own business."""
        return super().copy(**changes, _edits=None)


class _Part(_View):
    """A role or a block of `play`."""

    def __init__(self, source: model.Role | model.Block, play: Play, run: RunAccess) -> None:
        super().__init__(source, run)
        self._play, self._edits = play, run.edits

    def taggings(self, tags: tuple[str, ...]) -> list[Tagging]:
        """Give `tags` to all tasks inside."""
        source = self.source
        source.keywords = {**source.keywords, "tags": (*source.keywords.get("tags", ()), *tags)}
        return [Tagging(tags, _ids(compile_role(source) if isinstance(source, model.Role) else [source]))]


def _ids(blocks: Iterable[model.Block]) -> tuple[int, ...]:
    return tuple(task.id for task in tasks_of(blocks))


class Block(_Part, block_api.Block):
    """A block, or the tasks between two blocks."""

    __repr__ = object.__repr__

    def _keyword(self, name: str) -> Any:
        if name in ("block", "rescue", "always"):
            return self._play.views_of(getattr(self.source, "tasks" if name == "block" else name))
        if name == "tags":
            return list(dict.fromkeys((*super()._keyword(name), *self.inherited_tags())))
        return super()._keyword(name)

    @property
    def _role(self) -> Role | None:
        return self.source.role and Role(self.source.role, self._play, self._run)

    def inherited_tags(self) -> list[str]:
        """Return the tags of the play and the roles around the block."""
        return self._play.tags_within(self.source.role)

    def has_tasks(self) -> bool:
        """Whether the block is not empty."""
        return bool(self.source.tasks or self.source.guarded)


class Role(_Part, role_api.Role):
    """One use of a role."""

    def __init__(self, role: model.Role, play: Play, run: RunAccess) -> None:
        super().__init__(role, play, run)
        self._uuid = str(uuid.uuid5(uuid.UUID(play._uuid), str(role.id)))  # noqa: SLF001

    def get_direct_dependencies(self) -> list[Any]:
        """Return the dependencies listed in the role's `meta/main.yml`."""
        return [Role(role, self._play, self._run) for role in self.source.dependencies]

    def get_task_blocks(self) -> list[Block]:
        """Return the role's tasks."""
        return list(self._task_blocks)

    @cached_property
    def _task_blocks(self) -> list[Block]:
        return self._play.blocks_of(block for block in self.source.tasks if not block.ends_role)

    def get_handler_blocks(self, *_: Any, **__: Any) -> list[Block]:
        """Return the handlers of the role and of its dependencies."""
        return self._play.blocks_of(role_handlers(self.source))

    def compile(self, *_: Any, **__: Any) -> list[Block]:
        """Return the tasks of the role's dependencies, and then its own."""
        return self._play.blocks_of(compile_role(self.source))


class Task(_View, task_api.Task):
    """A task."""

    def __init__(self, task: model.Task, play: Play, run: RunAccess) -> None:
        super().__init__(task, run)
        self.play, self.become = play, bool(run.options.become) if task.become is None else task.become
        self._role = self.role = Role(task.role, play, run) if task.role else None
        self.name, self.async_val = self._shown(task.name or ""), task.async_seconds or 0
        self.no_log = bool(run.settings.no_log if task.no_log is None else task.no_log)
        self.diff = run.options.diff if task.diff is None else task.diff
        self.connection = task.connection or play.connection
        self.become_method = self._shown(task.become_method or run.options.become_method or run.settings.become_method)
        self.poll = run.settings.poll_interval if task.poll is None else self._shown(task.poll)
        if task.origin == play.source.origin:  # an implicit task, such as fact gathering
            self.action = task.action.rpartition(".")[2]
        self._edits = run.edits

    def taggings(self, tags: tuple[str, ...]) -> list[Tagging]:
        """Give `tags` to the task."""
        return [Tagging(tags, (self.source.id,), is_inherited=False)]

    def inherited_tags(self) -> list[str]:
        """Return the tags of the play and the roles around the task."""
        return self.play.tags_within(self.source.role)

    def __repr__(self) -> str:
        meta = f" ({self.args.get('_raw_params')})" if self.get_name() == "meta" else ""
        return f"{'HANDLER' if isinstance(self, Handler) else 'TASK'}: {self.get_name()}{meta}"

    def _keyword(self, name: str) -> Any:
        if self.no_log and name in ("args", "vars"):
            return {}
        value = super()._keyword(name)
        return ["(hidden by no_log)"] if value and self.no_log and name in ("loop", "environment") else value

    def dump_attrs(self) -> dict[str, Any]:
        """Return all keywords of the task. Keywords that are not set have their default values."""
        control = {name: getattr(self.loop_control, name) for name in _LOOP_CONTROL}
        return super().dump_attrs() | {
            "_resolved_action": self.resolved_action,
            "async": self.async_val,
            "loop_control": {} if self.no_log else self._shown(control),
        }

    serialize = dump_attrs

    def get_include_params(self) -> dict[str, Any]:
        """Return the `vars` of the includes that loaded this task, or an empty mapping under no_log."""
        return {} if self.no_log else super().get_include_params()

    def get_ds(self) -> dict[str, Any]:
        """Return the task as it is written in the playbook.

        Under `no_log`, return a mapping that is rebuilt from only the keywords that may be shown.
        """
        task = self.source
        is_hidden = self.no_log or task.implicit or task.origin == self.play.source.origin
        written = None if is_hidden else self._run.written_at(task.origin)
        return super().get_ds() if written is None else self._shown(written)


class Handler(Task):
    """A handler."""

    def __init__(self, task: model.Task, play: Play, run: RunAccess) -> None:
        super().__init__(task, play, run)
        self.notified_hosts: list[Any] = []

    def is_host_notified(self, host: Any) -> bool:
        """Whether `host` is about to run the handler."""
        return host in self.notified_hosts


class TaskInclude(Task):
    """An `include_tasks`."""


class IncludeRole(TaskInclude):
    """An `include_role`."""

    def get_name(self, include_role_fqcn: bool = True) -> str:  # noqa: FBT001, FBT002
        """Return the name that a banner shows."""
        del include_role_fqcn
        return self.name or f"{self.action} : {self.args.get('name', '')}"


class Play(_View, play_api.Play):
    """A play. It caches the views of its tasks."""

    def __init__(self, play: model.Play, run: RunAccess) -> None:
        super().__init__(play, run)
        self._views: dict[int, Task] = {}
        self.hosts = self._shown(list(flattened(play.hosts)))
        self.name = self._shown(play.name) or ",".join(map(str, self.hosts))
        self.strategy = str(play.strategy or run.settings.strategy)
        self.connection = play.keywords.get("connection") or run.options.connection or "ssh"
        self.only_tags, self.skip_tags = set(run.options.tags), set(run.options.skip_tags)
        self._edits = run.edits

    def taggings(self, tags: tuple[str, ...]) -> list[Tagging]:
        """Give `tags` to the play and all its tasks."""
        return [Tagging(tags, _ids(compile_play(self.source)), play=self.source.id)]

    def tags_within(self, role: model.Role | None) -> list[str]:
        """Return the tags of the play, of `role` and of its parents."""
        roles = (role, *role.parents) if role else ()
        return self._shown([*self.source.tags, *(tag for each in roles for tag in each.keywords.get("tags", ()))])

    def begin(self, event: PlayStart) -> None:
        """Update the name, hosts, strategy and check mode with their rendered values when the play starts."""
        self.name, self.check_mode = str(event.name), event.check_mode
        self.hosts = [
            str(host) for host in self._shown(list(flattened(self._run.render(self.source, self.source.hosts))))
        ]
        self.strategy = str(self._run.render(self.source, self.source.strategy) or self.strategy)

    def view_of(self, task: model.Task) -> Task:
        """Return the view of one of the play's tasks. Repeated calls return the same object."""
        if task.id not in self._views:
            classes = {"handler": Handler, "include_tasks": TaskInclude, "include_role": IncludeRole}
            self._views[task.id] = classes.get(task.kind, Task)(task, self, self._run)
        return self._views[task.id]

    def get_tasks(self) -> list[list[Any]]:
        """Return the tasks outside of roles, one list per block."""
        return [block.block + block.rescue + block.always for block in self.pre_tasks + self.tasks + self.post_tasks]

    def get_handlers(self) -> list[Block]:
        """Return the play's own handlers."""
        return list(self.handlers)

    def compile(self) -> list[Block]:
        """Return all blocks in the order in which they run."""
        return self.blocks_of(compile_play(self.source))

    def get_roles(self) -> list[Role]:
        """Return the roles."""
        return list(self.roles)

    def _keyword(self, name: str) -> Any:
        if name in ("pre_tasks", "tasks", "post_tasks", "handlers"):
            return self.blocks_of(getattr(self.source, name))
        if name == "roles":
            return [Role(role, self, self._run) for role in self.source.roles]
        return super()._keyword(name)

    def views_of(self, items: Iterable[model.Task | model.Block]) -> list[Any]:
        """Return the views of blocks and tasks."""
        return [self.view_of(item) if isinstance(item, model.Task) else Block(item, self, self._run) for item in items]

    def blocks_of(self, sections: Iterable[model.Block]) -> list[Block]:
        """Return the blocks in lists of tasks. As in ansible-core, the tasks between two blocks form one."""
        blocks: list[Any] = []
        for section in sections:
            for is_task, group in groupby(section.tasks, lambda item: isinstance(item, model.Task)):
                items = list(group)
                blocks += [model.Block(tasks=items, role=section.role)] if is_task else items
        return self.views_of(blocks)


class Playbook(_View):
    """A playbook. `name` is its path as typed on the command line."""

    def __init__(self, name: str, plays: list[Play], run: RunAccess) -> None:
        super().__init__(None, run)
        self.name = self._file_name = name or "__adhoc_playbook__"
        self._basedir, self._entries = str(Path(name).parent.absolute()), plays
        self._edits = run.edits

    __repr__ = object.__repr__

    def get_plays(self) -> list[Play]:
        """Return the plays."""
        return list(self._entries)


class IncludedFile(SimpleNamespace):
    """A file or role that was included. Its attributes are `_filename`, `_hosts`, `_task`, `_args` and `_vars`."""

    def __repr__(self) -> str:
        return f"{self._filename} for {self._hosts}"

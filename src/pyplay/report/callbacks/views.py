"""Playbooks, plays, tasks and roles as callback plugins see them. Changing one does not change the run.

Source: the attributes that published callbacks read, observed with ansible-core 2.21.
"""

from __future__ import annotations

import uuid
from pathlib import Path
from types import SimpleNamespace
from typing import TYPE_CHECKING, Any

from pyplay.engine.render import flattened
from pyplay.playbook import model
from pyplay.playbook.keywords import INHERITED
from pyplay.report.masking import masked
from pyplay.templating.bases.serializing import copied

if TYPE_CHECKING:
    from collections.abc import Iterable

    from pyplay.report.callbacks.run_access import RunAccess
    from pyplay.report.events import PlayStart

_TASK_FIELDS = (
    *INHERITED, "name", "action", "args", "async_val", "changed_when", "delay", "failed_when", "loop", "loop_with",
    "notify", "poll", "register", "retries", "tags", "until", "vars", "when",
)  # fmt: skip


class _View:
    """Keywords that are not set on the view are read from `source`, as written and with secrets masked."""

    def __init__(self, source: Any, run: RunAccess) -> None:
        self.source, self._run = source, run
        self._uuid = str(uuid.uuid4())
        self._loader, self._variable_manager = run.loader, run.variable_manager

    def __getattr__(self, name: str) -> Any:
        if name.startswith("_") or name == "source":
            raise AttributeError(name)
        value = vars(self)[name] = self._shown(self._keyword(name))
        return value

    def __deepcopy__(self, memo: Any) -> Any:
        return self.copy()

    def __repr__(self) -> str:
        return self.get_name()

    def _keyword(self, name: str) -> Any:
        return getattr(self.source, name)

    def _shown(self, value: Any) -> Any:
        return copied(masked(value, self._run.mask))

    def copy(self, **changes: Any) -> Any:
        """Return a view of the same thing, with some attributes changed."""
        other = object.__new__(type(self))
        vars(other).update(vars(self), **changes)
        return other

    def get_name(self) -> str:
        """Return the name."""
        return self.name

    def get_path(self) -> str:
        """Return `file:line`, or nothing for an ad-hoc command."""
        origin = self.source.origin
        return "" if origin is None or origin.path.startswith("<") else f"{origin.path}:{origin.line}"

    def get_vars(self) -> dict[str, Any]:
        """Return its own `vars`."""
        return dict(self.vars)

    def get_loader(self) -> Any:
        """Return what reads files."""
        return self._loader

    def get_variable_manager(self) -> Any:
        """Return what knows the variables."""
        return self._variable_manager


class Role(_View):
    """One use of a role."""

    def __init__(self, role: model.Role, run: RunAccess) -> None:
        super().__init__(role, run)
        self._role_name, self._role_path = str(role.name), role.path

    def get_name(self, include_role_fqcn: bool = True) -> str:  # noqa: FBT001, FBT002
        """Return the name, with the collection in front if it has one."""
        return self.fqcn if include_role_fqcn else self._role_name


class Task(_View):
    """A task."""

    def __init__(self, task: model.Task, play: Play, run: RunAccess) -> None:
        super().__init__(task, run)
        self.play, self._parent = play, Block(_play=play, _parent=None)
        self._role = self.role = Role(task.role, run) if task.role else None
        self.name, self.async_val = self._shown(task.name or ""), task.async_seconds or 0
        self.no_log = bool(run.settings.no_log if task.no_log is None else task.no_log)
        self.diff = run.options.diff if task.diff is None else task.diff
        self.connection = task.connection or play.connection
        if task.origin == play.source.origin:  # no user wrote it
            self.action = task.action.rpartition(".")[2]

    def __repr__(self) -> str:
        meta = f" ({self.args.get('_raw_params')})" if self.get_name() == "meta" else ""
        return f"{'HANDLER' if isinstance(self, Handler) else 'TASK'}: {self.get_name()}{meta}"

    def _keyword(self, name: str) -> Any:
        if self.no_log and name in ("args", "vars"):
            return {}
        value = super()._keyword(name)
        return ["(hidden by no_log)"] if value and self.no_log and name in ("loop", "environment") else value

    @property
    def _ds(self) -> dict[str, Any]:
        """The task as a mapping, with its inherited keywords."""
        fields = {name: value for name, value in self.dump_attrs().items() if value}
        written = {
            name: value for name, value in fields.items() if name not in ("action", "args", "connection", "delay")
        }
        return written | {self.action: self.args}

    def get_name(self, include_role_fqcn: bool = True) -> str:  # noqa: FBT001, FBT002
        """Return the name that a banner shows."""
        name = self.name or self.action
        return f"{self._role.get_name(include_role_fqcn)} : {name}" if self._role else name

    def dump_attrs(self) -> dict[str, Any]:
        """Return all keywords."""
        return {name: getattr(self, name, None) for name in _TASK_FIELDS}

    serialize = dump_attrs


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


class Block(SimpleNamespace):
    """Tasks under `block`, `rescue` and `always`."""


class Play(_View):
    """A play; it keeps the views of its tasks."""

    def __init__(self, play: model.Play, run: RunAccess) -> None:
        super().__init__(play, run)
        self._views: dict[int, Task] = {}
        self.hosts = self._shown(list(flattened(play.hosts)))
        self.name = self._shown(play.name) or ",".join(map(str, self.hosts))
        self.strategy = str(play.strategy or run.settings.strategy)
        self.connection = play.keywords.get("connection") or run.options.connection or "ssh"
        self.only_tags, self.skip_tags = set(run.options.tags), set(run.options.skip_tags)

    def begin(self, event: PlayStart) -> None:
        """Take the values that are rendered when the play starts."""
        self.name, self.check_mode = str(event.name), event.check_mode
        self.hosts = [
            str(each) for each in self._shown(list(flattened(self._run.render(self.source, self.source.hosts))))
        ]
        self.strategy = str(self._run.render(self.source, self.source.strategy) or self.strategy)

    def view_of(self, task: model.Task) -> Task:
        """Return the view of one of its tasks, the same one each time."""
        if task.id not in self._views:
            classes = {"handler": Handler, "include_tasks": TaskInclude, "include_role": IncludeRole}
            self._views[task.id] = classes.get(task.kind, Task)(task, self, self._run)
        return self._views[task.id]

    def get_tasks(self) -> list[list[Any]]:
        """Return the tasks outside of roles, one list per block."""
        return [each.block + each.rescue + each.always for each in self.pre_tasks + self.tasks + self.post_tasks]

    def get_roles(self) -> list[Role]:
        """Return the roles."""
        return self.roles

    def _keyword(self, name: str) -> Any:
        if name in ("pre_tasks", "tasks", "post_tasks", "handlers"):
            return self._tree(getattr(self.source, name))
        if name == "roles":
            return [Role(role, self._run) for role in self.source.roles]
        if name in INHERITED and not hasattr(self.source, name):
            return self.source.keywords.get(name)
        return super()._keyword(name)

    def _tree(self, items: Iterable[model.Task | model.Block]) -> list[Any]:
        return [
            self.view_of(item)
            if isinstance(item, model.Task)
            else Block(block=self._tree(item.tasks), rescue=self._tree(item.rescue), always=self._tree(item.always))
            for item in items
        ]


class Playbook(_View):
    """A playbook, under the name that the command line gives it."""

    def __init__(self, name: str, plays: list[Play], run: RunAccess) -> None:
        super().__init__(None, run)
        self.name = self._file_name = name or "__adhoc_playbook__"
        self._basedir, self._entries = str(Path(name).parent.absolute()), plays

    def get_plays(self) -> list[Play]:
        """Return the plays."""
        return list(self._entries)


class IncludedFile(SimpleNamespace):
    """What an include loaded: `_filename`, `_hosts`, `_task`, `_args` and `_vars`."""

    def __repr__(self) -> str:
        return f"{self._filename} for {self._hosts}"

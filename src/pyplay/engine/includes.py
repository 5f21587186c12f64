"""Dynamic includes: each distinct call is loaded once and run by the hosts that made it."""

from __future__ import annotations

from collections import Counter
from dataclasses import field
from typing import TYPE_CHECKING, Any

from pyplay.diagnostics.errors import AuthorError, PlaybookError
from pyplay.engine.freeze import frozen
from pyplay.engine.selection import select
from pyplay.playbook.addresses import loop_key
from pyplay.playbook.compile import role_handlers
from pyplay.playbook.model import Block, TaskKind
from pyplay.playbook.unused_plugins import late_plugins, unused_plugins
from pyplay.report.events import CENSORED_ITEM
from pyplay.source import outside
from pyplay.source.booleans import read_boolean
from pyplay.source.text import origin_of
from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    from collections.abc import Callable, Hashable, Mapping, Sequence

    from pyplay.diagnostics.model import Diagnostic, Origin
    from pyplay.engine.batch import Batch
    from pyplay.engine.results import Results
    from pyplay.playbook.model import Role, Task
    from pyplay.workers.contract.messages import IncludeCall

_ROLE_OPTIONS = (
    "tasks_from",
    "vars_from",
    "defaults_from",
    "handlers_from",
    "allow_duplicates",
    "public",
    "rolespec_validate",
)


_OF_HOSTS = frozenset(("missing-file", "missing-role", "missing-role-file", "two-loops"))
"""Include errors that fail only the requesting hosts, not the run. Source: observed with ansible-core."""

MAX_ITEMS, MAX_INCLUDES = 5_000, 100_000
"""The most includes of one host: in a loop over results or facts, and in a whole play. Other hosts wait for them."""


class MissingIncludeError(PlaybookError):
    """An include's target is missing or is not a task list; the requesting hosts fail."""


@dataclass(slots=True)
class _Group:
    """The hosts that made the same include call, and the block that it loaded."""

    call: IncludeCall
    label: Any  # of the loop's item; None under no_log
    key: str  # the loop item's address key
    hosts: list[str] = field(default_factory=list[str])
    block: Block | None = None
    path: str = ""


class Includes:
    """Expands the includes of one batch. `shared` caches them for strategies whose hosts arrive one by one."""

    def __init__(
        self, batch: Batch, results: Results, on_load: Callable[[Task, Sequence[Block], Sequence[str]], None]
    ) -> None:
        self._batch, self._results = batch, results
        self._shared: dict[tuple[int, Hashable], _Group] = {}
        self._on_load = on_load
        self._counts: Counter[str] = Counter()

    def expand(self, task: Task, calls: Mapping[str, Sequence[IncludeCall]], *, keep: bool = False) -> None:
        """Load the targets of `calls` and queue them for their hosts, ordered by host and then by loop item.

        A missing file fails the hosts that requested it; an invalid one raises PlaybookError. `keep` caches the loaded
        blocks for hosts that reach the task later.
        """
        groups = self._grouped(task, {host: made for host, made in calls.items() if self._admit(task, host, len(made))})
        self._load(task, groups)
        if keep:
            self._shared.update({(task.id, key): group for key, group in groups.items() if group.block is not None})
        routes: dict[str, list[int]] = {}
        whole = Block()
        for group in groups.values():
            if group.block is None:
                continue
            self._report(task, group)
            whole.tasks.append(group.block)
            for host in group.hosts:
                routes.setdefault(host, []).append(len(whole.tasks) - 1)
        live = {host: tuple(route) for host, route in routes.items() if host in self._batch.live}
        self._batch.iterator.insert(whole, live)

    def _admit(self, task: Task, host: str, count: int) -> bool:
        """Count the includes that `host` asks for. If there are too many, fail the host and return False."""
        self._counts[host] += count
        if count > MAX_ITEMS and self._batch.renderer.reads_data((task.loop,), host, task):
            message = f"this include loops over {count} items from a result or a fact; the limit is {MAX_ITEMS}"
        elif self._counts[host] > MAX_INCLUDES:
            message = f"this host has run more than {MAX_INCLUDES} includes in one play"
        else:
            return True
        self._counts[host] -= count
        hint = "put the loop on the included tasks instead"
        error = MissingIncludeError.of("too-many-includes", message, task.origin, help=hint)
        self._results.fail(task, host, error, counts=True)
        self._batch.leave(host)
        return False

    def _grouped(self, task: Task, calls: Mapping[str, Sequence[IncludeCall]]) -> dict[Hashable, _Group]:
        groups: dict[Hashable, _Group] = {}
        keys: Counter[str] = Counter()
        for host, made in calls.items():
            before: dict[Hashable, int] = {}  # how often the host made each call: a loop may repeat an item
            for call in made:
                label = self._batch.renderer.label(task, host, call.item_vars)
                same = frozen((call.args, call.item_vars, call.apply, label))
                key = same, before.get(same, 0)
                before[same] = key[1] + 1
                group = groups.get(key)
                if group is None:
                    group = groups[key] = self._new_group(task, host, call, label, keys)
                    known = self._shared.get((task.id, key))
                    if known is not None:
                        group.block, group.path = known.block, known.path
                group.hosts.append(host)
        return groups

    def _new_group(self, task: Task, host: str, call: IncludeCall, label: Any, keys: Counter[str]) -> _Group:
        """Return a new group, started by `host`. `keys` counts the loop keys that the task has used."""
        label = None if self._batch.hides(task, host) else label
        if not call.item_vars:
            return _Group(call, label, "")
        key = loop_key(label, task.role.path if task.role else self._batch.play.basedir)
        keys[key] += 1
        return _Group(call, label, key if keys[key] == 1 else f"{key}#{keys[key]}")

    def _load(self, task: Task, groups: Mapping[Hashable, _Group]) -> None:
        missing: dict[str, list[Diagnostic]] = {}
        for group in groups.values():
            if group.block is not None:
                continue
            known = len(self._batch.play.roles)
            try:
                blocks = self._blocks(task, group)
            except AuthorError as error:
                if not self._is_of_hosts(error, task, group.hosts):
                    raise
                for host in group.hosts:
                    missing.setdefault(host, []).extend(error.diagnostics)
                continue
            for role in self._batch.play.roles[known:]:  # included roles, and roles imported by included tasks
                self._take_handlers(role)
            in_handlers = self._batch.iterator.state(group.hosts[0]).in_handlers
            if not in_handlers:
                self._on_load(task, blocks, group.hosts)
            chosen = blocks if in_handlers else select(blocks, self._batch.wanted)
            # Workers learn of a role through its tasks. Its end mark may be the only one.
            self._batch.define([*chosen, *(block for block in blocks if block.ends_role and not in_handlers)])
            group.block = Block(tasks=list(chosen))
        for host, faults in missing.items():  # the task fails once, however many loop items are missing
            self._results.fail(task, host, MissingIncludeError(list(dict.fromkeys(faults))), counts=True)
            self._batch.leave(host)

    def _is_of_hosts(self, error: AuthorError, task: Task, hosts: Sequence[str]) -> bool:
        """Whether `error` fails only the `hosts` that met it: one host's data must not end the run for others."""
        if isinstance(error, MissingIncludeError):
            return True
        if self._batch.context.failed_hosts.out.union(hosts).issuperset(self._batch.hosts):
            return False
        is_cycle = error.diagnostics[0].code == "include-cycle"  # a retry that never succeeds, for example
        return is_cycle or self._batch.renderer.reads_data((*task.args.values(), task.loop, task.apply), hosts[0], task)

    def _blocks(self, task: Task, group: _Group) -> list[Block]:
        call = group.call
        handler = self._batch.iterator.state(group.hosts[0]).in_handlers
        params = call.item_vars
        if task.kind is TaskKind.INCLUDE_ROLE:
            return self._role_blocks(task, group, params, handler=handler)
        loader = self._batch.context.loader
        name = str(call.args.get("file") or call.args.get("_raw_params") or "")
        group.path = loader.find_tasks(name, task, handler=handler) or ""
        if not group.path:
            searched = ", ".join(loader.searched_tasks(name, task, handler=handler))
            message = f"task file '{name}' not found; searched: {searched}"
            raise MissingIncludeError.of("missing-file", message, include_origin(task))
        try:
            return loader.load_tasks(name, task, handler=handler, params=params, apply=call.apply, key=group.key)
        except PlaybookError as error:
            if all(diagnostic.code in _OF_HOSTS or diagnostic.code == "not-a-list" for diagnostic in error.diagnostics):
                raise MissingIncludeError(error.diagnostics) from error
            raise

    def _role_blocks(self, task: Task, group: _Group, params: Mapping[str, Any], *, handler: bool) -> list[Block]:
        args = group.call.args
        name = str(args.get("name") or args.get("role") or args.get("_raw_params") or "")
        options = {key: args[key] for key in _ROLE_OPTIONS if key in args}
        try:
            role, blocks = self._batch.context.loader.load_role(
                name, task, handler=handler, params=params, apply=group.call.apply, key=group.key, **options
            )
        except PlaybookError as error:
            rescuable = read_boolean(args.get("rescuable")) is not False
            if rescuable and error.diagnostics[0].code in _OF_HOSTS:  # ansible-core stops at the first
                raise MissingIncludeError(error.diagnostics) from error
            raise
        paths = dict.fromkeys(block.role.path for block in blocks if block.role)
        for warning in (*unused_plugins(paths), *late_plugins(paths)):
            self._batch.context.reporter.warn(warning)
        for folder in filter(outside.is_dir, (f"{path}/vars_plugins" for path in paths)):
            self._batch.context.add_vars_plugins(folder)
        roles = self._batch.play.roles
        if role.public or all(other.public or other.name != role.name for other in roles):
            roles.append(role)  # all later tasks of the play see its name, and its variables if it is public
        else:
            self._take_handlers(role)
        group.path = name
        return blocks

    def _take_handlers(self, role: Role) -> None:
        for block in role_handlers(role):
            self._batch.define([block])
            self._batch.handlers.add(block)

    def _report(self, task: Task, group: _Group) -> None:
        context = self._batch.context
        private = self._batch.hides(task, group.hosts[0])
        context.reporter.included(group.path, group.hosts, CENSORED_ITEM if private else group.label, task.id)
        for host in group.hosts:
            context.stats.ok(host)


def include_origin(task: Task) -> Origin:
    """Return the origin of the include's target name."""
    for key in ("file", "name", "_raw_params"):
        origin = origin_of(task.args.get(key)) or task.arg_origins.get(key)
        if origin is not None:
            return origin
    return task.origin

"""Expand `include_tasks` and `include_role` in the controller.

A worker evaluates the include's conditions, loop and arguments, and returns one `IncludeCall` per loop item. Each
distinct call is loaded here once, and its tasks are queued for the hosts that made the call.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Hashable, Mapping, Sequence
from contextlib import suppress
from dataclasses import field
from typing import Any

from pyplay.base.dataclass import dataclass, replace
from pyplay.base.diagnostics.errors import AuthorError, PlaybookError
from pyplay.base.diagnostics.model import Diagnostic, Origin
from pyplay.base.source import inputs
from pyplay.base.source.booleans import read_boolean
from pyplay.base.source.shapes import Variables
from pyplay.base.source.text import origin_of
from pyplay.language.playbook.addresses import loop_key
from pyplay.language.playbook.builtin import ROLE_LOAD_OPTIONS
from pyplay.language.playbook.compile import role_handlers
from pyplay.language.playbook.model import Block, Role, Task, TaskKind
from pyplay.language.playbook.unused_plugins import late_plugins, unused_plugins
from pyplay.language.playbook.walk import tasks_of
from pyplay.language.templating.atoms import Placeholder
from pyplay.scheduler.hidden_values import marked_as_secret
from pyplay.scheduler.render import item_of
from pyplay.scheduler.selection import select
from pyplay.tasks.contract.events import CENSORED_ITEM
lazy from pyplay.scheduler.batch import Batch
lazy from pyplay.scheduler.results import Results
lazy from pyplay.tasks.contract.messages import IncludeCall

_PER_HOST_ERRORS = frozenset(("missing-file", "missing-role", "missing-role-file", "two-loops"))
"""Include errors that fail only the requesting hosts, not the run. Source: observed with ansible-core."""

MAX_ITEMS, MAX_INCLUDES = 5_000, 100_000
"""Limits on the includes of one host, which exist because the other hosts have to wait for them.

`MAX_ITEMS` applies to one loop over results or facts, and `MAX_INCLUDES` to a whole play.
"""


class MissingIncludeError(PlaybookError):
    """An include's target is missing or is not a task list; the requesting hosts fail."""


@dataclass(slots=True)
class _IncludeGroup:
    """The hosts that made the same include call, and the block that it loaded."""

    call: IncludeCall
    label: Any  # what is shown of the loop item; None under no_log
    key: str  # identifies the loop item in the addresses of the included tasks
    positional_key: str = ""  # the same, but with a number if the item is hidden
    is_hidden: bool = False  # whether the item of a block must not be shown
    hosts: list[str] = field(default_factory=list[str])
    block: Block | None = None
    path: str = ""


class _Keys:
    """Makes the loop keys of one task unique. A repeated key gets a suffix, such as `#2`."""

    def __init__(self) -> None:
        self._counts: Counter[tuple[str, bool]] = Counter()

    def unique(self, key: str, *, positional: bool = False) -> str:
        """Return `key` with its suffix. Those for `positional_key` are counted separately."""
        self._counts[key, positional] += 1
        count = self._counts[key, positional]
        return key if count == 1 else f"{key}#{count}"


class Includes:
    """Expands the includes of one batch. `on_load` is called with the loaded blocks before they run."""

    def __init__(
        self, batch: Batch, results: Results, on_load: Callable[[Task, Sequence[Block], Sequence[str]], None]
    ) -> None:
        self._batch, self._results = batch, results
        self._loaded_groups: dict[tuple[int, Hashable], _IncludeGroup] = {}
        self._on_load = on_load
        self._counts: Counter[str] = Counter()

    def expand(self, task: Task, calls: Mapping[str, Sequence[IncludeCall]], *, keep: bool = False) -> None:
        """Load the files or roles that `calls` name, and queue their tasks for the calling hosts.

        They are ordered by host and then by loop item, as in ansible-core, but a block keeps each host's own order.
        A missing file fails the hosts that requested it. An invalid file raises PlaybookError. If `keep` is set, the
        loaded blocks are cached for hosts that reach the task later.
        """
        admitted = {host: made for host, made in calls.items() if self._admit(task, host, len(made))}
        if task.repeat is not None and self._batch.context.loader.pauses(task):
            admitted = {host: [*made[:1], *map(_after_pause, made[1:])] for host, made in admitted.items()}
        groups, by_host = self._group_calls(task, admitted)
        self._load(task, groups)
        if keep:
            self._loaded_groups.update(
                {(task.id, key): group for key, group in groups.items() if group.block is not None}
            )
        routes: dict[str, list[int]] = {}
        combined = Block()
        for group in groups.values() if task.repeat is None else _in_own_orders(by_host):
            if group.block is None:
                continue
            self._report(task, group)
            combined.tasks.append(group.block)
            for host in group.hosts:
                routes.setdefault(host, []).append(len(combined.tasks) - 1)
        live_routes = {host: tuple(route) for host, route in routes.items() if host in self._batch.live}
        self._batch.iterator.insert(combined, live_routes)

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
        self._results.fail(task, host, error, count_as_failed=True)
        self._batch.unlist(host)
        return False

    def _group_calls(
        self, task: Task, calls: Mapping[str, Sequence[IncludeCall]]
    ) -> tuple[dict[Hashable, _IncludeGroup], dict[str, list[_IncludeGroup]]]:
        """Group equal calls of different hosts, so that each is loaded only once. Also return each host's groups."""
        by_host: dict[str, list[_IncludeGroup]] = {host: [] for host in calls}
        groups: dict[Hashable, _IncludeGroup] = {}
        keys = _Keys()
        for host, host_calls in calls.items():
            repeats: dict[Hashable, int] = {}  # how often the host made each call: a loop may repeat an item
            numbers = iter(self._results.item_numbers(host) if task.repeat is not None else ())
            for count, call in enumerate(host_calls, 1):
                number = next(numbers, count)
                label = self._batch.renderer.label(task, host, call.item_vars)
                call_key = hashable_key((call.args, call.item_vars, call.apply, label))
                key = call_key, repeats.get(call_key, 0)
                repeats[call_key] = key[1] + 1
                group = groups.get(key)
                if group is None:
                    group = groups[key] = self._new_group(task, host, call, label, keys)
                    if call.item_vars and group.label is None and group.is_hidden:
                        group.label = f"#{number}"
                    loaded = self._loaded_groups.get((task.id, key))
                    if loaded is not None:
                        group.block, group.path = loaded.block, loaded.path
                group.hosts.append(host)
                by_host[host].append(group)
        return groups, by_host

    def _new_group(self, task: Task, host: str, call: IncludeCall, label: Any, keys: _Keys) -> _IncludeGroup:
        """Return a new group for `call`. `host` is the first host that made the call."""
        is_hidden = self._batch.is_no_log(task, host) or self._batch.secrecy.hides_items(task)
        shown = None if is_hidden else label
        if not call.item_vars:
            return _IncludeGroup(call, shown, "")
        directory = task.role.path if task.role else self._batch.play.basedir
        key = loop_key(item_of(call.item_vars) if label is None else label, directory)
        if shown is None:
            key = self._batch.context.observer.hidden_key(key)
        positional_key = keys.unique(loop_key(shown, directory), positional=True)
        return _IncludeGroup(call, shown, keys.unique(key), positional_key, is_hidden or task.may_hide)

    def _load(self, task: Task, groups: Mapping[Hashable, _IncludeGroup]) -> None:
        missing: dict[str, list[Diagnostic]] = {}
        for group in groups.values():
            if group.block is not None:
                continue
            role_count = len(self._batch.play.roles)
            try:
                blocks = self._load_blocks(task, group)
            except AuthorError as error:
                if not self._fails_only_hosts(error, task, group.hosts):
                    raise
                for host in group.hosts:
                    missing.setdefault(host, []).extend(error.diagnostics)
                continue
            _set_positional_addresses(task, group, blocks)
            for role in self._batch.play.roles[role_count:]:  # included roles, and roles imported by included tasks
                self._add_role_handlers(role)
            in_handlers = self._batch.iterator.state(group.hosts[0]).in_handlers
            if not in_handlers:
                self._on_load(task, blocks, group.hosts)
            chosen = blocks if in_handlers else select(blocks, self._batch.is_selected)
            # Workers receive a role only as an attribute of its tasks. If tags have removed all of them, the task that
            # marks the end of the role still has to be sent.
            self._batch.define([*chosen, *(block for block in blocks if block.ends_role and not in_handlers)], task)
            group.block = Block(tasks=list(chosen))
        for host, diagnostics in missing.items():  # the task fails once, however many loop items are missing
            self._results.fail(task, host, MissingIncludeError(list(dict.fromkeys(diagnostics))), count_as_failed=True)
            self._batch.unlist(host)

    def _fails_only_hosts(self, error: AuthorError, task: Task, hosts: Sequence[str]) -> bool:
        """Whether `error` fails only `hosts` instead of the whole run.

        That is the case if the error may have been caused by these hosts' data, which must not stop the other hosts.
        """
        if isinstance(error, MissingIncludeError):
            return True
        is_cycle = error.diagnostics[0].code == "include-cycle"  # a retry that never succeeds, for example
        return self._batch.has_others(hosts) and (is_cycle or self._batch.was_led_by_data(task, hosts[0]))

    def _load_blocks(self, task: Task, group: _IncludeGroup) -> list[Block]:
        call = group.call
        handler = self._batch.iterator.state(group.hosts[0]).in_handlers
        params = call.item_vars
        if task.kind is TaskKind.INCLUDE_ROLE:
            return self._load_role_blocks(task, group, params, handler=handler)
        loader = self._batch.context.loader
        if task.repeat is not None:
            group.path, item = task.origin.shown, self._item_text(task, group)
            if self._batch.secrecy.has_secret_items(task):
                params = marked_as_secret(params)
            block = loader.load_block(
                task, call.args, handler=handler, params=params, key=group.key, item=item, is_hidden=group.is_hidden
            )
            return [block]
        name = str(call.args.get("file") or call.args.get("_raw_params") or "")
        group.path = loader.find_tasks(name, task, handler=handler) or ""
        if not group.path:
            searched = ", ".join(loader.searched_tasks(name, task, handler=handler))
            message = f"task file '{name}' not found; searched: {searched}"
            raise MissingIncludeError.of("missing-file", message, include_origin(task))
        try:
            return loader.load_tasks(name, task, handler=handler, params=params, apply=call.apply, key=group.key)
        except PlaybookError as error:
            if all(
                diagnostic.code in _PER_HOST_ERRORS or diagnostic.code == "not-a-list"
                for diagnostic in error.diagnostics
            ):
                raise MissingIncludeError(error.diagnostics) from error
            raise

    def _item_text(self, task: Task, group: _IncludeGroup) -> str:
        """Return what the banners of a block's tasks say of their item."""
        if not self._batch.is_no_log(task, group.hosts[0]):
            with suppress(AuthorError):  # a plan may not know the item
                return f"item={group.label}"
        return f"item={CENSORED_ITEM}"

    def _load_role_blocks(self, task: Task, group: _IncludeGroup, params: Variables, *, handler: bool) -> list[Block]:
        args = group.call.args
        name = str(args.get("name") or args.get("role") or args.get("_raw_params") or "")
        options = {key: args[key] for key in ROLE_LOAD_OPTIONS if key in args}
        try:
            role, blocks = self._batch.context.loader.load_role(
                name, task, handler=handler, params=params, apply=group.call.apply, key=group.key, **options
            )
        except PlaybookError as error:
            rescuable = read_boolean(args.get("rescuable")) is not False
            if rescuable and error.diagnostics[0].code in _PER_HOST_ERRORS:  # ansible-core stops at the first error
                raise MissingIncludeError(error.diagnostics) from error
            raise
        paths = dict.fromkeys(block.role.path for block in blocks if block.role)
        for warning in (*unused_plugins(paths), *late_plugins(paths)):
            self._batch.context.reporter.warn(warning)
        for folder in filter(inputs.is_dir, (f"{path}/vars_plugins" for path in paths)):
            self._batch.context.add_vars_plugins(folder)
        roles = self._batch.play.roles
        if role.public or all(other.public or other.name != role.name for other in roles):
            # Later tasks of the play see the role's name. If the role is public, they also see its variables.
            roles.append(role)
        else:
            self._add_role_handlers(role)
        group.path = name
        return blocks

    def _add_role_handlers(self, role: Role) -> None:
        if blocks := role_handlers(role):
            self._batch.define(blocks)
            self._results.add_handlers(blocks)

    def _report(self, task: Task, group: _IncludeGroup) -> None:
        context = self._batch.context
        hosts = [host for host in group.hosts if not context.observer.skips(task, host)]
        if not hosts:
            return
        private = self._batch.is_no_log(task, group.hosts[0])
        context.reporter.included(group.path, hosts, CENSORED_ITEM if private else group.label, task.id)
        for host in hosts:
            context.stats.ok(host)


def _in_own_orders(by_host: Mapping[str, Sequence[_IncludeGroup]]) -> list[_IncludeGroup]:
    """Return groups in an order that agrees with that of each host. Where hosts disagree, a group is split."""
    backwards: list[_IncludeGroup] = []
    for host, groups in by_host.items():
        place = 0
        for group in reversed(groups):
            shared = (number for number in range(place, len(backwards)) if backwards[number].call is group.call)
            if host == group.hosts[0] or (found := next(shared, None)) is None:
                backwards.insert(found := place, replace(group, hosts=[]))
            backwards[found].hosts.append(host)
            place = found + 1
    return backwards[::-1]


def _after_pause(call: IncludeCall) -> IncludeCall:
    return replace(call, args={**call.args, "waits": True})


def include_origin(task: Task) -> Origin:
    """Return where the include's file or role name is written in the playbook."""
    for key in ("file", "name", "_raw_params"):
        origin = origin_of(task.args.get(key)) or task.arg_origins.get(key)
        if origin is not None:
            return origin
    return task.origin


def hashable_key(value: Any) -> Hashable:
    """Return a hashable key for `value`. Equal values get equal keys, even if they contain lists or dicts."""
    if isinstance(value, dict):
        pairs = dict[Any, Any](value)  # pyright: ignore[reportUnknownArgumentType]  # keys and values are of any type
        return "dict", tuple((key, hashable_key(part)) for key, part in pairs.items())
    if isinstance(value, (list, tuple)):
        parts = list[Any](value)  # pyright: ignore[reportUnknownArgumentType]  # items are of any type
        return "list", tuple(hashable_key(part) for part in parts)
    if isinstance(value, Placeholder):
        return "stand-in", id(value)
    # Convert integers to text, because only the hash of text is randomized. Otherwise, a hostile host could send many
    # integers whose hashes collide.
    if isinstance(value, int):
        return type(value).__name__, hex(value)
    try:
        hash(value)
    except TypeError:
        return repr(value)
    return type(value).__name__, value


def _set_positional_addresses(include: Task, group: _IncludeGroup, blocks: Sequence[Block]) -> None:
    """Set `Task.positional_address` in the `blocks` that `include` has loaded for `group`."""
    prefix = include.address + group.key
    positional_prefix = (include.positional_address or include.address) + group.positional_key
    if positional_prefix != prefix:
        for task in tasks_of(blocks):
            task.positional_address = positional_prefix + task.address.removeprefix(prefix)

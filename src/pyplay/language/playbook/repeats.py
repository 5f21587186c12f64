"""Blocks that loop or retry. They run as includes, whose "file" is the block itself.

The parser turns such a block into one include, which has the block's `when`. Whatever follows includes, from the
strategies to plans and resume, therefore follows these blocks, too.

    with a loop     for each item:  [PAUSE]  the block without its loop  [BREAK]
    with retries    block: attempt 1, with the block's own `rescue` and `always`
    attempt N       block: the tasks, [UNTIL]    rescue, unless N is the last: RETRY, which includes attempt N + 1

The capitals are tasks that are not written anywhere (see `Repeat`). All attempts have the same addresses.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import Any, NamedTuple, Protocol

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.model import Origin
from pyplay.base.source.prefixes import BUILTIN_PREFIX
from pyplay.base.source.shapes import Variables
from pyplay.base.source.text import SourceMap, Trusted
from pyplay.language.playbook import keywords
from pyplay.language.playbook.addresses import AddressScope
from pyplay.language.playbook.arguments import RAW
from pyplay.language.playbook.model import Attempt, Block, LoopControl, Repeat, Task, TaskKind
from pyplay.language.playbook.objects import read_keywords
from pyplay.language.playbook.walk import AsWritten, tasks_of
from pyplay.language.playbook.workspace import Workspace
lazy from pyplay.language.playbook.context import Context
lazy from pyplay.language.playbook.misleading_blocks import warn_if_misleading

NAME = "block"
"""What stands for a file's name, in the include's arguments and in addresses."""

_RETRY_KEYS = ("retries", "until", "delay")
_CONTROL_FIELDS = (
    "role", "block_vars", "include_params", "search_dirs", "collections", "tags", "no_log", "any_errors_fatal", "outer",
    "passes", "attempt", "hidden_variables", "in_rescue",
)  # fmt: skip
"""What the tasks that repeat a block inherit. The other keywords are meant for the tasks in it."""


class Parser(Protocol):
    """What is needed of `TaskParser`."""

    workspace: Workspace
    contexts: dict[int, Context]

    def parse_list(
        self, raw: Any, context: Context, what: str = "tasks", origin: Origin | None = None
    ) -> list[Task | Block]:
        """Return the tasks and blocks in the list `raw`."""
        ...

    def parse_loop(self, raw: SourceMap, fields: dict[str, Any]) -> None:
        """Add the loop of `raw` to `fields`."""
        ...

    def check_parallel(self, task: Task, variables: Variables) -> None:
        """Record an error if `task` asks in vain to run its items at once."""
        ...


class _Source(NamedTuple):
    """A block as the include `task` loads it, and the context around the block."""

    task: Task
    raw: SourceMap
    context: Context
    control: LoopControl | None


def repeat_keys(raw: SourceMap) -> list[str]:
    """Return the keys that make the block `raw` loop or, if it has no loop, retry."""
    return keywords.loop_keys(raw) or [key for key in ("retries", "until") if raw.get(key) is not None]


class Repeats:
    """Parses and loads the blocks that loop or retry, for `parser`."""

    def __init__(self, parser: Parser) -> None:
        self._parser, self._workspace = parser, parser.workspace
        self._sources: dict[int, _Source] = {}  # by the id of an include

    def parse(self, raw: SourceMap, values: Mapping[str, Any], context: Context) -> Task:
        """Return the include that stands for the block `raw`, whose keywords are `values`."""
        keys = repeat_keys(raw)
        # A block with a loop and retries is two includes. With one origin, it would seem to include itself.
        loops, origin = keywords.is_loop(keys[0]), raw.key_origins.get(keys[0]) or Origin(context.file)
        self._workspace.own_keywords.append((f"{keys[0]} on a block", origin))
        own = ("loop_control",) if loops else _RETRY_KEYS
        fields = {name: values[name] for name in (*own, "name") if name in values}
        if loops:
            self._parser.parse_loop(raw, fields)
        inner = context.inherit(values, values.get("vars"))
        fields |= {name: inner.fields[name] for name in ("when", "depends_on", "ignore_errors") if name in inner.fields}
        if not loops and "until" not in values and inner.fields.get("ignore_errors") is True:
            self._workspace.warn(
                "no-effect", "'retries' has no effect on a block whose failures are ignored", origin,
                length=len(keys[0]), hint="add 'until', or replace 'ignore_errors' by a 'rescue'",
            )  # fmt: skip
        address = context.addresses.add(fields.get("name") or f"({NAME})")
        control = values.get("loop_control") if loops else None
        if control is not None:  # these are for the block's tasks, not for the time in which the items are listed
            fields["loop_control"] = replace(control, pause=0, break_when=())
        task = self._make(Repeat.BLOCK, TaskKind.INCLUDE_TASKS, raw, inner, address=address, origin=origin, **fields)
        self._parser.contexts[task.id] = context
        self._sources[task.id] = _Source(task, _without(raw, (*keys, *own, "when")), context, control)
        task.body = self._written(task, context)
        self._parser.check_parallel(task, values.get("vars") or {})
        written_tasks = [written for written, _ in AsWritten().walk([task.body])]
        warn_if_misleading(self._workspace, task, raw, values.get("when", ()), written_tasks)
        for written in written_tasks:
            if loops and written.no_log:
                task.no_log = True  # the items may hold what that task hides
            if loops and written.kind in (TaskKind.INCLUDE_TASKS, TaskKind.INCLUDE_ROLE):
                task.may_hide = True
            if written.listen:
                self._workspace.error(
                    "no-effect", "'listen' cannot work in a block that loops or retries", written.origin,
                    hint="give the block a name, and notify that",
                )  # fmt: skip
        return task

    def _written(self, task: Task, context: Context) -> Block:
        """Parse the block ahead, so that its errors are found before the run, and its tags and names are known."""
        scope = AddressScope(task.address).enter(NAME)
        block = Block(tasks=self._parser.parse_list([self._sources[task.id].raw], context.with_addresses(scope)))
        for inner in tasks_of([block]):
            self._workspace.tasks.pop(inner.id, None)  # it never runs
        return block

    def pauses(self, include: Task) -> bool:
        """Whether `include` loops over a block with a pause between its items."""
        source = self._sources.get(include.id)
        return source is not None and source.control is not None and bool(source.control.pause)

    def load(self, include: Task, context: Context, args: Mapping[str, Any], item: str) -> list[Task | Block]:
        """Return what `include` loads in `context`. A worker has rendered `args`; `item` names the loop item."""
        source = self._sources[include.id]
        if include.repeat is Repeat.RETRY:
            return [self._attempt(source, args)[0]]
        context = context.with_addresses(context.addresses.enter(NAME))
        if include.loop is not None:
            return self._item(source, _with_pass(context, item), waits=bool(args.get("waits")))
        # The include has judged the conditions. If an attempt made one false, the next would succeed by skipping.
        context = replace(context, fields={**context.fields, "when": ()}, role_conditions=0)
        attempt, inner = self._attempt(source._replace(context=context), args)
        rescue, always = (self._section(source.raw, key, inner) for key in ("rescue", "always"))
        return [Block(tasks=[attempt], rescue=rescue, always=always, name=include.name, role=context.role)]

    def _item(self, source: _Source, context: Context, *, waits: bool) -> list[Task | Block]:
        control, raw = source.control, source.raw
        items = self._parser.parse_list([raw], context)
        inner = self._inside(raw, context)
        if control is not None and waits:
            items.insert(0, self._make(Repeat.PAUSE, TaskKind.INCLUDE_TASKS, raw, inner, delay=control.pause))
        if control is not None and control.break_when:
            args = {RAW: "end_loop"}
            items.append(self._make(Repeat.BREAK, TaskKind.META, raw, inner, args=args, when=control.break_when))
        return items

    def _attempt(self, source: _Source, args: Mapping[str, Any]) -> tuple[Block, Context]:
        """Return the attempt that `args` ask for, and the context for the block's other sections."""
        number, last = args.get("attempt", 1), args.get("attempts", 1)
        block, raw, outer = source.task, source.raw, source.context.fields.get("attempt")
        scope = AddressScope(source.context.addresses.address)
        sections = self._inside(raw, source.context.with_addresses(scope))
        attempt = Attempt(scope.address, is_repeated=number > 1 or (outer is not None and outer.is_repeated))
        inner = _with_pass(sections, f"attempt {number} of {last}" if number > 1 else "", attempt=attempt)
        tasks = self._section(raw, "block", inner)
        if block.until:
            failure = f"until is false after attempt {number} of {last}"
            check = {"that": list(block.until), "fail_msg": failure, "quiet": True}
            ignores = inner.fields.get("ignore_errors") if number == last else None
            tasks.append(self._make(Repeat.UNTIL, TaskKind.TASK, raw, inner, args=check, ignore_errors=ignores))
        if number == last:
            return Block(tasks=tasks, role=inner.role), sections
        again = {RAW: NAME, "attempt": number + 1, "attempts": last}
        retry = self._make(Repeat.RETRY, TaskKind.INCLUDE_TASKS, raw, inner, args=again, delay=block.delay)
        self._parser.contexts[retry.id], self._sources[retry.id] = source.context, source
        return Block(tasks=tasks, rescue=[retry], role=inner.role, is_retried=True), sections

    def _inside(self, raw: SourceMap, context: Context) -> Context:
        values = read_keywords(self._workspace, raw, keywords.BLOCK, context)
        return context.inherit(values, values.get("vars"))

    def _section(self, raw: SourceMap, key: str, context: Context) -> list[Task | Block]:
        return self._parser.parse_list(raw.get(key), context, key, raw.key_origins.get(key))

    def _make(self, repeat: Repeat, kind: TaskKind, raw: SourceMap, context: Context, **fields: Any) -> Task:
        """Create one of the tasks that repeat the block `raw`."""
        action = "assert" if kind is TaskKind.TASK else str(kind)
        defaults: dict[str, Any] = {"args": {RAW: NAME}, "name": NAME, "origin": raw.origin or Origin(context.file)}
        if repeat is not Repeat.BLOCK:
            title = f"{raw.get('name') or NAME}: {repeat}"
            name = Trusted(title, raw.origin) if isinstance(raw.get("name"), Trusted) else title
            defaults |= {"name": name, "address": context.addresses.add(f"({repeat})")}
        inherited = {name: context.fields[name] for name in _CONTROL_FIELDS if name in context.fields}
        task = Task(
            id=self._workspace.new_id(), play_id=context.play.id, kind=kind, repeat=repeat, action=action,
            resolved_action=BUILTIN_PREFIX + action, **inherited | defaults | fields,
        )  # fmt: skip
        self._workspace.tasks[task.id] = task
        return task


def _without(raw: SourceMap, keys: Collection[str]) -> SourceMap:
    return SourceMap({key: value for key, value in raw.items() if key not in keys}, raw.origin, raw.key_origins)


def _with_pass(context: Context, label: str, **fields: Any) -> Context:
    """Return the context for tasks whose banners end with `label`, if there is one."""
    passes = (*context.fields.get("passes", ()), *filter(None, [label]))
    return replace(context, fields={**context.fields, "passes": passes, **fields})

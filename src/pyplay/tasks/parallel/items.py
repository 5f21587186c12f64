"""Run up to `Loop.parallel` items of a loop at once, and hand their outcomes back in the order of the items.

Each item is an asyncio task with a `LoopState` of its own. Its calls go to the host's Runner side by side, as those of
the graph strategy do. Once its arguments are rendered, it waits for earlier items, by the rules of that strategy. No
item ever waits for a later one, so they cannot deadlock.

Package managers, accounts and edits of one file take turns, in the order of the items. The graph has to guess paths
before the run. Here the arguments are rendered, so they are known.
"""

import asyncio
import posixpath
from collections import defaultdict
from collections.abc import AsyncGenerator, Awaitable, Callable, Container, Hashable, Iterable, Iterator, Mapping
from contextlib import suppress
from typing import Any, cast

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.base.source.booleans import read_boolean
from pyplay.base.source.shapes import ModuleOptions, is_list
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.footprints import database_of, footprint_of
from pyplay.language.playbook.model import Task
from pyplay.language.playbook.parallel import IN_TURN_HINT, own_request, reads_earlier_item, refusal, registered_names
from pyplay.language.playbook.uses import KeyTree, Use, uses_of
from pyplay.language.templating.marks import TASK_STATE
from pyplay.language.templating.scope import Scope
from pyplay.language.variables.read_watch import watched
from pyplay.tasks.actions.tables import OptionTables
from pyplay.tasks.contract.messages import Activity
from pyplay.tasks.contract.values import author_failure
from pyplay.tasks.deadline import uncounted
from pyplay.tasks.gate import Gate
from pyplay.tasks.loop_state import LoopState
lazy from pyplay.tasks.actions.base import ActionCall, Remote
lazy from pyplay.tasks.item_outcome import ItemOutcome
lazy from pyplay.tasks.loops import Loop
lazy from pyplay.tasks.remote import TaskRemote
lazy from pyplay.tasks.task_run import TaskRun

type Recall = Callable[[dict[str, Any]], Awaitable[ItemOutcome]]


_INTERPRETER = "discovered_interpreter_python"
_IN_TURN = Diagnostic(
    "items-in-turn",
    "network devices and hosts that are handed over to ansible-core run the items of a parallel loop in turn",
    severity=Severity.WARNING,
)


class _Item(Gate):
    """One item, and the gate of its calls.

    Attributes:
        is_placed: Set once `Turns` knows the item, or it has ended.
        has_ended: Set once it has its `outcome`. It has none if it was withdrawn, or the run was interrupted.
        is_taken: Set once the loop has taken its outcome, so that later items can read it.
        early_read: The task's own `register`, if the item has read it before it had a result.
    """

    def __init__(self, loop: ParallelLoop, position: int, variables: dict[str, Any]) -> None:
        self._loop, self.position, self.variables = loop, position, variables
        self.state = LoopState(dict(loop.first_overlay), lost=loop.run.loop_state.lost)
        self.outcome: ItemOutcome | None = None
        self.is_placed, self.has_ended, self.is_taken = asyncio.Event(), asyncio.Event(), asyncio.Event()
        self.early_read, self.has_sent, self._has_turn = "", False, False
        self._sees_all_variables = False

    def note_read(self, scope: Scope, name: str, _raw: Any) -> None:
        """Listen to the variables that the item's own state does not answer."""
        is_own_host = scope is self._loop.run.base.scope  # `hostvars` shows a loop's results only after its end
        if is_own_host and name in self._loop.registered and not (self.has_sent or self._sees_all_variables):
            self.early_read = name

    def early_read_error(self) -> AuthorError:
        """Return the error for `early_read`."""
        message = refusal(reads_earlier_item(self.early_read))
        return AuthorError.of("parallel-loop", message, self._loop.run.task.origin, help=IN_TURN_HINT)

    async def before_action(self, call: ActionCall, remote: Remote) -> None:
        """Wait for the item's turn."""
        remote = cast("TaskRemote", remote)
        is_handed_over = remote.request.core is not None  # which may turn out only at the login, after a first turn
        if not self.early_read and (is_handed_over or not self._has_turn):
            with uncounted():
                await self._loop.wait_for_turn(self, call, remote)
        self._has_turn = True
        if self.early_read:
            raise self.early_read_error()
        # Such an action is given the variables whether or not it reads them.
        self._sees_all_variables = is_handed_over or self._loop.run.context.names.action_plugin(call.task) is not None

    async def hold(self) -> None:
        """Send no call that a template file, for example, has made from a result that is not there yet."""
        if self.early_read:
            raise self.early_read_error()
        self.has_sent = True


class ParallelLoop:
    """The items of `loop`, for `run`.

    A resumed run passes `finished`, which gives the outcomes of the items that must not run again, by position. The
    items at the positions `in_doubt` may have run in part.
    """

    def __init__(
        self, run: TaskRun, loop: Loop, finished: Mapping[int, Recall] | None = None, in_doubt: Container[int] = ()
    ) -> None:
        self.run, self._loop, self._finished, self._in_doubt = run, loop, finished or {}, in_doubt
        self.registered, self.first_overlay = registered_names(run.task), dict(run.loop_state.overlay)
        self._turns = Turns(OptionTables(run.context.names).finishes)
        self._waiting = loop.variables()
        self._items: list[_Item] = []  # those that have started
        self._running: set[asyncio.Task[None]] = set()
        self._last_position = len(loop.items) - 1  # no item after it may begin its action
        self._placed_count = self._ended_count = 0
        self._interpreter: Any = None
        self._has_warned = False

    async def outcomes(self) -> AsyncGenerator[tuple[dict[str, Any], ItemOutcome]]:
        """Run the items, and yield the variables and the outcome of each."""
        has_halted = False
        self._start_more()
        try:
            for item in self._items:  # the list grows before an item is seen to end
                await item.has_ended.wait()
                if item.position in self._finished:  # only now, since it passes its result on to the later items
                    item.outcome = await self._finished[item.position](item.variables)
                if item.outcome is not None:
                    self._take(item, item.outcome)
                    yield item.variables, item.outcome
                    has_halted |= item.outcome.halts
                elif not has_halted:  # so it was cancelled, or has met a bug; the loop must not pass for complete
                    raise asyncio.CancelledError  # noqa: TRY301  # what has ended is reported in both cases
                item.is_taken.set()
        except asyncio.CancelledError:
            self._report_ended()
            raise
        finally:
            self._last_position = -1
            for running in self._running:
                running.cancel()
            errors = await asyncio.gather(*self._running, return_exceptions=True)
            if bug := next((error for error in errors if isinstance(error, Exception)), None):
                raise bug

    def _start_more(self) -> None:
        while len(self._items) - self._ended_count < self._loop.parallel and len(self._items) <= self._last_position:
            item = _Item(self, len(self._items), next(self._waiting))
            item.is_repeated = item.position in self._in_doubt
            self._items.append(item)
            self.run.progress.begin(item.variables, [])
            if item.position in self._finished:
                self._end(item)
            else:
                self._running.add(asyncio.create_task(self._run(item)))

    def _end(self, item: _Item) -> None:
        self._ended_count += 1
        item.is_placed.set()
        item.has_ended.set()

    async def _run(self, item: _Item) -> None:
        TASK_STATE.set({})  # a plugin's instance serves one thread at a time
        try:
            item.outcome = await self._outcome_of(item)
            self._running.discard(cast("asyncio.Task[None]", asyncio.current_task()))
        finally:
            if item.outcome is None or item.outcome.halts:
                self._last_position = min(self._last_position, item.position)
            self._end(item)
            self._start_more()
        context = self.run.context
        if context.options.reports_activity:
            context.emit(Activity(self.run.host, self.run.task.id, "items", self._ended_count, len(self._loop.items)))

    async def _outcome_of(self, item: _Item) -> ItemOutcome:
        run = self.run
        base = watched(run.base, item.note_read)
        if item.position:  # the first item reports the loop's own warnings
            base.notices = []
        outcome = await run.run_item(item.variables, item, base=base, loop_state=item.state)
        if not item.early_read:
            self._hold_interpreter(outcome)
            return outcome
        if own_request(run.task.loop_control, run.task.vars) is not None:
            outcome.result = author_failure(item.early_read_error())
            return outcome
        # The task has only inherited the variable, so the item runs as in a plain loop. Later ones wait for that.
        item.state = LoopState()
        await _all(earlier.is_taken for earlier in self._items[: item.position])
        self._withdraw_if_stopped(item)
        return await run.run_item(item.variables)

    async def wait_for_turn(self, item: _Item, call: ActionCall, remote: TaskRemote) -> None:
        """Wait until no earlier item is in the way of `item`. Raises CancelledError if it is not to run after all."""
        machine = await _machine_of(call, remote)
        while self._placed_count < item.position:
            next_item = self._items[self._placed_count]
            await next_item.is_placed.wait()
            self._placed_count = max(self._placed_count, next_item.position + 1)
        if machine is None:
            self._warn_once(remote)
            positions: Iterable[int] = range(item.position)
        else:
            positions = self._turns.add(item.position, machine, call.task, call.args)
        item.is_placed.set()
        await _all(self._items[position].has_ended for position in positions)
        self._withdraw_if_stopped(item)

    def _withdraw_if_stopped(self, item: _Item) -> None:
        """After an item has stopped the host, those that are running may end, but no other begins."""
        if item.position > self._last_position:
            raise asyncio.CancelledError

    def _warn_once(self, remote: TaskRemote) -> None:
        if not self._has_warned:
            self._has_warned = True
            remote.access.warn(_IN_TURN)

    def _hold_interpreter(self, outcome: ItemOutcome) -> None:
        """Take the discovered interpreter from the item whose call has ended first. `_take` gives it to the first."""
        facts: Any = outcome.result.get("ansible_facts")
        if isinstance(facts, dict) and _INTERPRETER in facts and traits_of(outcome.action).contacts_host:
            others = dict(cast("dict[str, Any]", facts))
            self._interpreter = others.pop(_INTERPRETER)
            outcome.result["ansible_facts"] = others
            if not others:
                del outcome.result["ansible_facts"]

    def _take(self, item: _Item, outcome: ItemOutcome) -> None:
        """Pass on what `item` has registered and set, as a plain loop does."""
        state = self.run.loop_state
        state.overlay.update(item.state.overlay)
        state.store.merge(item.state.store.layers)
        is_on_own_host = item.has_sent and outcome.delegate in (None, self.run.host)
        if self._interpreter is not None and is_on_own_host:
            outcome.result.setdefault("ansible_facts", {})[_INTERPRETER] = self._interpreter
            self._interpreter = None

    def _report_ended(self) -> None:
        """On an interrupt, report the items that have ended behind one that has not. `resume` must not repeat them."""
        for item in self._items:
            if item.outcome is not None and not item.is_taken.is_set():
                self.run.report_out_of_turn(item.position, item.variables, item.outcome, self._loop)


async def _all(events: Iterable[asyncio.Event]) -> None:
    for event in events:
        await event.wait()


async def _machine_of(call: ActionCall, remote: TaskRemote) -> Hashable | None:
    """Return what identifies the machine of an item, or None if it takes only one call at a time."""
    if remote.request.core is not None:
        return None
    if traits_of(call.task.resolved_action).contacts_host:
        with suppress(AuthorError):  # the action reports it
            destination = await remote.resolve()
            connection = destination.connection
            if destination.is_device:
                return None
            if connection.kind != "local":
                return connection.address, connection.port
    return "local"


class Turns:
    """What the items of one loop have touched so far. `finishes` is as in `database_of`."""

    def __init__(self, finishes: Callable[[Task], bool]) -> None:
        self._finishes = finishes
        self._trees: defaultdict[Hashable, KeyTree] = defaultdict(KeyTree)  # by machine
        self._positions: dict[Task, int] = {}

    def add(self, position: int, machine: Hashable, task: Task, args: ModuleOptions) -> set[int]:
        """Note an item that runs `task` with `args`, and return the positions of those that it must wait for.

        Items must be added in their order.
        """
        # The item is known to run, and as whom does not order it among the others.
        item = replace(task, args=_with_full_paths(task, args), when=(), ignore_errors=None, failed_when=())
        item.become_user = item.remote_user = item.check_mode = None
        self._positions[item] = position
        tree = self._trees[machine]
        earlier = {self._positions[other] for use in self._uses(item) for other, _ in tree.record(item, use)}
        return {each for each in earlier if each < position}

    def _uses(self, item: Task) -> Iterator[Use]:
        traits = traits_of(item.resolved_action)
        for use in uses_of(item, _Rendered()):
            # Commands that work in one directory, each with a `creates` of its own, are what `parallel` is for.
            if use.writes or not traits.runs_command:
                yield use
        if database := database_of(item, self._finishes):
            yield Use((database,), writes=True, origin=None)
        if traits.fence or traits.name == "wait_for_connection":  # they close the connection that the others use
            yield Use(("connection",), writes=True, origin=None)
        if traits.name == "fetch":
            yield Use(("controller", _fetched_to(item.args)), writes=True, origin=None)


class _Rendered:
    """The `OptionValues` of an item whose arguments are rendered already."""

    def texts(self, raw: Any, task: Task) -> list[str]:
        if is_list(raw):
            return [text for member in raw for text in self.texts(member, task)]
        return [] if raw is None else [str(raw)]

    def sources(self, name: str, task: Task, folder: str) -> list[str]:
        del name, task, folder
        return []  # they are on the controller


def _with_full_paths(task: Task, args: ModuleOptions) -> dict[str, Any]:
    """Return `args` with a root before each relative path that is written, such as `~/app`.

    Otherwise such a path could be any file, and no two items would run at once. Those of one loop start from the same
    place, so they can be compared with each other.
    """
    full = dict(args)
    for option in footprint_of(task).writes:
        if isinstance(path := args.get(option), str):
            full[option] = posixpath.join("/", str(args.get("chdir") or ""), path)
    return full


def _fetched_to(args: ModuleOptions) -> str:
    """Return a name for the file that `fetch` writes. Items that may write the same file get the same name."""
    dest = str(args.get("dest"))
    if read_boolean(args.get("flat")) and not dest.endswith("/"):
        return dest
    return posixpath.join(dest, posixpath.basename(str(args.get("src"))))

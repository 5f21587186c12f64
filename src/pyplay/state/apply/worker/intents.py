"""Write the *intents* of an item's module calls, which announce a change in the ledger before it is made.

If the controller crashes just after a host has created a user, no result tells the ledger of that user. The next run
finds the open intent, and asks the host what has happened. So an intent must be on disk before its call is sent.
If a resource matches an intent, the next run takes it to be made by pyplay. So a call that is never sent must have no
intent. The exception is an item with many calls, such as the copy of a tree, where one write announces several.

The intents for planned changes are taken from the plan. Any other call is first run in check mode, to learn what it
will change.

With look-ahead, a call is sent before the host's earlier tasks have ended, and may never run. That is
allowed only where the host will show afterwards whether it ran, as with a file that gets a known, new content.
"""

from collections.abc import Awaitable, Iterable
from functools import partial
from itertools import islice
from typing import cast

from pyplay.base.blocking import refuse_ahead
from pyplay.base.dataclass import replace
from pyplay.ledger.documents import update
from pyplay.ledger.errors import LedgerError
from pyplay.ledger.machine_records import recording_transaction
from pyplay.ledger.resources.model import Resource, text_digest
from pyplay.state.calls.examine import Finding, Terms, examine
from pyplay.state.plan.model.steps import Call, Step, Verdict
from pyplay.state.recording.worker.api import may_manage
from pyplay.tasks.context import TaskContext
from pyplay.tasks.lookahead.guard import is_ahead
from pyplay.tasks.parts import RemoteCall
from pyplay.tasks.task_run import NO_GATE
lazy from pyplay.state.recording.worker.api import ItemRecorder, LedgerView
lazy from pyplay.tasks.lookahead.pipelines import CallPosition

_CALLS_PER_WRITE = 32  # the files of a tree whose intents share one wait for the disk
_NO_CONTENT = text_digest("")


class ItemIntents:
    """Writes the intents of the item of `recorder`. Without a ledger, it does nothing."""

    def __init__(self, recorder: ItemRecorder) -> None:
        self._recorder = recorder
        self._item = recorder.item
        self._announced: dict[int, Awaitable[None]] = {}  # by the id of a planned call, the write of its intents

    async def announce_planned(self, call: RemoteCall, step: Step, planned: Call, later: Iterable[Call]) -> None:
        """Write the intents of `call`, if `planned`, its counterpart in `step`, changes something.

        `later` are the step's calls that have not been made yet.
        """
        ledger_view = self._recorder.ledger_view
        if step.verdict is not Verdict.CHANGE or ledger_view is None:
            return
        if not any(resource.changes for resource in planned.resources):
            return
        if "checksum" in call.args and any("content" in resource.unknown for resource in planned.resources):
            # The call sends a text that the plan did not know, such as a template with a command's output. The plan's
            # undo data are those of a placeholder, and would make the real file look edited.
            await self._announce_probed(call, ledger_view)
            return
        host = str.__str__(self._item.host)  # a plain `str`, even from a subclass
        key = self._recorder.claimant.key()  # identifies the loop item

        def announce(*calls: Call) -> Awaitable[None]:
            # Tie the intents to the machine that answered the plan, since a host's name may later lead to another.
            binding = ledger_view.planned_binding(step.scope or host)
            bound = tuple(replace(each, binding=binding) for each in calls)
            return _announce(
                ledger_view, self._recorder, replace(step, address=self._item.task.address, key=key, calls=bound)
            )

        # `is_ahead`: look-ahead has started this item before the host's earlier tasks have ended.
        if is_ahead() and _only_writes_content(planned):
            # Leave the write to look-ahead, which does it before it sends the call.
            cast("CallPosition", self._item.gate).preparation = partial(announce, planned)
            return
        # Any other item that is ahead stops here, and restarts later. Otherwise nobody could tell after a crash
        # whether the host had got as far as this call.
        refuse_ahead()
        await call.remote.start_runner()  # connect first, so that a failed login leaves no intent
        # One write also covers the item's next planned calls, which then only wait for it.
        if id(planned) not in self._announced:
            following = (each for each in later if id(each) not in self._announced)
            calls = [planned, *islice(following, _CALLS_PER_WRITE - 1)]
            write = announce(*calls)
            self._announced.update({id(covered): write for covered in calls})
        await self._announced[id(planned)]

    async def announce_unplanned(self, call: RemoteCall) -> None:
        """Write the intents of a call that has no counterpart in the plan."""
        recorder = self._recorder
        ledger_view = recorder.ledger_view
        if ledger_view is None or recorder.is_check_mode or call.options.get("check_mode"):
            return
        if may_manage(self._item.task.resolved_action):  # a command, for example, has no resources to announce
            await self._announce_probed(call, ledger_view)

    async def _announce_probed(self, call: RemoteCall, ledger_view: LedgerView) -> None:
        """Find out in check mode what `call` will change, and write the intents."""
        recorder = self._recorder
        if probe := await _probe(self._item.context, call):
            recorder.note_machine(probe, call.remote.destination.connection)
            await _announce(ledger_view, recorder, recorder.predicted_step(call, probe))


def _only_writes_content(planned: Call) -> bool:
    """Whether the call only gives files a known, new content, so that after a crash the files show if it was made.

    A call with `validate` does not count. Its validator may take long, and the calls that wait behind it would have
    intents all that time, although they have not begun.
    """
    if planned.args.get("validate"):
        return False
    return all(_gets_new_content(resource) for resource in planned.resources if resource.changes)


def _gets_new_content(resource: Resource) -> bool:
    """Whether `resource` is a file whose planned content is known, not empty, and not what it has now."""
    if resource.id.kind != "path":
        return False
    old_digest = (resource.before or {}).get("content")
    new_digest = (resource.after or {}).get("content")
    return new_digest not in (None, _NO_CONTENT, old_digest)


async def _probe(context: TaskContext, call: RemoteCall) -> Finding | None:
    """Run a call in check mode, and return its result and resources. Return None if it would change nothing.

    Raises NotAhead if look-ahead is evaluating the task early. The errors of `Remote.module` propagate.
    """
    if not call.remote.declares_resources(call.name):
        return None
    # Look-ahead starts a task before the previous one has ended, but the probe must see what that one has done.
    refuse_ahead()
    # Bypass the task's gate, through which look-ahead sees its calls. It would mistake the probe for the real call,
    # and would send later tasks before the real call.
    remote = context.remote(replace(call.remote.request, gate=NO_GATE, check_mode=True, diff=False, background=None))
    finding = await examine(remote, call.name, call.args, Terms(identify=True), blobs=call.options.get("blobs"))
    return finding if any(resource.changes for resource in finding.resources) else None


def _announce(ledger_view: LedgerView, recorder: ItemRecorder, step: Step) -> Awaitable[None]:
    """Write the intents of `step`, a task's predicted changes. The returned awaitable ends when they are on disk.

    This first records the step's machine, if that is new. A machine that may not be the recorded one gets no intents.
    Raises LedgerError.
    """
    host = str.__str__(recorder.item.host)
    step = replace(step, ending=replace(step.ending, tainted=recorder.has_tainting_action))
    ledger = ledger_view.ledger
    machine = step.scope or host

    def note_error(error: BaseException | None) -> None:
        if isinstance(error, LedgerError):
            ledger_view.note_error(host, step.address, error)

    try:
        # The controller records a machine when it gets the task's result. After a crash it never would, so do that now.
        for identity in ledger_view.machines.unreported.get(machine, ()):
            update(ledger, partial(recording_transaction, ledger, {machine: identity}, replaces=False))
    except LedgerError as error:
        note_error(error)
        raise
    reports = ledger_view.reports_of(host, step)
    ledger_view.note_intents(host, step.address, reports)
    written = ledger_view.intent_writer.add(reports)
    written.add_done_callback(lambda _: written.cancelled() or note_error(written.exception()))
    return written

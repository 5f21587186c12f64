"""Make sure that `synchronize` sends and deletes only what its plan has listed.

rsync reads its source from disk, and works out its deletions again. So the plan's dry run is repeated before a host's
first task, and again right before the real call. A difference stops the host if no task of the apply can have caused
it. Any other is named in the summary (see `controller.unshown_changes`).
"""

from collections.abc import Collection, Mapping, Sequence

from pyplay.ledger.resources.model import ResourceId
from pyplay.state.apply.worker.task_checks import call_of
from pyplay.state.calls.transfers import dry_run
from pyplay.state.plan.model.steps import Step, Transfer
from pyplay.state.plan.render.document import HIDDEN
lazy from pyplay.tasks.context import TaskContext
lazy from pyplay.tasks.remote import TaskRemote

# `preflight` lists these among the resources that a comparison excludes on a machine.
ALL_TRANSFERS = ResourceId("transfer", "all")
BUILT_TRANSFERS = ResourceId("transfer", "built")  # those whose source a task may write
_MAX_SHOWN = 10  # names in one line


def unlisted_deletions(now: Transfer, planned: Transfer | None) -> list[str]:
    """Return the names that only `now` deletes."""
    return sorted(set(now.deleted).difference(planned.deleted if planned else ()))


def unlisted_files(now: Transfer, planned: Transfer | None) -> list[str]:
    """Return the files that only `now` sends."""
    return sorted(filter(_is_compared, set(now.sent).difference(planned.sent if planned else ())))


def _is_compared(name: str) -> bool:
    """Whether `name` counts. A directory's time changes with its files, and the apply itself writes to `.pyplay`."""
    return not name.endswith("/") and ".pyplay" not in name.split("/")


def transfer_differences(step: Step, now: Transfer, *, is_exact: bool) -> list[str]:
    """Return lines that say how `now` differs from `step`.

    If an earlier task may write the source or the destination, the differences that follow from that are allowed.
    `is_exact` allows fewer: only other files that are sent because an earlier task may write the source.
    """
    planned = step.transfer
    if planned is None or not planned.is_source_final:
        return _lines(step, {"also delete": unlisted_deletions(now, planned)}) if is_exact else []
    edited = [name for name in filter(_is_compared, now.sent) if planned.sent.get(name) not in (None, now.sent[name])]
    findings = {"send files modified since the plan": edited}
    if is_exact or planned.is_dest_final:
        findings["also delete"] = unlisted_deletions(now, planned)
        findings["also send"] = unlisted_files(now, planned)
    return _lines(step, findings)


def _lines(step: Step, findings: Mapping[str, Sequence[str]]) -> list[str]:
    return [
        f"'{step.name}' would {what}: {HIDDEN if step.private else _listed(names)}"
        for what, names in findings.items()
        if names
    ]


def _listed(names: Sequence[str]) -> str:
    more = len(names) - _MAX_SHOWN
    return ", ".join(names[:_MAX_SHOWN]) + (f" and {more:,} more" if more > 0 else "")


def is_repeatable_push(step: Step, left_out: Collection[ResourceId]) -> bool:
    """Whether `step` pushes from the controller, and its dry run can be repeated before its task is reached."""
    if step.transfer is None or not step.transfer.source or step.calls or ALL_TRANSFERS in left_out:
        return False
    return step.transfer.is_source_final or BUILT_TRANSFERS not in left_out


async def changed_push(step: Step, context: TaskContext, remote: TaskRemote) -> list[str]:
    """Repeat the dry run of `step` on a host that the apply has not changed, and return how it differs."""
    if step.transfer is None:
        return []
    args = {**(step.arguments or {}), "src": step.transfer.source, "dest": step.transfer.dest}
    _, now = await dry_run(step.action, call_of(step, args, context, remote))
    if step.transfer.is_source_final:
        return transfer_differences(step, now, is_exact=True)
    return _lines(step, {"also delete": unlisted_deletions(now, step.transfer)})

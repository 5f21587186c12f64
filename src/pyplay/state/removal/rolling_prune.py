"""Decide when a prune makes the removals of a rolling play, so that a host is restarted only while it is drained.

Where that is safe, a host's orphans go in its own batch, just before the play runs its handlers (see
`apply.controller.removals`). The others go after all plays, and their handlers stay pending until the next
apply.
"""

from collections.abc import Callable, Collection, Iterator, Sequence

from pyplay.base.dataclass import replace
from pyplay.language.playbook.addresses import Address
from pyplay.state.plan.model.removals import Removal, by_machine
from pyplay.state.plan.model.steps import CONTROLLER, Plan, Step, Verdict
from pyplay.state.removal.common.order import RemovalOrder
from pyplay.state.removal.common.readers import ChangedPaths, is_repeatable, only_looks
from pyplay.state.removal.execute.handler_variables import registered_variables
from pyplay.state.removal.execute.notified_handlers import read_by_handlers
lazy from pyplay.state.removal.execute.remover import Remover
lazy from pyplay.state.removal.orphans.trace import Trace

IN_USE_UNTIL_RESTART = ("user", "group", "mount")
_MAY_RESTART = ("package", "service")


def with_rolling_plays(remover: Remover, plan: Plan, trace: Trace, removals: Sequence[Removal]) -> list[Removal]:
    """Return the probed `removals` of a prune, with their `rolling_play` or their `pending` handlers."""
    if not trace.rolling_plays:
        return list(removals)
    # These files must stay until their handlers have run, so they cannot go in the batch.
    late = read_by_handlers(removals)
    safe_plays = {host: _safe_play(plan, trace, host) for host in {removal.claim.host for removal in removals}}

    readers = list(ChangedPaths(removals).readers_in(plan))

    def readers_of(removal: Removal) -> list[tuple[str, Step]]:
        paths = ChangedPaths([removal])
        return [(host, step) for host, step in readers if paths.are_read_by(host, step) and is_repeatable(step)]

    def may_go_in_batch(removal: Removal) -> bool:
        host, play = removal.claim.host, safe_plays[removal.claim.host]
        is_own = removal.key.scope in (host, CONTROLLER) and all(claim.host == host for claim in removal.claims)
        handler_plays = {handler_play for _, handler_play, _ in removal.notifications.handlers}
        is_of_play = handler_plays == {play} if handler_plays else Address(removal.claim.address).is_inside(play)
        # Only the tasks of this play can be repeated in its batch.
        writers = ((own, step) for own, step in readers_of(removal) if not only_looks(step))
        is_of_play &= all(own == host and Address(step.address).is_inside(play) for own, step in writers)
        must_wait = removal.key in late or removal.probe.may_lock_out or removal.key.kind in IN_USE_UNTIL_RESTART
        return bool(play) and is_own and is_of_play and not (must_wait or remover.rules.is_replicated(removal))

    candidates = reversible(removals, may_go_in_batch)
    # The batch matters only for a host on which the removals may restart something, if only through a task
    # that reads a removed path, or the result of its task.
    restarting = {
        each.claim.host for each in candidates if each.notifications.handlers or each.key.kind in _MAY_RESTART
    }
    with_paths = [each for each in candidates if ChangedPaths([each])]
    restarting.update(each.claim.host for each in with_paths if readers_of(each))
    claims = [claim for each in with_paths for claim in each.claims]
    restarting.update(host for host, _ in registered_variables(remover.project, claims))
    in_batch = {each.key for each in candidates if each.claim.host in restarting}
    return [
        replace(removal, rolling_play=safe_plays[removal.claim.host])
        if removal.key in in_batch
        else with_pending(removal, trace.rolling_plays)
        for removal in removals
    ]


def with_pending(removal: Removal, rolling_plays: Collection[str]) -> Removal:
    """Return `removal`, whose handlers stay pending if they are in one of `rolling_plays`."""
    pending = tuple(dict.fromkeys(name for _, play, name in removal.notifications.handlers if play in rolling_plays))
    return removal.with_notifications(pending=pending)


def _safe_play(plan: Plan, trace: Trace, host: str) -> str:
    """Return the last rolling play of `host`, if its orphans can go before the `post_tasks`. Otherwise return ""."""
    plays = plan.hosts[host].plays if host in plan.hosts else ()
    play = next((play for play in reversed(plays) if play in trace.rolling_plays), "")
    # If the play flushes its handlers among its `tasks`, the host may be back in service before the prune.
    if not play or (host, play) in trace.flushed_early:
        return ""
    later = tuple(Address(address).prefix for address in plays[plays.index(play) + 1 :])
    for step in plan.hosts[host].steps:
        is_idle = step.verdict is Verdict.NONE and not step.may_write
        if step.address.startswith(later) and not (is_idle or step.action.endswith(".gather_facts")):
            return ""  # it may still need an orphan, or create what takes its place
    return play


def reversible(removals: Sequence[Removal], is_allowed: Callable[[Removal], bool] = lambda _: True) -> list[Removal]:
    """Return the allowed `removals` that change a host, and that an undo could revert completely.

    A directory is omitted if a file in it is omitted, since it cannot go first.
    """
    keys = {removal.key for removal in _unblocked(removals, is_allowed)}
    return [removal for removal in removals if removal.key in keys]


def _unblocked(removals: Sequence[Removal], is_allowed: Callable[[Removal], bool]) -> Iterator[Removal]:
    """Yield the result of `reversible`, machine by machine."""
    for group in by_machine(removal for removal in removals if removal.changes).values():
        # No undo restores a `loss` or a directory's `contents`, or reverts the actions `before` and `after`.
        lossy = {each.key for each in group if each.loss or each.probe.contents or each.before or each.after}
        excluded = lossy.union(each.key for each in group if not is_allowed(each))
        graph = RemovalOrder(group)
        for removal in group:
            if removal.key in excluded:
                graph.hold_up(removal)  # a directory cannot go before such a file
        yield from (removal for removal in group if removal.key not in excluded and not graph.waits_for(removal))


def rolling_notes(removals: Sequence[Removal]) -> Iterator[str]:
    """Yield the plan's notes on when the `removals` of rolling plays are made."""
    if any(removal.rolling_play for removal in removals):
        yield "In a rolling play, each host is pruned in its own batch, before its handlers and post_tasks."
    if any(removal.notifications.pending for removal in removals):
        yield (
            "Some orphans of a rolling play are removed only after all plays, when their hosts are back in service. "
            "Their handlers remain pending; apply again to run them in the play's batches."
        )

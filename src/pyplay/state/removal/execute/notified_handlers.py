"""Work out which handlers removals notify. `removal_handlers` runs them.

The task of a removed resource may be deleted by then, so its claim stores the names that it notified. If the claim of
`/etc/nginx/conf.d/shop.conf` has "Reload nginx", `with_handlers` finds the play with that handler, and `pending_of`
makes the notification that is stored until the handler has run.
"""

import posixpath
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import cache

from pyplay.history.pending_work import ByHost, PendingWork, name_digest, notification_work
from pyplay.language.playbook.addresses import Address
from pyplay.ledger.model import Claim, Key
from pyplay.ledger.resources.kinds import kind_of
from pyplay.run.pending_work.tracker import with_removed
from pyplay.state.plan.model.removals import Disposition, Removal
from pyplay.state.removal.common.order import RemovalOrder
from pyplay.state.removal.common.services import is_unit_file, new_service_state
from pyplay.state.removal.undo.observed import task_of
lazy from pyplay.run.dependencies import analyses_of
lazy from pyplay.run.project import Project
lazy from pyplay.scheduler.handlers import Handlers
lazy from pyplay.scheduler.rollout import Rollout


def with_notified_names(removals: Iterable[Removal]) -> list[Removal]:
    """Return `removals`, each with the names that its tasks notify in `unnotified`: shown, but not yet to be run."""
    named: list[Removal] = []
    for removal in removals:
        names = tuple(dict.fromkeys(name for claim in _notifying_claims(removal) for name in claim.notify))
        named.append(removal.with_notifications(unnotified=names) if names else removal)
    return named


def with_handlers(
    project: Project, plays_by_host: Mapping[str, Sequence[str]], removals: Sequence[Removal]
) -> list[Removal]:
    """Return `removals` with the `handlers` that they notify. Names that no play handles stay in `unnotified`."""

    @cache
    def handlers_of(address: str) -> Handlers:
        plays = list(project.loader.plays.values())
        return analyses_of(project, plays).handlers(next(play for play in plays if play.address == address))

    def resolved(removal: Removal) -> Removal:
        handlers: dict[tuple[str, str, str], None] = {}  # an ordered set of (host, play, name)
        for claim in _notifying_claims(removal):
            plays = plays_by_host.get(claim.host, ())
            own_plays = [play for play in plays if Address(claim.address).is_inside(play)]
            searched = [*own_plays, *plays]  # the others count, too, since the task's play may have been renamed
            for name in claim.notify:
                play = next((play for play in searched if handlers_of(play).has_handler(name)), None)
                if play:
                    handlers[claim.host, play, name] = None
        notified = {name for _, _, name in handlers}
        unnotified = tuple(name for name in removal.notifications.unnotified if name not in notified)
        return removal.with_notifications(handlers=tuple(handlers), unnotified=unnotified)

    named = with_notified_names(removals)
    return [resolved(removal) if removal.notifications.unnotified else removal for removal in named]


def with_all_handlers(removals: Iterable[Removal]) -> list[Removal]:
    """Return `removals` with the handlers of their tasks. The play is given as "", so that all plays are searched."""
    result: list[Removal] = []
    for removal in removals:
        handlers = tuple((claim.host, "", name) for claim in _notifying_claims(removal) for name in claim.notify)
        result.append(removal.with_notifications(handlers=handlers))
    return result


def with_handlers_unless_warned(removals: Sequence[Removal]) -> list[Removal]:
    """Return the `removals` of a whole destroy with their handlers, which run only if a new login then fails.

    The removals on a machine get no handlers if the user was warned that the destroy may lock pyplay out of it.
    """
    warned_of = {removal.machine for removal in removals if removal.probe.may_lock_out}
    return [each if each.machine in warned_of else with_all_handlers([each])[0] for each in removals]


def read_by_handlers(removals: Sequence[Removal]) -> set[Key]:
    """Return what is removed only after the handlers: the files whose lines notify them, and what those files need.

    A handler such as postmap must find its file empty, or the removed lines stay in force.
    """
    notifying_tasks = {task_of(removal.claim) for removal in removals if removal.notifications.handlers}
    emptied = [each for each in removals if _is_emptied(each, each.claim) and task_of(each.claim) in notifying_tasks]
    if not emptied:
        return set()
    graph = RemovalOrder(removals)
    for removal in emptied:
        graph.hold_up(removal)  # `waits_for` then finds the removals that must follow this one
    needed_by_emptied = [removal for removal in removals if graph.waits_for(removal)]
    return {removal.key for removal in (*emptied, *needed_by_emptied)}


def _notifying_claims(removal: Removal) -> list[Claim]:
    """Return the claims whose handlers `removal` notifies. For an emptied file, the removals of its lines do that."""
    if not removal.changes:
        return []
    return [claim for claim in removal.claims if not _is_emptied(removal, claim)]


def _is_emptied(removal: Removal, claim: Claim) -> bool:
    """Whether `removal` deletes a file that was created only to hold the lines of the task of `claim`."""
    holds_parts = bool(claim.along) and all(kind_of(name.kind).is_part for name in claim.along)
    return removal.disposition is Disposition.REMOVE and removal.key.kind == "path" and claim.implied and holds_parts


def pending_of(removals: Iterable[Removal], rollout: Rollout, earlier: ByHost) -> dict[str, dict[str, PendingWork]]:
    """Return the `earlier` notifications and those of `removals`, by host and key.

    Each notification also gets the names of the removed resources. If its handler then fails with an error that names
    one of them, the handler is dropped instead of staying pending. `rollout` is that of the batch of `removals`.
    """
    pending: defaultdict[str, dict[str, PendingWork]] = defaultdict(dict)
    removed: defaultdict[str, list[str]] = defaultdict(list)
    # `with_removed` keeps only the first names, so implied resources such as a package's dependencies come last.
    removals = sorted(removals, key=lambda removal: removal.is_implied)
    for removal in removals:
        for host, play, name in removal.notifications.handlers:
            address = next(claim.address for claim in removal.claims if claim.host == host and name in claim.notify)
            is_rolling = rollout.is_rolling and (play == rollout.play or Address(address).is_inside(rollout.play))
            work = notification_work(name, address)
            if is_rolling:  # if it stays pending, no earlier play may run it
                work = work._replace(play=name_digest(rollout.play))
            pending[host][work.key] = work
    for host, name in _removed_names(removals):
        removed[host].append(name.removesuffix(".service"))
    for host, handlers in earlier.items():
        pending[host] |= handlers
    return {
        host: {key: with_removed(work, removed[host]) for key, work in handlers.items()}
        for host, handlers in pending.items()
    }


def _removed_names(removals: Sequence[Removal]) -> Iterator[tuple[str, str]]:
    """Yield the host and the name of all that is gone after `removals`. A service goes with its unit file."""
    stopped = {each.key for each in removals if new_service_state(each) == "stopped"}
    for removal in removals:
        if removal.disposition is not Disposition.REMOVE or not _may_be_named_in_errors(removal):
            continue
        yield removal.claim.host, removal.key.identity.partition(":")[0]
        unit = posixpath.basename(removal.key.identity)
        # A unit file also stands for its service, if that is left running (`runs_on`) or is stopped by a removal.
        if removal.probe.runs_on or (is_unit_file(removal.key) and (removal.key.scope, "service", unit) in stopped):
            yield removal.claim.host, unit


def _may_be_named_in_errors(removal: Removal) -> bool:
    """Whether a handler's error that contains the name of the removed resource shows that the handler needs it.

    A package's dependency may have a common word as its name, such as `file`. So it counts only if the name of the
    package begins with that of the dependency, as `nginx-light` does with `nginx`.
    """
    stem = removal.key.identity.partition(":")[0] + "-"
    is_distinctive = not removal.is_implied or any(each.identity.startswith(stem) for each in removal.claim.along)
    is_software = removal.key.kind in ("package", "service") and is_distinctive
    return (is_software or removal.key.kind == "path") and not removal.entry.is_hidden

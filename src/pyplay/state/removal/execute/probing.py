"""Probe removals: try them on their hosts in check mode, so that the user approves what will really happen.

The ledger can only propose a removal. The host knows whether the resource has been edited, or is still needed.
"""

import re
from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from functools import cache, partial
from itertools import chain

from pyplay.base.dataclass import replace
from pyplay.ledger.model import Key, LedgerEntry
from pyplay.ledger.observed_files import ObservedFiles
from pyplay.ledger.resources.kept import is_original_lost, stored_undo_data
from pyplay.ledger.resources.undo_data import FOUND_FIELDS
from pyplay.report.old_text import Writer
from pyplay.state.plan.model.removals import Disposition, Removal, RemovalAnswer, Status, by_machine
from pyplay.state.plan.render.access_lines import job_outline
from pyplay.state.removal.common.dispositions import waiting_for
from pyplay.state.removal.common.needs import needs_of
from pyplay.state.removal.common.order import RemovalOrder
from pyplay.state.removal.common.services import may_need_server, new_service_state
from pyplay.state.removal.execute.outcomes import apply_probe, dependents_named
lazy from pyplay.ledger.store.sql import Ledger
lazy from pyplay.state.removal.execute.links import Links
lazy from pyplay.state.removal.execute.remover import Remover


def probe(
    remover: Remover, removals: Sequence[Removal], *, diff: bool = False, links: Links | None = None
) -> tuple[Removal, ...]:
    """Return `removals` updated with the outcomes that their hosts predict. Nothing is changed.

    `links` decides about the links that would dangle. That may affect other removals, so all are then probed again.
    """
    probed = _probe(remover, removals, diff=diff, finds_links=links is not None)
    settled = links.settled(removals, probed) if links else removals
    return probed if list(settled) == list(removals) else _probe(remover, settled, diff=diff, finds_links=False)


def _probe(remover: Remover, removals: Sequence[Removal], *, diff: bool, finds_links: bool) -> tuple[Removal, ...]:
    outcomes: dict[Key, RemovalAnswer] = {}
    removals = [_keep_if_undecryptable(remover.ledger, removal) for removal in removals]
    removals = list(_with_files_as_found(remover.ledger, removals))
    with_narrow_mode = dict(_without_wider_modes(remover.ledger, removals))
    removals = [with_narrow_mode.get(removal.key, removal) for removal in removals]

    def on_outcomes(requested: Sequence[Removal], answers: Sequence[RemovalAnswer]) -> None:
        # If a machine has stopped at a failure, that failure also stands for the removals that it did not reach.
        unanswered = answers[-1]
        if unanswered.status is not Status.FAILED:
            unanswered = RemovalAnswer(Status.FAILED, "no response from the host")
        keys = [removal.key for removal in requested]
        outcomes.update(dict.fromkeys(keys, unanswered))
        outcomes.update(zip(keys, answers, strict=False))

    remover.call_machines(removals, on_outcomes, check=True, diff=diff, finds_links=finds_links)
    staying = _staying_dependents(remover.ledger, removals, outcomes)
    probed = [apply_probe(each, outcomes[each.key], staying) if each.changes else each for each in removals]
    probed = [_with_reason_for_mode(each) if each.key in with_narrow_mode else each for each in probed]
    probed = _with_services(list(_keeping_working_links(probed, outcomes)), outcomes)
    probed = list(_with_blocked_as_failed(probed))
    probed = list(_with_their_directories(probed))
    return tuple(_with_shown_diff(remover, removal) for removal in probed)


def _with_files_as_found(ledger: Ledger, removals: Sequence[Removal]) -> Iterator[Removal]:
    """Yield `removals`. One that restores a file gets `found`: its content and readers before the first change.

    That change may have been to a line in the file, so the undo data of all removals in the file is searched.
    """
    restored = {each.key for each in removals if each.key.kind == "path" and each.disposition is Disposition.RESTORE}
    states: defaultdict[Key, list[str]] = defaultdict(list)
    for removal in removals:
        if (file := Key(removal.key.scope, "path", removal.key.id.file)) in restored:
            saved = (stored_undo_data(ledger, digest) for digest in removal.undo_digests)
            states[file] += (each["found"] for each in saved if "found" in each)
    for removal in removals:
        # Each state is a line of tab-separated `FOUND_FIELDS`. The first field is the time, so `min` is the earliest.
        earliest = min(states.get(removal.key) or [""])
        fields = earliest.split("\t")
        is_known = len(fields) == len(FOUND_FIELDS)
        yield replace(removal, found=dict(zip(FOUND_FIELDS, fields, strict=True))) if is_known else removal


def _without_wider_modes(ledger: Ledger, removals: Sequence[Removal]) -> Iterator[tuple[Key, Removal]]:
    """Yield a corrected removal for each path that would get back the wider mode which a command gave it.

    For example, a command generates a key with mode 0644, and a `file` task sets 0600. The key outlives both tasks, so
    it must keep 0600.
    """
    observed = cache(partial(ObservedFiles, ledger))
    for removal in removals:
        former, applied = removal.former or {}, removal.entry.attributes or {}
        has_octal_modes = all(re.fullmatch(r"[0-7]{1,5}", str(each.get("mode"))) for each in (former, applied))
        if removal.key.kind != "path" or not (removal.changes and has_octal_modes):
            continue
        # Keep only the permission bits that both modes have.
        mode = f"{int(str(former['mode']), 8) & int(str(applied['mode']), 8):04o}"
        if mode != former["mode"] and removal.key.identity in observed(removal.key.scope).created:
            # In an undo, the former mode may come from a task of an earlier run, and is then restored. It comes from
            # the command only if it is the mode that the path had before any task changed it.
            original = ledger.find([removal.key]).get(removal.key, removal.entry).original or {}
            if original.get("mode") == former["mode"]:
                yield removal.key, replace(removal, former={**former, "mode": mode})


def _with_reason_for_mode(removal: Removal) -> Removal:
    """Return `removal` with the reason why its former mode is not restored."""
    if removal.gone or (removal.changes and not removal.reason):
        return replace(removal, reason="a command may have created it, so its mode is not widened")
    return removal


def _with_services(removals: Sequence[Removal], outcomes: Mapping[Key, RemovalAnswer]) -> list[Removal]:
    """Return `removals`, adjusted for the services whose package or unit file goes."""
    # `units` has the services that the host reports as defined by a package or file that goes.
    services_losing_unit = {(key.scope, "service", unit) for key, outcome in outcomes.items() for unit in outcome.units}
    removals = [_as_stop(each) if each.key in services_losing_unit else each for each in removals]
    stopping = {each.key for each in removals if new_service_state(each) == "stopped"}
    removals = [_with_running_units(each, outcomes, stopping) for each in removals]
    # `destroy --only` will not reach a database whose server has gone, so that command is not suggested.
    without_server = {each.machine for each in removals if each.changes and each.key.kind == "service"}
    without_server.update(scope for scope, _, _ in services_losing_unit)
    return [
        each.with_advice(removable_with=None) if each.machine in without_server and may_need_server(each) else each
        for each in removals
    ]


def _keeping_working_links(removals: Sequence[Removal], outcomes: Mapping[Key, RemovalAnswer]) -> Iterator[Removal]:
    """Yield `removals`. One that would point a working link back to a target that is gone becomes a failure."""
    restored = {removal.key for removal in removals if removal.changes and removal.former}
    for removal in removals:
        former_target = None
        if removal.changes and outcomes[removal.key].dangles:  # the host says that the former target is missing
            former_target = replace(removal.entry, attributes=removal.former).link_target
        if former_target and Key(removal.key.scope, *former_target) not in restored:
            name = "" if "target" in removal.entry.secret or removal.is_secret else f" {former_target.identity}"
            reason = (
                f"the link's previous target{name} is missing; "
                "restore the target, or use `destroy --force --only` on the link"
            )
            yield replace(removal, disposition=Disposition.FAIL, reason=reason).with_probe(diff=None)
        else:
            yield removal


def _with_their_directories(removals: Sequence[Removal]) -> Iterator[Removal]:
    """Yield `removals`. A resource is not reported as left if its directory is removed with all its contents."""
    cleared = {removal.key for removal in removals if removal.changes and removal.probe.contents}
    for removal in removals:
        above = needs_of(removal.key.id, ()) if cleared and removal.remains else ()
        goes = any(Key(removal.key.scope, *directory) in cleared for directory in above)
        yield replace(removal, remains=False, reason="it is removed along with its directory") if goes else removal


def _with_blocked_as_failed(removals: Sequence[Removal]) -> Iterator[Removal]:
    """Yield `removals`. One that has to wait for a failed one becomes a failure, too."""
    failed = [removal for removal in removals if removal.disposition is Disposition.FAIL]
    groups = by_machine(removals)
    graphs = {machine: RemovalOrder(groups[machine]) for machine in by_machine(failed)}
    for removal in failed:
        graphs[removal.machine].hold_up(removal)
    for removal in removals:
        cause = graphs[removal.machine].waits_for(removal) if removal.machine in graphs else None
        yield replace(removal, disposition=Disposition.FAIL, reason=waiting_for(cause)) if cause else removal


def _with_running_units(removal: Removal, outcomes: Mapping[Key, RemovalAnswer], stopping: Collection[Key]) -> Removal:
    """Return the `removal` of a unit file with a note on those of its running units that nothing stops."""
    units = outcomes[removal.key].units if removal.changes and removal.key.kind == "path" else ()
    running = " ".join(unit for unit in units if Key(removal.key.scope, "service", unit) not in stopping)
    if not running:
        return removal
    return replace(
        removal.with_probe(runs_on=True),
        reason=f"the service keeps running without its unit file; stop it with `systemctl stop {running}`",
    )


def _as_stop(service: Removal) -> Removal:
    """Return the removal of a service that loses its unit. It is stopped, not left, so that an undo has its state."""
    if not service.remains:
        return service
    rule, reason = replace(service.rule, remove={"state": "stopped"}), "it is removed along with its unit file"
    return replace(service, disposition=Disposition.REMOVE, rule=rule, reason=reason, former=None, remains=False)


def _with_shown_diff(remover: Remover, removal: Removal) -> Removal:
    """Return `removal` with its diff masked. A file whose text may be secret is added to `secret_files`."""
    if not removal.probe.diff:
        return removal
    files = remover.project.secret_files
    file = removal.key.id.file
    files.add_recorded(remover.ledger, [removal.key.scope])
    arguments = None
    if removal.entry.may_show_text:
        arguments = remover.ledger.arguments(removal.claim.arguments)
    else:
        files.add([file])
    writer = Writer(arguments=arguments, outline=partial(job_outline, removal.key.id))
    return removal.with_probe(diff=files.shown(removal.probe.diff, writer, [file]))


def _staying_dependents(
    ledger: Ledger, removals: Sequence[Removal], outcomes: Mapping[Key, RemovalAnswer]
) -> Mapping[Key, LedgerEntry]:
    """Return the entries that stay in the ledger, and that need the resource of one of `removals`.

    A host may answer that another package needs the one to be removed. If that other package stays in the ledger, the
    removal becomes a `KEEP` that is tied to it.
    """
    dependents_by_key = {
        removal.key: dependents_named(removal, outcomes[removal.key]) for removal in removals if removal.changes
    }
    leaving: set[Key] = set()
    for removal in removals:
        # The resource of a removal stays after all if a resource in `preserved` needs it. For example, a package stays
        # for a service that a task still manages.
        is_needed = any(dependent.id in removal.preserved for dependent in dependents_by_key.get(removal.key, ()))
        if removal.stops_managing and not is_needed:
            leaving.add(removal.key)
    dependents = set(chain.from_iterable(dependents_by_key.values())) - leaving
    return ledger.find(list(dependents)) if dependents else {}


def _keep_if_undecryptable(ledger: Ledger, removal: Removal) -> Removal:
    """Return `removal`, changed to keep the resource if its previous content cannot be decrypted."""
    is_restored = removal.disposition is Disposition.RESTORE
    undo_data = map(ledger.content, removal.undo_digests)  # what was saved with each change that is reverted
    if is_restored and any(map(is_original_lost, undo_data)):
        reason = "its previous content is encrypted with another key"
        return replace(removal, disposition=Disposition.KEEP, reason=reason, sealed=True)
    return removal

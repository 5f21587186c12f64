"""Name what commands, handlers and undescribed modules leave on a host when their task or loop item is gone.

No removal reverts such an `Effect`. It may be a login in a password file, a key, or a table that a handler has
compiled. A prune names it once, and exits with 2 if a file still shows it, or if a loop has dropped its item.
"""

import glob
from collections import defaultdict
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence

from pyplay.base.dataclass import replace
from pyplay.ledger.kinds.host_record import read_records
from pyplay.ledger.kinds.observed import Effect, EffectFile, signature_of
from pyplay.ledger.model import Claim, Key, LedgerEntry
from pyplay.report.shown import join_names
from pyplay.state.inspection.observed import effects_by_machine
from pyplay.state.plan.model.removals import Disposition, LeftEffect, Removal
from pyplay.state.removal.common.needs import needs_of
from pyplay.state.removal.execute.reading import read_states
from pyplay.state.removal.execute.removal_reporter import FAILED
lazy from pyplay.ledger.store.sql import Ledger
lazy from pyplay.state.removal.execute.remover import Remover

type FindEnded = Callable[[str, Sequence[Effect]], Iterator[LeftEffect]]
"""Gets a machine and its effects, and yields those whose task or item is gone."""

_MAX_LISTED = 20


def all_ended(machine: str, effects: Sequence[Effect]) -> Iterator[LeftEffect]:
    """A `FindEnded` for a stack that is destroyed."""
    return (LeftEffect(machine, effect) for effect in effects)


def ended_effects(
    ledger: Ledger, stack: str, hosts: Collection[str], removals: Sequence[Removal], find_ended: FindEnded | None = None
) -> Iterator[LeftEffect]:
    """Yield the effects that `find_ended` selects, and those of the handlers that only `removals` notify."""
    ending = {removal.key: removal for removal in removals if removal.stops_managing}
    for machine, effects in _recorded(ledger, stack, hosts).items():
        ended = {each.effect.id: each for each in find_ended(machine, effects)} if find_ended else {}
        handlers = {name for key, each in ending.items() if key.scope == machine for name in _notified(each.claims)}
        if handlers and any(effect.notified_by for effect in effects):
            staying = (entry for key, entry in ledger.entries_without_members(machine).items() if key not in ending)
            still_notified = {name for entry in staying for name in _notified(entry.claims)}
            for effect in effects:
                if handlers.intersection(effect.notified_by) and still_notified.isdisjoint(effect.notified_by):
                    ended[effect.id] = LeftEffect(machine, effect)
        yield from ended.values()


def _notified(claims: Sequence[Claim]) -> Iterator[str]:
    return (name for claim in claims for name in claim.notify)


def _recorded(ledger: Ledger, stack: str, hosts: Collection[str]) -> Mapping[str, Sequence[Effect]]:
    """Return the effects by machine. Up to ledger 11, only a host's record had the paths of `creates`."""
    by_machine = defaultdict(list, effects_by_machine(ledger, stack, hosts))
    known = {(machine, file.path) for machine, effects in by_machine.items() for each in effects for file in each.files}
    for each in (path for record in read_records(ledger, stack) for path in record.command_paths):
        if each.host in hosts and each.option == "creates" and each.path and (each.machine, each.path) not in known:
            effect = Effect(stack, each.host, "", each.route, "", each.task, files=(EffectFile(each.path),))
            by_machine[each.machine].append(effect._replace(id=each.path))
    return by_machine


def remaining(remover: Remover, ended: Sequence[LeftEffect], removals: Sequence[Removal]) -> list[LeftEffect]:
    """Return `ended` without the files that `removals` delete, that tasks manage, or that are as they were before."""
    ending = {removal.key: removal for removal in removals if removal.stops_managing}
    entries = remover.ledger.find([_key_of(each, file) for each in ended for file in each.effect.files])

    def stays_unmanaged(left: LeftEffect, file: EffectFile) -> bool:
        key = _key_of(left, file)
        containers = (ending.get(Key(key.scope, *path)) for path in needs_of(key.id, ()))
        if any(each and each.disposition is Disposition.REMOVE and each.with_data for each in containers):
            return False
        if key in ending:
            return not (ending[key].disposition is Disposition.REMOVE or _sets_content(ending[key].entry))
        entry = entries.get(key, LedgerEntry(key=key))
        # A task that sets the mode of a password file does not manage the logins that a loop has added to it.
        is_taken_over = entry.claims and not (file.before or left.is_dropped)
        return not (is_taken_over or _sets_content(entry))

    deleted_links = {
        (removal.key.scope, link.path) for removal in removals for link in removal.own_links if not link.may_move
    }
    unmanaged = with_files(ended, stays_unmanaged)
    return still_there(
        remover, with_files(unmanaged, lambda left, file: (left.machine, file.path) not in deleted_links)
    )


def _sets_content(entry: LedgerEntry) -> bool:
    return any("content" in claim.watched and not claim.implied for claim in entry.claims)


def _key_of(left: LeftEffect, file: EffectFile) -> Key:
    return Key(left.machine, "path", file.path)


def with_files(effects: Sequence[LeftEffect], keeps: Callable[[LeftEffect, EffectFile], bool]) -> list[LeftEffect]:
    """Return `effects` with only the files that `keeps` selects. One that loses all its files is omitted."""
    selected = ((each, tuple(file for file in each.effect.files if keeps(each, file))) for each in effects)
    return [
        replace(each, effect=each.effect._replace(files=files))
        for each, files in selected
        if files or not each.effect.files
    ]


def still_there(remover: Remover, effects: Sequence[LeftEffect]) -> list[LeftEffect]:
    """Return `effects` without the files that are as they were before. One that cannot be read counts as changed."""
    claims = {
        _key_of(each, file): each.claim
        for each in effects
        for file in each.effect.files
        if file.path.startswith("/") and not glob.has_magic(file.path) and each.machine not in remover.hosts.unreachable
    }
    states = read_states(remover, claims)

    def differs(left: LeftEffect, file: EffectFile) -> bool:
        key = _key_of(left, file)
        return key not in states or signature_of(states[key]) != file.before

    return with_files(effects, differs)


def notes_on(effects: Sequence[LeftEffect]) -> Iterator[str]:
    """Yield a line for each task that has left `effects`. Machines on which it left the same share a line."""
    by_task: defaultdict[tuple[str, str], list[Effect]] = defaultdict(list)
    for each in effects:
        by_task[each.effect.task, each.machine].append(each.effect)
    machines: defaultdict[str, list[str]] = defaultdict(list)
    for (task, machine), own in by_task.items():
        machines[f"what the task '{task}' {_work_of(own)}"].append(machine)
    for text, group in machines.items():
        yield f"Not removed from {join_names(sorted(group))}: {text}."


def _work_of(effects: Sequence[Effect]) -> str:
    """Return a text such as `created for bert: /etc/keys/bert.key`."""
    files = [file for effect in effects for file in effect.files]
    labels = list(dict.fromkeys(effect.label for effect in effects if effect.label))
    items = f" for {join_names(labels, _MAX_LISTED)}" if labels else ""
    if not files:
        return f"did{items}"
    paths = sorted({"(a secret name)" if file.is_hidden else file.path for file in files})
    return f"{'changed' if any(file.before for file in files) else 'created'}{items}: {join_names(paths, _MAX_LISTED)}"


def failure_note(effects: Sequence[LeftEffect]) -> Iterator[str]:
    """Yield the line that explains the exit code, if one of `effects` fails the prune."""
    if any(each.fails_prune for each in effects):
        yield f"pyplay cannot revert a command, so check this yourself (exit code {FAILED}). It is named only once."


def report_left_effects(remover: Remover, effects: Sequence[LeftEffect]) -> int:
    """Print those of a plan's `effects` that fail its prune, and return the exit code. Raises AuthorError."""
    failing = still_there(remover, [each for each in effects if each.fails_prune])
    for line in (*notes_on(failing), *failure_note(failing)):
        remover.reporter.print_line(line)
    return FAILED if failing else 0

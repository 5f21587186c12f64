"""Name the files that the commands and handlers of removed tasks have created. No removal deletes them.

Such a file may be a key, or a table that a handler has compiled from a file with passwords.
"""

from collections import defaultdict
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from functools import cache, partial

from pyplay.language.playbook.addresses import Address, stable_address
from pyplay.ledger.kinds.host_record import read_records
from pyplay.ledger.kinds.observed import ObservedFile
from pyplay.ledger.model import Key
from pyplay.ledger.observed_files import ObservedFiles
from pyplay.report.shown import join_names
from pyplay.state.inspection.observed import observed_by_machine
from pyplay.state.plan.model.removals import Disposition, Removal
from pyplay.state.removal.common.needs import needs_of
from pyplay.state.removal.orphans.loaded_tasks import LoadedTasks
lazy from pyplay.ledger.store.sql import Ledger
lazy from pyplay.run.project import Project
lazy from pyplay.state.plan.model.steps import Plan

_MAX_LISTED = 20


def remaining_files(
    ledger: Ledger,
    stack: str,
    hosts: Collection[str],
    removals: Sequence[Removal],
    is_removed: Callable[[ObservedFile], bool],
) -> list[tuple[str, ObservedFile]]:
    """Return the machine and the file, for each file that remains of a removed task or of its handler.

    `is_removed` says whether the task of a file is removed. A handler also counts if only `removals` notify it.
    """
    ending = [removal for removal in removals if removal.stops_managing]
    ending_keys = {removal.key for removal in ending}
    deleted = {removal.key for removal in ending if removal.disposition is Disposition.REMOVE}
    found: list[tuple[str, ObservedFile]] = []
    for machine, files in _created_files(ledger, stack, hosts).items():
        staying = {
            key: entry for key, entry in ledger.entries(machine).items() if entry.claims and key not in ending_keys
        }
        # The names of the handlers that only the removed resources notify.
        ending_claims = (claim for each in ending if each.key.scope == machine for claim in each.claims)
        handlers = {name for claim in ending_claims for name in claim.notify}
        handlers -= {name for entry in staying.values() for claim in entry.claims for name in claim.notify}
        for file in files.values():
            key = Key(machine, "path", file.path)
            if key in staying:
                continue
            is_deleted = any(Key(machine, *path) in deleted for path in (key.id, *needs_of(key.id, ())))
            task_names = file.task, file.task.rpartition(" : ")[2]  # with and without its role
            if not is_deleted and (is_removed(file) or not handlers.isdisjoint(task_names)):
                found.append((machine, file))
    return found


def _created_files(ledger: Ledger, stack: str, hosts: Collection[str]) -> Mapping[str, Mapping[str, ObservedFile]]:
    """Return the files that commands have created, by machine and path.

    The ledger knows such a file from its task's `creates` option, or as an *observed file*. Only the second kind has
    the address of its task.
    """
    by_machine: defaultdict[str, dict[str, ObservedFile]] = defaultdict(dict)
    for each in (path for record in read_records(ledger, stack) for path in record.command_paths):
        if each.host in hosts and each.option == "creates" and each.path:
            file = ObservedFile(
                each.path, exists=True, stack=stack, host=each.host, address="", task=each.task, binding="",
                is_hidden=False,
            )  # fmt: skip
            by_machine[each.machine][file.path] = file
    for machine, files in observed_by_machine(ledger, stack, hosts).items():
        created = ObservedFiles(ledger, machine).created
        by_machine[machine] |= {file.path: file for file in files if file.path in created and file.exists}
    return by_machine


def removed_from(project: Project, plan: Plan) -> Callable[[ObservedFile], bool]:
    """Return a function that says whether the plays of a file's host no longer have the task of that file."""
    loaded = cache(partial(LoadedTasks, project))

    @cache
    def task_names(host: str) -> set[str]:
        plays = plan.hosts[host].plays
        tasks = (task for task in loaded().tasks if project.loader.plays[task.play_id].address in plays)
        return {*(task.label for task in tasks), *(project.secrets.mask(step.name) for step in plan.hosts[host].steps)}

    def is_removed(file: ObservedFile) -> bool:
        if not file.address:  # the file is known only from `creates`, so look for its task by name
            return file.task not in task_names(file.host)
        if not any(Address(file.address).is_inside(play) for play in plan.hosts[file.host].plays):
            return True
        include = loaded().include_of(file.address)
        # The tasks of a skipped include are not loaded, but nobody has removed them. `include.content` is the address
        # of the included file or role, with which the addresses of its tasks begin.
        is_skipped = include and not any(task.address.startswith(include.content) for task in loaded().tasks)
        return not is_skipped and stable_address(file.address) not in loaded().addresses

    return is_removed


def notes_on(files: Sequence[tuple[str, ObservedFile]]) -> Iterator[str]:
    """Yield a line for each task that has left `files`. Machines on which it left the same paths share a line."""
    paths: defaultdict[tuple[str, str], list[str]] = defaultdict(list)
    for machine, file in files:
        paths[file.task, machine].append("(a secret name)" if file.is_hidden else file.path)
    machines: defaultdict[tuple[str, str], list[str]] = defaultdict(list)
    for (task, machine), names in paths.items():
        machines[task, join_names(sorted(names), _MAX_LISTED)].append(machine)
    for (task, names), group in machines.items():
        yield f"Not removed from {join_names(sorted(group))}: what the task '{task}' created: {names}."

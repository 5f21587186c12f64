"""Make and end two kinds of debt (see `run.history.owed`).

`Owing.LOAD`: a task has changed a file, and a later task with `when: config is changed` was to reload the service, but
the apply stopped in between. The next apply then reports the first task as changed once more.

`Owing.UNIT`: a removal has deleted a unit file, but the service still runs. Only its machine knows when that is over.
"""

from __future__ import annotations

import shlex
from collections import defaultdict
from functools import partial
from typing import TYPE_CHECKING

from pyplay.ledger.runs import read_runs
from pyplay.run.history.owed import Debt, Owing
from pyplay.run.resume.pending_handlers import name_digest, task_key

if TYPE_CHECKING:
    from collections.abc import Iterable, Mapping, Sequence

    from pyplay.calls.direct_mode import DirectAccess
    from pyplay.ledger.store.sql import Ledger
    from pyplay.run.project import Project
    from pyplay.run.resume.pending_store import StoredHandlers


def load_debt(address: str, item: str, name: str) -> Debt:
    """Return the debt for a change of the task at `address`, in its loop `item` if it has one.

    Its subject is the digest of the task, followed by that of the item.
    """
    return Debt(Owing.LOAD, task_key(address) + name_digest(item), name)


def loads_among(debts: Mapping[str, Sequence[Debt]]) -> dict[str, set[str]]:
    """Return by host the subjects of those `debts` for which a task is to report a change."""
    return {host: {debt.subject for debt in owed if debt.kind is Owing.LOAD} for host, owed in debts.items()}


def tasks_to_load(debts: Mapping[str, Sequence[Debt]]) -> set[str]:
    """Return the `task_key` of each task that is to report a change for one of the `debts`."""
    length = len(task_key(""))  # all keys are equally long
    return {subject[:length] for subjects in loads_among(debts).values() for subject in subjects}


def loaded_tasks(ledger: Ledger, stack: str, since: str = "") -> set[str]:
    """Return the `task_key` of each task on whose change another has acted, in the run `since` or a later one."""
    return {key for run in read_runs(ledger) if run.stack == stack and run.name >= since for key in run.loaded or ()}


def ended_units(project: Project, ledger: Ledger, debts: Mapping[str, Sequence[Debt]]) -> set[Debt]:
    """Return those of the `debts` whose service has stopped, or has a unit file again, according to its machine."""
    by_machine: defaultdict[str, list[Debt]] = defaultdict(list)
    for debt in {debt for owed in debts.values() for debt in owed if debt.kind is Owing.UNIT}:
        machine, _, _unit = debt.subject.rpartition(" ")
        by_machine[machine].append(debt)
    if not by_machine:
        return set()
    from pyplay.calls.direct_calls import DirectCallFailure, call_hosts  # noqa: PLC0415  # it loads the workers' code

    calls = {machine: partial(_have_ended, [debt.name for debt in owed]) for machine, owed in by_machine.items()}
    ended: set[Debt] = set()
    for machine, answer in call_hosts(project, ledger, calls).items():
        if not isinstance(answer, DirectCallFailure):
            ended.update(debt for debt in by_machine[machine] if debt.name in answer)
    return ended


async def _have_ended(units: Sequence[str], connect: DirectAccess) -> list[str]:
    """The direct call that returns those of `units` which are not active, or whose unit file is found."""
    remote = connect.probing({"ansible_become": False})
    ended: list[str] = []
    for unit in units:
        pattern = shlex.quote(unit.replace("@.", "@*."))  # a template stands for all its instances
        result = await remote.raw(f"systemctl list-units --state=active --no-legend --plain -- {pattern}")
        if result.get("rc") == 0 and "not-found" not in str(result.get("stdout")).split():
            ended.append(unit)
    return ended


def end_unit_debts(project: Project, ledger: Ledger, record: StoredHandlers, hosts: Iterable[str]) -> None:
    """End the debts of `hosts` that are among the `ended_units`."""
    debts = {host: record.debts(host) for host in hosts}
    ended = ended_units(project, ledger, debts)
    for host, owed in debts.items():
        for debt in ended.intersection(owed):
            record.settle(host, debt)

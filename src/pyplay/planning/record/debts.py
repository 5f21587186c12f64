"""Make the debts of `run.history.owed`, and ask hosts about those that only they can end."""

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

    from pyplay.ledger.store.sql import Ledger
    from pyplay.planning.calls.direct_mode import DirectAccess
    from pyplay.run.project import Project
    from pyplay.run.resume.pending_store import StoredHandlers


def load_debt(address: str, item: str, name: str) -> Debt:
    """Return the debt for a change of the task at `address`, in its loop `item` if it has one."""
    return Debt(Owing.LOAD, task_key(address) + name_digest(item), name)


def loads_among(debts: Mapping[str, Sequence[Debt]]) -> dict[str, set[str]]:
    """Return by host the subjects of those `debts` for which a task is to report a change."""
    return {host: {debt.subject for debt in owed if debt.kind is Owing.LOAD} for host, owed in debts.items()}


def tasks_to_load(debts: Mapping[str, Sequence[Debt]]) -> set[str]:
    """Return the `task_key` of each task that is to report a change for one of the `debts`."""
    return {subject[: len(task_key(""))] for subjects in loads_among(debts).values() for subject in subjects}


def loaded_tasks(ledger: Ledger, stack: str, since: str = "") -> set[str]:
    """Return the `task_key` of each task whose change another one has loaded, in the run `since` or a later one."""
    return {key for run in read_runs(ledger) if run.stack == stack and run.name >= since for key in run.loaded or ()}


def ended_units(project: Project, ledger: Ledger, debts: Mapping[str, Sequence[Debt]]) -> set[Debt]:
    """Return those of the `debts` whose service has stopped, or has a unit file again, according to its machine."""
    by_machine: defaultdict[str, list[Debt]] = defaultdict(list)
    for debt in {debt for owed in debts.values() for debt in owed if debt.kind is Owing.UNIT}:
        by_machine[debt.subject.rpartition(" ")[0]].append(debt)
    if not by_machine:
        return set()
    from pyplay.planning.calls.direct_calls import DirectCallFailure, call_hosts  # noqa: PLC0415  # it loads the workers' code

    calls = {machine: partial(_have_ended, [debt.name for debt in owed]) for machine, owed in by_machine.items()}
    answers = call_hosts(project, ledger, calls)
    answers = {machine: answer for machine, answer in answers.items() if not isinstance(answer, DirectCallFailure)}
    return {debt for machine, ended in answers.items() for debt in by_machine[machine] if debt.name in ended}


async def _have_ended(units: Sequence[str], connect: DirectAccess) -> list[str]:
    remote, ended = connect.probing({"ansible_become": False}), list[str]()
    for unit in units:
        pattern = shlex.quote(unit.replace("@.", "@*."))
        result = await remote.raw(f"systemctl list-units --state=active --no-legend --plain -- {pattern}")
        if result.get("rc") == 0 and "not-found" not in str(result.get("stdout")).split():
            ended.append(unit)
    return ended


def settle_units(project: Project, ledger: Ledger, record: StoredHandlers, hosts: Iterable[str]) -> None:
    """End the debts of `hosts` that are among the `ended_units`."""
    debts = {host: record.debts(host) for host in hosts}
    ended = ended_units(project, ledger, debts)
    for host, owed in debts.items():
        for debt in ended.intersection(owed):
            record.settle(host, debt)

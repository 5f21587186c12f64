"""Former names, until their importers use `pending_work`."""

# ruff: noqa: D103

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.recording.controller.pending_work import discard_ended_units, loaded_tasks, tasks_to_load
from pyplay.run.history.pending_work import load_work as load_debt

if TYPE_CHECKING:
    from collections.abc import Iterable

    from pyplay.ledger.store.sql import Ledger
    from pyplay.run.project import Project
    from pyplay.run.resume.pending_store import StoredHandlers

__all__ = ["end_unit_debts", "load_debt", "loaded_tasks", "tasks_to_load"]


def end_unit_debts(project: Project, ledger: Ledger, record: StoredHandlers, hosts: Iterable[str]) -> None:
    discard_ended_units(project, ledger, record.store, hosts)

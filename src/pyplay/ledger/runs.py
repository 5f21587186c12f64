"""The ledger's record of a run, which is stored as a document of the kind `RUN`."""

from __future__ import annotations

from dataclasses import field
from typing import TYPE_CHECKING, Any

from pyplay.base.dataclass import dataclass, replace
from pyplay.ledger.documents import RUN, update
from pyplay.ledger.locks import locks_of_others, process_name
from pyplay.ledger.model import Holder, Transaction

if TYPE_CHECKING:
    from collections.abc import Iterable, Mapping, Sequence

    from pyplay.ledger.model import Document
    from pyplay.ledger.store.sql import Ledger


@dataclass(frozen=True, slots=True, kw_only=True)
class RunRecord:
    """One run. The names of runs sort by time.

    Attributes:
        operation: `run`, `apply`, `prune`, `destroy`, `undo` or the like.
        project, directory: Its `origin_of_run`. None if the release has not recorded that.
        process: Identifies its process, which holds its locks (see `locks.process_name`). Empty before release 0.9.
        sources: The digest of its inventory sources (see `state.recording.controller.sources`). None before schema 10.
        ended: When it has ended, or "" if it has not.
        seen: By host, the number of tasks that have run.
        changed: The number of resources that it has changed. None until it ends.
        open_actions: The tasks without an undo that may have run, although the ledger has no result of them.
        loaded: The digests of the tasks on whose changes other tasks have acted, as by a reload, or were to act. None
            before schema 7.
        records_as: For a prune or destroy that can be undone, the run under whose name its changes are recorded. For a
            prune, that is its apply.
        partly_undoes: For an undo, the run of which it has left something to do.
        undone: Whether an undo has taken back all that it can.
        trimmed: Whether its change records have been dropped (see `store/trimming.py`).
        purged: Whether `ledger purge` has deleted its undo data, and its revision unless another run needs that.
        replaced: Whether it has replaced a resource that cannot come back.
        suspects: For an apply that has failed, the `Claim.order` of the orphans whose removal was approved, but which
            are still on the hosts that failed.
        rollouts: For each play, the fields of its `scheduler.rollout.Rollout`. None before release 0.9.
        unfinished: By play, the hosts that the run, or an undo of it, has started and not finished. A rolling play may
            have left them drained.
        undone_hosts: The hosts on which an undo has rolled back all that it can.
        restored_tasks: By host, the digests of the tasks whose observed files an undo has restored.
        revision: The name of an apply's revision (see `state.recording.controller.revisions`), or "" if it has none.
        commit: The git commit from which that revision was applied, if any.
        selection: The options of that apply which select tasks, such as `tags`.
        incomplete: The hosts of its plan that have not completed the revision.
        failures: Those of them that have failed or were unreachable, each with that word.
        succeeded: Whether all hosts that could be reached have completed it.
        rolls_back_to: For a rollback, the apply whose revision it has.
        takes_back: For a rollback, the runs that it reverts. None before schema 11.
        returned: The hosts on which it has done so.
        has_remainder: Whether it has named something that it could not roll back.
        is_followed_by_rejection: Whether a later apply has ended before it could be recorded, as at a syntax error.
    """

    name: str
    stack: str
    operation: str
    who: str = ""
    began: str = ""
    project: str | None = None
    directory: str | None = None
    process: str = ""
    sources: str | None = None
    ended: str = ""
    seen: Mapping[str, int] = field(default_factory=dict[str, int])
    changed: int | None = None
    open_actions: Sequence[str] = ()
    loaded: Sequence[str] | None = None
    records_as: str | None = None
    partly_undoes: str | None = None
    undone: bool = False
    trimmed: bool = False
    purged: bool = False
    replaced: bool = False
    suspects: Sequence[int] = ()
    rollouts: Sequence[Mapping[str, Any]] | None = None
    unfinished: Mapping[str, Sequence[str]] = field(default_factory=dict[str, Any])
    undone_hosts: Sequence[str] = ()
    restored_tasks: Mapping[str, Sequence[str]] = field(default_factory=dict[str, Any])
    revision: str = ""
    commit: str = ""
    selection: Mapping[str, Any] = field(default_factory=dict[str, Any])
    incomplete: Sequence[str] = ()
    failures: Mapping[str, str] = field(default_factory=dict[str, str])
    succeeded: bool = False
    rolls_back_to: str = ""
    takes_back: Sequence[str] | None = None
    returned: Sequence[str] = ()
    has_remainder: bool = False
    is_followed_by_rejection: bool = False

    def has_name(self, name: str) -> bool:
        """Whether `name` is the start or the end of the run's name, as for `pyplay runs show`."""
        return self.name.startswith(name) or self.name.endswith(name)

    @property
    def reverts(self) -> bool:
        """Whether it is a prune, a destroy or an undo."""
        return self.operation in ("prune", "destroy", "undo")

    @property
    def has_records(self) -> bool:
        """Whether its changes were recorded. Those of an undo are not, nor removals before release 0.5."""
        return not self.reverts or self.records_as is not None

    @property
    def may_have_changed(self) -> bool:
        """Whether it has changed a resource, or has not said."""
        return self.changed != 0

    @property
    def stands_for(self) -> str:
        """The name of the run that has its changes."""
        return self.name if self.records_as is None else self.records_as


def _record_of(document: Document) -> RunRecord:
    known = {name: value for name, value in document.body.items() if name in RunRecord.__annotations__}
    return RunRecord(name=document.name, **known)


def read_runs(ledger: Ledger) -> list[RunRecord]:
    """Return all runs, oldest first."""
    return list(map(_record_of, ledger.documents(RUN)))


def read_run(ledger: Ledger, name: str) -> RunRecord:
    """Return the run `name`, which must exist."""
    return _record_of(ledger.document(RUN, name))


def holders_of_running(ledger: Ledger, runs: Iterable[RunRecord]) -> dict[str, Holder]:
    """Return the lock holder of each of `runs` that is still running, by the run's name."""
    unfinished = [run for run in runs if not run.ended]
    holders = set(locks_of_others(ledger).values()) if unfinished else set[Holder]()
    # A long-lived process may have left an earlier run unfinished.
    return {
        run.name: holder
        for run in unfinished
        for holder in holders
        if run.process == process_name(holder) and holder.since <= run.began
    }


def amended(ledger: Ledger, name: str, **fields: Any) -> Document:
    """Return the document of the run `name` with these `fields` of `RunRecord`. One that is None is left out."""
    document = ledger.document(RUN, name)
    body: dict[str, Any] = {**(document.body or {}), **fields}
    return replace(document, body={key: value for key, value in body.items() if value is not None})


def amend(ledger: Ledger, name: str, **fields: Any) -> None:
    """Write the `amended` document. Raises LedgerError."""
    update(ledger, lambda: Transaction(put=[amended(ledger, name, **fields)]))

"""One document per run. It is history, and keeps the names of its time; readers apply `moves_since`."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import field
from typing import Any, TypedDict, Unpack, override

from pyplay.base.dataclass import dataclass, replace
from pyplay.base.state import timed_name
from pyplay.base.user import who_am_i
from pyplay.ledger.documents import update
from pyplay.ledger.kinds.base import DocumentKind
from pyplay.ledger.locks import locks_of_others, now, process_name
from pyplay.ledger.model import Document, Holder, Transaction
lazy from pyplay.ledger.store.sql import Ledger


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


class RunFields(TypedDict, total=False):
    """The fields of a `RunRecord` that can be amended. None deletes a field, which then has its default."""

    project: str
    directory: str
    sources: str
    ended: str
    seen: Mapping[str, int]
    changed: int
    open_actions: Sequence[str] | None
    loaded: Sequence[str] | None
    records_as: str | None
    partly_undoes: str | None
    undone: bool
    trimmed: bool
    purged: bool
    replaced: bool
    suspects: Sequence[int]
    rollouts: Sequence[Mapping[str, Any]]
    unfinished: Mapping[str, Sequence[str]] | None
    undone_hosts: Sequence[str]
    restored_tasks: Mapping[str, Sequence[str]]
    revision: str
    commit: str | None
    selection: Mapping[str, Any] | None
    incomplete: Sequence[str] | None
    failures: Mapping[str, str] | None
    succeeded: bool
    rolls_back_to: str
    takes_back: Sequence[str]
    returned: Sequence[str] | None
    has_remainder: bool | None
    is_followed_by_rejection: bool


class _RunKind(DocumentKind[RunRecord]):
    """Several processes add to a run's record, so it is written by field: see `new_run` and `with_fields`."""

    @override
    def decode(self, body: Any, name: str, ledger: Ledger) -> RunRecord:
        return RunRecord(name=name, **{key: value for key, value in body.items() if key in RunRecord.__annotations__})


RUN = _RunKind("run")


def new_run(stack: str, operation: str, name: str = "", **fields: Unpack[RunFields]) -> Document:
    """Return the document for a run that begins now. Without a `name`, it gets a new one."""
    body = {"stack": stack, "operation": operation, "who": who_am_i(), "began": now(), "process": process_name()}
    return with_fields(Document(RUN.stored_as, name or timed_name(), body), **fields)


def with_fields(run: Document, **fields: Unpack[RunFields]) -> Document:
    """Return the document of a `run` with these `fields`."""
    body: Any = run.body or {}
    return replace(run, body={key: value for key, value in {**body, **fields}.items() if value is not None})


def read_runs(ledger: Ledger) -> list[RunRecord]:
    """Return all runs, oldest first."""
    return list(RUN.read_all(ledger).values())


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


def amended(ledger: Ledger, name: str, **fields: Unpack[RunFields]) -> Document:
    """Return the stored document of the run `name` with these `fields`."""
    return with_fields(RUN.stored(ledger, name).document, **fields)


def amend(ledger: Ledger, name: str, **fields: Unpack[RunFields]) -> None:
    """Write the `amended` document. Raises LedgerError."""
    update(ledger, lambda: Transaction(put=[amended(ledger, name, **fields)]))

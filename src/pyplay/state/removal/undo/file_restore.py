"""`undo --restore-files`: restore only the files that changed while some tasks of a run were running."""

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import OptionsError
from pyplay.ledger.model import ChangeRecord, Claim, Key, LedgerEntry
from pyplay.ledger.resources.model import Attributes
from pyplay.ledger.store.sql import Ledger
from pyplay.report.shown import join_names
from pyplay.state.plan.model.removals import Disposition, Removal
from pyplay.state.recording.edit.editing import matches_pattern
from pyplay.state.removal.common.dispositions import Rules
from pyplay.state.removal.common.order import RemovalOrder
from pyplay.state.removal.undo.observed import RESTORE_FILES_OPTION, changed_database, file_removals
from pyplay.state.removal.undo.resource_undo import changes_among
from pyplay.state.removal.undo.run_undo import RunUndo

BLOCKED = "No file was restored, because of the failures above. To restore the files on other hosts, use --limit."
_ROLE_SEPARATOR = " : "


class FileRestore(RunUndo):
    """Plans how to restore the files of the `tasks` of one run, which are names or patterns. Raises OptionsError.

    Either all files are restored, or none: half of a task's files, or those of only some hosts, may not work together.
    A file gets its state from before the run, so `tasks` must include all that have changed it.
    """

    is_whole_run = False

    def __init__(self, ledger: Ledger, run: str, changes: Iterable[ChangeRecord], tasks: Sequence[str]) -> None:
        super().__init__(ledger, run, ())
        changes = changes_among(changes)
        observed = [record for record in changes if record.observation]
        for task in tasks:
            if not any(_is_named(record, [task]) for record in observed):
                raise _unknown_task_error(run, task, observed)
        self._other_tasks: defaultdict[Key, dict[str, None]] = defaultdict(dict)  # their names, by changed file
        for record in changes:
            key = record.entry.key
            if record.observation and _is_named(record, tasks):
                self.scopes[key.scope][key].append(record)
            elif key.identity.startswith("/"):
                file = Key(key.scope, "path", key.id.file)
                self._other_tasks[file][f"'{record.entry.claims[0].shown_name}'"] = None

    def claims_to_lock(self, scope: str) -> list[Claim]:
        """Return the claims of the chosen tasks."""
        return self.claims_in(scope)

    def decide(self, scope: str, entries: Mapping[Key, LedgerEntry], rules: Rules, *, with_data: bool) -> list[Removal]:
        """Return the removals of a scope, in order."""
        del entries, rules, with_data
        removals: list[Removal] = []
        for records in self.scopes[scope].values():
            for removal in file_removals(records):
                reason = self._reason_to_keep(removal.key, records)
                removals.append(replace(removal, disposition=Disposition.KEEP, reason=reason) if reason else removal)
        return RemovalOrder(reversed(removals)).sorted()

    def _reason_to_keep(self, key: Key, records: Sequence[ChangeRecord]) -> str:
        if database := changed_database(records):
            return f"the task also changed the {database} database"
        # Reverting only some tasks would give the file an intermediate state, which may never have been meant to last.
        if others := self._other_tasks.get(key):
            return f"other tasks of the run also changed the file: {join_names(list(others))}"
        return ""

    def after_probe(
        self, probed: Iterable[Removal], read: Callable[[Mapping[Key, Claim]], Mapping[Key, Attributes | None]]
    ) -> list[Removal]:
        """Return the `probed` removals as they are shown and carried out.

        The probe answers `FORGET` in two cases. If the file has nothing left to revert (`gone`), it is released. If the
        host declines to restore the file, it is kept, and so blocks the undo.
        """
        del read
        removals: list[Removal] = []
        for removal in probed:
            if removal.disposition is not Disposition.FORGET:
                removals.append(replace(removal, loss=""))  # no undo can be undone, so a loss is not pointed out
            else:
                disposition = Disposition.RELEASE if removal.gone else Disposition.KEEP
                removals.append(replace(removal, disposition=disposition, remains=False))
        return removals

    def blocking(self, removals: Iterable[Removal]) -> tuple[Removal, ...]:
        """Return the files of `removals` that cannot be restored, as failures."""
        kept = (removal for removal in removals if removal.disposition is Disposition.KEEP)
        return tuple(replace(removal, disposition=Disposition.FAIL) for removal in kept)

    def notes(self, shown: Sequence[Removal]) -> Iterator[str]:
        """Yield what the preview says about the chosen tasks."""
        names = [*dict.fromkeys(f"'{claim.shown_name}'" for scope in self.scopes for claim in self.claims_in(scope))]
        if any(removal.changes for removal in shown):
            yield f"Only files are restored. All other effects of {join_names(names)} remain."

    def claims_before(self, removal: Removal) -> Sequence[Claim]:
        """No task has claimed an observed file."""
        del removal
        return ()

    def entry_after_undo(self, entry: LedgerEntry, removal: Removal) -> LedgerEntry:
        """Return `entry` unchanged. If a task manages the file, too, that is no concern of this undo."""
        del removal
        return entry


def _is_named(record: ChangeRecord, patterns: Sequence[str]) -> bool:
    """Whether a pattern matches the name of the task of `record`, with or without its role."""
    name = record.entry.claims[0].shown_name
    names = (name, name.partition(_ROLE_SEPARATOR)[2] or name)
    return any(matches_pattern(each, pattern) for each in names for pattern in patterns)


def _unknown_task_error(run: str, task: str, observed: Iterable[ChangeRecord]) -> OptionsError:
    names = [*dict.fromkeys(f"'{record.entry.claims[0].shown_name}'" for record in observed)]
    if names:
        hint = f"files changed during {join_names(names, 20)}"
    else:
        hint = f"name another run, or omit {RESTORE_FILES_OPTION}"
    return OptionsError.of("no-entry", f"run {run} has no changed files for the task '{task}'", help=hint)

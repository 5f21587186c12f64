"""Mark the files into which a command may have written a secret, so that no diff shows it."""

from collections.abc import Callable, Iterable

from pyplay.ledger.model import LAYOUT, SECRET_TEXT, Claim, Document, Key, LedgerEntry
from pyplay.ledger.resources.model import FILE_CONTENT, Attributes
from pyplay.ledger.secret_runs import content_claims, with_stack_checked
from pyplay.report.old_text import layout_of
from pyplay.state.inspection.file_texts import applied_text
lazy from pyplay.ledger.store.sql import Ledger
lazy from pyplay.run.project import Project
lazy from pyplay.state.recording.controller.new_readings import OwnChanges
lazy from pyplay.tasks.contract.messages import TaskResult


class SecretWrites:
    """Decides, from the readings at the end of a run of `stack`, which files may hold a secret that no task rendered.

    For example, a task writes `app.conf`, and a `shell` task with `no_log` then appends a token. The file's final
    digest is not the one that the first task reported. The file's entry therefore gets the marker `SECRET_TEXT`, so
    that no diff shows the line.
    """

    def __init__(self, project: Project, ledger: Ledger, stack: str) -> None:
        self._project = project
        self._ledger = ledger
        self._stack = stack
        self._has_private_task = False

    def add(self, result: TaskResult) -> None:
        """Note whether a task has run under `no_log`."""
        self._has_private_task |= result.private and not result.skipped

    @property
    def are_in_use(self) -> bool:
        """Whether the run has had a secret, or a task with `no_log`."""
        return self._has_private_task or bool(self._project.secrets)

    def markers_of(self, entry: LedgerEntry, observed: Attributes | None, own: OwnChanges) -> tuple[str, ...]:
        """Return the value for `entry.secret`, the list of what must not be shown of the resource.

        If the run has secrets, and the file's content is not what its task has written, the list gains `SECRET_TEXT`.
        """
        if not self.are_in_use or SECRET_TEXT in entry.secret:
            return entry.secret
        is_path = entry.key.kind == "path"
        found = (observed or {}).get("content" if is_path else FILE_CONTENT)
        recorded = (entry.attributes or {}).get("content") if is_path else None
        written = own.contents.get(entry.key.id.file, recorded)
        if not found or not written or found == written:
            return entry.secret
        markers = [SECRET_TEXT]
        if is_path and (data := applied_text(self._ledger, entry)) is not None:  # that text stays public
            markers.append(LAYOUT + layout_of(data.decode("utf-8", "replace"), ()))
        return tuple(sorted({*entry.secret, *markers}))

    def with_checked(
        self, view: Ledger, machine: str, entries: Iterable[LedgerEntry], has_checked: Callable[[Key, Claim], bool]
    ) -> Iterable[Document]:
        """Return the documents which record that this run has checked the stack's files on `machine` for secrets.

        A file is excluded unless one of the tasks that write it `has_checked` its content. See `ledger.secret_runs`.
        """
        unchecked: list[LedgerEntry] = []
        for entry in entries:
            writers = [claim for claim in content_claims(entry) if claim.stack == self._stack]
            if writers and not any(has_checked(entry.key, claim) for claim in writers):
                unchecked.append(entry)
        return with_stack_checked(view, machine, self._stack, unchecked)

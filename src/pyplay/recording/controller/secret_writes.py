"""Decide, from the readings at the end of a run, which files may hold a secret that no task has rendered.

Say that a task writes `app.conf`, and a `shell` task with `no_log` then appends a token. The file's digest at the end
is not the one that the first task has reported. The file's entry therefore gets the marker `SECRET_TEXT`, so that no
diff shows the line.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.inspection.file_texts import applied_text
from pyplay.ledger.model import LAYOUT, SECRET_TEXT
from pyplay.ledger.resources.model import FILE_CONTENT
from pyplay.ledger.secret_runs import content_claims, with_stack_checked
from pyplay.report.old_text import layout_of

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable

    from pyplay.ledger.model import Claim, Document, Key, LedgerEntry
    from pyplay.ledger.resources.model import Attributes
    from pyplay.ledger.store.sql import Ledger
    from pyplay.recording.controller.new_readings import OwnChanges
    from pyplay.run.project import Project
    from pyplay.tasks.contract.messages import TaskResult


class SecretWrites:
    """Collects what one run of `stack` shows about secrets."""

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
        """Return `entry.secret`, which now hides the file's text if lines have come in that no task has rendered."""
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
        """Return the documents which say that the stack's files on `machine` are checked (see `ledger.secret_runs`).

        A file is left out unless a task that writes it `has_checked` its content.
        """
        left_out: list[LedgerEntry] = []
        for entry in entries:
            writers = [claim for claim in content_claims(entry) if claim.stack == self._stack]
            if writers and not any(has_checked(entry.key, claim) for claim in writers):
                left_out.append(entry)
        return with_stack_checked(view, machine, self._stack, left_out)

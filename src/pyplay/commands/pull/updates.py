"""Tell the history when a pull cannot get its playbook, when it can again, and when it finds nothing new."""

from __future__ import annotations

from contextlib import chdir, suppress
from typing import TYPE_CHECKING

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.run.history.findings import IDLE, UPDATE, Finding
from pyplay.run.opening import open_quietly
from pyplay.run.remembering import Remembering, remember_findings
from pyplay.run.request import RunRequest

if TYPE_CHECKING:
    from collections.abc import Sequence
    from pathlib import Path

    from pyplay.run.request import Caller


@dataclass(frozen=True, slots=True)
class Updates:
    """Records the updates of `checkout`, for the machine with the names `hosts`. This never makes a pull fail.

    The file `marker` exists after a failure. Only then is a success recorded.
    """

    checkout: Path
    marker: Path
    hosts: Sequence[str]
    caller: Caller

    def failed(self, reason: str) -> None:
        """Record a failure."""
        with suppress(OSError, AuthorError):
            self.marker.touch()
            self._record(reason, has_failed=True)

    def succeeded(self) -> None:
        """Record that an earlier failure is over, if there was one."""
        with suppress(OSError, AuthorError):
            if self.marker.exists():
                self._record("The checkout is up to date again.", has_failed=False)
                self.marker.unlink()

    def idle(self, playbooks: Sequence[str]) -> None:
        """Record that there is nothing new, so that the last success of `playbooks` does not go stale."""
        with suppress(OSError, AuthorError, ImportError), chdir(self.checkout):
            from pyplay.run.history.queries import last_successes  # noqa: PLC0415  # Python can be built without SQLite

            if findings := [each._replace(aspect=IDLE) for each in last_successes(str(self.checkout), playbooks)]:
                opened = open_quietly(RunRequest(playbooks=playbooks), self.caller)
                remember_findings(*opened, "idle", findings, ("pull", *playbooks))

    def _record(self, summary: str, *, has_failed: bool) -> None:
        # The checkout's `ansible.cfg` may name the shared history.
        with chdir(self.checkout if self.checkout.is_dir() else "."), Remembering() as run:
            run.watch(*open_quietly(RunRequest(), self.caller), "pull")
            run.planned(summary, complete=not has_failed)
            run.note(
                Finding("", "", host, "", UPDATE, "failed" if has_failed else "ok", has_failed) for host in self.hosts
            )

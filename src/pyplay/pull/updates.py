"""Tell the history when a pull cannot get its playbook, and when it can again, so that `status` shows it."""

from __future__ import annotations

from contextlib import chdir, suppress
from typing import TYPE_CHECKING

from pyplay.diagnostics.errors import AuthorError
from pyplay.run.opening import open_quietly
from pyplay.run.remembering import Remembering
from pyplay.run.request import RunRequest
from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    from collections.abc import Sequence
    from pathlib import Path

    from pyplay.run.request import Caller


@dataclass(frozen=True, slots=True)
class Updates:
    """Records the updates of `checkout`, for the machine with the names `hosts`. This never makes a pull fail.

    The file `marker` exists after a failure. Only then is a success recorded, since most pulls find nothing new.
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

    def _record(self, summary: str, *, has_failed: bool) -> None:
        # The checkout's `ansible.cfg` may name the shared history.
        with chdir(self.checkout if self.checkout.is_dir() else "."), Remembering() as run:
            run.watch(*open_quietly(RunRequest(), self.caller), "pull")
            run.update_ended(self.hosts, summary, has_failed=has_failed)

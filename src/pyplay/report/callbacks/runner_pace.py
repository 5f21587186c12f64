"""Pace a run so that ansible-runner loses no events.

Its callback passes each event in a file named for the event's id, which ansible-runner reads and removes later. Ids
recur: for a handler that runs again, a task under `strategy: free`, and each further playbook.
"""

from __future__ import annotations

import time
from pathlib import Path

CALLBACK = "awx_display"
DIRECTORY_VARIABLE = "AWX_ISOLATED_DATA_DIR"
_POLL_SECONDS = 0.002


class RunnerPace:
    """Waits for the ansible-runner with artifacts in `directory`. It gives up after one wait exceeds `seconds`."""

    def __init__(self, directory: str, seconds: float = 10) -> None:
        self._events, self._seconds = Path(directory, "job_events"), seconds

    def wait_for(self, event_id: object) -> None:
        """Return when an earlier event with this id, if there is one, has been read."""
        end = time.monotonic() + self._seconds
        while self._seconds and (self._events / f"{event_id}-partial.json").exists():
            time.sleep(_POLL_SECONDS)
            if time.monotonic() > end:
                self._seconds = 0  # it can be configured to keep these files

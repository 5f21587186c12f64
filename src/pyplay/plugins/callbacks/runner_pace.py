"""Slow a run down where necessary, so that ansible-runner loses no events.

ansible-runner's callback writes each event to a file named after the event's id. ansible-runner reads and removes that
file later. If the id is used again before then, the first event is overwritten. An id is reused when a handler runs
again, when a task runs under `strategy: free`, and when the next playbook starts.
"""

import time
from pathlib import Path

CALLBACK = "awx_display"
DIRECTORY_VARIABLE = "AWX_ISOLATED_DATA_DIR"
_POLL_SECONDS = 0.002


class AnsibleRunnerPacer:
    """Waits until ansible-runner has read an event file. `directory` is ansible-runner's artifacts directory.

    If one wait takes longer than `seconds`, all later waits are skipped.
    """

    def __init__(self, directory: str, seconds: float = 10) -> None:
        self._events, self._seconds = Path(directory, "job_events"), seconds

    def wait_for(self, event_id: object) -> None:
        """Block until ansible-runner has read any earlier event with the id `event_id`."""
        end = time.monotonic() + self._seconds
        while self._seconds and (self._events / f"{event_id}-partial.json").exists():
            time.sleep(_POLL_SECONDS)
            if time.monotonic() > end:
                self._seconds = 0  # ansible-runner may be configured to keep these files

"""Write the log file that the setting `log_path` names, in ansible-core's format.

A record looks like `2026-01-31 12:00:00,123 p=4711 u=root n=ansible INFO| text`. Further lines of the text have no
prefix.
Source: observed with ansible-core 2.21.
"""

import os
import re
from collections.abc import Callable
from datetime import datetime

from pyplay.base.user import user_name

COLOUR = re.compile(r"\x1b\[[0-9;]*m")
LEVELS = (
    ("WARNING", re.compile(r"\[?(warning|deprecat)", re.IGNORECASE)),
    ("ERROR", re.compile(r"(\[?error|fatal: |failed: )", re.IGNORECASE)),
)


class RunLog:
    """Appends records to the file at `path`. Each record is written in one piece, so that runs can share the file.

    - `mask` removes secrets from a text.
    - `now` returns the local time.
    - `on_error` receives the first write error. After that error, nothing more is written.

    The constructor raises OSError.
    """

    def __init__(
        self,
        path: str,
        mask: Callable[[str], str] = str,
        now: Callable[[], datetime] = datetime.now,
        *,
        on_error: Callable[[OSError], None],
    ) -> None:
        self._file = os.open(path, os.O_WRONLY | os.O_APPEND | os.O_CREAT | os.O_CLOEXEC, 0o666)
        self._mask, self._now, self._on_error = mask, now, on_error
        self._is_writable = True
        self._who = f"p={os.getpid()} u={user_name()} n=ansible"

    def add(self, text: str) -> None:
        """Write `text`, without its colours, as one record; blank text is skipped."""
        plain = self._mask(COLOUR.sub("", text)).strip("\n") if self._is_writable else ""
        if not plain.strip():
            return
        level = next((name for name, form in LEVELS if form.match(plain)), "INFO")
        now = self._now()
        head = f"{now:%Y-%m-%d %H:%M:%S},{now.microsecond // 1000:03d} {self._who} {level}| "
        data = f"{head}{plain}\n".encode("utf-8", "backslashreplace")
        try:
            while data:
                data = data[os.write(self._file, data) :]
        except OSError as error:  # a full disk: the run continues without its log
            self._is_writable = False
            self._on_error(error)

    def tee(self, write: Callable[[str], object]) -> Callable[[str], None]:
        """Return a wrapper of `write` that also logs the text."""

        def write_and_log(text: str) -> None:
            write(text)
            self.add(text)

        return write_and_log

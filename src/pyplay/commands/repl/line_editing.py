"""Editing, completion and history at the console's prompt."""

from __future__ import annotations

import os
import sys
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import TYPE_CHECKING

from pyplay.base.source.state import state_directory

if TYPE_CHECKING:
    from collections.abc import Generator

_KEPT_LINES = 1000


@contextmanager
def line_editing() -> Generator[None]:
    """On a terminal, load the typed lines of earlier consoles, and save this one's afterwards.

    A line that starts with a space is not saved. A history that cannot be read or written is no error.
    """
    try:
        import readline  # noqa: PLC0415  # Python can be built without it
    except ImportError:
        readline = None
    if readline is None or not sys.stdin.isatty():
        yield
        return
    readline.set_completer_delims(" \t,:&!")
    if "libedit" in (readline.__doc__ or ""):  # as on macOS
        readline.parse_and_bind("bind ^I rl_complete")
    path = Path(state_directory(os.environ), "console_history")
    for line in _read(path):
        readline.add_history(line)
    known = readline.get_current_history_length()
    try:
        yield
    finally:
        typed = map(readline.get_history_item, range(known + 1, readline.get_current_history_length() + 1))
        lines = [*_read(path), *(line for line in typed if not line.startswith(" "))]
        with suppress(OSError):
            path.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
            path.touch(mode=0o600)
            path.write_text("".join(f"{line}\n" for line in lines[-_KEPT_LINES:]), errors="replace")


def _read(path: Path) -> list[str]:
    try:
        return path.read_text(errors="replace").replace("\0", "").splitlines()
    except OSError:
        return []

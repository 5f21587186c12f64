"""Keep a module's dry run from acting outside its session.

The gate sees only the session. But a module that is not in check mode may also write a file, start a program, or log
in by itself. Python announces each of these as an audit event (PEP 578), at which the dry run is refused.
This guards against ordinary modules. It is no sandbox for hostile ones, which run as the user anyway.
"""

from __future__ import annotations

import os
import sys
from contextlib import contextmanager
from contextvars import ContextVar
from functools import cache
from typing import TYPE_CHECKING, Any

from pyplay.plugins.network.gate import Stopped

if TYPE_CHECKING:
    from collections.abc import Generator

_HARMLESS = (
    "array.", "builtins.id", "code.", "compile", "cpython.", "exec", "function.", "gc.", "glob.", "import", "marshal.",
    "object.", "os.listdir", "os.scandir", "os.walk", "pathlib.", "pickle.", "socket.gethostname", "sys.",
    "time.sleep",
)  # fmt: skip
_WRITING = os.O_WRONLY | os.O_RDWR | os.O_CREAT
_refused: ContextVar[list[str] | None] = ContextVar("refused", default=None)


@contextmanager
def confined(refused: list[str] | None) -> Generator[None]:
    """Raise Stopped at this thread's side effects, and add their events to `refused`. None lifts that."""
    if refused is not None:
        _install_hook()
    token = _refused.set(refused)
    try:
        yield
    finally:
        _refused.reset(token)


@cache
def _install_hook() -> None:
    sys.addaudithook(_audit)


def _audit(event: str, args: tuple[Any, ...]) -> None:
    refused = _refused.get()
    if refused is None or event.startswith(_HARMLESS) or (event == "open" and not args[2] & _WRITING):
        return
    refused.append(event)
    raise Stopped

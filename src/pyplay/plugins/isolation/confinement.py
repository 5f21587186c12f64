"""Keep the code of others from having side effects in a plan: a device's module in its dry run, or a callback.

Such code may write a file, start a program, or open a connection by itself. Python announces each of these as an audit
event (PEP 578), at which the code is ended.
This guards against ordinary plugins. It is no sandbox for hostile ones, which run as the user anyway.
"""

import os
import sys
import threading
from collections.abc import Generator
from contextlib import contextmanager
from contextvars import ContextVar
from functools import cache
from typing import Any

_HARMLESS = (
    "array.", "builtins.id", "code.", "compile", "cpython.", "exec", "function.", "gc.", "glob.", "import", "marshal.",
    "object.", "os.listdir", "os.scandir", "os.walk", "pathlib.", "pickle.", "socket.gethostname", "sys.",
    "time.sleep",
)  # fmt: skip
_WRITING = os.O_WRONLY | os.O_RDWR | os.O_CREAT
_refused: ContextVar[list[str] | None] = ContextVar("refused")
_this_thread = threading.local()


class Stopped(BaseException):
    """Ends a plugin's call. It is a BaseException, because plugins catch their own errors and go on."""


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


def confine_new_threads() -> None:
    """Confine each thread that this process starts from now on."""
    _install_hook()
    threading.setprofile(_confine_this_thread)


def _confine_this_thread(*_: object) -> None:
    sys.setprofile(None)
    _this_thread.refused = []  # not in `_refused`, because the thread is yet to enter its own context


@cache
def _install_hook() -> None:
    sys.addaudithook(_audit)


def _audit(event: str, args: tuple[Any, ...]) -> None:
    refused = _refused.get(getattr(_this_thread, "refused", None))
    if refused is None or event.startswith(_HARMLESS) or (event == "open" and not args[2] & _WRITING):
        return
    if event == "_thread.start_joinable_thread" and threading.getprofile() is _confine_this_thread:
        return
    refused.append(event)
    raise Stopped

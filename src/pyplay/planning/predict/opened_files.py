"""Find signs of which files a plugin reads: those that it opens, and those that its arguments name.

Signs can be missing, so they decide only what a plan shows. An apply calls the plugin anyway.
"""

from __future__ import annotations

import inspect
import os
import sys
from contextlib import contextmanager
from contextvars import ContextVar
from functools import cache
from typing import TYPE_CHECKING, Any

from pyplay.base.source import inputs

if TYPE_CHECKING:
    from collections.abc import Generator

    from pyplay.language.templating.read_hook import Call

_PROGRAM_EVENTS = frozenset({"os.fork", "os.posix_spawn", "os.system", "subprocess.Popen"})
_LISTING_EVENTS = frozenset({"os.listdir", "os.scandir"})
_EVENTS = _PROGRAM_EVENTS | _LISTING_EVENTS | {"open", "sqlite3.connect"}
_NAMES: ContextVar[set[str] | None] = ContextVar("opened_files", default=None)


@contextmanager
def collecting_signs(paths: set[str], call: Call) -> Generator[None]:
    """Add to `paths` what `call` seems to read during the block, in the form of `inputs.watching_paths`."""
    _install_hook()
    args, options = call.arguments
    arguments: list[object] = [*args, *(options.values() if options else ())]
    if call.kind == "lookup":  # its terms may be command lines
        arguments += [word for each in args if isinstance(each, str) for word in each.split()]
    names = {each.rstrip("/") for each in arguments if isinstance(each, str) and _is_path(each.rstrip("/"))}
    if call.kind == "lookup" and inputs.view().is_remote:  # it runs on another machine
        names.add("/")
    token = _NAMES.set(names)
    try:
        yield
    finally:
        _NAMES.reset(token)
        with inputs.watching_paths(paths.add):
            for name in names:
                inputs.note_path(name, is_listed=name.endswith("/"))


def _is_path(text: str) -> bool:
    """Whether `text` names a file, or a place for one in a directory that it names too."""
    return os.path.lexists(text) or os.path.isdir(os.path.dirname(text))  # noqa: PTH112, PTH120  # these never raise


@cache
def _install_hook() -> None:
    sys.addaudithook(_note_event)


def _note_event(event: str, args: tuple[Any, ...]) -> None:
    if event not in _EVENTS or (names := _NAMES.get()) is None:
        return
    frame = inspect.currentframe()
    if frame and frame.f_back and frame.f_back.f_code.co_filename.startswith("<frozen importlib"):
        return
    if event in _PROGRAM_EVENTS:
        names.add("/")  # a program may read any file
    elif not isinstance(args[0], int):  # a file descriptor
        names.add(os.fsdecode(args[0] or os.curdir) + ("/" if event in _LISTING_EVENTS else ""))

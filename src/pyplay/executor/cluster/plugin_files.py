"""Let a plugin that runs in a worker, such as a filter, read the controller's files."""

# ruff: noqa: PTH120  # the paths are the controller's

import builtins
import genericpath
import inspect
import io
import os
from collections.abc import Callable
from functools import wraps
from typing import Any

from pyplay.base.source import inputs
from pyplay.executor.cluster.bundles import plain
from pyplay.executor.cluster.files import ControllerView, is_installed
from pyplay.language.collections.finder import COLLECTIONS_PACKAGE


def redirect_reads(view: ControllerView) -> None:
    """From now on, `open` and the tests of `os.path` give a plugin what the controller has at a path.

    That is, if the path is relative, is in the plugin's collection, role or project, or does not exist on this machine.
    """
    own_open, session = builtins.open, os.getpid()

    def open_file(file: Any, mode: str = "r", *args: Any, **options: Any) -> Any:
        if set(mode) <= set("rbt") and os.getpid() == session and (path := _path_on_controller(file)):
            file = view.local_copy(path)
        return own_open(file, mode, *args, **options)

    def redirected(own_test: Callable[[Any], bool]) -> Callable[[Any], bool]:
        @wraps(own_test)  # so it is pickled by its name, which on the controller is that of the original
        def test(path: Any) -> bool:
            there = os.getpid() == session and _path_on_controller(path)
            return view.on_controller(test, there) if there else own_test(path)

        return test

    builtins.open = io.open = open_file
    for name in ("exists", "isfile", "isdir"):
        test = redirected(getattr(genericpath, name))
        for module in (os.path, genericpath):
            setattr(module, name, test)


def _path_on_controller(file: Any) -> str:
    """Return the absolute path of `file` if a plugin means the controller's, and else ""."""
    if not isinstance(file, str | os.PathLike) or not (home := _home_of_caller()):
        return ""
    named = plain(file)
    path = inputs.abspath(named)
    is_ours = named.startswith("/") and not path.startswith(f"{home}/") and os.access(path, os.F_OK)
    return "" if is_ours or not named else path


def _home_of_caller() -> str:
    """Return the directory to which the plugin belongs that reads a file, or "" if it is pyplay that does."""
    frame = inspect.currentframe()
    while frame and frame.f_globals is globals():
        frame = frame.f_back
    while frame and not is_installed(path := frame.f_code.co_filename):
        if frame.f_builtins.get("__import__", __import__) is not __import__:  # see `plugins.loading.importer`
            root, package, inner = path.rpartition(f"/{COLLECTIONS_PACKAGE}/")
            return (
                root + package + "/".join(inner.split("/")[:2]) if package else os.path.dirname(os.path.dirname(path))
            )
        frame = frame.f_back
    return ""

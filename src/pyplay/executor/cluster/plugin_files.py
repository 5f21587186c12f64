"""Let a plugin that runs in a worker, such as a filter, open the files of its own collection, role or project."""

# ruff: noqa: PTH120  # the paths are the controller's

from __future__ import annotations

import builtins
import inspect
import io
import os
from typing import TYPE_CHECKING, Any

from pyplay.base.source import inputs
from pyplay.executor.cluster.bundles import plain
from pyplay.executor.cluster.files import is_installed
from pyplay.language.collections.finder import COLLECTIONS_PACKAGE

if TYPE_CHECKING:
    from pyplay.executor.cluster.files import ControllerView


def redirect_opens(view: ControllerView) -> None:
    """From now on, `open` reads such a file from the controller. All other files are still this machine's."""
    own_open = builtins.open

    def open_file(file: Any, mode: str = "r", *args: Any, **options: Any) -> Any:
        if not isinstance(file, int) and set(mode) <= set("rbt") and (home := _home_of_caller()):
            path = inputs.abspath(plain(file))
            file = view.local_copy(path) if path.startswith(f"{home}/") else file
        return own_open(file, mode, *args, **options)

    builtins.open = io.open = open_file


def _home_of_caller() -> str:
    """Return the directory to which the plugin belongs that opens a file, or "" if it is pyplay that does."""
    frame = inspect.currentframe()
    frame = frame and frame.f_back and frame.f_back.f_back
    while frame and not is_installed(path := frame.f_code.co_filename):
        if frame.f_builtins.get("__import__", __import__) is not __import__:  # see `plugins.loading.importer`
            root, package, inner = path.rpartition(f"/{COLLECTIONS_PACKAGE}/")
            return (
                root + package + "/".join(inner.split("/")[:2]) if package else os.path.dirname(os.path.dirname(path))
            )
        frame = frame.f_back
    return ""

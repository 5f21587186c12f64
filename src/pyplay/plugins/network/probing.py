"""Keep a plan from changing anything, although the collections' check mode sometimes does."""

from __future__ import annotations

import re
from pathlib import PurePosixPath
from typing import TYPE_CHECKING, Any

from pyplay.source.shapes import is_list, is_map

if TYPE_CHECKING:
    from collections.abc import Callable

    from pyplay.source.shapes import JsonObject, ModuleOptions, Result

_READING_RPCS = ("get", "get-config", "get-schema")
_FILTERS = (
    "begin", "count", "display", "except", "exclude", "find", "grep", "head", "include", "json", "json-pretty", "last",
    "match", "no-more", "section", "xml",
)  # fmt: skip
_PIPE = re.compile(r"(?:^[^|]*\||\s\||\|\s)\s*(\S*)")  # any other bar is part of a filter's pattern
_SENT_TO_CANDIDATE = ("edit_config", "load_configuration")


def unchecked_commands(module: str, args: ModuleOptions) -> list[str]:
    """Return what a `*_command` or `*_rpc` module would send, unless all of it only reads.

    Their check mode predicts nothing: they leave such a command out, or fail, or even send it.
    """
    if module.endswith("_rpc"):
        return [] if args.get("rpc") in _READING_RPCS else [str(args.get("rpc"))]
    given: Any = (args.get("commands") or args.get("command") or []) if module.endswith("_command") else []
    commands = [str(each.get("command") if is_map(each) else each) for each in (given if is_list(given) else [given])]
    return [] if all(map(only_shows, commands)) else commands


def only_shows(command: str) -> bool:
    """Whether `command` is a single `show`, whose output at most passes known filters. They may be abbreviated."""
    filtered = all(any(name.startswith(word) for name in _FILTERS) for word in _PIPE.findall(command))
    return command.startswith("show") and filtered and not re.search(r"[\r\n;>&]", command.strip())


class WouldWrite(BaseException):
    """A probe was about to edit a datastore other than the candidate. No module catches a BaseException."""


class NetconfProbe:
    """Passes a module's calls to `answer`. On exit, it takes back what the module has left in the candidate."""

    def __init__(self, answer: Callable[[str, Any, Any], JsonObject]) -> None:
        self._answer, self._has_edits = answer, False

    def __enter__(self) -> Callable[[str, Any, Any], JsonObject]:
        return self._call

    def _call(self, method: str, args: Any, kwargs: Any) -> JsonObject:
        if method in _SENT_TO_CANDIDATE and (target := kwargs.get("target", "candidate")) != "candidate":
            raise WouldWrite(f"edit-config of the datastore {target}")
        self._has_edits = method in _SENT_TO_CANDIDATE or (self._has_edits and method != "discard_changes")
        return self._answer(method, args, kwargs)

    def __exit__(self, *_: object) -> None:
        if self._has_edits:
            self._answer("discard_changes", (), {})


def keep_named_backup(action: Any, args: ModuleOptions) -> None:
    """Keep the `action` plugin of a task with `args` from replacing a backup that has a fixed name."""
    if not is_map(options := args.get("backup_options")) or not options.get("filename"):
        return

    def name_only(result: Result, *_: object, **__: object) -> None:
        result.pop("__backup__", None)
        directory = options.get("dir_path") or f"{action._get_working_path()}/backup"  # noqa: SLF001
        result["backup_path"] = str(PurePosixPath(directory, options["filename"]))

    action._handle_backup_option = name_only  # noqa: SLF001

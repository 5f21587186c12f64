"""Keep a plan from changing anything, although the collections' check mode sometimes does."""

from __future__ import annotations

import re
from contextlib import suppress
from pathlib import Path
from typing import TYPE_CHECKING, Any

from pyplay.contract.comparison import UNWRITTEN_BACKUP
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
    """A probe was about to make an edit that it could not take back. No module catches a BaseException."""


class NetconfProbe:
    """Passes a module's calls to `answer`, and lets it edit only a locked candidate. Raises WouldWrite.

    A candidate that holds uncommitted edits cannot be locked (RFC 6241, 7.5), so only the module's own are discarded.
    """

    def __init__(self, answer: Callable[[str, Any, Any], JsonObject]) -> None:
        self._answer = answer
        self._is_locked = self._has_edits = False

    def __enter__(self) -> Callable[[str, Any, Any], JsonObject]:
        return self._call

    def _call(self, method: str, args: Any, kwargs: Any) -> JsonObject:
        if method in _SENT_TO_CANDIDATE and (target := kwargs.get("target", "candidate")) != "candidate":
            raise WouldWrite(f"edit-config of the datastore {target}")
        if method in (*_SENT_TO_CANDIDATE, "discard_changes"):
            if not self._is_locked and "error" in self._call("lock", (), {"target": "candidate"}):
                raise WouldWrite("edit-config of the candidate, which cannot be locked: it may hold uncommitted edits")
            self._has_edits = method != "discard_changes"
        if method == "unlock" and self._has_edits:
            self._call("discard_changes", (), {})
        answer = self._answer(method, args, kwargs)
        if method in ("lock", "unlock") and "error" not in answer and kwargs.get("target", "candidate") == "candidate":
            self._is_locked = method == "lock"
        return answer

    def __exit__(self, *_: object) -> None:
        if self._is_locked:
            self._call("unlock", (), {"target": "candidate"})


def write_no_backup(action: Any, args: ModuleOptions) -> None:
    """Keep the `action` plugin of a task with `args` from writing a backup."""

    def predict(result: Result, *_: object, **__: object) -> None:
        content = str(result.pop("__backup__", "")).encode("utf-8", "replace")
        options: ModuleOptions = args.get("backup_options") or args
        directory = options.get("dir_path") or f"{action._get_working_path()}/backup"  # noqa: SLF001
        path = Path(directory, options.get("filename") or "a file named after the time")
        result[UNWRITTEN_BACKUP] = str(path.resolve())
        result["backup_path"] = str(path)
        with suppress(OSError):
            if path.read_bytes().strip() == content.strip():
                return
        result["changed"] = True

    action._handle_backup_option = predict  # noqa: SLF001

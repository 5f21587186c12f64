"""Predict what a module would send to a device, without sending it.

Check mode cannot tell: some modules ignore it, some refuse it, and many do not report their requests. So the module
runs as it really would, in a *dry run*, in which the gate holds back everything but reads. If nothing was held back,
its result is the real one. Otherwise the held requests are the prediction.
"""

import zlib
from collections.abc import Awaitable, Callable
from contextlib import suppress
from pathlib import Path
from typing import Any

from pyplay.base.source.shapes import JsonObject, ModuleOptions, Result, is_list, is_map
from pyplay.plugins.network.gate import DryRun, Effect
from pyplay.tasks.contract.comparison import (
    COMMANDS,
    DEVICE_STATE,
    DOUBT,
    MAY_SAVE,
    REPLACED,
    REQUESTS,
    UNWRITTEN_BACKUP,
    commands_in,
)

OUTSIDE_SESSION = "the module also acts outside its session"
_NEEDS_ANSWER = "what follows depends on the device's answer"
READERS = ("command", "_rpc", "_get", "_facts", "_fact", "_info", "_ping")
"""If such a module has only read, an apply saves the time to probe it again. Its gate then admits only reads."""
_NO_UNDO = "(undo and destroy cannot revert this)"


class Probe:
    """The prediction for a call with `args`. `run(args, dry_run)` runs the module behind the gate."""

    def __init__(self, run: Callable[[ModuleOptions, DryRun], Awaitable[Result]], args: ModuleOptions) -> None:
        self._run, self._args, self._dry_run = run, args, DryRun()
        self._result: Result = {}
        # Whether such a task saves depends on changes that a plan has not made, so its dry run cannot find out.
        self._may_save = args.get("save_when") == "modified"
        self.has_work = False

    async def run(self, *, check_mode: bool) -> None:
        """Run the module, and find out whether it `has_work`. `check_mode` is that of the real call."""
        result = await self._run({**self._args, "_ansible_check_mode": check_mode}, self._dry_run)
        if self._dry_run.doubt == OUTSIDE_SESSION:
            # As on any host, only its check mode can predict such a module.
            checked = DryRun()
            result = await self._in_check_mode(checked)
            self._dry_run.held = checked.held or self._dry_run.held
        dry_run = self._dry_run
        effects = {request.effect for request in dry_run.held} - {Effect.MODE}
        if dry_run.has_tried and effects <= {Effect.STAGE, Effect.COMMIT, Effect.DISCARD}:
            # The device has judged the edits. But a module that leaves the commit to a later task reports no change.
            self.has_work = not result.get("failed") and bool(result.get("changed") or dry_run.uncommitted)
        elif effects:
            self.has_work = True
            if result.get("failed"):  # it has stumbled over an assumed answer
                dry_run.doubt = dry_run.doubt or _NEEDS_ANSWER
            if effects == {Effect.REPLACE}:
                result = await self._compared_by_module(result)
        else:
            self.has_work = bool(dry_run.held) and not dry_run.later_reads  # the mode or lock is all that it wants
        self._result = result

    def _in_check_mode(self, dry_run: DryRun) -> Awaitable[Result]:
        return self._run({**self._args, "_ansible_check_mode": True}, dry_run)

    async def _compared_by_module(self, result: Result) -> Result:
        """Ask check mode whether a PUT changes anything. Some modules always send it, and let the device compare."""
        dry_run = DryRun()
        checked = await self._in_check_mode(dry_run)
        if dry_run.held or checked.get("failed") or checked.get("skipped"):
            return result
        self.has_work = bool(checked.get("changed"))
        return checked

    def result(self, *, follows_change: bool) -> Result:
        """Return the predicted result. The last part of its `diff` is what an apply compares and lets through."""
        result, dry_run = self._result, self._dry_run
        has_only_read = not (dry_run.held or dry_run.doubt or result.get("changed"))
        if has_only_read and self._args["_ansible_module_name"].endswith(READERS):
            return result
        ignored = (Effect.MODE, Effect.SAVE) if self._may_save else (Effect.MODE,)
        requests = [request.text for request in dry_run.held if request.effect not in ignored]
        prediction = {
            COMMANDS: commands_in(result),
            REQUESTS: requests,
            DOUBT: dry_run.doubt,
            MAY_SAVE: self._may_save,
            **_state_in(result, dry_run),
        }
        own: Any = result.get("diff") or []
        # A diff that rests on assumed answers predicts nothing.
        diffs = [] if dry_run.held and not dry_run.has_tried else [own] if is_map(own) else own
        acts = self.has_work or (self._may_save and follows_change and not result.get("failed"))
        if acts and (result.get("failed") or not result.get("changed")):
            # Only the device can say whether this counts as a change, as for a module without check mode.
            result = {"skipped": True} | {key: result[key] for key in result.keys() & {"__backup__"}}
        if acts or (dry_run.doubt and (result.get("changed") or result.get("skipped"))):
            prediction["prepared"] = "\n".join(self._shown(requests))
        return result | {"diff": [*diffs, prediction]}

    def _shown(self, requests: list[str]) -> list[str]:
        dry_run, lines = self._dry_run, list[str]()
        if self._args["_ansible_diff"]:
            lines += requests or commands_in(self._result) or [request.text for request in dry_run.held]
        if self._may_save:
            lines.append("(saves the configuration if it is modified)")
        if dry_run.doubt:
            lines.append(f"(further commands are known after apply: {dry_run.doubt})")
        return [*lines, _NO_UNDO]


def _state_in(result: Result, dry_run: DryRun) -> JsonObject:
    """Return a checksum of what the module has found on the device and would change, if it says so."""
    if "before" in result and dry_run.held:
        return {DEVICE_STATE: _checksum(result["before"])}
    if result.get("diff") and any(request.effect is Effect.REPLACE for request in dry_run.held):
        return {REPLACED: _checksum(result["diff"])}
    return {}


def _checksum(state: object) -> int:
    """Return a checksum that ignores the order of keys and members. It is too short to reveal a secret in `state`."""

    def text_of(value: object) -> str:
        members = map(list, value.items()) if is_map(value) else value if is_list(value) else None
        return repr(value) if members is None else f"[{','.join(sorted(map(text_of, members)))}]"

    return zlib.crc32(text_of(state).encode()) & 0xFFFF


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

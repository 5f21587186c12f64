"""The process that carries out one call of the Python API.

It reads its options as JSON from standard input. To the descriptor in its last argument it writes one line of JSON for
each event, one of the kind `start` with the run's id, and a last one of the kind `end` unless the call has raised.
"""

import json
import os
import sys
from dataclasses import asdict
from typing import Any

from pyplay.base.diagnostics.errors import OptionsError
from pyplay.base.portable import allow_enough_open_files
from pyplay.base.source.shapes import JsonValue
from pyplay.cli.edge import run_guarded
from pyplay.commands import plan_and_apply, regular_run
from pyplay.report.dump import dump_utf8
from pyplay.report.records import result_record
from pyplay.run.opening import open_quietly
from pyplay.run.request import Caller, RunRequest
from pyplay.state.plan.render.plan_text import PlanText
from pyplay.tasks.contract.events import HostEnd, PlayStart, Reporter, RunEnd, TaskStart, Warned
lazy from pyplay.commands.resumed_run import ResumeRequest, resume
lazy from pyplay.commands.status import shared_applies
lazy from pyplay.history.queries import parse_time
lazy from pyplay.history.status import StatusFilter
lazy from pyplay.run.fleet import status_of
lazy from pyplay.state.plan.model.schema import PlanDocument


class _Warnings(Reporter):
    """Sends each warning to the caller, once."""

    def __init__(self, descriptor: int) -> None:
        os.set_inheritable(descriptor, False)  # noqa: FBT003  # positional only
        self._records = os.fdopen(descriptor, "wb")
        self._warned: set[str] = set()

    def send(self, kind: str, **values: JsonValue | PlanDocument) -> None:
        self._records.write(dump_utf8({"kind": kind, **values}).encode(errors="replace") + b"\n")
        self._records.flush()

    def warned(self, event: Warned) -> None:
        if event.diagnostic.message not in self._warned:
            self._warned.add(event.diagnostic.message)
            self.send("warning", message=event.diagnostic.message)


class _Events(_Warnings):
    """Also sends plays, tasks and results, and keeps the recap's counts."""

    def __init__(self, descriptor: int) -> None:
        super().__init__(descriptor)
        self._play, self._tasks = "", dict[int, str]()
        self.hosts: dict[str, dict[str, int]] = {}

    def play_started(self, play: PlayStart) -> None:
        self._play = play.name
        self.send("play", play=play.name)

    def task_started(self, task: TaskStart) -> None:
        self._tasks[task.id] = task.name
        self.send("task", play=self._play, task=task.name)

    def host_ended(self, event: HostEnd) -> None:
        ended = event.result
        status = next((name for name in _STATUSES if getattr(ended, name)), "ok")
        result = result_record(ended, event.action, (), verbosity=0)
        task = self._tasks.get(ended.task_id, ended.name)
        self.send("result", play=self._play, task=task, host=ended.host, status=status, result=result)

    def run_ended(self, event: RunEnd) -> None:
        self.hosts = {host: asdict(stats) for host, stats in event.stats.items()}


_STATUSES = ("ignored", "unreachable", "failed", "skipped", "changed")


def _status(options: dict[str, Any], warnings: _Warnings) -> int:
    try:
        stale_before = parse_time(options["stale"]) if "stale" in options else None
    except ValueError as error:
        raise OptionsError.of("usage", f"invalid value for stale: {error}") from None
    wanted = StatusFilter(playbooks=options.pop("playbooks"), stale_before=stale_before)
    project, _ = open_quietly(RunRequest.of(options), Caller(reporters=[warnings]))
    warnings.send("end", code=0, document=status_of(project, wanted, shared_applies(project)))
    return 0


def _serve(verb: str, descriptor: int) -> int:
    options = json.load(sys.stdin)
    if verb == "status":
        return _status(options, _Warnings(descriptor))
    if verb == "plan":
        warnings = _Warnings(descriptor)
        request = plan_and_apply.PlanRequest(run=RunRequest.of(options), out=options.get("out"))
        document, console, *_ = plan_and_apply.plan(request, Caller(reporters=[warnings]))
        PlanText(console.output).write(document)
        warnings.send("end", code=0, document=document)
        return 0
    events = _Events(descriptor)
    caller = Caller(reporters=[events], on_start=lambda run_id: events.send("start", run_id=run_id))
    if verb == "run":
        code = regular_run.run(RunRequest.of(options), caller)
    elif verb == "resume":
        (run,) = options.pop("playbooks")
        names = {"start": "start", "limit": "limit", "done": "done", "check": "is_check", "yes": "is_confirmed"}
        own = {field: options.pop(name) for name, field in names.items() if name in options}
        code = resume(ResumeRequest(run=run, overrides=options, **own), caller)
    else:
        choices = {name: options.pop(name, False) for name in ("strict", "allow_newer", "allow_unplanned_commands")}
        (path,) = options.pop("playbooks")
        code = plan_and_apply.apply(plan_and_apply.ApplyRequest(plan_file=path, overrides=options, **choices), caller)
    events.send("end", code=code, hosts=events.hosts)
    return code


if __name__ == "__main__":
    allow_enough_open_files()
    sys.exit(run_guarded(lambda: _serve(sys.argv[1], int(sys.argv[2]))))

"""Runs for the history, recorded from made-up events without starting pyplay."""

from __future__ import annotations

import time
from collections import Counter, defaultdict

from pyplay.history.attempts import BEGUN
from pyplay.history.database import store_journals
from pyplay.history.recorder import HistoryRecorder, OutputRetention, RunHead
from pyplay.tasks.contract.events import HostEnd, HostStats, PlayStart, RunEnd, RunStart, Subject, TaskStart
from pyplay.tasks.contract.messages import TaskResult


def begin(state, run_id, began=None, playbook="site.yml", *, check_mode=False, **more) -> HistoryRecorder:
    head = RunHead(
        id=run_id, kind="run", command=f"pyplay {playbook} -i hosts.ini --diff", playbooks=[playbook],
        user="ada@desk", revision="4f1c9a7e" * 5, check_mode=check_mode, is_plan=False, began=began or time.time(),
        **{"directory": "/ops", "identities": [("/ops", playbook)], **more},
    )  # fmt: skip
    recorder = HistoryRecorder(
        str(state), lambda: head, OutputRetention(failures=True, diffs=True, max_bytes=10**8), str
    )
    recorder.run_started(RunStart(playbooks=(playbook,)))
    recorder.play_started(PlayStart(name="Web servers"))
    return recorder


def record(state, run_id, tasks, began=None, *, max_days=0, max_bytes=0, **head) -> None:
    """Record and store a run.

    `tasks` maps a task's name to its results by host. A result is a status, or a mapping with `status` and any of
    `seconds`, `path`, `msg` and `diff`.
    """
    now = began = began or time.time()
    recorder, counts = begin(state, run_id, began, **head), defaultdict(Counter)
    if not head.get("check_mode"):
        recorder.attempts.move(recorder.head.playbooks[0], set().union(*tasks.values()), BEGUN)
    for number, (name, results) in enumerate(tasks.items(), 1):
        subject, start = Subject(run_id, 1, number, f"site.yml > {name}"), now
        path = f"/ops/site.yml:{number * 4}:7"
        recorder.task_started(TaskStart(subject=subject, name=name, id=number, action="template", path=path))
        for host, given in results.items():
            values = {"status": given} if isinstance(given, str) else given
            status, ended = values["status"], start + values.get("seconds", 0.1)
            result = TaskResult(
                host=host, task_id=number, result={status: True, **values}, began=start, ended=ended, diff=True,
                touched=((host, "path", values["path"]),) if "path" in values else (),
                check_mode=head.get("check_mode", False), **({} if status == "ok" else {status: True}),
            )  # fmt: skip
            recorder.host_ended(HostEnd(subject=subject, result=result, action="ansible.builtin.template"))
            counts[host].update([status, "ok"] if status == "changed" else [status])
            now = max(now, ended)
    recorder.run_ended(RunEnd(stats={host: HostStats(**count) for host, count in counts.items()}, custom={}))
    failed = any(count["failed"] or count["unreachable"] for count in counts.values())
    recorder.concluded(())
    recorder.end("failed" if failed else "ok", 2 if failed else 0)
    store_journals(str(state), run_id, max_days=max_days, max_bytes=max_bytes)

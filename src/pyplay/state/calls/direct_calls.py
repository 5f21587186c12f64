"""Call modules on hosts without a playbook, for drift detection, crash recovery and removals.

A `DirectCall` is an object whose code runs in a worker and makes the module calls for one host. To reuse the workers
and connections of an ordinary run, `call_hosts` runs a generated play with one dummy task. Instead of that task, the
workers run each host's direct call.

By default, a host is reached as in its last run: through the same cluster and zone (`use_last_cluster`).
"""

from __future__ import annotations

import copy
import json
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from functools import partial
from typing import Any

from pyplay.base.addresses import shown_address
from pyplay.base.dataclass import dataclass, replace
from pyplay.base.diagnostics.model import AD_HOC, Diagnostic, Severity
from pyplay.base.source.shapes import JsonObject
from pyplay.executor.zygote import Zygote
from pyplay.language.inventory.model import LOCALHOST_NAMES, Host
from pyplay.language.playbook.model import Play, Task
from pyplay.ledger.kinds.machine import MACHINE
from pyplay.ledger.prefetch import with_documents
from pyplay.run.console import Console
from pyplay.run.opening import open_quietly
from pyplay.run.project import Project
from pyplay.run.runs import run_playbooks
from pyplay.scheduler.context import Observer
from pyplay.state.calls.direct_mode import (
    ANSWER,
    DirectCall,
    DirectMode,
    as_options,
    on_locked_out_machines,
    on_open_machines,
)
from pyplay.state.calls.routes import EXECUTOR
from pyplay.tasks.contract.exit_codes import INTERRUPTED
from pyplay.tasks.contract.messages import HeldRound, TaskResult
from pyplay.tasks.contract.values import variable
lazy from pyplay.ledger.store.sql import Ledger
lazy from pyplay.run.worker_session import WorkerSession
lazy from pyplay.scheduler.iterator import PlayIterator
lazy from pyplay.state.lockout.login_guard import LoginGuard

_GROUP = "visited_by_pyplay"
_ZONE = "pyplay_zone"


@dataclass(frozen=True, slots=True)
class DirectCallFailure:
    """The result of a direct call that failed. `reason` may contain untrusted text from the host."""

    reason: str
    unreachable: bool = False


def call_hosts(
    project: Project,
    ledger: Ledger,
    direct_calls: Mapping[str, DirectCall],
    *,
    on_answer: Callable[[str, Any], None] | None = None,
    zygote: Zygote | None = None,
    guard: LoginGuard | None = None,
    throttle: int = 0,
) -> dict[str, Any]:
    """Run each host's direct call in a worker, and return the results by host.

    Results must be picklable. The result of a failed direct call is a `DirectCallFailure`. `--limit` is ignored here,
    so the caller must apply it.

    Hosts outside the inventory are reached with the variables that `ledger` has for them. `on_answer` is called
    with the host's name and result as each direct call ends. Calls that change their hosts run under a `guard`.
    `throttle` limits the number of hosts at a time, as the keyword does.

    Raises AuthorError as a run does, and KeyboardInterrupt.
    """
    # A lockout is being undone. New workers could not log in.
    if guard is not None and guard.undoing:
        return _call_locked_out(guard, direct_calls, on_answer)
    by_executor: dict[str, dict[str, DirectCall]] = {}
    records = with_documents(ledger, MACHINE, direct_calls)
    for name, call in direct_calls.items():
        by_executor.setdefault(_executor_for(project, records, name), {})[name] = call
    answers: dict[str, Any] = {}
    run = partial(guard.run_playbooks if guard else run_playbooks, zygote=zygote if len(by_executor) == 1 else None)
    for calls in by_executor.values():
        answers |= _call_on_one_executor(project, records, calls, on_answer, run, throttle=throttle)
    return {name: answers[name] for name in direct_calls}


def _call_locked_out(
    guard: LoginGuard, direct_calls: Mapping[str, DirectCall], on_answer: Callable[[str, Any], None] | None
) -> dict[str, Any]:
    """Make the calls on machines that refuse new logins, in the workers whose connections to them are still open."""

    def mode_for(host: str, machines: Sequence[str]) -> DirectMode:
        return DirectMode({host: partial(on_locked_out_machines, {name: direct_calls[name] for name in machines})})

    answers: dict[str, Any] = {}
    for machines, result in guard.ask_locked_out(direct_calls, mode_for):
        answers |= result.get(ANSWER) or dict.fromkeys(machines, DirectCallFailure(str(result.get("msg"))))
        if on_answer is not None:
            for name in machines:
                on_answer(name, answers[name])
    return answers


@dataclass(frozen=True, slots=True, kw_only=True)
class OpenPlay:
    """A `play` that the session `run` is currently running. Between its tasks, direct calls can use its workers.

    Attributes:
        hosts: For each machine that the workers can reach, the host whose worker makes its call.
        throttle: How many hosts may make their calls at a time, or 0.
        keeps_logins: Whether the Runners that tasks have left open stay in use, even if a new login would differ.
    """

    run: WorkerSession
    play: Play
    hosts: Mapping[str, str]
    throttle: int = 0
    keeps_logins: bool = False

    def call(self, direct_calls: Mapping[str, DirectCall], on_answer: Callable[[str, Any], None]) -> None:
        """Like `call_hosts`, for machines among `hosts`."""
        by_host: dict[str, dict[str, tuple[str, DirectCall]]] = {}
        for machine, call in direct_calls.items():
            by_host.setdefault(self.hosts[machine], {})[machine] = machine, call
        rounds: list[HeldRound] = []
        for host, calls in by_host.items():
            mode = DirectMode({host: partial(on_open_machines, calls, keeps_login=self.keeps_logins)})
            rounds.append(self.run.round_for(host, self.play, mode))
        for host, result in self.run.answers(rounds, self.throttle):
            reason = str(result.get("msg")).removeprefix("Task failed: ")
            failure = DirectCallFailure(reason, bool(result.get("unreachable")))
            for machine, answer in (result.get(ANSWER) or dict.fromkeys(by_host[host], failure)).items():
                on_answer(machine, answer)


def copy_with_last_cluster(
    project: Project, ledger: Ledger, machines: Collection[str]
) -> tuple[Project, dict[str, str]]:
    """Return a copy of `project` that reaches `machines` as their last run did, and shares its plays and variables.

    Also return the inventory's name for each machine that the workers of this copy can reach. They cannot reach one
    that is not in the inventory, or that was last reached through another executor.
    """
    _ = project.loader, project.store  # they must exist before the copy is made
    follower, records = copy.copy(project), with_documents(ledger, MACHINE, machines)
    use_last_cluster(follower, records, machines, copy_of=project)
    reached = (name for name in machines if _executor_for(project, records, name) == follower.settings.executor)
    return follower, {name: host.name for name in reached if (host := project.inventory.get_host(name))}


def base_directory(project: Project) -> str:
    """Return the directory whose `group_vars` and `host_vars` direct calls see."""
    return project.directories[0] if project.request.playbooks and project.directories else project.directory


def use_last_cluster(project: Project, ledger: Ledger, machines: Collection[str], copy_of: Project) -> None:
    """Have `project` reach `machines` through the cluster and zones of their last run.

    Without its zone, a private address may lead to another machine than last time. A zone that the inventory sets takes
    precedence. `project` is changed in place, and is a copy of `copy_of`. That original gives the warning, so that
    several copies give only one.
    """
    clusters = sorted({_executor_for(project, ledger, name) for name in machines} - {"local"})
    if not clusters:
        return
    if project.settings.executor == "local":
        message = f"using the cluster of the last run, {shown_address(clusters[0])}; use --executor to override"
        copy_of.warn(Diagnostic("recorded-executor", message, severity=Severity.WARNING))
    project.settings = project.settings.changed(executor=clusters[0])
    variables = project.new_variables([])
    basedir = project.directories[0] if project.directories else project.directory
    for name in filter(project.inventory.hosts.__contains__, machines):
        zone = _recorded_variables(ledger, name).get(_ZONE)
        if zone and not variable(variables.host_templar(name, basedir), "pyplay_zone"):
            project.inventory.add_host(name, variables=as_options({_ZONE: zone}))


def _executor_for(project: Project, ledger: Ledger, name: str) -> str:
    """Return the executor that the user has chosen, or else the one through which `name` was last reached."""
    if project.request.executor or project.settings.executor != "local":
        return project.settings.executor
    return _recorded_variables(ledger, name).get(EXECUTOR, "local")


def _recorded_variables(ledger: Ledger, name: str) -> JsonObject:
    # The machine's record has its connection variables under "words".
    return MACHINE.read(ledger, name).get("words", {})


def _call_on_one_executor(
    project: Project,
    ledger: Ledger,
    direct_calls: Mapping[str, DirectCall],
    on_answer: Callable[[str, Any], None] | None,
    run: Callable[..., int],
    *,
    throttle: int,
) -> dict[str, Any]:
    direct_project, console = _quiet_project(project)
    names = {_add_host(direct_project, ledger, name): name for name in direct_calls}  # by name in the inventory
    use_last_cluster(direct_project, ledger, direct_calls, copy_of=project)
    plays = direct_project.loader.load_text(_dummy_playbook(names, throttle), AD_HOC, basedir=base_directory(project))
    collector = _AnswerCollector(names, on_answer)
    mode = DirectMode({host: direct_calls[name] for host, name in names.items()})
    if run(direct_project, console, [("", plays)], mode=mode, observer=collector) == INTERRUPTED:
        raise KeyboardInterrupt
    return {name: collector.answers.get(name, DirectCallFailure("the host did not respond")) for name in direct_calls}


def _dummy_playbook(hosts: Iterable[str], throttle: int) -> str:
    """Return the text of a playbook with one task for `hosts`. Its keywords override the user's settings."""
    task: dict[str, Any] = {
        "name": "Check or remove resources",
        "ansible.builtin.ping": {},
        "tags": "always",
        "timeout": 0,
        "throttle": throttle,
        "debugger": "never",
    }
    play = {
        "hosts": [_GROUP, *(name for name in hosts if name in LOCALHOST_NAMES)],  # an implicit localhost has no group
        "gather_facts": False,
        "strategy": "linear",
        "any_errors_fatal": False,
        "tasks": [task],
    }
    return json.dumps([play])


def _quiet_project(project: Project) -> tuple[Project, Console]:
    """Return a project with a copy of the inventory, and a console that reports only warnings."""
    request = replace(
        project.request, limit=None, tags=(), skip_tags=(), start_at_task=None, step=False, check=False,
        flush_cache=False, target=(), planning=False,
    )  # fmt: skip
    direct_project, console = open_quietly(request, replace(project.caller, reporters=()), earlier=project)
    direct_project.prepare_direct_calls(copy.deepcopy(project.inventory))
    direct_project.inventory.add_group(_GROUP)
    return direct_project, console


def add_recorded_host(project: Project, ledger: Ledger, name: str) -> Host:
    """Add a host to the inventory, with the connection variables that `ledger` has for it."""
    return project.inventory.add_host(name, variables=as_options(_recorded_variables(ledger, name)))


def _add_host(project: Project, ledger: Ledger, name: str) -> str:
    """Put a host into the dummy play's group, adding it to the inventory if necessary. Return its name there."""
    if (host := project.inventory.get_host(name)) is None:
        host = add_recorded_host(project, ledger, name)
    if not host.implicit:
        project.inventory.join(_GROUP, (host.name,))
    return host.name


class _AnswerCollector(Observer):
    def __init__(self, names: Mapping[str, str], on_answer: Callable[[str, Any], None] | None) -> None:
        self._names = names
        self._on_answer = on_answer
        self.answers: dict[str, Any] = {}

    def result_received(self, iterator: PlayIterator, task: Task, result: TaskResult) -> None:
        """Extract the direct call's answer from the result of the dummy task."""
        del iterator, task
        name = self._names[result.host]
        reason = str(result.result.get("msg")).removeprefix("Task failed: ")
        self.answers[name] = result.result.get(ANSWER, DirectCallFailure(reason, result.unreachable))
        if self._on_answer is not None:
            self._on_answer(name, self.answers[name])

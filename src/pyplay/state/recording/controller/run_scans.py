"""Update the baselines after a regular run that the ledger records. `first_scans` and `refresh` do so for an apply.

Such a run has no plan. So the stack's entries say which machines its hosts reach, and as which users.
"""

from collections import defaultdict
from collections.abc import Mapping, Sequence
from contextlib import suppress
from functools import cached_property

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source.shapes import JsonObject
from pyplay.language.playbook.model import Play, Task
from pyplay.ledger.codec import dumps
from pyplay.ledger.prefetch import each_scope
from pyplay.ledger.selection import Entries
from pyplay.ledger.store.sql import Ledger
from pyplay.scheduler.context import Observer, RunContext
from pyplay.scheduler.forwarding import ForwardingObserver
from pyplay.scheduler.gather import inherited_fields
from pyplay.state.calls.direct_calls import OpenPlay
from pyplay.state.inspection.baseline_update import BaselineUpdate
from pyplay.state.inspection.scanning import Scan, login_route
from pyplay.state.recording.controller.hosts import hosts_of
from pyplay.tasks.contract.messages import TaskResult
lazy from pyplay.run.worker_session import WorkerSession
lazy from pyplay.scheduler.iterator import PlayIterator


class RunScans(ForwardingObserver):
    """Scans the machines that have a baseline, through the workers of `run`. The caller calls `end`."""

    def __init__(self, observer: Observer, run: WorkerSession, ledger: Ledger, stack: str) -> None:
        super().__init__(observer)
        self._run = run
        self._ledger = ledger
        self._stack = stack
        self._baselines = BaselineUpdate(run.project.settings, ledger)
        self._callers: dict[str, tuple[Play, str]] = {}  # by machine: the play and the host through which it is scanned
        self._lost: set[str] = set()  # the hosts that are unreachable, or may still be running a task

    @cached_property
    def _recorded_routes(self) -> Mapping[str, Mapping[tuple[str, str], JsonObject]]:
        """By host, the routes that its tasks have used. Each has its machine and its text as the key."""
        project = self._run.project
        others = project.inventory.hosts.keys() - hosts_of(project) if project.options.limit else ()
        scopes = [scope for scope in self._ledger.scopes(self._stack) if scope not in others]
        routes = defaultdict[str, dict[tuple[str, str], "JsonObject"]](dict)
        for scope, view in each_scope(self._ledger, scopes, Entries.WITHOUT_MEMBERS):
            for entry in view.entries_without_members(scope).values():
                for claim in entry.claims:
                    if claim.stack == self._stack and claim.route:
                        routes[claim.host][claim.machine, dumps(claim.route)] = claim.route
        return routes

    def batch_began(self, context: RunContext, play: Play, iterator: PlayIterator, hosts: Sequence[str]) -> None:
        """Make the first scans that are still missing."""
        super().batch_began(context, play, iterator, hosts)
        if not self._run.project.settings.watched_directories:
            return
        routes: defaultdict[str, list[JsonObject]] = defaultdict(list)
        callers: dict[str, str] = {}
        # For a host without entries. An empty route stands for that of the baseline.
        first_route: JsonObject = {} if inherited_fields(play).get("become") is True else login_route({})
        for host in hosts:
            recorded = self._recorded_routes.get(host) or {(host, ""): first_route}
            for (machine, _), route in recorded.items():
                routes[machine].append(route)
                callers.setdefault(machine, host)
        answers: dict[str, object] = {}
        if scanners := self._baselines.first_scanners(routes):
            OpenPlay(run=self._run, play=play, hosts=callers).call(scanners, answers.__setitem__)
            self._baselines.add_all(answers)
        self._callers |= {machine: (play, callers[machine]) for machine in answers}

    def result_received(self, iterator: PlayIterator, task: Task, result: TaskResult) -> None:
        """Note a host that cannot be scanned again."""
        if result.unreachable or result.in_doubt:
            self._lost.update((result.host, result.delegate or result.host))
        super().result_received(iterator, task, result)

    def end(self) -> None:
        """Make the last scans, unless the run was interrupted, and update the baselines."""
        answers: dict[str, object] = {}
        with suppress(AuthorError):  # the run itself is complete, and `drift` lists what the baseline lacks
            scanners = self._baselines.last_scanners({}, passing=()) if self._run.is_usable else {}
            plays = {play.id: play for play, _ in self._callers.values()}
            for play in plays.values():
                hosts = {name: host for name, (own_play, host) in self._callers.items() if own_play is play}
                calls = {name: scanners[name] for name in hosts.keys() & scanners.keys() - self._lost}
                OpenPlay(run=self._run, play=play, hosts=hosts, keeps_logins=True).call(calls, answers.__setitem__)
            list(self._baselines.record({name: scan for name, scan in answers.items() if isinstance(scan, Scan)}))

"""In a worker, log in afresh to machines that have been changed, while the connections to them are still open.

The login is the one that the machine's last play would use now, since a playbook may move on to another port or user.
Over it, the check becomes each user that tasks have run as, and starts their Python. If that fails, the open connection
tells a machine that refuses from one that is gone.
"""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable, Mapping, Sequence
from contextlib import suppress
from enum import Enum, auto
from functools import partial
from typing import NamedTuple, cast

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import (
    AuthorError,
    BecomeError,
    HostUnreachable,
    NoAnswer,
    PyplayError,
    RunnerError,
    UntrustedHost,
)
from pyplay.base.shortening import shorten
from pyplay.base.source.shapes import Variables
from pyplay.language.playbook.model import Task
from pyplay.tasks.context import RemoteRequest, TaskContext
from pyplay.tasks.contract.messages import TaskResult
from pyplay.tasks.gate import Gate
from pyplay.tasks.run_mode import RunMode, RunnableTask
from pyplay.tasks.task_run import NO_GATE, TaskGate
from pyplay.transport.connection.kinds import LOGIN_KINDS
lazy from pyplay.tasks.hosts.connection_options import Destination
lazy from pyplay.tasks.hosts.connections import Connections
lazy from pyplay.tasks.hosts.visits import Visit
lazy from pyplay.tasks.remote import TaskRemote

_RESTART_SECONDS = 12  # for a restarting sshd. If it keeps failing, systemd refuses the undo's restart for 10 seconds
_PROBE_SECONDS = 10
_MAX_LINE = 200
_OWN_LOGIN = frozenset(
    {"ansible_user", "ansible_ssh_user", "ansible_port", "ansible_ssh_port", "ansible_python_interpreter"}
)
_GOING_DOWN = 3
_PROBE = f"""
test -e /run/systemd/shutdown/scheduled && exit {_GOING_DOWN}
test "$(systemctl is-system-running)" = stopping && exit {_GOING_DOWN}
journalctl -q -o cat --since=-{{seconds}}s -t sshd -t sshd-session -t sudo -t su |
    grep -Ev '^(Accepted|Received|Disconnected|Connection closed)|:session\\)|: (TTY|PWD)=|command continued' |
    sed -E 's/ ; (TTY|PWD)=.*//' | tail -n 3"""


class Verdict(Enum):
    """What a fresh login has shown."""

    WORKS = auto()
    REFUSED = auto()
    GONE = auto()  # the machine answers neither it nor the open connection, as after a shutdown
    UNTESTED = auto()


class LoginOutcome(NamedTuple):
    """`reason` says why the login has failed or was not tested.

    After a refusal, `is_connected` says that a Runner still answers, and `log` has what the machine has logged.
    """

    verdict: Verdict
    reason: str = ""
    log: tuple[str, ...] = ()
    is_connected: bool = False


class LoginCheckMode(RunMode):
    """Checks `machines` in place of a task, whose result then has the outcome of each by its name.

    `later` is a task of a play that the host has yet to run. With `as_at_first`, the login is the run's first one.
    """

    def __init__(self, machines: Sequence[str], later: Task | None, *, as_at_first: bool) -> None:
        self._machines, self._later, self._as_at_first = machines, later, as_at_first

    def task_run(self, context: TaskContext, task: Task, host: str, gate: TaskGate = NO_GATE) -> RunnableTask:
        """Return the checks of the machines that the tasks of `host` have changed."""
        del gate
        return _Checks(task, host, {name: partial(self._check, context, task, host, name) for name in self._machines})

    def _check(self, context: TaskContext, task: Task, host: str, machine: str) -> Awaitable[LoginOutcome]:
        later = self._later if machine == host and not self._as_at_first else None
        return _Check(context, task, host, machine).run(later, as_at_first=self._as_at_first)


class _Checks(NamedTuple):
    task: Task
    host: str
    checks: Mapping[str, Callable[[], Awaitable[LoginOutcome]]]

    def skipped(self) -> None:
        """The task has no `when`."""

    async def run(self) -> TaskResult:
        outcomes = await asyncio.gather(*(check() for check in self.checks.values()))
        return TaskResult(host=self.host, task_id=self.task.id, result=dict(zip(self.checks, outcomes, strict=True)))


class _Check:
    """The check of `machine`, which tasks of `host` have changed."""

    def __init__(self, context: TaskContext, task: Task, host: str, machine: str) -> None:
        self._context, self._task, self._host, self._machine = context, task, host, machine
        self._access = self._remote(task, {}).access
        self._visits = self._access.visits.of(machine)

    def _remote(self, task: Task, overlay: Variables) -> TaskRemote:
        play = self._context.plays[task.play_id]
        request = RemoteRequest(
            owner=self._host,
            target=self._machine,
            task=replace(task, environment=()),
            play=play,
            templar=self._context.variables.templar(self._host, play, task),
            overlay=overlay,
            check_mode=False,
            diff=False,
            private=True,
            gate=Gate(),
        )
        return cast("TaskRemote", self._context.remote(request))

    async def _resolved(self, task: Task, overlay: Variables) -> Destination | None:
        """Return where `task` would run now, or None if its variables no longer say."""
        with suppress(AuthorError, BecomeError):
            return await self._remote(task, overlay).resolve()
        return None

    async def run(self, later: Task | None, *, as_at_first: bool) -> LoginOutcome:
        if not any(visit.has_worked for visit in self._visits.values()):
            place = await self._resolved(self._task, {})
            has_no_login = place is not None and place.connection.kind == "local" and not place.is_device
            return LoginOutcome(Verdict.WORKS if has_no_login else Verdict.UNTESTED)
        began = asyncio.get_running_loop().time()
        places = self._first_login() if as_at_first else await self._present_login()
        error = await self._failure_among(places)
        other = await self._resolved(later, {}) if error and later else None
        if other and other.connection.kind in LOGIN_KINDS and other.connection != places[0].connection:
            error = await self._failure_among([other]) and error
        if error is None:
            return LoginOutcome(Verdict.WORKS)
        if isinstance(error, UntrustedHost):
            return LoginOutcome(Verdict.UNTESTED, error.reason)
        reason = error.reason if isinstance(error, HostUnreachable) else str(error)
        if outcome := await self._ask_open_runner(reason, asyncio.get_running_loop().time() - began):
            return outcome
        is_silent = isinstance(error, NoAnswer) or places[0].connection.kind not in LOGIN_KINDS
        was_dropped = any(map(self._access.connections.has_kept, self._visits))  # and not reset by the playbook
        return LoginOutcome(Verdict.GONE if is_silent and was_dropped else Verdict.REFUSED, reason)

    def _first_login(self) -> list[Destination]:
        worked = [place for place, visit in self._visits.items() if visit.has_worked]
        return _over_login(worked[0], worked[::-1])

    async def _present_login(self) -> list[Destination]:
        """Return the destinations to try. The login of single tasks counts only if their play has used no other."""
        users = {place.user for place, visit in self._visits.items() if visit.has_worked}
        now: list[tuple[Visit, Destination]] = []
        for old, visit in self._visits.items():
            place = await self._resolved(visit.task, visit.overlay) or old
            now.append((visit, replace(place, interpreter=old.interpreter)))  # it may follow from the task's PATH
        now.sort(key=lambda pair: pair[0].turn)
        of_last_play = [(visit, place) for visit, place in now if visit.task.play_id == now[-1][0].task.play_id]
        usual = [(visit, place) for visit, place in of_last_play if not self._has_own_login(visit)]
        _, login = (usual or of_last_play)[-1]
        return _over_login(login, [place for _, place in (*now, *usual) if place.user in users])

    def _has_own_login(self, visit: Visit) -> bool:
        task, keywords = visit.task, self._context.plays[visit.task.play_id].keywords
        scopes: Sequence[Mapping[str, object]] = (task.vars, *task.block_vars, visit.overlay)
        has_keyword = (task.remote_user, task.port) != (keywords.get("remote_user"), keywords.get("port"))
        return has_keyword or not all(map(_OWN_LOGIN.isdisjoint, scopes))

    async def _failure_among(self, places: Sequence[Destination]) -> PyplayError | None:
        """Return why the first of `places` fails. None is tried after that, since it may be a wrong password."""
        options = places[0].connection
        if options.kind not in LOGIN_KINDS and options.plugin is None and places[0].become is None:
            return None
        async with self._access.separate_connections(self._machine) as connections:
            for place in places:
                try:
                    await self._log_in(connections, place)
                except BecomeError as error:
                    if not error.no_such_user:
                        return error
                except (HostUnreachable, RunnerError) as error:
                    return error
        return None

    async def _log_in(self, connections: Connections, place: Destination) -> None:
        """Log in at `place`. If the host has just refused a task its password, that answer is used instead."""
        has_password = place.connection.password or (place.become and place.become.password)
        if has_password and (visit := self._visits.get(place)):
            error, visit.error = visit.error, None
            if error and not isinstance(error, NoAnswer):
                raise error
        options = replace(place.connection, ssh_args=f"-o ControlPath=none {place.connection.ssh_args}", retries=0)
        loop = asyncio.get_running_loop()
        deadline = loop.time() + _RESTART_SECONDS
        while True:
            try:
                await connections.log_in(replace(place, connection=options), self._machine)
            except NoAnswer:
                if loop.time() > deadline:
                    raise
                await asyncio.sleep(1)
            else:
                return

    async def _ask_open_runner(self, reason: str, seconds: float) -> LoginOutcome | None:
        """Return the outcome of a login that has failed for `reason`, within `seconds`. None if no Runner answers."""
        connections, remote = self._access.connections, self._remote(self._task, {})
        places = sorted(filter(connections.is_open, self._visits), key=lambda place: place.user != "root")
        args = {"_raw_params": _PROBE.format(seconds=int(seconds) + 3), "_uses_shell": True}
        with suppress(TimeoutError, HostUnreachable, RunnerError, BecomeError):
            for place in places[:1]:
                async with asyncio.timeout(_PROBE_SECONDS):
                    runner = await connections.runner(place, self._host)
                    module = remote.build("ansible.builtin.command", is_carrier=True)
                    result = await remote.accept(await runner.call(module, args, keeps_login=True))
                if result.get("rc") == _GOING_DOWN:
                    return LoginOutcome(Verdict.UNTESTED, "it is shutting down")
                log = tuple(shorten(line, _MAX_LINE) for line in str(result.get("stdout", "")).splitlines()[:3])
                return LoginOutcome(Verdict.REFUSED, reason, log, is_connected=True)
        return None


def _over_login(login: Destination, places: Sequence[Destination]) -> list[Destination]:
    """Return the last of `places` for each user whom `login` becomes, or else `login` alone."""
    by_user = {place.user: place for place in places if place.become and place.connection == login.connection}
    return list(by_user.values()) or [replace(login, become=None)]

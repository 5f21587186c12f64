"""A bench for running single tasks in this process: real templates, real modules over the local connection."""

from __future__ import annotations

import asyncio
import pickle
from collections import ChainMap
from dataclasses import dataclass, field
from functools import partial
from typing import Any

from pyplay.base.config.options import RunOptions
from pyplay.base.config.settings import load_settings
from pyplay.base.diagnostics.model import Origin
from pyplay.base.source.reads import who_may_set
from pyplay.base.source.text import Trusted
from pyplay.base.source.yaml import load_text
from pyplay.executor.inherited import WorkerSetup
from pyplay.executor.pool import WorkerPool
from pyplay.executor.shared_tasks import SharedTasks
from pyplay.executor.worker import run_worker
from pyplay.executor.zygote import Zygote
from pyplay.language.inventory.trust import trusted
from pyplay.language.playbook.builtin import resolve_action
from pyplay.language.playbook.model import LoopControl, Play, Task, TaskKind
from pyplay.language.templating.environment import TemplateEnvironment
from pyplay.language.templating.filters.registry import FILTERS
from pyplay.language.templating.lookups.registry import LOOKUPS
from pyplay.language.templating.scope import MapScope
from pyplay.language.templating.templar import Templar
from pyplay.language.templating.tests.registry import TESTS
from pyplay.tasks.context import TaskContext
from pyplay.tasks.contract.messages import ItemResult, TaskResult
from pyplay.tasks.contract.terminal import ControllerTerminal
from pyplay.tasks.evaluate import Evaluator, GuardedLookups
from pyplay.tasks.hand_over import HandOver
from pyplay.tasks.hosts.access import start_runner
from pyplay.tasks.hosts.connections import Connections
from pyplay.tasks.hosts.open_calls import OpenCalls
from pyplay.tasks.hosts.visits import Visits
from pyplay.tasks.lookahead.items import LoopGate
from pyplay.tasks.remote import TaskRemote
from pyplay.tasks.task_run import TaskRun
from pyplay.transport.connection.open import Connector
from pyplay.transport.shipping.build import ModuleBuilder
from pyplay.transport.shipping.search import ModuleSearch

_LISTS = ("when", "until", "changed_when", "failed_when", "notify")
_RENAMED = {"async": "async_seconds"}


@dataclass
class HostServices:
    """The services that `TaskRemote` needs."""

    connections: Connections
    builder: ModuleBuilder
    job_facts: dict[str, Any] = field(default_factory=dict[str, Any])
    calls: OpenCalls = field(default_factory=OpenCalls)
    visits: Visits = field(default_factory=Visits)

    def before_call(self) -> None:
        """Allow every call, as a worker that is not on a cluster does."""


class NoTerminal:
    """A Prompter without a terminal, which records what was shown."""

    interactive = False

    def __init__(self) -> None:
        self.shown: list[str] = []

    async def pause(self, text: str, *, echo: bool, seconds: float | None) -> str | None:
        self.shown.append(text)
        return None

    async def show(self, text: str) -> None:
        self.shown.append(text)


class WrittenScope(MapScope):
    """A scope in which `ansible_…` variables count as written by a user, as they would in an inventory."""

    def get(self, name: str, /) -> Any:
        value = super().get(name)
        return (
            trusted(value, None) if (name.startswith("ansible_") or who_may_set(name)) and name not in FACTS else value
        )


FACTS = frozenset({"ansible_facts", "ansible_pkg_mgr", "ansible_service_mgr"})


@dataclass
class Bench:
    """Runs tasks one after another; what they register or set is seen by those after them."""

    basedir: str
    variables: dict[str, Any] = field(default_factory=dict)
    hosts: dict[str, dict[str, Any]] = field(default_factory=dict)
    options: RunOptions = field(default_factory=RunOptions)
    emitted: list[Any] = field(default_factory=list)
    naps: list[float] = field(default_factory=list)
    prompter: Any = field(default_factory=NoTerminal)
    connector: type[Connector] = Connector

    def __post_init__(self) -> None:
        settings = load_settings({"ANSIBLE_PYTHON_INTERPRETER": "/usr/bin/python3"}, self.basedir)
        self.settings = settings
        self.environment = TemplateEnvironment(
            settings,
            filters=FILTERS,
            tests=TESTS,
            lookups=GuardedLookups(LOOKUPS),
        )
        self.builder = ModuleBuilder(ModuleSearch(settings, [self.basedir]))
        self.play = Play(id=1, path=f"{self.basedir}/site.yml", basedir=self.basedir, origin=Origin("site.yml", 1, 1))
        self.base: dict[str, Any] = {"ansible_connection": "local", "inventory_hostname": "h1"}

    def notice_changed_files(self) -> None:
        """A bench has no variable files."""

    def templar(self, host: str, play: Play, task: Task | None) -> Templar:
        own = self.hosts.setdefault(host, {})
        values = ChainMap(dict(task.vars if task else {}), own, self.variables, self.base)  # live, as the real ones are
        return Templar(self.environment, WrittenScope(values), search_path=(self.basedir,), basedir=self.basedir)

    def scope(self, host: str, play: Play, task: Task | None) -> Any:
        return self.templar(host, play, task).scope

    def run(self, text: str, host: str = "h1", **options: Any) -> TaskResult:
        """Run the task in the YAML `text`."""
        return asyncio.run(self._run([make_task(text)], host))[0]

    def run_all(self, text: str, host: str = "h1") -> list[TaskResult]:
        """Run the tasks in `text`, a YAML list."""
        return asyncio.run(self._run([task_of(entry) for entry in load_text(text, "site.yml")], host))

    async def run_task(self, task: Task, host: str = "h1") -> TaskResult:
        """Run a task made by hand."""
        return (await self._run([task], host))[0]

    def context(self, connections: Connections | None = None) -> TaskContext:
        """Return the context of this bench's tasks. They reach hosts only through `connections`."""

        async def sleep(seconds: float) -> None:
            self.naps.append(seconds)
            await asyncio.sleep(0)

        means = HostServices(connections, self.builder)
        context = TaskContext(
            options=self.options, settings=self.settings, variables=self, vault=None, plays={1: self.play}, evaluator=Evaluator(),
            remote=lambda request: TaskRemote(request, context, means),
            names=self.builder.search, hand_over=HandOver(self.builder.search, lambda *_: None),
            emit=self.emitted.append, prompter=self.prompter, sleep=sleep,
        )  # fmt: skip
        return context

    async def _run(self, tasks: list[Task], host: str) -> list[TaskResult]:
        connections = Connections(self.connector(), start_runner)
        context = self.context(connections)
        results, gate = [], LoopGate(self.settings)
        try:
            for task in tasks:
                found = await TaskRun(context, task, host, gate).run()
                results.append(found)
                self._keep(found)
        finally:
            await connections.close()
        return results

    def _keep(self, found: TaskResult) -> None:
        if found.register:
            self.variables[found.register] = {k: v for k, v in found.result.items() if not k.startswith("_ansible_")}
        for hosts in found.store.values():
            for host, values in hosts.items():
                self.hosts.setdefault(host, {}).update(values)

    @property
    def items(self) -> list[ItemResult]:
        """The results of loop items and attempts so far."""
        return [message for message in self.emitted if isinstance(message, ItemResult)]


def make_task(text: str) -> Task:
    """Return the task in the YAML `text`."""
    return task_of(load_text(text, "site.yml"))


def task_of(entry: dict[str, Any]) -> Task:
    """Return the task of a parsed entry: its first key that is not a keyword is the action."""
    fields = set(Task.__dataclass_fields__)
    given: dict[str, Any] = {}
    action, args = "", {}
    for key, value in entry.items():
        name = _RENAMED.get(key, key)
        if key.startswith("with_"):
            given["loop"], given["loop_with"] = value, key[5:]
        elif name == "loop_control":
            given[name] = LoopControl(**{**value, "break_when": _many(value.get("break_when", ()))})
        elif name == "args":
            args.update({"_variable_params": value} if isinstance(value, str) else value)
        elif name == "environment" or name == "module_defaults":
            given[name] = (value,)
        elif name == "kind":
            given[name] = TaskKind(value)
        elif name in fields:
            given[name] = _many(value) if name in _LISTS else value
        else:
            action = key
            args.update(value if isinstance(value, dict) else {} if value is None else {"_raw_params": value})
    return Task(
        id=7,
        play_id=1,
        action=action,
        resolved_action=resolve_action(action),
        origin=Origin("site.yml", 3, 5),
        args=args,
        **given,
    )


def _many(value: Any) -> tuple[Any, ...]:
    return tuple(value) if isinstance(value, (list, tuple)) else (value,)


class PickleCodec:
    """A codec that uses only pickle."""

    encode = staticmethod(pickle.dumps)
    decode = staticmethod(pickle.loads)

    def learn(self, things: Any) -> None:
        """Do nothing: every object is sent in full."""


def setup_of(bench: Bench, tasks: dict[int, Task], **more: Any) -> WorkerSetup:
    """Return the set-up that workers inherit, built from a bench."""
    return WorkerSetup(
        options=bench.options, settings=bench.settings, variables=bench, environment=bench.environment,
        shared_tasks=SharedTasks(tasks, {1: bench.play}, PickleCodec()), search=bench.builder.search, log=None, **more,
    )  # fmt: skip


def started(setup: WorkerSetup, *, size: int = 2, terminal: Any = None) -> WorkerPool:
    """Return a pool whose workers inherit `setup`."""
    terminal = terminal or ControllerTerminal()
    setup.interactive = terminal.interactive
    zygote = Zygote(lambda: None, lambda _: partial(run_worker, setup=setup))
    zygote.send_setup([])
    pool = WorkerPool(setup.shared_tasks, setup.environment.secrets, size=size, terminal=terminal)
    pool.start(zygote)
    return pool


__all__ = [
    "Bench",
    "HostServices",
    "NoTerminal",
    "PickleCodec",
    "Trusted",
    "make_task",
    "setup_of",
    "started",
    "task_of",
]

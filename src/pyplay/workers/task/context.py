"""What a worker's parts are given: one value, made once per worker, handed down."""

from __future__ import annotations

from dataclasses import field
from typing import TYPE_CHECKING, Any, Protocol

from pyplay.startup.dataclass import dataclass
from pyplay.workers.hosts.destinations import Destinations
from pyplay.workers.hosts.engine_settings import EngineSettings
from pyplay.workers.task.keywords import is_unsure
from pyplay.workers.task.module_defaults import BuiltinNames
from pyplay.workers.task.predictions import Predictions

if TYPE_CHECKING:
    from collections.abc import Awaitable, Callable, Mapping

    from pyplay.actions.base import Prompter, Remote
    from pyplay.diagnostics.errors import HostUnreachable
    from pyplay.playbook.model import Play, Task
    from pyplay.source.options import RunOptions
    from pyplay.source.settings import Settings
    from pyplay.source.vault import VaultSecrets
    from pyplay.templating.templar import Templar
    from pyplay.workers.contract.messages import ItemResult, JobReport, TaskResult
    from pyplay.workers.task.background import Background
    from pyplay.workers.task.evaluate import Evaluator
    from pyplay.workers.task.gate import Gate
    from pyplay.workers.task.module_defaults import ModuleNames


class Variables(Protocol):
    """The part of `variables.manager.VariableManager` that running tasks needs."""

    def templar(self, host: str, play: Play, task: Task | None) -> Templar:
        """Return a templar that sees what `task` on `host` sees."""
        ...


class RemoteFactory(Protocol):
    """Makes the Remote of one task call."""

    def __call__(self, request: RemoteRequest) -> Remote:
        """Return a Remote; connections are made when it is first used."""
        ...


@dataclass(frozen=True, slots=True, kw_only=True)
class RemoteRequest:
    """What a Remote needs to know of one call.

    `owner` is the host the task is for: what it opened is closed when that host has no play left. `target` is where the
    task runs, the owner or the delegate. `templar` sees what the task sees, `overlay` is what items and registered
    results add to it. Its calls pass `gate`. `lost`: an earlier item of the task found
    that the target cannot be reached, so that it is not tried again.
    """

    owner: str
    target: str
    task: Task
    play: Play
    templar: Templar
    overlay: Mapping[str, Any]
    check_mode: bool
    diff: bool
    private: bool
    background: Background | None = None
    gate: Gate
    lost: HostUnreachable | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class TaskContext:
    """What running a task on a host needs besides the task and the host.

    `emit` sends a result to the controller; `names` knows modules by all their names.
    """

    options: RunOptions
    settings: Settings
    variables: Variables
    vault: VaultSecrets | None
    plays: Mapping[int, Play]
    evaluator: Evaluator
    remote: RemoteFactory
    emit: Callable[[ItemResult | JobReport | TaskResult], None]
    prompter: Prompter
    sleep: Callable[[float], Awaitable[Any]]
    names: ModuleNames = field(default_factory=BuiltinNames)
    engines: EngineSettings = field(default_factory=EngineSettings)
    destinations: Destinations = field(default_factory=Destinations)
    predictions: Predictions = field(default_factory=Predictions)
    witness: Any = None  # of a run with a ledger: `planning.ledger.witness.Witness`
    unsure: dict[Task, bool] = field(default_factory=dict["Task", bool])  # what `is_unsure` found

    def is_unsure(self, task: Task) -> bool:
        """Whether values of the keywords of `task` must be looked at for each host; found out once."""
        unsure = self.unsure.get(task)
        if unsure is None:
            unsure = self.unsure[task] = is_unsure(task)
        return unsure

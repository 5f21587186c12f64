"""`TaskContext`, which holds what all tasks of a worker share, and `RemoteRequest`, which describes one call.

A `Remote` (see `actions.base`) is the object through which an action runs modules on its host.
"""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Mapping
from dataclasses import field
from typing import Any, Protocol

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.errors import HostUnreachable
from pyplay.base.source.vault import VaultSecrets
from pyplay.language.playbook.model import Play, Task
from pyplay.tasks.hosts.container_settings import EngineSettings
from pyplay.tasks.hosts.destinations import Destinations
from pyplay.tasks.keywords import needs_value_check
from pyplay.tasks.predictions import Predictions
from pyplay.transport.shipping.quota import Quota
lazy from pyplay.base.config.options import RunOptions
lazy from pyplay.base.config.settings import Settings
lazy from pyplay.language.templating.templar import Templar
lazy from pyplay.tasks.actions.base import Prompter, Remote
lazy from pyplay.tasks.background import Background
lazy from pyplay.tasks.contract.messages import Activity, ItemResult, JobReport, LoopStart, OutputLines, TaskResult
lazy from pyplay.tasks.evaluate import Evaluator
lazy from pyplay.tasks.file_watch import FileWatch
lazy from pyplay.tasks.gate import Gate
lazy from pyplay.tasks.hand_over import Choice, HandOver
lazy from pyplay.tasks.lookahead.early_answers import EarlyAnswers
lazy from pyplay.transport.shipping.call_status import CallStatus
lazy from pyplay.transport.shipping.search import ModuleSearch


class TaskVariables(Protocol):
    """The part of `language.variables.manager.VariableManager` that running tasks needs."""

    def templar(self, host: str, play: Play, task: Task | None) -> Templar:
        """Return a templar with the variables of `task` in `play` on `host`."""
        ...


@dataclass(frozen=True, slots=True, kw_only=True)
class RemoteRequest:
    """The parameters of the `Remote` for one attempt at a task or loop item.

    Attributes:
        owner: The host that the task is for. Connections opened for it are closed after its last play.
        target: The host on which the task runs: the owner or its delegate.
        templar: Renders with the task's variables.
        overlay: The loop variables, and the values that earlier items registered or set.
        private: Whether `no_log` is set.
        keeps_invocation: Whether results keep the module's arguments in `invocation`.
        gate: The hook through which module calls are sent.
        lost: If an earlier item found the target unreachable, its error. The target is then not tried again.
        named_by_data: Whether the module's name was rendered from a fact or a result.
        unexpected_facts: Collects the returned facts that are mentioned neither in the module's code nor in the task.
        sent: Collects the status of each call and command that is handed to the host.
        core: The ansible-core that executes the task, if it is handed over.
        may_start_over: Whether the item begins anew if its login shows that it is for ansible-core.
        watch: Collects the files that change during the module calls.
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
    keeps_invocation: bool = False
    background: Background | None = None
    gate: Gate
    lost: HostUnreachable | None = None
    named_by_data: bool = False
    unexpected_facts: set[str] = field(default_factory=set[str])
    sent: list[CallStatus] = field(default_factory=list["CallStatus"])
    core: Choice | None = None
    may_start_over: bool = False
    watch: FileWatch | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class TaskContext:
    """Everything needed to run a task, other than the task and the host.

    `remote` creates the `Remote` for one attempt, which connects when it is first used. `emit` sends a result to the
    controller. `names` resolves module names.
    """

    options: RunOptions
    settings: Settings
    variables: TaskVariables
    vault: VaultSecrets | None
    plays: Mapping[int, Play]
    names: ModuleSearch
    hand_over: HandOver
    evaluator: Evaluator
    remote: Callable[[RemoteRequest], Remote]
    emit: Callable[[ItemResult | JobReport | TaskResult | Activity | OutputLines | LoopStart], None]
    prompter: Prompter
    sleep: Callable[[float], Awaitable[Any]]
    tasks: Mapping[int, Task] = field(default_factory=dict[int, "Task"])  # all that are loaded so far, by id
    early_answers: EarlyAnswers | None = None  # only if the run reads ahead
    engines: EngineSettings = field(default_factory=EngineSettings)
    destinations: Destinations = field(default_factory=Destinations)
    predictions: Predictions = field(default_factory=Predictions)
    value_check_cache: dict[Task, bool] = field(default_factory=dict["Task", bool])  # cache for `needs_value_check`
    changes: dict[str, int] = field(default_factory=dict[str, int])  # grows with each change to a host
    quotas: dict[str, Quota] = field(default_factory=dict[str, Quota])  # by host; see `quota_of`
    # by host and task id, for each running task, what returns `StoppedTask.begun`
    items_begun: dict[tuple[str, int], Callable[[], int]] = field(
        default_factory=dict[tuple[str, int], "Callable[[], int]"]
    )

    def quota_of(self, host: str) -> Quota:
        """Return what the tasks of `host` may still take of the controller's memory."""
        quota = self.quotas.get(host)
        if quota is None:
            quota = self.quotas[host] = Quota(self.settings.max_host_data)
        return quota

    def needs_value_check(self, task: Task) -> bool:
        """Whether the keyword values of `task` must be validated for each host. The answer is cached."""
        is_needed = self.value_check_cache.get(task)
        if is_needed is None:
            is_needed = self.value_check_cache[task] = needs_value_check(task)
        return is_needed

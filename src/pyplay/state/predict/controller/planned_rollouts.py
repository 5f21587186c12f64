"""Note in which order a plan's hosts run: each play's batches, and how many hosts restart at once."""

from collections import Counter, defaultdict
from collections.abc import Sequence

from pyplay.base.source.prefixes import short_name
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.addresses import stable_address
from pyplay.language.playbook.model import Task
from pyplay.scheduler.render import without_effects
from pyplay.state.plan.model.overview import Concurrency, PlannedPlay
from pyplay.state.plan.model.steps import Step, Verdict
from pyplay.state.plan.model.traits import restarts
lazy from pyplay.scheduler.batch import Batch


class PlannedRollouts:
    """Collects the `plays` and `restarts` of a plan's `Overview`."""

    _batch: Batch

    def __init__(self) -> None:
        self.plays: dict[str, PlannedPlay] = {}  # by address
        self._restarting: defaultdict[str, set[str]] = defaultdict(set)  # the hosts, by the task's stable address
        self._at_once = Counter[str]()  # by the task's stable address
        self._in_batch: defaultdict[str, set[str]] = defaultdict(set)  # the hosts that run one task together

    def add_batch(self, batch: Batch) -> None:
        """Record that `batch` begins."""
        self._batch = batch
        self._in_batch.clear()
        if batch.play.address not in self.plays:
            self.plays[batch.play.address] = PlannedPlay(str.__str__(batch.renderer.play_name()), batch.rollout)

    def add_steps(self, task: Task, host: str, steps: Sequence[Step]) -> None:
        """Record the `steps` that `task` has on `host`."""
        work = [step for step in steps if step.counts_as_work and not step.is_expected_idle]
        if not work:
            return
        play = self._batch.play.address
        if not self.plays[play].has_work:
            self.plays[play] = self.plays[play]._replace(has_work=True)
        if not any(map(_is_restart, work)):
            return
        address = stable_address(task.address)
        self._restarting[address].add(host)
        # In lock-step, the copies of a task that a loop includes run sequentially. Otherwise they may overlap.
        together = self._in_batch[task.address if self._is_lock_step() else address]
        together.add(host)
        render = self._batch.renderer.integer
        throttle = without_effects(render, task.throttle or 0, "throttle", host, task, default=0)
        at_once = min(len(together), throttle) if throttle > 0 else len(together)
        self._at_once[address] = max(self._at_once[address], at_once)

    def _is_lock_step(self) -> bool:
        strategy = self._batch.play.strategy or self._batch.context.settings.strategy
        return short_name(str(strategy)) == "linear"

    @property
    def restarts(self) -> dict[str, Concurrency]:
        """The concurrency of each restart that runs on several hosts."""
        return {
            address: Concurrency(self._at_once[address], len(hosts))
            for address, hosts in self._restarting.items()
            if len(hosts) > 1
        }


def _is_restart(step: Step) -> bool:
    """Whether `step` restarts a service or a machine. A handler that is an action, such as a command, counts too."""
    if step.keywords.handler and step.verdict in (Verdict.ACTION, Verdict.UNDECIDED):
        return True
    return restarts(step.arguments or step.shown.arguments or {}) or traits_of(step.action).name == "reboot"

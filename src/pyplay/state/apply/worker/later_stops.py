"""Stop a host before a rolling play drains it, if the apply already knows that it will stop later in that play.

For example, a `stat` finds a file that the plan did not, and a task after the drain depends on it. If the host stopped
only there, nothing would return it to service. So after a read has changed, the next task that may change something
first checks the rest of the play. `LaterTasks` lists those tasks in the controller, and `later_stop` checks them in the
worker.
"""

from collections import defaultdict
from collections.abc import Callable, Iterator, Sequence

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.model import Play, Task, TaskKind
from pyplay.language.variables.store import Store
from pyplay.language.variables.versions import VERSIONS
from pyplay.scheduler.selection import flushes_handlers
from pyplay.state.apply.worker.changed_reads import ReadTracker, is_only_volatile
from pyplay.state.apply.worker.deviation_check import DeviationCheck
from pyplay.state.apply.worker.plan_exemption import PlanExemption
from pyplay.tasks.contract.messages import Round
from pyplay.tasks.contract.uncertainty import Upcoming, as_unchecked
from pyplay.tasks.task_run import TaskRun
lazy from pyplay.scheduler.iterator import PlayIterator
lazy from pyplay.state.apply.worker.task_checks import TaskChecks


class LaterTasks:
    """Adds the later tasks to rounds. `unset` returns the variables that a host's tasks have yet to set."""

    def __init__(self, store: Store, unset: Callable[[str], frozenset[str]]) -> None:
        self._store = store
        self._unset = unset
        self._may_drain = False
        self._checked: defaultdict[str, set[str]] = defaultdict(set)  # by host, the keys of changed variables

    def play_began(self, play: Play) -> None:
        """Note whether `play` may take its hosts out of service for a while."""
        self._may_drain = bool(play.serial or play.post_tasks)
        self._checked.clear()

    def rounds(self, iterator: PlayIterator, task: Task, rounds: Sequence[Round]) -> Sequence[Round]:
        """Return the `rounds` of `task`. A host with a newly changed read gets its own, which lists its later tasks."""
        # The store has `VERSIONS` only after some read has given another result than in the plan.
        if not self._may_drain or VERSIONS not in self._store.used:
            return rounds
        split: list[Round] = []
        for work in rounds:
            hosts = [host for host in work.hosts if self._has_new_difference(host)]
            if others := tuple(host for host in work.hosts if host not in hosts):
                split.append(replace(work, hosts=others))
            for host in hosts:
                unchecked = as_unchecked(work)
                task_ids = tuple(each.id for each in _certain_tasks(iterator, host) if each is not task)
                upcoming = Upcoming(task_ids, self._unset(host) | unchecked.variables)
                split.append(replace(unchecked, hosts=(host,), upcoming=upcoming))
        return split

    def _has_new_difference(self, host: str) -> bool:
        """Whether a variable of `host` has come to differ from the plan since the last call. Remembers them all."""
        keys = {each.key for each in self._store.versions(host) if not all(map(is_only_volatile, each.reads))}
        is_new = not keys <= self._checked[host]
        self._checked[host] = keys
        return is_new


def _certain_tasks(iterator: PlayIterator, host: str) -> Iterator[Task]:
    """Yield the next tasks of `host`, up to one that may end its play or gather its facts again."""
    state, task = iterator.peek(host)
    while task is not None:
        is_meta = task.kind is TaskKind.META
        if (is_meta and not flushes_handlers(task)) or traits_of(task.resolved_action).gathers_facts:
            return
        if not (is_meta or task.run_once):
            yield task
        state, task = iterator.step(state)


def later_stop(current: TaskChecks, upcoming: Upcoming) -> list[str]:
    """Return why the host of the `current` task would stop at one of the `upcoming` tasks, or []."""
    context, host = current.run.context, current.run.host
    if current.tracker is None or not current.approvals.covers_play(host, current.run.play.address):
        return []
    for task in filter(None, map(context.tasks.get, upcoming.task_ids)):
        try:
            run = TaskRun(context, task, host)
        except AuthorError:  # the task itself reports that later
            continue
        # Evaluate the later task now. If it reads one of `upcoming.variables`, which may have other values by the time
        # it runs, the exemption is granted. `may_differ` is then true, and the task does not stop the host here.
        exemption = PlanExemption(upcoming.variables)
        tracker = ReadTracker(current.tracker.store)
        run.base = tracker.watching(exemption.watching(run.base))
        checks = replace(current, run=run, exemption=exemption, tracker=tracker)
        deviation = DeviationCheck(run, tracker, checks.approvals).find_ahead(checks.hides_values)
        if deviation and not checks.may_differ():
            heading = f"the later task '{task.label}' would not run as planned:"
            return [heading, *deviation.lines, *checks.causes(volatile=deviation.by_condition)]
    return []

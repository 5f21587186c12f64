"""Compare the actions of a plan with those of the last apply: which are dropped, and which move to another host.

An action is dropped if its task is deleted, or if the configuration now skips it. It is not dropped if its work is
done (see `guards`), or if this plan does not reach it, as with `--tags` or in a `rescue` section.

An action moves if it selects a single host, and that is another one than before. For example, a cluster's bootstrap
runs on `groups.db[0]`, and somebody lists a new node first.
"""

from collections import Counter, defaultdict
from collections.abc import Callable, Iterator, Sequence
from functools import cache, cached_property
from operator import attrgetter

from pyplay.language.playbook.addresses import Address, stable_address
from pyplay.language.playbook.model import Task
from pyplay.ledger.kinds.host_record import Action
from pyplay.run.project import Project
from pyplay.state.plan.model.basis import planned_hosts
from pyplay.state.plan.model.overview import DroppedAction, MovedAction
from pyplay.state.plan.model.steps import Plan, Step, Verdict
from pyplay.state.recording.api import AppliedActions, is_action
from pyplay.state.removal.api import restricting_option
lazy from pyplay.state.predict.controller.guards import Guards

# How an action is matched with one of the last apply: each set of fields is tried in turn on what is still unmatched.
# So a task may be renamed or edited. The addresses of unnamed tasks shift when one of them is deleted, so the `digest`
# of the arguments comes before the address.
_MATCHES: tuple[Callable[[Action], object], ...] = (
    attrgetter("delegate", "address", "digest"),
    attrgetter("delegate", "digest"),
    attrgetter("delegate", "address"),
    attrgetter("delegate", "name"),
    attrgetter("address"),
)


class ChangedActions:
    """Compares `plan` with the `applied` actions.

    `guards` has a `Guard` for each task that the plan has reached, which says what its conditions and its loop read.
    """

    def __init__(self, project: Project, plan: Plan, guards: Guards, applied: AppliedActions) -> None:
        self._project = project
        self._plan = plan
        self._guards = guards
        self._applied = applied
        self._recorded_address = cache(applied.address_of)

    def moved(self) -> list[MovedAction]:
        """Return the actions that move to another host."""
        recorded = self._applied.single_hosts()
        if not any(recorded.values()):
            return []
        moved: list[MovedAction] = []
        for address, steps in self._running.items():
            source = recorded.get(self._recorded_address(address))
            targets = {step.delegate or host for host, step in steps}
            # Under `--limit`, the former host may still be the one that a full run selects.
            is_excluded = self._project.options.limit and source not in self._plan.hosts
            has_other_target = len(targets) == 1 and source not in targets
            if not source or not has_other_target or is_excluded:
                continue
            host, step = steps[0]
            if step.counts_as_work and (step.delegate or self._selects_host(address, host)):
                moved.append(MovedAction(step.title or step.name, address, source, min(targets)))
        return moved

    @cached_property
    def _running(self) -> dict[str, list[tuple[str, Step]]]:
        """By stable address, the hosts and steps of the actions that are expected to run, or may."""
        running: defaultdict[str, list[tuple[str, Step]]] = defaultdict(list)
        for name, host in planned_hosts(self._plan):
            for step in host.steps:
                may_run = step.verdict in (Verdict.ACTION, Verdict.UNDECIDED) and not step.is_expected_idle
                if may_run and is_action(step):
                    running[stable_address(step.address)].append((name, step))
        return dict(running)

    def _selects_host(self, address: str, host: str) -> bool:
        """Whether the task runs on `host` alone by design, and not because the other hosts have no work for it."""
        guard = self._guards.by_host[host].get(address)
        if guard and (guard.reads_own_name or guard.reads_play_hosts):
            return True
        # Otherwise the configuration must skip it on another host, which then has no step for it. A command whose
        # `creates` exists does have a step.
        for name, other in self._plan.hosts.items():
            guard = self._guards.by_host[name].get(address)
            is_decided_by_configuration = guard is not None and not guard.reads_state
            if is_decided_by_configuration and all(stable_address(each.address) != address for each in other.steps):
                return True
        return False

    def dropped(self, moved: Sequence[MovedAction]) -> Iterator[DroppedAction]:
        """Yield the dropped actions, other than those that have `moved`."""
        recorded = self._applied.by_host()
        moved_addresses = {self._recorded_address(each.address) for each in moved}
        for name, host in planned_hosts(self._plan):
            if name not in recorded or name in self._plan.unreached:
                continue
            addresses = {action.address for action in recorded[name]}
            # A recorded action may have no work now, and so may be planned as another kind of step.
            steps = (
                step for step in host.steps if is_action(step) or self._recorded_address(step.address) in addresses
            )
            for action in _unmatched(recorded[name], self._applied.actions_of(steps)):
                # A command with `creates` or `removes` (`is_one_time`) is meant to stop running.
                if not action.is_one_time and action.address not in moved_addresses and self._is_dropped(name, action):
                    yield DroppedAction(action.name, name, action.delegate)

    @cached_property
    def _tasks(self) -> dict[str, Task]:
        """The tasks that the plan has loaded, by their recorded address."""
        return {self._recorded_address(task.address): task for task in self._project.loader.tasks.values()}

    def _is_dropped(self, host: str, action: Action) -> bool:
        """Whether the plan lacks `action` on `host` because of a change in the project."""
        address = Address(action.address).nearest(self._tasks)  # the task, or else the include that loaded it
        if not address:  # the task was deleted
            return True
        task = self._tasks[address]
        play = self._project.loader.plays[task.play_id].address
        if play not in self._plan.hosts[host].plays:  # the host has left the play, if the plan can be sure of that
            return play not in self._plan.undecided_plays and not self._is_partial
        address = stable_address(task.address)
        guard = self._guards.by_host[host].get(address)
        if guard is None:  # the plan has not reached the task
            return False
        if guard.reads_state:  # its condition reads the host's state, so it is skipped because its work is done
            return False
        if restricting_option(self._project):  # an option such as `--tags` may exclude it
            return False
        if any(step.is_uncertain and stable_address(step.address) == address for step in self._plan.hosts[host].steps):
            return False  # the apply may still run it
        if guard.reads_play_hosts:  # as with `run_once`, another host may run it instead
            return not self._is_partial and action.address not in self._running_addresses
        return True

    @cached_property
    def _running_addresses(self) -> set[str]:
        return set(map(self._recorded_address, self._running))

    @property
    def _is_partial(self) -> bool:
        return bool(self._project.options.limit or restricting_option(self._project))


def _unmatched(old: Sequence[Action], new: Sequence[Action]) -> Sequence[Action]:
    """Return the `old` actions that are left when each is paired with at most one of the `new` ones."""
    for key_of in _MATCHES:
        shared = Counter(map(key_of, old)) & Counter(map(key_of, new))
        old = _without(old, key_of, shared.copy())
        new = _without(new, key_of, shared)
        if not old:
            break
    return old


def _without(actions: Sequence[Action], key_of: Callable[[Action], object], keys: Counter[object]) -> list[Action]:
    """Return `actions` without as many of each key as `keys` has."""
    kept: list[Action] = []
    for action in actions:
        keys[key_of(action)] -= 1
        if keys[key_of(action)] < 0:
            kept.append(action)
    return kept

"""Track, during an apply, the tasks that the plan could not predict, and that therefore run unchecked.

These are:

- the tasks of an include whose file name the plan did not know (the include's step has `open_ended` set);
- a task whose template a command has rewritten, or whose lookup has another result (see `plan.snapshot.observations`);
- a task that reads a variable whose file or inventory the apply has changed (see `changed_variables`);
- a task that differs from the plan because of what the playbook itself has done (see `task_checks`);
- a task that runs again, because its block is retried;
- a task that uses a variable which a failure has kept from being set, such as the clean-up in a `rescue`.

A task is called unplanned if the plan has no step for it, and unchecked if it is not compared for any of these reasons.
They are exempt from the comparison with the plan. So are the handlers that they or a prune notify, and the tasks that
read the variables they set. All other tasks on the host are still checked, and so are all commands to a network device
(see `device_commands`).

`UnplannedTasks` tracks those tasks and variables in the controller, and sends them to the worker in an
`UncheckedRound`. There, `plan_exemption` decides about one task.
"""

from collections.abc import Collection, Iterator, Sequence
from itertools import chain, dropwhile

from pyplay.base.dataclass import replace
from pyplay.base.source.booleans import read_boolean
from pyplay.base.source.shapes import is_map
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.addresses import Address, stable_address
from pyplay.language.playbook.model import Block, Task
from pyplay.language.playbook.walk import tasks_of
from pyplay.scheduler.state import Frame, HostState, Phase
from pyplay.state.apply.worker.plan_exemption import IN_HOSTVARS
from pyplay.state.plan.model.steps import Plan, Step
from pyplay.state.recording.worker.api import steps_of
from pyplay.tasks.contract.messages import Round, TaskResult
from pyplay.tasks.contract.uncertainty import ANY_VARIABLE, UncheckedRound


class UnplannedTasks:
    """Tracks the hosts for which `plan` has a step with `open_ended`, or on which a task has run unchecked."""

    def __init__(self, plan: Plan) -> None:
        # By host, how the addresses of the unchecked tasks begin. An included task's address extends its include's.
        self._prefixes: dict[str, set[str]] = {}
        for name, host in plan.hosts.items():
            prefixes = {_prefix(step.address) for step in host.steps if step.open_ended}
            if prefixes:
                self._prefixes[name] = prefixes
        # By host, the variables that unchecked tasks have set.
        self._variables = dict.fromkeys(self._prefixes, frozenset[str]())
        self._in_hostvars = frozenset[str]()  # the variables of all those hosts, prefixed with `IN_HOSTVARS`
        self._hosts = tuple(plan.hosts)
        self._attempted: set[tuple[str, str]] = set()  # by host and address, the tasks that a retried block has run

    def add_variables(self, hosts: Collection[str], names: Collection[str]) -> None:
        """Let the tasks of `hosts` that read one of the variables `names` run unchecked."""
        for host in hosts:
            self._prefixes.setdefault(host, set())
            self._variables[host] = self._variables.get(host, frozenset[str]()).union(names)

    def rounds(self, task: Task, rounds: Sequence[Round]) -> Sequence[Round]:
        """Split `rounds`, so that each host with unchecked tasks gets its own `UncheckedRound`."""
        # `attempt` is set for the tasks of a retried block. Adding no variables still makes the hosts tracked, so that
        # `_split` asks whether the task is a repetition.
        if task.attempt is not None and task.attempt.is_repeated:
            self.add_variables([host for work in rounds for host in work.hosts], ())
        if not self._prefixes:
            return rounds
        return [split for work in rounds for split in self._split(task, work)]

    def _split(self, task: Task, work: Round) -> Iterator[Round]:
        others = tuple(host for host in work.hosts if host not in self._prefixes)
        if others:
            if self._in_hostvars:
                yield UncheckedRound(task.id, others, work.position, unplanned=False, variables=self._in_hostvars)
            else:
                yield replace(work, hosts=others)
        for host in work.hosts:
            if host in self._prefixes:
                variables = self._in_hostvars.union(self._variables.get(host, ()))
                yield UncheckedRound(task.id, (host,), work.position, self._is_unplanned(task, host), variables)

    def _is_unplanned(self, task: Task, host: str) -> bool:
        """Whether `task` is missing from the plan of `host`: a retried block repeats it, or it has a known prefix."""
        if task.attempt is not None and task.attempt.is_repeated and (host, task.address) in self._attempted:
            return True
        prefixes = tuple(self._prefixes.get(host, ()))
        return _prefix(task.address).startswith(prefixes)

    def result_received(self, task: Task, result: TaskResult) -> None:
        """If `task` ran unchecked, record the variables that it set and the tasks that it included."""
        if task.attempt is not None:
            self._attempted.add((result.host, task.address))
        if not _ran_unchecked(result):
            return
        names = set(_variables_of(task, result))
        if result.skipped and not self._is_unplanned(task, result.host):
            names.update(_variables_of_skipped(task))
        self._in_hostvars |= {IN_HOSTVARS + name for name in names}
        if names:  # a template can also reach any of these variables through `vars` and `hostvars`
            names |= {"vars", "hostvars"}
        may_affect_other_hosts = task.run_once or task.delegate_facts
        affected_hosts = {result.host, *self._hosts} if may_affect_other_hosts else {result.host}
        self.add_variables(affected_hosts, names)
        if result.includes:
            for host in affected_hosts:
                self._prefixes[host].add(_prefix(task.address))

    def block_failed(self, host: str, task: Task, state: HostState) -> None:
        """Note that `task` has failed in a block, although the plan continued there.

        The plan assumed that `task` and the rest of its block set their variables. So a task that reads one of those
        runs unchecked. If their names are not known, as with an include, all of `rescue` and `always` does.
        """
        not_run = [task]
        handling: list[Task] = []  # the tasks of the `rescue` and `always` sections
        # The outer blocks do not matter up to the first `guarded` one, which has a `rescue` or an `always`.
        frames = list(dropwhile(lambda frame: not frame.block.guarded, _frames_at(task, state)))
        # Go outwards from the innermost block, until one rescues the failure.
        for frame in reversed(frames):
            not_run += tasks_of(frame.items[frame.place :])
            handling += tasks_of((*frame.block.rescue, *frame.block.always))
            if frame.phase is Phase.TASKS and frame.block.rescue:
                break
        names = set[str]()
        for each in not_run:
            names.update(_registered_by(each), _variables_of_skipped(each))
        if handling and names:
            self.add_variables([host], names - {ANY_VARIABLE})
            if ANY_VARIABLE in names:
                self._prefixes[host].update(_prefix(each.address) for each in handling)

    def stop_checking(self, host: str) -> None:
        """Let all the remaining tasks of `host` run unchecked."""
        self.add_variables([host], [ANY_VARIABLE])

    def may_deviate(self, task: Task, host: str) -> bool:
        """Whether `task` is not part of the plan, or may read a variable that such a task has set."""
        return bool(self._variables.get(host)) or self._is_unplanned(task, host)

    def notified(self, result: TaskResult, handlers: Sequence[Task]) -> None:
        """Let the handlers of an unchecked task run, whether or not the plan has them."""
        if _ran_unchecked(result):
            self.allow(result.host, handlers)

    def allow(self, host: str, tasks: Sequence[Task | Step]) -> None:
        """Let `tasks`, and those that they include, run unchecked on `host`."""
        self._prefixes.setdefault(host, set()).update(_prefix(task.address) for task in tasks)


def _prefix(address: str) -> str:
    """Return the prefix shared by the addresses of a task and of everything that it includes."""
    return stable_address(Address(address).prefix)


def _ran_unchecked(result: TaskResult) -> bool:
    """Whether the task was exempt from the comparison. In an apply's results, `open_ended` says that."""
    return any(step.open_ended for step in steps_of(result))


def _variables_of(task: Task, result: TaskResult) -> Iterator[str]:
    """Yield the variables that `result` sets."""
    yield from filter(None, (result.register, *(result.register_vars or ())))
    for layer, variables_by_host in result.store.items():
        for name in chain.from_iterable(variables_by_host.values()):
            if name.startswith("discovered_"):  # such as the interpreter, which any module call may report
                continue
            yield name
            if layer == "facts":  # the other ways to read a fact
                yield from (f"ansible_{name}", "ansible_facts")
    # A `public` role and a change of the inventory both set variables whose names are not known here.
    exposes_role_variables = result.includes and read_boolean(task.args.get("public", False)) is not False
    if exposes_role_variables or result.add_hosts or result.add_groups:
        yield ANY_VARIABLE


def _frames_at(task: Task, state: HostState) -> tuple[Frame, ...]:
    """Return a frame for each block around `task`. Under the graph strategy, `state` may be at an earlier task."""
    for depth, frame in reversed([*enumerate(state.frames)]):
        if inner := _frames_in(frame.block, task):
            return (*state.frames[:depth], *inner)
    return state.frames


def _frames_in(block: Block, task: Task) -> tuple[Frame, ...]:
    """Return the frames that lead from `block` down to `task`, or () if `block` does not contain it."""
    for phase in Phase.TASKS, Phase.RESCUE, Phase.ALWAYS:
        for place, item in enumerate(Frame(block, phase).items, 1):
            inner = _frames_in(item, task) if isinstance(item, Block) else ()
            if inner or item is task:
                return (Frame(block, phase, place), *inner)
    return ()


def _registered_by(task: Task) -> Collection[str]:
    if is_map(task.register):
        return task.register
    return [task.register] if task.register else []


def _variables_of_skipped(task: Task) -> Iterator[str]:
    """Yield the variables that `task` could have set. The apply skipped it, but the plan may have run it."""
    traits = traits_of(task.resolved_action)
    if traits.is_set_fact:
        yield from task.args
    elif traits.is_include_or_meta or traits.is_include_vars:
        yield ANY_VARIABLE

"""For `--skip-unchanged`, find out which hosts can be skipped without taking anything away from the others.

A skipped host stays in its batches, but is not contacted. Each of its tasks is one of these:

- *Replayed*: it sets variables or includes tasks, and the plan knows its result. The apply takes that from the plan.
- *Shared*: it runs on this host on behalf of others, as with `run_once`. It runs if one of those hosts does.
- Skipped. The variables that it would set are *lost*, and so are those that other tasks compute from them.

A host that reads a lost variable needs the host that sets it to run all its tasks.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import NamedTuple, cast

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.addresses import Address
from pyplay.language.playbook.model import Task
from pyplay.language.templating.unknowns.value import unknown_in
from pyplay.language.variables.read_watch import ALL_NAMES
from pyplay.scheduler.context import Observer
from pyplay.scheduler.forwarding import ForwardingObserver
from pyplay.scheduler.meta import BATCH_ACTIONS
from pyplay.state.plan.model.steps import Verdict
from pyplay.state.recording.worker.api import NO_VARIABLE_READS, steps_of
from pyplay.tasks.contract.messages import TaskResult
lazy from pyplay.scheduler.batch import Batch
lazy from pyplay.scheduler.iterator import PlayIterator
lazy from pyplay.state.predict.controller.guards import Guards


class Dependency(NamedTuple):
    """If one of `dependents` runs, `host` must run all its tasks. `reason` completes "web1 runs because …"."""

    dependents: Collection[str]
    host: str
    reason: str


class SharedTask(NamedTuple):
    """A task that a host runs on behalf of `dependents`. If it `is_separable`, the host can skip its other tasks."""

    dependents: frozenset[str]
    label: str
    is_separable: bool


class _LostVariable(NamedTuple):
    """A variable that has a value only if the host `needed` runs. That value may change if one of `sources` runs.

    For example, db1 registers a command's output as `token`, and web1 builds `url` from it. For `url`, web1 is needed,
    and both hosts are sources.
    """

    needed: str
    sources: frozenset[str]


class HostTasks:
    """What is known of the tasks of one host.

    Attributes:
        replayed: The addresses of the tasks that can be replayed.
        shared: The tasks that it runs for others, by address.
        lost: The variables that are lost at this point of the plan.
        ever_lost: The names of those that are lost at any point.
        read_by_others: The names that other hosts have read through `hostvars`.
        lost_includes: For each include that is skipped, the hosts that may change it, by its address prefix.
    """

    def __init__(self) -> None:
        self.replayed: set[str] = set()
        self.shared: dict[str, SharedTask] = {}
        self.lost: dict[str, _LostVariable] = {}
        self.ever_lost: set[str] = set()
        self.read_by_others: set[str] = set()
        self.lost_includes: dict[str, frozenset[str]] = {}


class HostDependencies(ForwardingObserver):
    """Collects, by host, how its tasks would be skipped (`hosts`), and which hosts need others to run (`needs`)."""

    _batch: Batch

    def __init__(self, observer: Observer, guards: Guards) -> None:
        super().__init__(observer)
        self._guards = guards
        self.hosts: defaultdict[str, HostTasks] = defaultdict(HostTasks)
        self.needs: list[Dependency] = []
        self._batch_hosts = self._all_hosts = frozenset[str]()
        # By address, the actions whose condition reads the host's name, for each host that runs them.
        self._selected: defaultdict[str, dict[str, SharedTask]] = defaultdict(dict)

    def batch_made(self, batch: object) -> None:
        """Note the hosts of `batch`."""
        self._batch = cast("Batch", batch)
        self._batch_hosts = frozenset(self._batch.hosts)
        self._all_hosts = self._all_hosts or frozenset(self._batch.context.inventory.hosts) | {"localhost"}
        super().batch_made(batch)

    def play_ended(self, failed: Collection[str], unreachable: Collection[str]) -> None:
        """Mark an action as shared if its condition has selected one host of the play, or one of each batch.

        An example is `when: inventory_hostname == groups.web[0]`.
        """
        for address, shares in self._selected.items():
            batches = {share.dependents for share in shares.values()}
            if len(batches) != len(shares):  # the condition selects several hosts of one batch
                continue
            for host, share in shares.items():
                dependents = frozenset(self._batch.play_hosts) if len(shares) == 1 else share.dependents
                self.hosts[host].shared[address] = share._replace(dependents=dependents)
        self._selected.clear()
        super().play_ended(failed, unreachable)

    def filter_meta_hosts(self, iterator: PlayIterator, task: Task, hosts: Sequence[str]) -> Sequence[str]:
        """Replay the meta task on the hosts where it is certain to act."""
        certain = super().filter_meta_hosts(iterator, task, hosts)
        for host in certain:
            self.hosts[host].replayed.add(task.address)
        for host in set(hosts).difference(certain):
            self._note_undecided(task, host)
        return certain

    def defers_task(self, iterator: PlayIterator, task: Task, host: str, error: AuthorError) -> bool:
        """Note a task whose keyword is unknown."""
        self._note_undecided(task, host)
        return super().defers_task(iterator, task, host, error)

    def _note_undecided(self, task: Task, host: str) -> None:
        """Mark an undecided task as shared if it acts for the whole batch, as `run_once` and `meta: end_play` do."""
        if task.run_once or str(task.args.get("_raw_params")).strip() in BATCH_ACTIONS:
            self.hosts[host].shared[task.address] = SharedTask(self._batch_hosts, str(task.label), is_separable=False)

    def result_received(self, iterator: PlayIterator, task: Task, result: TaskResult) -> None:
        """Find out how `task` would be treated if the host of `result` were skipped."""
        is_guarded = iterator.state(result.host).guarded  # its block has a `rescue`
        super().result_received(iterator, task, result)
        host = result.host
        host_tasks = self.hosts[host]
        steps = steps_of(result)
        traits = traits_of(task.resolved_action)
        sources = self._lost_sources(task, result)
        # An `assumed` expectation relies on a present value. If a run of one of the `sources` changes that value, the
        # step may have work after all, so this host must run too. A standing step is exempt.
        if sources and any(step.outlook.assumed and not step.standing for step in steps):
            self.needs.append(Dependency(sources, host, f"its task '{task.label}' uses a result of another host"))

        # A shared task cannot run alone if it leads to a handler, a `rescue` or a task that reverses its change,
        # because those would be skipped with the rest of the host.
        leads_to_more = is_guarded or bool(task.notify) or any(step.verdict is Verdict.CHANGE for step in steps)
        is_separable = not (sources or leads_to_more or any(step.is_uncertain for step in steps))
        is_once = bool(task.run_once) or traits.once_per_batch
        is_known = not sources and _is_known(result)  # the result cannot change, and the plan has all of it
        if is_once or (traits.gathers_facts and not is_known):
            # If the plan does not know the facts, as after a command, they cannot be replayed. Any host may read them
            # through `hostvars`, so they are gathered on behalf of all hosts.
            readers = self._batch_hosts if is_once else self._all_hosts
            host_tasks.shared[task.address] = SharedTask(readers, str(task.label), is_separable)
        elif self._is_selected(task, result):
            self._selected[task.address][host] = SharedTask(self._batch_hosts, str(task.label), is_separable)

        if is_known and (result.includes or result.add_hosts or result.add_groups or any(_variables_of(result))):
            host_tasks.replayed.add(task.address)
        elif result.includes:
            host_tasks.lost_includes[Address(task.address).prefix] = sources | {host}
        if not traits.gathers_facts:
            self._note_variables(result, sources, is_known=is_known, is_once=is_once)

    def _is_selected(self, task: Task, result: TaskResult) -> bool:
        """Whether `task` is an action that runs because its condition has selected the host by name."""
        is_action = any(step.verdict in (Verdict.ACTION, Verdict.UNDECIDED) for step in steps_of(result))
        return is_action and self._guards.guard_of(task, result).reads_own_name

    def _lost_sources(self, task: Task, result: TaskResult) -> frozenset[str]:
        """Return the hosts that may change the lost variables which `task` reads, and note the dependencies."""
        host = result.host
        reads = result.attachments.variable_reads if result.attachments else NO_VARIABLE_READS
        includes = self.hosts[host].lost_includes  # a task in a skipped include has the sources of that include
        sources = set[str]().union(*(includes[start] for start in includes if task.address.startswith(start)))
        names_by_owner = [(host, reads.own_names), *((each, reads.other_names) for each in reads.other_hosts)]
        for owner, names in names_by_owner:
            tasks = self.hosts[owner]
            if owner != host:
                tasks.read_by_others |= names
            # `ALL_NAMES` means that the task may have read any variable of `owner`.
            lost_names = tasks.lost.keys() if ALL_NAMES in names else tasks.lost.keys() & names
            for name in lost_names:
                needed, its_sources = tasks.lost[name]
                sources |= its_sources
                if needed != host:
                    self.needs.append(
                        Dependency((host,), needed, f"{host} reads its variable `{name}` in '{task.label}'")
                    )
        return frozenset(sources)

    def _note_variables(self, result: TaskResult, sources: frozenset[str], *, is_known: bool, is_once: bool) -> None:
        """Note the variables that `result` sets. Unless it `is_known`, they are lost, and `sources` may change them."""
        for owner, variables in _variables_of(result):
            receivers = self._batch_hosts if is_once and owner == result.host else (owner,)
            for each in receivers:
                tasks = self.hosts[each]
                if is_known:
                    tasks.lost = {name: lost for name, lost in tasks.lost.items() if name not in variables}
                    continue
                if is_once:  # a shared task runs as soon as any host of its batch does
                    lost = _LostVariable(each, sources | self._batch_hosts)
                else:
                    lost = _LostVariable(result.host, sources | {owner})
                tasks.lost.update(dict.fromkeys(variables, lost))
                tasks.ever_lost.update(variables)


def _variables_of(result: TaskResult) -> Iterator[tuple[str, Mapping[str, object]]]:
    """Yield each host for which `result` sets variables, with their values by the names that templates use."""
    if result.register_vars:
        yield result.host, result.register_vars
    elif result.register:
        yield result.host, {result.register: result.result}
    for layer, by_host in result.store.items():
        for host, variables in by_host.items():
            # Skip `discovered_interpreter_python`: any module call may report it, so no task is needed to set it.
            kept = {name: value for name, value in variables.items() if not name.startswith("discovered_")}
            if layer == "facts" and kept:  # templates also read a fact as `ansible_NAME`, or through `ansible_facts`
                kept |= {f"ansible_{name}": value for name, value in kept.items()} | {"ansible_facts": None}
            if kept:
                yield host, kept


def _is_known(result: TaskResult) -> bool:
    """Whether the plan has all that is needed to replay `result`."""
    # A step's `answer` is the result of a read. Its `result` is stored if it changes nothing and a later task uses it.
    has_answers = all(step.answer is not None or step.result is not None for step in steps_of(result))
    return has_answers and all(unknown_in(variables) is None for _, variables in _variables_of(result))

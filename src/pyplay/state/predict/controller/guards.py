"""In the controller, find out what decides whether a planned task runs: the configuration, or the state of the hosts.

    - stat: {path: /etc/cluster_ready}
      register: ready
    - command: bootstrap            # guarded by state: it runs only until the cluster is ready
      when: not ready.stat.exists
    - command: drain                # not guarded: it runs in every apply, unless somebody changes the variable
      when: has_balancer

A guarded task that is skipped has done its work, so a plan does not report it as dropped (see `changed_actions`). A
guarded task that runs is not routine, so a plan lists it (see `standing_steps`).

The evidence is what each condition and loop really read (see `recording.worker.task_reads`). A state variable is a
registered result, a fact that a module other than `setup` returns, or a variable that is derived from one of those.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Sequence
from typing import NamedTuple

from pyplay.base.source import read_log
from pyplay.base.source.read_log import Read
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.addresses import Address, stable_address
from pyplay.language.playbook.model import Task
from pyplay.resume.journal import names_set_by
from pyplay.state.plan.model.steps import Step, Verdict
from pyplay.state.plan.model.traits import PLAY_HOSTS
from pyplay.state.recording.worker.api import reads_of
from pyplay.tasks.contract.messages import TaskResult
from pyplay.tasks.includes import INCLUDES

_ALL_HOSTS = ""  # in place of a host's name, for a variable that a task sets for all hosts
_PLAY_HOSTS = PLAY_HOSTS | {"ansible_play_hosts_all"}
_OWN_NAMES = frozenset({"inventory_hostname", "inventory_hostname_short"})


class Guard(NamedTuple):
    """What the conditions and the loop of a task, and of the includes around it, depend on.

    Attributes:
        reads_state: They read a state variable.
        follows_change: A change in this plan may affect such a variable.
        reads_own_name: They read the name of the host, and so may select one.
        reads_play_hosts: They depend on which hosts take part, as `run_once` does. `--limit` changes that.
    """

    reads_state: bool = False
    follows_change: bool = False
    reads_own_name: bool = False
    reads_play_hosts: bool = False

    def joined(self, other: Guard) -> Guard:
        """Return the guard of a task that depends on this guard and on `other`."""
        return Guard(*(first or second for first, second in zip(self, other, strict=True)))


_NO_GUARD = Guard()


class Guards:
    """Follows the results of a plan. On `pending_hosts`, a change of an earlier run has yet to take effect.

    Attributes:
        by_host: For each host, the guard of each task that was evaluated there, by the task's stable address.
    """

    def __init__(self, pending_hosts: Collection[str]) -> None:
        self.by_host: defaultdict[str, dict[str, Guard]] = defaultdict(dict)
        self._changed_hosts = set(pending_hosts)  # the hosts on which a resource has changed so far
        self._pending_hosts = pending_hosts
        # By state variable, the hosts on which a change of this plan may affect it. The fact `ansible_local` is a state
        # variable from the start, because it comes from the host's `facts.d`.
        self._state_variables: dict[str, set[str]] = {"local": set()}
        self._includes: defaultdict[str, dict[str, Guard]] = defaultdict(dict)  # by host and stable address

    def guard_of(self, task: Task, result: TaskResult) -> Guard:
        """Return the guard of `task` on the host of `result`."""
        reads = reads_of(result)
        # For a loop or an include, the reads that select its items or resources count like those of its conditions.
        deciding = [read for _, read in reads.conditions]
        if task.loop is not None or task.kind in INCLUDES:
            deciding += reads.deciding
        guard = self._guard_from(deciding, result.host)
        if task.run_once:
            guard = guard._replace(reads_play_hosts=True)
        includes = self._includes.get(result.host)
        if includes:
            enclosing_include = Address(stable_address(task.address)).parent.nearest(includes)
            if enclosing_include:
                return guard.joined(includes[enclosing_include])
        return guard

    def add(self, task: Task, result: TaskResult, guard: Guard, steps: Sequence[Step]) -> None:
        """Record the `guard` and `steps` of `result`, and the state variables that it sets."""
        host = result.host
        address = stable_address(task.address)
        evaluated = self.by_host[host]
        evaluated[address] = guard.joined(evaluated[address]) if address in evaluated else guard
        if task.kind in INCLUDES and guard != _NO_GUARD:
            self._includes[host][address] = guard

        traits = traits_of(task.resolved_action)
        if traits.is_set_fact:
            derived = guard.joined(self._guard_from(reads_of(result).deciding, host))
            # If the task was skipped, `task.args` still names its variables: the state has left them at their defaults.
            if derived.reads_state:
                self._mark(task, result, {*names_set_by(result), *task.args}, is_affected=derived.follows_change)
        elif task.register or not (traits.gathers_facts or traits.is_include_vars):
            # The task sets state variables. The plan knows the result of a settled read, so an earlier change cannot
            # affect it. It can affect that of an unsettled step, or of a command that counts as no change (`harmless`).
            may_differ = host in self._changed_hosts and any(not step.settled or step.harmless for step in steps)
            is_affected = may_differ or host in self._pending_hosts or any(step.is_new for step in steps)
            names = {str(task.register)} if traits.gathers_facts else names_set_by(result)
            self._mark(task, result, names, is_affected=is_affected)
        if any(step.verdict is Verdict.CHANGE and step.is_new for step in steps):
            self._changed_hosts.add(host)

    def _mark(self, task: Task, result: TaskResult, names: Iterable[str], *, is_affected: bool) -> None:
        """Mark `names` as state variables, and note whether a change in this plan may affect them."""
        for name in names:
            affected = self._state_variables.setdefault(_canonical_name(name), set())
            owner = _ALL_HOSTS if task.run_once or task.delegate_facts else result.host
            if is_affected:
                affected.add(owner)
            else:
                affected.discard(owner)

    def _guard_from(self, reads: Collection[Read], host: str) -> Guard:
        """Return the guard of a task that `reads` decide on `host`."""
        if not reads:
            return _NO_GUARD
        names = {read.name for read in reads if read.kind == read_log.VARIABLE}
        hosts = {_ALL_HOSTS, host, *(read.name for read in reads if read.kind == read_log.HOST)}
        state_variables = self._state_variables
        affected_hosts = [state_variables[name] for name in map(_canonical_name, names) if name in state_variables]
        return Guard(
            reads_state=bool(affected_hosts) or any(read.kind == read_log.STATE for read in reads),
            follows_change=any(not hosts.isdisjoint(affected) for affected in affected_hosts),
            reads_own_name=not _OWN_NAMES.isdisjoint(names),
            reads_play_hosts=not _PLAY_HOSTS.isdisjoint(names),
        )


def _canonical_name(name: str) -> str:
    """Return the same name for all spellings of a fact, such as `ansible_local` and `ansible_facts.local`."""
    return name.removeprefix("ansible_facts.").removeprefix("ansible_")

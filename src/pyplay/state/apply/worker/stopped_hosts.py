"""Stop the hosts that need a variable of a host which the apply has stopped.

For example, a load balancer's template lists the web servers that have a certain variable in `hostvars`. The apply
stops web2 before it sets that variable, because somebody edited one of its files. But web2 is healthy, so the balancer
must not drop it. The balancer stops too, and keeps its file.

`StoppedHosts` finds those variables in the controller, and sends them to the worker in an `UncheckedRound`. There,
`LostReads` watches one task.
"""

from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence

from pyplay.base.dataclass import replace
from pyplay.language.templating.scope import Scope
from pyplay.language.variables.read_watch import ALL_NAMES, host_of, watched
from pyplay.state.plan.model.set_variables import SetVariables, add_set_variables
from pyplay.state.plan.model.steps import HostPlan, Plan
from pyplay.state.plan.model.traits import PLAY_HOSTS
from pyplay.tasks.contract.messages import Round, TaskResult
from pyplay.tasks.contract.uncertainty import as_unchecked
lazy from pyplay.language.templating.templar import Templar


class StoppedHosts:
    """Tracks which of the variables in `plan` the apply has set, and which a stopped host will never set."""

    def __init__(self, plan: Plan) -> None:
        self._plan = plan
        self._set: defaultdict[str, SetVariables] = defaultdict(SetVariables)  # by host
        self._lost: dict[str, frozenset[str]] = {}  # by stopped host
        self._play_hosts: Collection[str] = ()
        self._departed: tuple[str, ...] = ()  # the hosts of the current play that no longer match the plan

    def play_began(self, hosts: Sequence[str], contradicted: Collection[str]) -> None:
        """Note the `hosts` of the next play, of which the `contradicted` ones take no part."""
        self._play_hosts = frozenset(hosts)
        self._departed = tuple(host for host in contradicted if host in self._play_hosts)

    def result_received(self, result: TaskResult, *, is_contradiction: bool) -> None:
        """Note the variables that `result` sets. If its host has stopped, work out again which ones it lacks."""
        host = result.host
        if not result.halts:
            add_set_variables(self._set, result)
        if is_contradiction and host not in self._departed:
            self._departed += (host,)
        if (result.halts or host in self._lost) and host in self._plan.hosts:
            self._lost = {**self._lost, host: self.missing(host)}

    def missing(self, host: str) -> frozenset[str]:
        """Return the names under which templates read what `host` has in the plan, but not in the apply."""
        planned = self._plan.hosts.get(host, HostPlan())
        actual = self._set[host]
        names = {name for name, count in planned.variables.items() if actual.counts[name] < count}
        for fact in planned.facts - actual.facts:
            names.update((fact, f"ansible_{fact}", "ansible_facts"))
        return frozenset(names)

    def rounds(self, rounds: Sequence[Round]) -> Sequence[Round]:
        """Return `rounds`, with what the stopped hosts lack."""
        if not self._lost:
            return rounds
        return [replace(as_unchecked(work), lost=self._lost, departed=self._departed) for work in rounds]


class LostReads:
    """Notices if a task of `host` reads one of the `lost` variables of a stopped host.

    `departed` are the stopped hosts that `ansible_play_hosts` and similar lists no longer have. `unset` has the
    variables that each host lacks because `--skip-unchanged` skips it.
    """

    def __init__(
        self,
        host: str,
        lost: Mapping[str, frozenset[str]],
        departed: Sequence[str],
        unset: Mapping[str, frozenset[str]],
    ) -> None:
        self._unset = unset
        self._host = host
        self._lost = lost
        self._departed = [name for name in departed if name != host]
        self._variable_line = ""
        self._list_line = ""

    def watching(self, base: Templar) -> Templar:
        """Return a templar like `base` that reports its reads to this object."""
        return watched(base, self._note_read) if self._lost or self._unset else base

    def _note_read(self, scope: Scope, name: str, _raw: object) -> None:
        """If the read of `name` in `scope` is one that a stopped or skipped host affects, keep a message about it."""
        owner = host_of(scope)
        if name in PLAY_HOSTS and self._departed:
            self._list_line = (
                f"the task reads `{name}`, which omits {self._departed[0]} because the apply stopped on that host"
            )
        elif owner != self._host and (lost := self._lost.get(owner)) and (name in lost or name == ALL_NAMES):
            variable = "the variables" if name == ALL_NAMES else f"`{name}`"
            self._variable_line = (
                f"the task reads {variable} of {owner}, but the apply stopped there before the value was set"
            )
        elif owner != self._host and name in self._unset.get(owner, ()):
            self._variable_line = f"the task reads `{name}` of {owner}, which is skipped; use --no-skip-unchanged"

    def objections(self, *, is_compared: bool = True) -> list[str]:
        """Return why the task must not continue, or [].

        A list such as `ansible_play_hosts` that lacks a stopped host is no objection if the task `is_compared` in full
        with the plan, since that comparison finds any consequence.
        """
        lines = [self._variable_line] if is_compared else [self._variable_line, self._list_line]
        return [line for line in lines if line]

"""Follow each host's *attempt* at each playbook of a run, from the intention to the evidence that it is through.

Every step is logged at once. So however the run ends, its log says which hosts it has left unfinished.
"""

from collections import defaultdict
from collections.abc import Callable, Collection, Iterable

INTENDED, BEGUN, FINISHED, REVERTED = "intended", "begun", "finished", "reverted"
WITHDRAWN = "withdrawn"
"""The run has passed the host by on purpose, or the user has declined it."""
UNTOLD = "untold"
"""In a log from before version 4: another host has failed, and nothing says whether that has stopped this one."""


class Attempts:
    """The stages of the attempts of one run. `log` is called with the playbook, host and stage of each step.

    Attributes:
        stages: By playbook and host.
        held: The hosts that are not finished before `release`, because removals follow their plays.
        left_early: The playbooks and hosts for which `end_host` or the like has ended a play.
        worked: The playbooks and hosts for which a task has run that can change something.
    """

    def __init__(self, log: Callable[[str, str, str], None]) -> None:
        self._log = log
        self.stages: defaultdict[str, dict[str, str]] = defaultdict(dict)
        self.held: set[str] = set()
        self.left_early: set[tuple[str, str]] = set()
        self.worked: set[tuple[str, str]] = set()
        self._waiting: set[tuple[str, str]] = set()  # the playbooks that held hosts are through

    def move(self, playbook: str, hosts: Iterable[str], stage: str) -> None:
        """Bring `hosts` to `stage`. One that has left early without any work is not finished, but was passed by."""
        stages = self.stages[playbook]
        for host in hosts:
            self._waiting.discard((playbook, host))
            is_passed_by = (playbook, host) in self.left_early and (playbook, host) not in self.worked
            new = WITHDRAWN if stage == FINISHED and is_passed_by else stage
            if stage == FINISHED and host in self.held:
                self._waiting.add((playbook, host))
            elif stages.get(host) != new:
                stages[host] = new
                self._log(playbook, host, new)

    def release(self, except_on: Collection[str] = ()) -> None:
        """Record that the removals have ended, `except_on` some hosts."""
        self.held.intersection_update(except_on)
        for playbook, host in sorted(self._waiting):
            self.move(playbook, [host], FINISHED)

    def finish(self, hosts: Collection[str]) -> None:
        """Record that `hosts` were checked, and need none of the playbooks that were meant for them."""
        for playbook, stages in self.stages.items():
            self.move(playbook, [host for host in hosts if host in stages], FINISHED)

    def conclude(self, unfinished: Collection[str] = ()) -> None:
        """Record that the run has nothing left to do on any host but the `unfinished` ones."""
        for playbook, stages in self.stages.items():
            for old, new in (BEGUN, FINISHED), (INTENDED, WITHDRAWN):
                self.move(playbook, [host for host in stages if stages[host] == old and host not in unfinished], new)

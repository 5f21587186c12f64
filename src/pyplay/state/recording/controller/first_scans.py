"""Scan the watched directories of the machines that a batch of an apply may change, just before it begins.

A second scan follows at the apply's end. What differs between the two is the apply's own work, and so is not reported
as an unmanaged change. See `inspection.baseline_update`.
"""

from collections import defaultdict
from collections.abc import Sequence

from pyplay.base.source.shapes import JsonObject
from pyplay.language.playbook.addresses import Address
from pyplay.language.playbook.model import Play
from pyplay.scheduler.context import Observer, RunContext
from pyplay.scheduler.forwarding import ForwardingObserver
from pyplay.state.calls.direct_calls import OpenPlay
from pyplay.state.plan.model.steps import Plan
from pyplay.state.recording.controller.first_reading import may_change_files
lazy from pyplay.scheduler.iterator import PlayIterator
lazy from pyplay.state.inspection.baseline_update import BaselineUpdate
lazy from pyplay.state.lockout.login_guard import LoginGuard


class FirstScans(ForwardingObserver):
    """Has the workers of `guard` scan the machines of each batch, and adds the scans to `baselines`."""

    def __init__(self, observer: Observer, plan: Plan, guard: LoginGuard, baselines: BaselineUpdate) -> None:
        super().__init__(observer)
        self._plan = plan
        self._guard = guard
        self._baselines = baselines

    def batch_began(self, context: RunContext, play: Play, iterator: PlayIterator, hosts: Sequence[str]) -> None:
        """Make the scans that are still missing."""
        super().batch_began(context, play, iterator, hosts)
        routes: defaultdict[str, list[JsonObject]] = defaultdict(list)
        callers: dict[str, str] = {}  # by machine: a host whose tasks reach it
        for host in hosts:
            if host not in self._plan.hosts:
                continue
            steps = [step for step in self._plan.hosts[host].steps if Address(step.address).is_inside(play.address)]
            # One change may lead to others that the plan cannot know, such as those of a handler.
            if not any(may_change_files(step) or step.open_ended for step in steps):
                continue
            for step in steps:
                if step.route or may_change_files(step):
                    routes[step.scope or host].append(step.route)
                    callers.setdefault(step.scope or host, host)
        if routes:
            self._baselines.load(self._plan.hosts)
        if scanners := self._baselines.first_scanners(routes):
            answers: dict[str, object] = {}
            OpenPlay(run=self._guard.latest_run, play=play, hosts=callers).call(scanners, answers.__setitem__)
            self._baselines.add_all(answers)

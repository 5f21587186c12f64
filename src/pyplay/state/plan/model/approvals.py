"""During an apply, find the planned step for each task or loop item that is about to run.

The apply runs the playbooks again, so it meets tasks, not steps. A step is found by its task's address and its position
in the loop. That may give several: a handler can run at several flushes, and an include for several items. The caller
then chooses by the arguments.

Steps are indexed by their stable address, so the copies of an included task are found together.
"""

import re
from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from itertools import takewhile

from pyplay.language.playbook.addresses import Address, stable_address
from pyplay.state.plan.model.steps import WHOLE_TASK, HostPlan, HostStatus, Plan, Step, Verdict
lazy from pyplay.language.playbook.model import Attempt

_SETTINGS = re.compile(r"^/etc/|/\.|(\.sh|\.env|rc)$")
"""Matches the files that configure a machine or a login, such as `~/.bashrc`, and the scripts that those may source."""


class Approvals:
    """Looks up the steps of `plan` by host, task and loop item."""

    def __init__(self, plan: Plan) -> None:
        self._plan = plan
        self._indexes: dict[str, Mapping[tuple[str, int], Sequence[Step]]] = {}
        self._confirmed: set[tuple[str, int]] = set()  # by host and the step's id
        self._run_once_index: Mapping[tuple[str, int], Sequence[Step]] | None = None

    def host(self, name: str) -> HostPlan:
        """Return the plan of a host. A host that is not in the plan gets an empty one."""
        return self._plan.hosts.get(name, HostPlan())

    def candidates(self, host: str, address: str, item: int) -> Sequence[Step]:
        """Return the steps that may belong to a task's loop item. Steps with exactly this `address` come first.

        `item` is the position of the item in the loop.
        """
        if host not in self._indexes:
            self._indexes[host] = _index(self.host(host).steps)
        steps = _find(self._indexes[host], address, item)
        if not steps:  # the host that was to run a run_once task may have dropped out
            if self._run_once_index is None:
                self._run_once_index = _index(
                    step for host_plan in self._plan.hosts.values() for step in host_plan.steps if step.keywords.once
                )
            steps = _find(self._run_once_index, address, item)
        return sorted(steps, key=lambda step: step.address != address)

    def own_steps(self, host: str, address: str, item: int) -> Sequence[Step]:
        """Like `candidates`, but if some steps have exactly this `address`, return only those."""
        steps = self.candidates(host, address, item)
        return [step for step in steps if step.address == address] or steps

    def confirm(self, host: str, step: Step) -> None:
        """Note that `step` found the same as in the plan, when it was checked before the host's first task."""
        self._confirmed.add((host, id(step)))

    def is_confirmed(self, host: str, step: Step) -> bool:
        """Whether `confirm` has been called for `step`."""
        return (host, id(step)) in self._confirmed

    def may_be_caused_by_playbook(self, host: str, step: Step) -> bool:
        """Whether a difference at `step` may be caused by an earlier task of this apply, and so is no contradiction.

        The step must follow work whose effects the plan could not predict, and must still have matched the plan when
        the apply began. There are two ways to know that:

        - The step is `guessed`: it follows a command that counts as no change. The check before the first task has
          compared its resources. That proves nothing for a step that has only a module's result (`rests_on_answer`).
        - That check has called `confirm` for the step, as it does for one that follows work on another host.
        """
        return (step.guessed and not step.rests_on_answer) or self.is_confirmed(host, step)

    def follows_own_work(self, host: str, step: Step) -> bool:
        """Whether an earlier step of `host` may change the facts of the machine of `step`."""
        earlier = takewhile(lambda each: each is not step, self.host(host).steps)
        return any(each.scope == step.scope and _may_change_facts(each) for each in earlier)

    def awaits(self, host: str, attempt: Attempt | None) -> bool:
        """Whether a retried block waits for something, so that what it reads is expected to change.

        `attempt` is a try of that block, or None for a task outside one. The block waits if it has an undecided step.
        """
        if attempt is None:
            return False
        steps = self.host(host).steps
        start = Address(attempt.address).prefix
        return any(step.verdict is Verdict.UNDECIDED and step.address.startswith(start) for step in steps)

    def keys_from(self, host: str, address: str, item: int) -> set[str]:
        """Return the keys of the loop items that have not started, if the loop stops before the position `item`.

        A key is an item's label. For `loop: [blog, shop, blog]` and position 1, the result is only `[shop]`, since an
        item with the key `[blog]` has started.
        """
        task = stable_address(address)
        steps = [step for step in self.host(host).steps if stable_address(step.address) == task]
        return {step.key for step in steps} - {step.key for step in steps if step.item < item}

    def knew_variable(self, address: str, name: str) -> bool:
        """Whether the plan is certain to have known the value to which the task at `address` sets `name`."""
        unknown = self._plan.unknown_variables
        return unknown is not None and name not in unknown.get(stable_address(address), ())

    def allows_unplanned(self, host: str, play: str) -> bool:
        """Whether `host` may run a play although it has no steps in that play. `play` is the play's address.

        This is allowed if the plan could not determine all hosts of the play, and `host` is not one that it found.
        """
        return play in self._plan.undecided_plays and play not in self.host(host).plays

    def covers_play(self, host: str, play: str) -> bool:
        """Whether the plan says what `host` does in the play with this address."""
        return self.host(host).status is HostStatus.PLANNED and not self.allows_unplanned(host, play)


def _index(steps: Iterable[Step]) -> Mapping[tuple[str, int], Sequence[Step]]:
    index: defaultdict[tuple[str, int], list[Step]] = defaultdict(list)
    for step in steps:
        index[stable_address(step.address), step.item].append(step)
    return dict(index)


def _find(index: Mapping[tuple[str, int], Sequence[Step]], address: str, item: int) -> list[Step]:
    """Return the steps for this loop item, and those that stand for a whole loop whose items the plan did not know."""
    task = stable_address(address)
    return [*index.get((task, item), ()), *index.get((task, WHOLE_TASK), ())]


def _may_change_facts(step: Step) -> bool:
    """Whether `step` may change facts. Writing only data files does not count: the plan predicts that effect."""
    names = [resource.id.file for resource in step.resources]
    is_only_data = bool(names) and all(name.startswith("/") and not _SETTINGS.search(name) for name in names)
    return step.may_write or (step.counts_as_work and not (step.verdict is Verdict.CHANGE and is_only_data))

"""Find the tasks whose condition had picked another host because the resumed one was out of the play.

`when: inventory_hostname == ansible_play_hosts[0]` is the usual form. With the first host back, it holds for that one,
and the task would run a second time.
"""

from __future__ import annotations

from collections import Counter
from typing import TYPE_CHECKING, Any

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.language.playbook.action_table import traits_of
from pyplay.run.resume.journal import names_set_by
from pyplay.tasks.contract.messages import TaskResult

if TYPE_CHECKING:
    from collections.abc import Iterable, Mapping

    from pyplay.language.playbook.model import Task
    from pyplay.run.resume.cursor import Cursor
    from pyplay.run.resume.fingerprints import Fingerprints
    from pyplay.run.resume.model import Checkpoint, Step, StepKey
    from pyplay.scheduler.render import Renderer

_REMAINING_HOSTS = frozenset({"ansible_play_hosts", "ansible_play_batch", "play_hosts"})


class PickedHosts:
    """Looks at the steps of `checkpoint` while they are replayed."""

    def __init__(self, checkpoint: Checkpoint, fingerprints: Fingerprints, cursors: Mapping[str, Cursor]) -> None:
        self._produced, self._fingerprints, self._cursors = checkpoint.produced, fingerprints, cursors
        ran = ({step.key for step in steps if not was_skipped(step)} for steps in checkpoint.steps.values())
        self._host_counts = Counter(key for keys in ran for key in keys)
        self._derived: dict[str, StepKey] = {}  # the variables that a task has computed from the remaining hosts
        self._conditions: dict[int, list[tuple[Any, set[str]]]] = {}  # by task id, with the variables that matter

    def also_picked(self, host: str, step: Step, task: Task, others: Iterable[str], renderer: Renderer) -> list[str]:
        """Return those of the unfinished `others` that the condition of `task` may pick in place of `host`."""
        traits = traits_of(task.resolved_action)
        if task.id not in self._conditions:
            self._conditions[task.id] = [
                (when, names) for when in task.when if (names := self._reads(task, host, when))
            ]
        if not traits.contacts_host and (names := names_set_by(step.outcome)) and self._reads(task, host):
            self._derived.update(dict.fromkeys(names, step.key))
        conditions = self._conditions[task.id]
        if (
            not conditions
            or was_skipped(step)
            or task.run_once is True
            or not (traits.contacts_host or traits.statement)
        ):
            return []
        sources = {self._derived[name] for _, names in conditions for name in names - _REMAINING_HOSTS}

        def holds(on: str) -> bool | None:
            if not all(self._cursors[on].knows(source) for source in sources):
                return None  # the rehearsal does not compute variables
            try:
                return renderer.conditions([when for when, _ in conditions], on, task)
            except AuthorError:
                return None

        still_holds = None if sources else holds(host)
        # It would pick `host` again. If that is unknown, a task that ran on several hosts has not picked just one.
        if still_holds or (still_holds is None and self._host_counts[step.key] > 1):
            return []
        return [other for other in others if not self._cursors[other].knows(step.key) and holds(other) is not False]

    def _reads(self, task: Task, host: str, condition: Any = None) -> set[str]:
        """Return the variables that make `task`, or its `condition`, depend on the remaining hosts."""
        names = self._fingerprints.variables_of(task, host, self._produced, condition)
        return names & {*_REMAINING_HOSTS, *self._derived}


def was_skipped(step: Step) -> bool:
    """Whether the task of `step` was skipped."""
    outcome = step.outcome
    return outcome.skipped if isinstance(outcome, TaskResult) else outcome is not None and outcome[1]

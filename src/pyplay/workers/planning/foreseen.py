"""The predicted result of a task that certainly runs: its keys are known, but most of its values are not."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from pyplay.playbook.action_table import traits_of
from pyplay.startup.dataclass import dataclass
from pyplay.templating.unknowns.value import Unknown
from pyplay.workers.planning import traits

if TYPE_CHECKING:
    from collections.abc import Mapping

    from pyplay.plan.model import Step
    from pyplay.playbook.model import Task

FORESEEN = "_ansible_foreseen"
"""The result key that holds the unknown value which later tasks see instead of the result."""


@dataclass(frozen=True, slots=True, kw_only=True)
class ResultShape:
    """The results of `task`. `survives`: the host continues if it fails; `detached`: it leaves a job behind."""

    task: Task
    survives: bool
    detached: bool

    def unknown(self, reason: str, decided_by: str = "", *, changed: bool | None, **known: Any) -> Unknown:
        """Return a result of which only `known` is known. `changed` is None if that is unknown, too."""
        value = Unknown(reason, decided_by, defined=True)
        states = {"changed": value if changed is None else changed, "failed": value if self.survives else False}
        if self.detached:
            return value.derived(members={**states, "changed": True, "ansible_job_id": value})
        keys = traits.result_keys(self.task) if self._is_command or not self.survives else ()
        return value.derived(members={**dict.fromkeys(keys, value), **known, **states})

    def after(self, step: Step, args: Mapping[str, Any], answer: Mapping[str, Any], *, could_run: bool) -> Unknown:
        """Return the result of `step`. Of the probe's `answer`, only the values that repeat `args` are known.

        `could_run`: no change comes before it, so `check_mode: false` would let a plan run it.
        """
        task = self.task
        sure = step.settled and (self._is_command or step.harmless or not answer.get("skipped"))
        changed = (self._is_command or not step.harmless) if sure else None
        names = [key for key in ("dest", "path", "name") if step.settled and isinstance(args.get(key), str)]
        known = {key: answer[key] for key in names if answer.get(key) == args[key]}
        decides = could_run and step.harmless and not traits.waits(task) and task.check_mode is None
        return self.unknown(f"the result of '{task.label}'", task.label if decides else "", changed=changed, **known)

    @property
    def _is_command(self) -> bool:
        return traits_of(self.task.resolved_action).text == "command"

"""Build the results and facts that later tasks see during planning.

A task that the plan did not really run gives an `Unknown` with some known members. For example, a command's result
certainly has `rc` and `stdout`, but their values are not known until apply. Facts are gathered from the host as it is
now. If an earlier task is predicted to change one, such as the host name, later tasks must see it as unknown.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from pyplay.ledger.resources.kinds import KINDS
from pyplay.planning.model.forecast import OPAQUE, Forecast
from pyplay.planning.record import traits
from pyplay.planning.record.protocol import CERTAIN
from pyplay.playbook.action_table import traits_of
from pyplay.source.shapes import ResultView, is_map
from pyplay.startup.dataclass import dataclass
from pyplay.templating.unknowns.present import Doubt, Present
from pyplay.templating.unknowns.value import Unknown

if TYPE_CHECKING:
    from pyplay.planning.model.steps import Step
    from pyplay.playbook.model import Task
    from pyplay.source.shapes import ModuleOptions, Variables

PREDICTED_RESULT_KEY = "_ansible_foreseen"
"""The result key that holds the `Unknown` which later tasks see instead of the result."""
_STABLE = (
    "architecture", "bios_", "board_", "chassis_", "date_time", "discovered_interpreter", "distribution", "effective_",
    "env", "form_factor", "gather_subset", "machine", "module_setup", "os_family", "pkg_mgr", "processor", "product_",
    "python", "real_", "service_mgr", "system", "user", "virtualization_", "_ansible_",
)  # fmt: skip
"""The prefixes of the facts that commands and packages are assumed not to change."""

_ALTERED_BY_PATH = {
    "/etc/ansible/facts.d/": ("local",),
    "/etc/hosts": ("fqdn", "domain"),
    "/etc/resolv.conf": ("dns",),
}


@dataclass(frozen=True, slots=True, kw_only=True)
class ResultShape:
    """Builds the predicted results of `task`.

    `survives` means that the host continues if the task fails, so that `failed` may be true. `detached` means that the
    task starts an async job without waiting for it.
    """

    task: Task
    survives: bool
    detached: bool

    def unknown(self, reason: str, decided_by: str = "", *, changed: bool | None, **known: Any) -> Unknown:
        """Return a result in which only the values in `known` are known.

        Pass `changed=None` if it is also unknown whether the task changes something.
        """
        value = Unknown(reason, decided_by, defined=True)
        states = {"changed": value if changed is None else changed, "failed": value if self.survives else False}
        if self.detached:
            return value.derived(members={**states, "changed": True, "ansible_job_id": value})
        keys = traits_of(self.task.resolved_action).result_keys if self._is_command or not self.survives else ()
        return value.derived(members={**dict.fromkeys(keys, value), **known, **states})

    def after(self, step: Step, args: ModuleOptions, answer: ResultView, *, could_run: bool) -> Unknown:
        """Return the predicted result of `step`.

        `answer` is the module's result in check mode. A value in it counts as known only if it repeats one of `args`,
        as `dest` does. `could_run` means that no change precedes the step. With `check_mode: false`, the plan could
        then really run the task.
        """
        task = self.task
        is_changed_known = step.settled and (self._is_command or step.harmless or not answer.get("skipped"))
        row = traits_of(task.resolved_action)
        is_tempfile = row.name == "tempfile"
        changed = (self._is_command or is_tempfile or not step.harmless) if is_changed_known else None
        names = [key for key in ("dest", "path", "name") if step.settled and isinstance(args.get(key), str)]
        known = {key: answer[key] for key in names if answer.get(key) == args[key]}
        if step.harmless and not row.name and not traits.is_harmless(task, args):
            changed = None  # it is declared as read-only, which does not say what it reports
        reason = f"the result of '{task.label}'"
        if step.settled and any(each.endpoint for each in step.resources) and isinstance(answer.get(CERTAIN), str):
            known |= _only(answer, answer[CERTAIN], Unknown(reason))
        if is_tempfile:
            known["path"] = Unknown(reason, defined=not self.survives, text=traits.TEMPORARY_PATH)
        # Name the task if `check_mode: false` on it would let the plan know this result.
        decides = could_run and step.harmless and not (row.waits or is_tempfile) and task.check_mode is None
        return self.unknown(reason, task.label if decides else "", changed=changed, **known)

    @property
    def _is_command(self) -> bool:
        return traits_of(self.task.resolved_action).text == "command"


def _only(answer: Any, path: str, unknown: Unknown) -> dict[str, Any]:
    """Return the members of a result in which only the value at `path`, such as `vpc.id`, is known."""
    key, _, rest = path.partition(".")
    if not is_map(answer) or key not in answer:
        return {}
    return {key: unknown.derived(defined=True, members=_only(answer[key], rest, unknown)) if rest else answer[key]}


def predicted_facts(facts: Variables, forecast: Forecast, fact_path: str = "") -> dict[str, Any]:
    """Return `facts`, with an `Unknown` in place of each fact that the steps in `forecast` may change."""
    altered, outdated = facts_changed_by(forecast, fact_path), facts_changed_by(forecast.expected, fact_path)
    opaque = forecast.task_with_mark(OPAQUE)
    predicted = dict(facts)
    for name in facts:
        short = name.removeprefix("ansible_")
        cause = altered.get(short) or ("" if short.startswith(_STABLE) else opaque)
        if cause:
            present = Present(facts[name], Doubt.OUTDATED if short in outdated else Doubt.NONE)
            predicted[name] = Unknown(f"the fact {short} after '{cause}'", defined=True, present=present)
    return predicted


def facts_changed_by(forecast: Forecast, fact_path: str = "") -> dict[str, str]:
    """Return the short names of the facts that describe what a task in `forecast` changes, each with that task."""
    by_path = _ALTERED_BY_PATH | ({fact_path.rstrip("/") + "/": ("local",)} if fact_path else {})
    causes = [(forecast.changes_kind(name), kind.facts) for name, kind in KINDS.items() if kind.facts]
    causes += [(forecast.writes(path), names) for path, names in by_path.items()]
    return {name: cause for cause, names in causes if cause for name in names}


def altered_facts(current: object, forecast: Forecast) -> list[str]:
    """Return the names of the facts in `current` that the steps in `forecast` may change."""
    facts = dict.fromkeys(f"ansible_{name.removeprefix('ansible_')}" for name in (current if is_map(current) else ()))
    return [name for name, value in predicted_facts(facts, forecast).items() if value is not None]


def fact_names_in(answer: ResultView) -> list[str]:
    """Return the names of the facts in a module's `answer`, except that of the discovered interpreter."""
    facts = answer.get("ansible_facts")
    return [name for name in facts if not name.startswith("discovered_")] if is_map(facts) else []

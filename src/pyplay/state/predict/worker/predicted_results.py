"""Build the results and facts that later tasks see during planning.

A task that the plan did not really run gives an `Unknown`, whose `members` are the keys that it is known to have. For
example, a command's result certainly has `rc` and `stdout`, but their values are not known until apply.

Facts are gathered from the host as it is now. If an earlier task is predicted to change one, such as the host name,
later tasks must see it as unknown.

A query of the `Forecast` returns the name of the earlier task that is responsible, or "".
"""

from __future__ import annotations

from typing import Any

from pyplay.base.dataclass import dataclass
from pyplay.base.source.shapes import ModuleOptions, ResultView, Variables, is_map
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.model import Task
from pyplay.language.templating.unknowns.present import Flaw, Present
from pyplay.language.templating.unknowns.value import Unknown
from pyplay.ledger.resources.kinds import KINDS
from pyplay.state.calls.protocol import CERTAIN
from pyplay.state.plan.model import traits
from pyplay.state.plan.model.forecast import OPAQUE, Forecast
lazy from pyplay.state.plan.model.steps import Step

PREDICTED_RESULT_KEY = "_ansible_foreseen"
"""The result key that holds the `Unknown` which later tasks see instead of the result."""
_CLOCK_FACTS = ("ansible_date_time", "ansible_uptime_seconds")
_STABLE_FACTS = (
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
"""By path, the facts that may change when it is written."""


@dataclass(frozen=True, slots=True, kw_only=True)
class ResultShape:
    """Builds the predicted results of `task`.

    `continues_on_failure` means that the host continues if the task fails, so that `failed` may be true. `detached`
    means that the task starts an async job without waiting for it.
    """

    task: Task
    continues_on_failure: bool
    detached: bool

    def unknown(self, reason: str, decided_by: str = "", *, changed: bool | None, **known: Any) -> Unknown:
        """Return a result in which only the values in `known` are known.

        Pass `changed=None` if it is also unknown whether the task changes something.
        """
        value = Unknown(reason, decided_by, defined=True)
        states = {
            "changed": value if changed is None else changed,
            "failed": value if self.continues_on_failure else False,
        }
        if self.detached:
            return value.derived(members={**states, "changed": True, "ansible_job_id": value})
        # A module that fails may return only `msg`, while a command still has `rc` and `stdout`.
        has_usual_keys = self._is_command or not self.continues_on_failure
        keys = traits_of(self.task.resolved_action).result_keys if has_usual_keys else ()
        return value.derived(members={**dict.fromkeys(keys, value), **known, **states})

    def after(self, step: Step, args: ModuleOptions, answer: ResultView, *, could_run: bool) -> Unknown:
        """Return the predicted result of `step`.

        `answer` is the module's result in check mode. A value in it counts as known only if it repeats one of `args`,
        as `dest` does. `could_run` means that no change precedes the step. With `check_mode: false`, the plan could
        then really run the task.
        """
        task = self.task
        action = traits_of(task.resolved_action)
        is_tempfile = action.name == "tempfile"
        reason = f"the result of '{task.label}'"
        known: dict[str, Any] = {}
        if step.settled:
            for key in ("dest", "path", "name"):
                if isinstance(args.get(key), str) and answer.get(key) == args[key]:
                    known[key] = answer[key]
            # For an object in a cloud or a server, the answer may name a value that the real call will return, too.
            certain_path = answer.get(CERTAIN)
            if isinstance(certain_path, str) and any(each.endpoint for each in step.resources):
                known |= _members_with_only(answer, certain_path, Unknown(reason))
        if is_tempfile:
            known["path"] = Unknown(reason, defined=not self.continues_on_failure, text=traits.TEMPORARY_PATH)
        # Name the task if `check_mode: false` on it would let the plan know this result.
        would_be_known_if_run = could_run and step.harmless and not (action.waits or is_tempfile)
        decided_by = task.label if would_be_known_if_run and task.check_mode is None else ""
        return self.unknown(reason, decided_by, changed=self._reports_change(step, args, answer), **known)

    def _reports_change(self, step: Step, args: ModuleOptions, answer: ResultView) -> bool | None:
        """Return the `changed` of the real result, before `changed_when` is applied, or None if it is unknown."""
        if not step.settled:
            return None
        if traits.is_reloading_handler(self.task, args):
            return bool(answer.get("changed"))
        if step.transfer and (args.get("quiet") or args.get("link_dest")):  # these hide changes from the module
            return None
        if self._is_command:
            return True
        if not step.harmless:
            return None if answer.get("skipped") else True  # a module without check mode is skipped
        action = traits_of(self.task.resolved_action)
        if action.is_third_party and not traits.is_harmless(self.task, args):
            return None  # `read_only_tasks` lists it, which does not say what it reports
        # Of the other tasks that count as no change, only `tempfile` reports one.
        return action.name == "tempfile"

    @property
    def _is_command(self) -> bool:
        return traits_of(self.task.resolved_action).runs_command


def _members_with_only(answer: Any, path: str, unknown: Unknown) -> dict[str, Any]:
    """Return the `members` of a result in which only the value at `path`, such as `vpc.id`, is known."""
    key, _, rest = path.partition(".")
    if not is_map(answer) or key not in answer:
        return {}
    if not rest:
        return {key: answer[key]}
    return {key: unknown.derived(defined=True, members=_members_with_only(answer[key], rest, unknown))}


def predicted_facts(
    facts: Variables, forecast: Forecast, fact_path: str = "", *, has_scripts: bool = False
) -> dict[str, Any]:
    """Return `facts`, with an `Unknown` in place of each fact that the steps in `forecast` may change."""
    altered = facts_changed_by(forecast, fact_path)  # these may change
    expected_to_change = facts_changed_by(forecast.expected, fact_path)
    opaque = forecast.task_with_mark(OPAQUE)  # a task that may change anything, such as a command
    predicted = dict(facts)
    for name in facts:
        short = name.removeprefix("ansible_")
        cause = altered.get(short)
        if not cause and short == "local" and has_scripts:  # a script in `facts.d` may read anything
            cause = forecast.first_writer
        if not cause and not short.startswith(_STABLE_FACTS):
            cause = opaque
        if cause:
            present = Present(facts[name], Flaw.OUTDATED if short in expected_to_change else Flaw.NONE)
            predicted[name] = Unknown(f"the fact {short}, which '{cause}' may change", defined=True, present=present)
    return predicted


def facts_changed_by(forecast: Forecast, fact_path: str = "") -> dict[str, str]:
    """Return the short names of the facts that describe what a task in `forecast` changes, each with that task."""
    causes: dict[str, str] = {}
    for kind_name, kind in KINDS.items():
        if kind.facts and (cause := forecast.changes_kind(kind_name)):
            causes.update(dict.fromkeys(kind.facts, cause))
    facts_by_path = dict(_ALTERED_BY_PATH)
    if fact_path:
        facts_by_path[fact_path.rstrip("/") + "/"] = ("local",)
    for path, names in facts_by_path.items():
        if cause := forecast.writes(path):
            causes.update(dict.fromkeys(names, cause))
    return causes


def altered_facts(current: object, forecast: Forecast) -> list[str]:
    """Return the names of the facts in `current` that the steps in `forecast` may change, or that time does."""
    if not is_map(current):
        return []
    facts = dict.fromkeys(f"ansible_{name.removeprefix('ansible_')}" for name in current)
    predicted = predicted_facts(facts, forecast)
    return [name for name in facts if isinstance(predicted[name], Unknown) or name in _CLOCK_FACTS]


def fact_names_in(answer: ResultView) -> list[str]:
    """Return the names of the facts in a module's `answer`, except that of the discovered interpreter."""
    facts = answer.get("ansible_facts")
    return [name for name in facts if not name.startswith("discovered_")] if is_map(facts) else []

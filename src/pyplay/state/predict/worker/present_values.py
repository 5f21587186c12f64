"""Work out what a task's result and variables would be if the host stayed as it is now: their *present values*.

After a command, a plan cannot be sure of any later result, so each is an `Unknown`. All tasks that use one would be
listed as "may run". To keep the plan short, an `Unknown` also carries its present value.

For example, a `template` after the command finds nothing to change. Its present result is `changed: false`. So its
handler, and a task with `when: result is changed`, are expected not to run. This decides only what a reader is shown
(see `expectation`); the apply does not rely on it.

The `members` of an `Unknown` are the keys that it is known to have, and `derived()` makes another one with the same
reason. A `Present` says how far its value can be trusted: `Flaw.OUTDATED` if a planned change affects it, and
`Flaw.INVENTED` if it is the empty output that `--check` makes up for a command.
"""

from contextlib import suppress
from typing import Any

from pyplay.base.blocking import BlockingLookup
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source.shapes import Variables, is_list, is_map
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.templating.scope import MISSING
from pyplay.language.templating.templar import Templar
from pyplay.language.templating.unknowns.present import Assumptions, Flaw, Present, Unset
from pyplay.language.templating.unknowns.value import Unknown, unknown_in
from pyplay.state.plan.model.conditions import truth_of
from pyplay.tasks.arguments import render_arguments
from pyplay.tasks.contract import outcome
lazy from pyplay.state.predict.worker.predicted_results import ResultShape
lazy from pyplay.state.predict.worker.previewer import Preview
lazy from pyplay.tasks.item_run import ItemRun

# What a command registers under `--check`, which does not run it.
_COMMAND_UNDER_CHECK: dict[str, Any] = {
    "changed": False, "failed": False, "skipped": True, "rc": 0,
    "stdout": "", "stdout_lines": [], "stderr": "", "stderr_lines": [],
}  # fmt: skip


def present_result(
    predicted: Unknown, shape: ResultShape, templar: Templar, preview: Preview, *, runs: bool | None
) -> Any:
    """Return the result that an item registers if the host stays as it is now. It may be partly unknown.

    `predicted` is what is certain about that result, and `runs` whether the item is expected to run. `preview` is what
    the host has answered for it.
    """
    task = shape.task
    unknown = predicted.derived()
    if runs is False:
        return outcome.skipped(task.when[0] if task.when else False)
    if runs is None:  # at most `changed` is known: it is false if running would change nothing either
        is_unchanged = preview.changes is False and not (task.changed_when or preview.only_reads)
        members = dict.fromkeys(("failed", "skipped", "skip_reason"), unknown)
        return predicted.derived(members={**members, "changed": False if is_unchanged else unknown})

    answer = preview.answer and outcome.without_internal_keys(preview.answer)
    if answer and not (preview.changes or preview.is_outdated):  # the real run would answer the same
        result = _after_conditions(answer, shape, templar, unknown)
        # A failure that would stop the host is no basis for anything: an earlier task is probably there to prevent it.
        if result is not None and (result["failed"] is False or shape.continues_on_failure):
            return result

    # The result stays unknown, but more may be said of `changed` and `failed`. Its other keys get no trusted value.
    members = dict(predicted.members or shape.unknown(predicted.reason, changed=None).members or {})
    if preview.changes is not None and not preview.only_reads:
        members["changed"] = preview.changes
    members = _after_conditions(predicted.derived(members=members), shape, templar, unknown) or members
    if traits_of(task.resolved_action).is_command_or_shell:
        return predicted.derived(members=members, present=Present(_COMMAND_UNDER_CHECK, Flaw.INVENTED))
    return predicted.derived(members=members, present=Present(answer, Flaw.OUTDATED) if answer else None)


def _after_conditions(result: Any, shape: ResultShape, templar: Templar, unknown: Unknown) -> dict[str, Any] | None:
    """Return the keys of `result` after `changed_when` and `failed_when`, or None if `until` may not hold yet."""
    task = shape.task
    members: dict[str, Any] = dict(result.members or {}) if isinstance(result, Unknown) else result
    if isinstance(task.register, str):
        templar = templar.with_vars({task.register: result})

    def truth(keyword: str) -> bool | Unknown:
        with suppress(AuthorError, BlockingLookup):
            return Assumptions().call(truth_of, templar, getattr(task, keyword), keyword)
        return unknown

    if task.changed_when:
        members["changed"] = truth("changed_when")
    if task.failed_when:
        members["failed"] = truth("failed_when")
    return members if isinstance(result, Unknown) or truth("until") is True else None


def value_before(item: ItemRun, name: str) -> Present | None:
    """Return the present value of the variable or fact `name`, which `item` is about to make unknown."""
    scope = item.templar().scope
    value = scope.get(name)
    if traits_of(item.task.resolved_action).returns_host_facts:
        facts = scope.get("ansible_facts")
        if is_map(facts):
            value = facts.get(name.removeprefix("ansible_"), value)
    if isinstance(value, Unknown):
        return value.present
    return Present(Unset.UNSET if value is MISSING else value)


def with_present_values(item: ItemRun, facts: Variables) -> Variables:
    """Return `facts`, which the `set_fact` of `item` sets, with the present values of their unknown parts."""
    # First use only the values that no planned change affects. If that is not enough, use all, and mark the result.
    for flaw in (Flaw.NONE, Flaw.OUTDATED):
        assumptions = Assumptions(flaw)
        with suppress(AuthorError, BlockingLookup):
            args = assumptions.call(render_arguments, item.task, item.templar(), item.context.names)
            facts = _with_present(facts, args, flaw)
        if Flaw.OUTDATED not in assumptions.refused:
            break
    return facts


def _with_present(value: Any, present: Any, flaw: Flaw) -> Any:
    """Walk `value` and `present` side by side, and give each unknown that lacks a present value its counterpart.

    For `{"port": <unknown>}` and `{"port": 80}`, the port stays unknown, but has the present value 80.
    """
    if isinstance(value, Unknown):
        if value.present is not None or unknown_in(present) is not None:
            return value
        shape = {"defined": value.defined, "members": value.members, "text": value.text}
        return value.derived(**shape, present=Present(present, flaw))
    if unknown_in(value) is None:
        return value
    if is_map(value) and is_map(present):
        return {key: _with_present(each, present.get(key, each), flaw) for key, each in value.items()}
    if is_list(value) and is_list(present) and len(value) == len(present):
        return [_with_present(each, other, flaw) for each, other in zip(value, present, strict=True)]
    return value


def with_loop_variables(result: Any, item_vars: Variables) -> Any:
    """Return the possibly unknown `result` of a loop item with the item's variables, as `results` lists it."""
    if not isinstance(result, Unknown):
        return {**result, **item_vars}
    members = result.members or dict.fromkeys(("changed", "failed", "skipped", "skip_reason"), result.derived())
    present = result.present
    if present is not None:
        present = Present(with_loop_variables(present.value, item_vars), present.flaw)
    return result.derived(members={**members, **item_vars}, present=present)

"""Make the step of an item from its probe, and predict its result.

A probe sees the host before any earlier task has run. For example, it finds nothing to change in `/etc/app.conf`, but
an earlier task installs a package, which may replace the file. The step is then not settled, and `cause` is the name of
that task. The step loses the values that may be out of date, and later tasks get an `Unknown` in place of the probe's
answer.

`probes.classify` has already found the verdict and the cause. An unknown result is returned under
`PREDICTED_RESULT_KEY`, from where it reaches the task's `register` variable.

The functions fill in the item's `draft`. That holds its step, its module calls, and its effects on later tasks.
"""

from functools import partial
from typing import Any

from pyplay.base.blocking import refuse_ahead
from pyplay.base.dataclass import replace
from pyplay.base.source.shapes import ModuleOptions, Result, is_map
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.templating.unknowns.value import Unknown
from pyplay.state.plan.model import traits
from pyplay.state.plan.model.forecast import NEW_FACTS
from pyplay.state.plan.model.packed_diffs import packed
from pyplay.state.plan.model.steps import Step, Verdict
from pyplay.state.plan.model.values import to_stored
from pyplay.state.plan.snapshot.observations import read_clock_again
from pyplay.state.predict.worker.predicted_results import PREDICTED_RESULT_KEY, fact_names_in, predicted_facts
from pyplay.state.predict.worker.probes import (
    Classification,
    overwriting_task,
    recreated,
    without_known_content,
    without_uncertain_values,
)
from pyplay.state.predict.worker.simulation import ExpectedWork
from pyplay.state.recording.worker.api import uses_result
from pyplay.tasks.predictions import LACKS
lazy from pyplay.state.predict.worker.item_draft import ItemDraft


def conclude_probe(draft: ItemDraft, args: ModuleOptions, answer: Result, classification: Classification) -> Result:
    """Create the item's step from the probe's `answer`, record its effects, and return the item's result."""
    refuse_ahead()  # if look-ahead has started the item early, it restarts later, so that effects stay in order
    verdict = classification.verdict
    cause = classification.cause
    draft.answer = answer
    draft.cause = cause
    if verdict is Verdict.UNDECIDED:  # `refuse` raises an error, on which the caller leaves the item to the apply
        Unknown(f"the effect of '{cause}'; currently: {answer.get('msg')}").refuse()
    if verdict is Verdict.FAILURE:
        # `lacks`: it fails for a resource that the host will not have.
        unknown_source = None if classification.lacks else draft.probe.unknown_source()
        if unknown_source is not None:  # its `src` may not be built yet
            Unknown(f"{unknown_source.reason}; currently: " + classification.problem.partition("\n")[0]).refuse()
        return _conclude_failure(draft, answer, classification)
    if verdict is Verdict.READ:
        return _conclude_read(draft, args, answer, cause)

    reason = _drop_unknown_values(draft, cause)
    # An ACTION runs with effects that are not known, like a command.
    if answer.get("skipped") and verdict is Verdict.ACTION:  # it has no check mode, so the apply has nothing to compare
        draft.recorder.calls.clear()
    harmless = verdict is Verdict.ACTION and draft.is_harmless(args)
    diffs = packed(draft.probe.current_diffs(answer))
    step = draft.new_step(
        verdict, settled=not reason, reason=reason, harmless=harmless, diffs=diffs, transfer=draft.probe.transfer
    )
    if draft.probe.partial_text and not draft.recorder.only_shown:
        step = replace(step, partial_text=draft.probe.partial_text)
    # A file that looks right now must still be written, if an earlier task removes its directory.
    gone = recreated(step.resources, draft.probe.forecast) if cause else ()
    if gone:
        step = replace(step, verdict=Verdict.CHANGE, recreated=gone)
    draft.step = step
    if harmless:
        # `shell: make > log` with `changed_when: false` counts as no change, but a later `cat log` cannot run yet.
        draft.mark_unseen(args)
        draft.effects.add_refreshed(step)
    else:
        draft.effects.add_planned(step, args)
        draft.probe.expect(draft.probe.expected_work.resources)
    return _result_of(draft, step, verdict, args, answer)


def _conclude_failure(draft: ItemDraft, answer: Result, classification: Classification) -> Result:
    """Create the step of an item that the real run would fail, too, and return its result."""
    failure = {**answer, "failed": True, "changed": False, "msg": classification.problem}
    # If it fails for lack of something, such as a user, the apply checks that this is still missing.
    lacks = {LACKS: list(classification.lacks)} if classification.lacks else {}
    draft.step = draft.new_step(Verdict.FAILURE, reason=classification.problem, answer=to_stored(failure | lacks))
    return failure


def _result_of(draft: ItemDraft, step: Step, verdict: Verdict, args: ModuleOptions, answer: Result) -> Result:
    """Return the result that later tasks see. The probe's `answer` holds only if there is surely nothing to do."""
    leaves_job_running = draft.recorder.detached  # with `poll: 0`, the real result only names the job
    if verdict is Verdict.NONE and step.settled and not leaves_job_running:
        if uses_result(draft.item.task) or fact_names_in(answer):  # `apply --no-refresh` reuses it
            draft.step = replace(step, result=to_stored(answer))
        return answer
    # Of the result, only keys such as `changed` and `dest` are known. If no change comes before the task, the plan can
    # suggest `check_mode: false` to learn the rest.
    follows_no_change = not draft.probe.forecast.has_work
    unknown = draft.shape.after(step, args, answer, could_run=follows_no_change)
    if traits_of(draft.item.task.resolved_action).is_third_party:  # it may return any fact
        draft.mark_variables(NEW_FACTS)
    draft.set_unknown(fact_names_in(answer), unknown.derived())
    warnings = answer.get("warnings") if step.settled else None  # otherwise they may be about a state that will be gone
    if warnings:
        return {PREDICTED_RESULT_KEY: unknown, "warnings": warnings}
    return {PREDICTED_RESULT_KEY: unknown}


def _drop_unknown_values(draft: ItemDraft, cause: str) -> str:
    """Remove from the recorded calls what cannot be known yet. Return why the step is unsettled, or "".

    This also sets the probe's `unknown_content` and `expected_work`.
    """
    probe = draft.probe
    recorder = draft.recorder
    changes_own_input = probe.unsure  # as `apt` does with `update_cache`
    unknown_source = probe.unknown_source()  # an earlier task may write its `src` on the controller
    if probe.unknown_content is None:
        probe.unknown_content = unknown_source
    if probe.unknown_content is not None:
        recorder.map_resources(without_known_content)
    probe.expected_work = probe.simulate(recorder.resources) if cause else ExpectedWork(tuple(recorder.resources))
    if cause:
        recorder.map_resources(partial(without_uncertain_values, forecast=probe.forecast, unsure=changes_own_input))
    if probe.unknown_content is not None:
        return probe.unknown_content.reason
    if writer := overwriting_task(recorder.resources, probe.forecast):
        conflict = "that task writes the whole file, so the two tasks may undo each other's changes in every run"
        return f"the effect of '{writer}'; {conflict}"
    if changes_own_input and cause == draft.item.task.label:
        return "the task's own first step, such as refreshing package lists"
    return f"the effect of '{cause}'" if cause else ""


def _conclude_read(draft: ItemDraft, args: ModuleOptions, answer: dict[str, Any], cause: str) -> dict[str, Any]:
    """Create the step of an item that only reads. `cause` names an earlier task that may change what it reads."""
    facts: dict[str, Any] = answer["ansible_facts"] if is_map(answer.get("ansible_facts")) else {}
    gathers_facts = traits_of(draft.item.task.resolved_action).gathers_facts
    if gathers_facts and facts:  # only the facts that earlier tasks may change become unknown
        answer["ansible_facts"] = predicted_facts(
            facts, draft.probe.forecast, str(args.get("fact_path") or ""), has_scripts=draft.probe.has_fact_scripts
        )
        if cause:
            draft.mark_variables(NEW_FACTS)
    elif cause:  # as for a `stat` of a file that an earlier task writes: the whole result is unknown
        draft.step = draft.new_step(Verdict.READ, settled=False, reason=f"the effect of '{cause}'", calls=())
        # A `stat` never reports a change. For a command with `check_mode: false`, that is unknown (None).
        has_really_run = draft.probe.is_read_only_run
        changed = None if has_really_run else False
        reason = f"the result of '{draft.item.task.label}', which '{cause}' may change"
        unknown = draft.shape.unknown(reason, changed=changed)
        names = fact_names_in(answer)
        draft.set_unknown([*names, *traits.fact_names(draft.item.task, args)], unknown.derived(defined=True))
        return {PREDICTED_RESULT_KEY: unknown}
    # Facts include the time. If they are gathered after a possible change, the apply must use its own time.
    follows_work = gathers_facts and bool(draft.probe.forecasts.earlier_work)
    if follows_work:
        read_clock_again()
    draft.step = draft.new_step(Verdict.READ, answer=to_stored(answer), calls=(), follows_work=follows_work)
    return answer

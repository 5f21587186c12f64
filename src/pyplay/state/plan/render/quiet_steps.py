"""Omit from a plan's text the steps that are expected to do nothing, and count them under the task that causes them.

For example, a command may be followed by 40 files that are up to date. The command could change any of them, but 40
lines with `?` would bury the real changes. The text has one line under the command instead:
`its effect on 40 unchanged resources or tasks is known after apply`.

The input and the output are steps of the plan's document. The omitted ones have the key `quiet`, and `follows`
names the earlier task. The summary must agree with the text, so this module also recounts the totals.
"""

from collections import Counter
from collections.abc import Callable, Sequence

from pyplay.ledger.resources.model import Change
from pyplay.state.plan.render.document import total_of
lazy from pyplay.state.plan.model.schema import PlanDocument, ResourceDocument, StepDocument


def counted_at_causes(
    steps: Sequence[StepDocument], is_listed: Callable[[StepDocument], bool]
) -> tuple[list[StepDocument], int]:
    """Return the steps that get a paragraph, and the number of omitted resources that no such step causes.

    Each returned step gets the key `rechecked`: the number of omitted resources that are uncertain because of it. The
    remaining ones are uncertain because of a task of another host, for example.
    """
    listed: list[StepDocument] = []
    causes: dict[str, int | None] = {}  # by task, the position in `listed` at which its effects are counted
    counts: Counter[int | None] = Counter()  # by position in `listed`, or None for no listed step
    for step in steps:
        if is_listed(step):
            if causes.get(step["task"]) is None and step["verdict"] != "contingent":
                causes[step["task"]] = len(listed)
            listed.append(step)
        elif step.get("quiet"):
            cause = causes.get(step.get("follows", ""))
            causes.setdefault(step["task"], cause)  # what an omitted step causes is counted under its own cause
            counts[cause] += _unsettled_totals(step).total()
    counted: list[StepDocument] = [{**step, "rechecked": counts[position]} for position, step in enumerate(listed)]
    return counted, counts[None]


def is_expected_handler(step: StepDocument) -> bool:
    """Whether `step` is a restart or other action that is undecided, but that an expected change notifies."""
    # An action has no state to compare, so the step has no removals, preview or diff.
    is_action = not (step["harmless"] or step.get("removes") or "preview" in step or step["diff"])
    return step["handler"] and step["verdict"] == "undecided" and step.get("expected") == "runs" and is_action


def is_reversed(step: StepDocument) -> bool:
    """Whether a later task of the last apply undid `step`, as with a drain. The step then counts as an action."""
    return bool(step.get("standing")) and step["verdict"] in ("none", "change")


def shown_totals(document: PlanDocument) -> Counter[str]:
    """Return the totals of `document` as its text shows the steps. The omitted ones count as `rechecked`."""
    totals = Counter[str](document["totals"])
    for group in document["groups"]:
        if group["status"] != "planned":
            continue
        for step in group["steps"]:
            # Take the step out of the document's counters, and add it to those that match its text.
            difference = _shown_totals_of(step)
            difference.subtract(_resource_totals(step) if is_reversed(step) else _unsettled_totals(step))
            totals.update({name: count * len(group["hosts"]) for name, count in difference.items()})
    return totals


def step_totals(step: StepDocument) -> Counter[str]:
    """Count the work of `step`, under the names of `shown_totals`."""
    if step["verdict"] in ("failure", "contingent") or step["harmless"]:
        return Counter()
    if not step["settled"] or is_reversed(step):
        totals = _shown_totals_of(step)
    elif step["verdict"] == "action":
        totals = Counter(actions=1)
    else:
        totals = _resource_totals(step)
    return +totals  # without the counts that are zero


def _resource_totals(step: StepDocument) -> Counter[str]:
    return Counter(total_of(Change(resource["change"]), settled=step["settled"]) for resource in step["resources"])


def previewed_resources(step: StepDocument) -> list[ResourceDocument]:
    """Return the resources of `step`, each replaced by its preview if it has one, which may know the content."""
    previews = {(resource["kind"], resource["id"]): resource for resource in step.get("preview", ())}
    return [{**previews.get((each["kind"], each["id"]), each), "cause": each["cause"]} for each in step["resources"]]


def _shown_totals_of(step: StepDocument) -> Counter[str]:
    """Count `step` as its text shows it: a `quiet` step as `rechecked`, and a possible change as `undecided`."""
    if is_reversed(step):
        return Counter(actions=1)
    totals = _unsettled_totals(step, as_signs=True)
    if is_expected_handler(step):
        return Counter(actions=totals.total())
    if step.get("quiet"):
        return Counter(rechecked=totals.total())
    # The step is listed with its preview, which may show a change where the step's own resource has none.
    if totals and step["verdict"] in ("none", "change") and not step["replacement"]:
        totals = _unsettled_totals({**step, "resources": previewed_resources(step)}, as_signs=True)
        # If some resources change, the text omits the others. Of five packages, for example, it lists only the new one.
        lists_a_change = totals.total() > totals["may_change"]
        if lists_a_change:
            totals["rechecked"] = totals.pop("may_change", 0)
    totals["undecided"] += totals.pop("may_change", 0)  # both are listed with `?`
    return totals


def _unsettled_totals(step: StepDocument, *, as_signs: bool = False) -> Counter[str]:
    """Return what `step` adds to the totals of the document, if it is not settled.

    A resource that needs no change now counts as "may_change", and so does a step without resources.
    The document counts its creations and updates as "unsettled". With `as_signs`, they count as "create" and "update",
    like the signs `+` and `~` in the text.
    """
    if step["harmless"] or step["settled"] or step["verdict"] in ("read", "failure"):
        return Counter()
    if step["verdict"] == "undecided":
        return Counter(undecided=1)
    if step["verdict"] == "action":
        return Counter(actions=1)
    changes = [resource["change"] for resource in step["resources"]] or ["none"]
    return Counter(total_of(Change(change), settled=as_signs and change != "none") for change in changes)

"""Leave out of a plan's text the steps that are expected to do nothing, and count them at their cause.

Such a step is *quiet*. It is uncertain only because of an earlier task, usually a command, so that task's entry says
once how many follow it. The input and the output are steps of the plan's document (see `document`).

Say that a command is followed by 40 files that are right as they are. The command could change any of them, but 40
entries with "may change" would bury the real changes. The text has one line under the command instead.

A step is *settled* if no earlier task can affect it, *undecided* if it depends on a value that only the apply will
know, and *contingent* if it runs only after a failure. Its *preview* is what it would change if it ran now.
"""

from __future__ import annotations

from collections import Counter
from typing import TYPE_CHECKING

from pyplay.ledger.resources.model import Change
from pyplay.planning.render.document import total_of

if TYPE_CHECKING:
    from collections.abc import Callable, Sequence

    from pyplay.base.source.shapes import JsonObject


def counted_at_causes(
    steps: Sequence[JsonObject], is_listed: Callable[[JsonObject], bool]
) -> tuple[list[JsonObject], int]:
    """Return the listed steps, with the number of quiet resources that follow from each under the key `rechecked`.

    Also return the number of those that follow from no listed step, but from the task of another host, for example.
    """
    listed: list[JsonObject] = []
    causes: dict[str, int | None] = {}  # by task, the position in `listed` of the entry that stands for it
    counts: Counter[int | None] = Counter()  # by position in `listed`, or None for no listed step
    for step in steps:
        if is_listed(step):
            if causes.get(step["task"]) is None and step["verdict"] != "contingent":
                causes[step["task"]] = len(listed)
            listed.append(step)
        elif step.get("quiet"):
            cause = causes.get(step.get("follows", ""))
            causes.setdefault(step["task"], cause)  # what follows from a quiet step follows from its cause
            counts[cause] += _totals_of(step).total()
    counted: list[JsonObject] = [{**step, "rechecked": counts[position]} for position, step in enumerate(listed)]
    return counted, counts[None]


def is_expected_handler(step: JsonObject) -> bool:
    """Whether `step` is a restart or other action that is undecided, but that an expected change notifies."""
    is_action = not (step["harmless"] or step.get("removes") or "preview" in step or step["diff"])
    return step["handler"] and step["verdict"] == "undecided" and step.get("expected") == "runs" and is_action


def shown_totals(document: JsonObject) -> Counter[str]:
    """Return the totals of `document` as its text shows the steps. The quiet ones count as `rechecked`."""
    totals = Counter[str](document["totals"])
    for group in document["groups"]:
        if group["status"] != "planned":
            continue
        for step in group["steps"]:
            # Move the step from the totals that the document counts it in to those that the text does.
            difference = _shown_totals_of(step)
            difference.subtract(_totals_of(step))
            totals.update({name: count * len(group["hosts"]) for name, count in difference.items()})
    return totals


def step_totals(step: JsonObject) -> Counter[str]:
    """Count the work of `step`, under the names of `shown_totals`."""
    if step["verdict"] in ("failure", "contingent") or step["harmless"]:
        return Counter()
    if not step["settled"]:
        totals = _shown_totals_of(step)
    elif step["verdict"] == "action":
        totals = Counter(actions=1)
    else:
        totals = Counter(total_of(Change(resource["change"]), settled=True) for resource in step["resources"])
    return +totals


def previewed_resources(step: JsonObject) -> list[JsonObject]:
    """Return the resources of `step` as in its preview, which has the content that they only call unknown."""
    previews = {(resource["kind"], resource["id"]): resource for resource in step.get("preview", ())}
    return [{**previews.get((each["kind"], each["id"]), each), "cause": each["cause"]} for each in step["resources"]]


def _shown_totals_of(step: JsonObject) -> Counter[str]:
    """Like `_totals_of`, but under the names by which the text lists `step`."""
    totals = _totals_of(step, as_signs=True)
    if is_expected_handler(step):
        return Counter(actions=totals.total())
    if step.get("quiet"):
        return Counter(rechecked=totals.total())
    if totals and step["verdict"] in ("none", "change") and not step["replacement"]:
        totals = _totals_of({**step, "resources": previewed_resources(step)}, as_signs=True)
        if totals.total() > totals["may_change"]:  # of five packages, only the new one is listed
            totals["rechecked"] = totals.pop("may_change", 0)
    return totals


def _totals_of(step: JsonObject, *, as_signs: bool = False) -> Counter[str]:
    """Return what a `step` that is not settled adds to the totals of the document, or with `as_signs`, of its text."""
    if step["harmless"] or step["settled"] or step["verdict"] in ("read", "failure"):
        return Counter()
    if step["verdict"] == "undecided":
        return Counter(undecided=1)
    if step["verdict"] == "action":
        return Counter(actions=1)
    changes = [resource["change"] for resource in step["resources"]] or ["none"]
    return Counter(total_of(Change(change), settled=as_signs and change != "none") for change in changes)

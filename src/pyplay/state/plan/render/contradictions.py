"""Explain why an apply stopped on a host that no longer matches the plan: what was planned, and what was found.

The host only answers that a call differs from the plan, and sends the state that it has found. This module turns that
into lines such as `path /etc/motd: mode was 0644 in the plan, but is now 0600`. Digests are never shown, since a short
secret could be guessed from one.
"""

from collections.abc import Collection, Mapping, Sequence
from typing import Any
lazy import difflib

from pyplay.base.dataclass import replace
from pyplay.base.source.shapes import Result, is_list, is_map
from pyplay.language.playbook.lifecycle.rules import FORCE_DESTROY
from pyplay.language.templating.secrets import SecretTexts
from pyplay.ledger.resources.model import DIGESTS, Attributes, Resource, resource_name
from pyplay.report.failures import NO_LONGER_MATCHES
from pyplay.report.old_text import Writer
from pyplay.report.secret_files import SecretFiles
from pyplay.state.plan.model.compared import ignored_attributes, without
lazy from pyplay.state.plan.model.steps import Call, Step

_MAX_COMPARED = 2_000  # lines
_MAX_SHOWN = 20  # lines
_WIDTH = 200  # characters per line

CONTRADICTION = "contradiction"
"""The result key that lists how a stopped host differs from the plan."""


def halting_result(lines: Sequence[str]) -> Result:
    """Return the result of the task at which a host stops. `lines` say how it differs from the plan."""
    return {"failed": True, "changed": False, "msg": NO_LONGER_MATCHES, CONTRADICTION: list(lines)}


def has_same_state(approved: Call, observed: Sequence[Resource]) -> bool:
    """Whether the host is as the plan found it, so that a mismatch must come from what the task declares."""
    actual = {resource.id: resource.before for resource in observed}
    for planned in approved.resources:
        ignored = ignored_attributes(approved, planned)
        if without(planned.before, ignored) != without(actual.get(planned.id, planned.before), ignored):
            return False
    return True


def added_lines(resource: Resource) -> list[str]:
    """Return lines that name what the host has found to be new in the directory `resource`, if anything."""
    if not (added := (resource.contents or {}).get("added")):
        return []
    return [
        f"path {resource.id.identity}: removal would also delete files added or changed since the plan: "
        + ", ".join(added),
        f"to allow this, such as for a cache or logs, set `lifecycle: {{{FORCE_DESTROY}: true}}` on the task",
    ]


def describe_mismatch(approved: Call, observed: Sequence[Resource], *, settled: bool) -> list[str]:
    """Return a line for each difference between the planned call and the resources that the host found.

    `settled` is true if no earlier task could affect the prediction. Only then is the state before the change compared.
    """
    if added := [line for resource in observed for line in added_lines(resource)]:
        return added
    planned = {resource.id: resource for resource in approved.resources}
    actual = {resource.id: resource for resource in observed}
    lines: list[str] = []
    for key in planned | actual:
        if key not in planned:
            differences = ["not in the plan"]
        elif key not in actual:
            differences = ["in the plan, but the task no longer declares this resource"]
        # `discards` is a digest of the local edits in a checkout that the call would overwrite.
        elif settled and planned[key].discards not in ("", actual[key].discards):
            differences = ["its local modifications have changed since the plan"]
        else:
            differences = _differences(_compared_part(approved, planned[key]), actual[key], settled=settled)
        lines += [f"{resource_name(key.kind, key.without_digest)}: {difference}" for difference in differences]
    if lines:
        return lines
    if approved.changed:
        return [f"{approved.module}: the planned change is no longer needed, or is now different"]
    return [f"{approved.module}: no change was planned, but the host now needs one"]


def edited_lines(step: Step, actual: Any, secrets: SecretTexts) -> list[str]:
    """Return diff lines that show how a file has changed since the plan.

    `actual` holds the module's diffs from the check during the apply.
    """
    planned = step.diffs
    actual_diffs = actual if is_list(actual) else [actual]
    # If the plan has no diff, the file already had the desired content then.
    texts_then = _texts(planned, "before") or _texts(actual_diffs, "after")
    texts_now = _texts(actual_diffs, "before")
    if len(texts_then) != 1 or len(texts_now) != 1:
        return []
    # Both texts come from the host. So if the file has secrets, only the lines that the task writes may be shown.
    files = SecretFiles(secrets)
    task = Writer(step.action, step.arguments)
    written: list[str] = []
    for diff in filter(is_map, (*planned, *actual_diffs)):
        if files.covers(diff, [step.address]):
            lines_before = str(diff.get("before", "")).split("\n")
            lines_after = str(diff.get("after", "")).split("\n")
            written += task.own_lines(lines_before, lines_after)
    edit = {"before": texts_then[0], "after": texts_now[0]}
    shown = files.shown(edit, Writer(arguments={"lines": written}), [step.address])
    old = secrets.mask(shown["before"]).splitlines()[:_MAX_COMPARED]
    new = secrets.mask(shown["after"]).splitlines()[:_MAX_COMPARED]
    lines = [f"  {line[:_WIDTH]}" for line in difflib.unified_diff(old, new, "in the plan", "now", n=0, lineterm="")]
    return lines if len(lines) <= _MAX_SHOWN else [*lines[:_MAX_SHOWN], "  … (a new plan shows the rest)"]


def _texts(diffs: Sequence[Any], side: str) -> list[str]:
    return [diff[side] for diff in diffs if is_map(diff) and isinstance(diff.get(side), str)]


def state_differences(planned: Mapping[str, Any], actual: Attributes, secret: Collection[str] = ()) -> list[str]:
    """Return a line for each attribute that both states of a resource have, with different values."""
    hidden = {*DIGESTS, *secret}
    lines: list[str] = []
    for name, old, new in _differing_values(planned, actual):
        if name in hidden:
            lines.append(f"{name} has changed since the plan")
        else:
            lines.append(f"{name} was {old} in the plan, but is now {new}")
    return lines


def other_change_line(planned: Resource, actual: Resource) -> str:
    """Return a line that says that a resource needs another kind of change than was planned."""
    return f"the planned change is '{planned.change}', but the host needs '{actual.change}'"


def _compared_part(call: Call, resource: Resource) -> Resource:
    """Return `resource` without the attributes that an apply does not compare for `call`."""
    ignored = ignored_attributes(call, resource)
    return replace(resource, before=without(resource.before, ignored), after=without(resource.after, ignored))


def _differences(planned: Resource, actual: Resource, *, settled: bool) -> list[str]:
    lines: list[str] = []
    if settled and planned.change is not actual.change:
        lines.append(other_change_line(planned, actual))
    if settled and planned.before is not None and actual.before is not None:
        lines += state_differences(planned.before, actual.before, planned.secret)
    if not lines and planned.after is not None and actual.after is not None:
        for name, old, new in _differing_values(planned.after, actual.after):
            if name in DIGESTS or name in planned.secret:
                lines.append(f"{name} would not be set to the planned value")
            else:
                lines.append(f"{name} would be set to {new}, but the plan showed {old}")
    return lines


def _differing_values(planned: Any, actual: Any) -> list[tuple[str, Any, Any]]:
    return [(name, value, actual[name]) for name, value in planned.items() if name in actual and actual[name] != value]

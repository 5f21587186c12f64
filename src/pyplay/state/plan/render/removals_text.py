"""Print the removals of `--prune`, `destroy` and `undo` as text. The input comes from `removals_document`.

The user approves from this text. So each removal, such as `- path /etc/motd`, also gives its reason, and one
that stays gets the command line that removes it, if there is one. Resources that stay only because they existed before
the first apply may be most of a host's, so they share one line for each role or task.

`cause_lines` and `pending_work_lines` give the lines that come before a plan's summary.
"""

from __future__ import annotations

import json
import shlex
from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping, Sequence
from typing import Literal, NamedTuple

from pyplay.ledger.resources.model import kind_name, resource_name
from pyplay.report.shown import join_names, one_line
from pyplay.state.plan.render.host_names import HostNames
from pyplay.state.plan.render.lines import INDENT, Line, detail, diff_lines, title
from pyplay.state.plan.render.merging import HostLines
from pyplay.state.plan.render.sections import Sections
lazy from pyplay.report.output import Output
lazy from pyplay.state.plan.model.schema import (
    OrphanGroup,
    OrphansDocument,
    PendingWorkDocument,
    RemovalAttribute,
    RemovalDocument,
)

type _HostsAndRemoval = tuple[list[str], RemovalDocument]


class _Style(NamedTuple):
    """How a disposition is shown. `suffix` follows the resource's name, and `label` the number in the totals."""

    sign: str
    colour: str
    suffix: str
    label: str


_STYLES = {  # by `_style_of`
    "remove": _Style("-", "diff-", "", "to remove"),
    "restore": _Style("~", "changed", ", restored", "to restore"),
    "return": _Style("+", "diff+", ", restored", "to restore"),
    "lost": _Style("x", "error", ", cannot be restored", "cannot be restored"),
    "stay": _Style("=", "", ", not removed", "not removed"),
    "fail": _Style("x", "error", ", fails", "failed"),
}
_UNPROBED_STYLES = _STYLES | {  # only the host knows whether a removal is safe
    "remove": _Style("-", "diff-", ", may be removed", "may be removed"),
    "restore": _Style("~", "changed", ", may be restored", "may be restored"),
}
_UNDO_STYLES = _STYLES | {"stay": _Style("=", "", ", not undone", "not undone")}
_UNPROBED_NOTE = "Modified or non-empty orphans are not removed. To check, plan with --prune."
_HANDLERS = (  # the key under which a removal lists them, their sign, their colour, and a note
    ("handlers", "!", "changed", "runs afterwards"),
    ("handlers_pending", "=", "warn", "runs in the next apply"),
    ("handlers_not_run", "=", "warn", "not run, so the change may not take effect"),
)
_IN_BATCH = "runs in the host's batch"
_MAX_CAUSES = 10
_MAX_KINDS = 4
_MAX_EXISTING = 6  # the resources that one line names; -v lists all
_MAX_GONE = 3
_MAX_IMPLIED_PATHS = 10  # per task; unpacking one archive may create thousands of paths


def write_removals(
    output: Output, document: OrphansDocument, heading: str = "", *, is_probed: bool = True, has_causes: bool = False
) -> None:
    """Write each removal once, under its hosts, and then the notes.

    `heading` is printed before the host names of a section. `is_probed` says whether the hosts have tried the removals
    in check mode. If they have not, the text promises no removal. With `has_causes`, the caller prints `cause_lines`,
    so the resources that those name are listed only with `-v`.
    """
    texts: list[HostLines] = []
    styles = _styles_of(document, is_probed=is_probed)
    for group in document["groups"]:
        listed = [each for each in group["removals"] if output.verbosity or not (has_causes and "declared_by" in each)]
        if listed:
            texts.append(HostLines(group["hosts"], list(removal_lines(output, listed, styles))))
    Sections(output, document).write(texts, heading=heading)
    if not is_probed and (document["totals"]["remove"] or document["totals"]["restore"]):
        output.line(_UNPROBED_NOTE + "\n")
    for note in document["notes"]:
        output.line(one_line(note))


def without_old_orphans(output: Output, document: OrphansDocument) -> tuple[OrphansDocument, list[str]]:
    """Return `document` without the orphans that an earlier apply has named, and one line that names them."""
    old = [(hosts, removal) for hosts, removal in _all_removals(document) if "old" in removal]
    if output.verbosity or not old:
        return document, []
    groups: list[OrphanGroup] = [
        {**group, "removals": [each for each in group["removals"] if "old" not in each]} for group in document["groups"]
    ]
    hosts = HostNames(document, output).of(_hosts_in(old))
    line = f"On {hosts}, orphans of earlier applies remain: {join_names(_names_in(old))}. -v says how to remove them."
    return {**document, "groups": groups}, [one_line(line)]


def _all_removals(document: OrphansDocument) -> list[_HostsAndRemoval]:
    return [(group["hosts"], removal) for group in document["groups"] for removal in group["removals"]]


def _hosts_in(removals: Sequence[_HostsAndRemoval]) -> list[str]:
    return list(dict.fromkeys(host for hosts, _ in removals for host in hosts))


def _names_in(removals: Sequence[_HostsAndRemoval]) -> list[str]:
    return list(dict.fromkeys(_name_of(removal) for _, removal in removals))


def pending_work_lines(pending: Sequence[PendingWorkDocument]) -> list[str]:
    """Return a line for each item of a `pending_work_document`."""
    return [one_line(f"On {join_names(each['hosts'])}, {each['text']}.") for each in pending]


def totals_text(document: OrphansDocument, *, is_probed: bool = True) -> str:
    """Return the totals, such as `2 to remove, 1 to restore`, or "" if there are no removals."""
    styles = _styles_of(document, is_probed=is_probed)
    counts = {style.label: 0 for style in styles.values()}  # styles with the same label are counted together
    for hosts, removal in _all_removals(document):
        counts[styles[_style_of(removal)].label] += len(hosts)
    return ", ".join(f"{count} {label}" for label, count in counts.items() if count)


def _name_of(removal: RemovalDocument) -> str:
    return resource_name(removal["kind"], removal.get("label", removal["id"]))


def _styles_of(document: OrphansDocument, *, is_probed: bool) -> Mapping[str, _Style]:
    if document.get("is_undo"):
        return _UNDO_STYLES
    return _STYLES if is_probed else _UNPROBED_STYLES


def _style_of(removal: RemovalDocument) -> str:
    """Return a removal's disposition, which the document calls `fate`, or a special case of that."""
    disposition = removal["fate"]
    if removal.get("returns") and disposition in ("restore", "keep"):  # an undo is to restore a removed resource
        return "return" if disposition == "restore" else "lost"
    return "stay" if disposition in ("keep", "forget") else disposition


def cause_lines(output: Output, document: OrphansDocument, command: str, *, is_probed: bool = True) -> list[str]:
    """Return the lines before the summary of `command`: the removals by cause, what is lost, and risks to access."""
    styles = _styles_of(document, is_probed=is_probed)
    hosts: defaultdict[tuple[str, str], list[str]] = defaultdict(list)  # by their counted removals, and the cause
    for group in document["groups"]:
        by_cause: defaultdict[str, list[RemovalDocument]] = defaultdict(list)
        for removal in group["removals"]:
            if "cause" in removal and "declared_by" not in removal:
                by_cause[removal["cause"]].append(removal)
        for cause, removals in sorted(by_cause.items(), key=lambda pair: -len(pair[1])):
            hosts[_counted_by_label(removals, styles), cause] += group["hosts"]
    names = HostNames(document, output)
    condition = "" if is_probed else " if you add --prune"
    lines = [f"On {names.of(affected)}, {counted}{condition}: {cause}" for (counted, cause), affected in hosts.items()]
    if len(lines) > _MAX_CAUSES and not output.verbosity:
        lines[_MAX_CAUSES:] = [f"… and {len(lines) - _MAX_CAUSES} more; -v lists them"]
    lines += _existing_lines(document, names, command)
    all_removals = _all_removals(document)
    if lost := [(hosts, removal) for hosts, removal in all_removals if "loss" in removal]:
        lines.append(f"Undo cannot fully restore {join_names(_names_in(lost))}.")
    if risks := [(hosts, removal) for hosts, removal in all_removals if "may_lock_out" in removal]:
        affected = names.of(_hosts_in(risks))
        needed = join_names(_names_in(risks))
        lines.append(f"Warning: this may lock you out of {affected}. Logging in or using sudo may require {needed}.")
        lines.append("Make sure you have other access, or keep those resources with `lifecycle: {destroy: false}`.")
    return list(map(one_line, (*lines, *document.get("left_access", ()), *document.get("access_advice", ()))))


def _existing_lines(document: OrphansDocument, host_names: HostNames, command: str) -> Iterator[str]:
    """Yield a line for each role or task whose resources stay because they existed before the first apply."""
    by_owner: defaultdict[tuple[str, bool], list[_HostsAndRemoval]] = defaultdict(list)
    for hosts, removal in _all_removals(document):
        if "declared_by" in removal:
            has_advice = bool(removal.get("prune_existing"))  # whether `--prune-existing` would remove it
            by_owner[removal["declared_by"], has_advice].append((hosts, removal))
    for (owner, has_advice), remaining in sorted(by_owner.items(), key=lambda pair: pair[0]):
        all_hosts, names = _hosts_in(remaining), _names_in(remaining)
        hosts = host_names.of(all_hosts)
        pairs = {(host, _name_of(removal)) for own_hosts, removal in remaining for host in own_hosts}
        if len(pairs) < len(all_hosts) * len(names):  # not every host keeps every one of these resources
            hosts = f"one or more of {hosts}"
        resources = join_names(names, _MAX_EXISTING)
        note = "" if has_advice else "; needs its key"
        yield f"On {hosts}, not removed because it existed before the first apply: {resources} ({owner}{note})."
    if by_owner and "existing_command" in document:
        yield f"To remove what is known to be safe, now or later: {document['existing_command']}"
    elif any(has_advice for _, has_advice in by_owner):
        yield f"To remove what is known to be safe, add --prune-existing '*' to `pyplay {command}`, now or later."
    if not all(has_advice for _, has_advice in by_owner):
        yield "A package, or anything else that the system may need, is removed only by its key. -v lists them."


def _counted_by_label(removals: Sequence[RemovalDocument], styles: Mapping[str, _Style]) -> str:
    """Return a text such as `3 users and 1 group to remove, 1 path not removed`."""
    by_label: dict[str, list[RemovalDocument]] = {style.label: [] for style in styles.values()}
    for removal in removals:
        by_label[styles[_style_of(removal)].label].append(removal)
    return ", ".join(f"{_counted(group)} {label}" for label, group in by_label.items() if group)


def _counted(removals: Sequence[RemovalDocument]) -> str:
    """Return a text such as `3 users and 1 group`, or `28 resources` if there are many kinds."""
    counts = Counter(kind_name(removal["kind"], removal["id"]) for removal in removals)
    if len(counts) > _MAX_KINDS:
        counts = Counter(resource=len(removals))
    *others, last = (f"1 {kind}" if count == 1 else f"{count} {kind}s" for kind, count in reversed(counts.items()))
    return f"{', '.join(others)} and {last}" if others else last


def removal_lines(
    output: Output, removals: Sequence[RemovalDocument], styles: Mapping[str, _Style] = _STYLES
) -> Iterator[Line]:
    """Yield the lines for `removals`, including their `before_destroy` and `after_destroy` actions."""
    implied_counts: Counter[str] = Counter()  # by task
    gone = [each.get("label", each["id"]) for each in removals if _is_gone_path(each)]
    if len(gone) > 1 and not output.verbosity:
        yield title("=", f"{len(gone)} paths no longer exist: {join_names(gone, _MAX_GONE)}; -v lists them", "", "")
        removals = [each for each in removals if not _is_gone_path(each)]
    for removal in removals:
        yield from _action_lines(removal, "before_destroy")
        # A task may create many paths as a side effect. Only the first are listed, and any with a reason or a loss.
        is_plain = _style_of(removal) in ("remove", "return") and not (removal["reason"] or "loss" in removal)
        if removal["implied"] and removal["kind"] == "path" and is_plain and not output.verbosity:
            implied_counts[removal["task"]] += 1
            if implied_counts[removal["task"]] > _MAX_IMPLIED_PATHS and not removal["after_destroy"]:
                continue
        yield from _resource_lines(removal, styles[_style_of(removal)])
        yield from _action_lines(removal, "after_destroy")
    for task, count in implied_counts.items():
        if count > _MAX_IMPLIED_PATHS:
            yield title("-", f"{count - _MAX_IMPLIED_PATHS} more paths; -v lists them", "", f"side effect of: {task}")
    for key, sign, colour, note in _HANDLERS:
        is_in_batch = {name: "in_batch" in removal for removal in removals for name in removal.get(key, ())}
        for name, in_batch in is_in_batch.items():
            yield title(sign, f"handler: {name}", colour, _IN_BATCH if in_batch and key == "handlers" else note)


def _is_gone_path(removal: RemovalDocument) -> bool:
    return removal["kind"] == "path" and "gone" in removal and _style_of(removal) == "stay"


def _resource_lines(removal: RemovalDocument, style: _Style) -> Iterator[Line]:
    """Yield a line such as `- path /etc/motd  [Greet]`, and the details below it."""
    task = ("side effect of: " if removal["implied"] else "") + removal["task"]
    is_overwriting_archive = removal["kind"] == "archive" and _style_of(removal) == "restore"
    suffix = ", only the added files are removed" if is_overwriting_archive else style.suffix
    yield title(style.sign, _name_of(removal) + suffix, style.colour, task)._replace(may_be_grouped=True)
    diff = removal.get("diff", "")
    attributes = (attribute for attribute in removal["attributes"] if attribute["name"] != "content" or not diff)
    origin = "it existed before the first apply" if "existing" in removal else ""
    details = (*map(_format_attribute, attributes), removal["reason"], removal.get("evidence"), origin)
    yield from (detail(text) for text in details if text)
    if "loss" in removal and not removal.get("with_contents"):  # for a directory with data, `reason` names the loss
        yield Line(f"{INDENT}cannot be undone: {removal['loss']}", colour="warn", exact=True)
    if "may_lock_out" in removal:
        yield Line(f"{INDENT}may be required to log in or use sudo", colour="warn")
    if existing_name := removal.get("prune_existing"):
        yield Line(f"{INDENT}to remove: --prune-existing {shlex.quote(existing_name)}", exact=True)
    elif "command" in removal:
        yield Line(f"{INDENT}to remove: {removal['command']}", exact=True)
    if "forget_command" in removal:
        yield Line(f"{INDENT}to stop tracking: {removal['forget_command']}", exact=True)
    yield from diff_lines(diff)


def _action_lines(removal: RemovalDocument, event: Literal["before_destroy", "after_destroy"]) -> Iterator[Line]:
    for name in removal[event]:
        yield title("!", name, "changed", event)


def _format_attribute(attribute: RemovalAttribute) -> str:
    sides = [side for side in (attribute["before"], attribute["after"]) if side is not None]
    values = " -> ".join(side if side and isinstance(side, str) else json.dumps(side) for side in sides)
    return f"{attribute['name']}: {values or '(not shown)'}"

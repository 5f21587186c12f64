"""Print a plan as text. The input is what `pyplay plan --json` prints (see `planning.render.document`).

Each entry has a sign, a resource and its task, as in `~ path /etc/motd  [Greet]`, with its details below. A plan is
only useful if somebody reads it. So each change is printed once for all its hosts, and without -v the steps that
are expected to change nothing are left out or only counted.

A step is *settled* if no earlier step can affect its prediction, *undecided* if it depends on a value that only the
apply will know, and *contingent* if it runs only after a failure. It is *harmless* if it is known to change nothing,
and *quiet* if that is only expected.
"""

from __future__ import annotations

import json
from collections import Counter, defaultdict
from itertools import groupby
from typing import TYPE_CHECKING

from pyplay.base.source.prefixes import short_name
from pyplay.language.playbook.action_table import traits_of
from pyplay.ledger.location import path_in_project
from pyplay.ledger.resources.contents import describe_contents
from pyplay.planning.model.traits import TEMPORARY_PATH
from pyplay.planning.render.document import NO_WAY_BACK
from pyplay.planning.render.folding import folded
from pyplay.planning.render.lines import INDENT, Kind, Line, detail, diff_lines, remark, title
from pyplay.planning.render.merging import HostLines
from pyplay.planning.render.quiet_steps import (
    counted_at_causes,
    is_expected_handler,
    previewed_resources,
    shown_totals,
    step_totals,
)
from pyplay.planning.render.removals_text import cause_lines, owed_lines, removal_lines, totals_text, write_removals
from pyplay.planning.render.sections import Sections
from pyplay.report.failures import plain_message
from pyplay.report.places import line_of
from pyplay.report.secret_files import HOW_TO_REVEAL
from pyplay.report.shown import join_names, one_line

if TYPE_CHECKING:
    from collections.abc import Iterator, Sequence

    from pyplay.base.source.shapes import JsonObject
    from pyplay.report.output import Output


_SIGNS = {  # by kind of step: the sign, its colour, and its description in the legend
    "create": ("+", "diff+", "create"),
    "update": ("~", "changed", "update"),
    "replace": ("-/+", "diff-", "remove, then create"),
    "create_then_remove": ("+/-", "diff-", "create, then remove"),
    "remove": ("-", "diff-", "remove"),
    "none": ("=", "", "already as desired"),
    "read": ("<=", "skip", "read"),
    "undecided": ("?", "warn", "undecided"),
    "contingent": ("?", "warn", "undecided"),
    "action": ("!", "changed", "runs"),
    "failure": ("x", "error", "fails"),
    "tolerated": ("*", "warn", "error that is rescued or ignored"),
}
_TOTALS = {
    "create": "to create", "update": "to update", "replace": "to replace",
    "remove": "to remove", "may_change": "may change", "undecided": "undecided", "rechecked": "to check again",
}  # fmt: skip
_COLUMNS = {name: label for name, label in _TOTALS.items() if name != "rechecked"} | {"actions": "actions"}
NO_CHANGES = "no changes"
_CAUSES = {"drift": " (drift put back)", "wanted": " (wanted change)", "both": " (drift put back, and wanted change)"}
_PARTLY_REACHED = "not reached in later plays"
_MAX_ARGUMENT = 1000  # characters, without -v


class PlanText:
    """Writes plans to `output`. With -v, steps that change nothing are shown, too."""

    def __init__(self, output: Output) -> None:
        self._output = output
        self._used_signs: set[str] = set()

    def write(self, document: JsonObject) -> None:
        """Write the plan: each change once, under its hosts, and then the totals."""
        for line in self.write_entries(document):
            self._output.line(line)

    def write_entries(self, document: JsonObject) -> list[str]:
        """Write the plan without the lines that sum it up, and return those."""
        orphans = {**document["orphans"], "host_groups": document.get("host_groups", {})}
        heading = "" if document.get("destroy") else "Orphans on "
        write_removals(self._output, orphans, heading, is_probed=orphans["prunes"])
        sections = Sections(self._output, document)
        self._write_hosts(sections, document["groups"])
        for play in document["undecided_plays"]:
            self._output.line(self._title("undecided", f"play {play['address']}").printed(self._output))
            self._output.line(one_line(f"{INDENT}depends on {play['reason']}"))
            self._output.line(f"{INDENT}anything not shown above runs as in a plain run\n")
        if unreached := document.get("unreached"):
            reason = "a failure ended the plan before the remaining plays"
            sections.write_section(unreached, [f"      not reached: {reason}"])
        legend = {sign: word for kind, (sign, _, word) in _SIGNS.items() if kind in self._used_signs}
        if legend:
            self._output.line("   ".join(f"{sign} {word}" for sign, word in legend.items()))
        if document.get("hides_old_text"):
            self._output.line(HOW_TO_REVEAL)
        for line in _advice_lines(document):
            self._output.line(line)
        table = _role_table(document) if sections.is_long else []
        causes = [*owed_lines(document.get("owed", ())), *cause_lines(self._output, orphans)]
        return [*table, *sections.odd_host_lines(), *causes, *_irreversible_lines(document), summary(document)]

    def _write_hosts(self, sections: Sections, groups: Sequence[JsonObject]) -> None:
        """Write the entries of all hosts. Those that apply skips come last, and share no entry with the others."""
        texts: dict[str, list[HostLines]] = {"planned": [], "failed": [], "unreachable": []}
        for group in groups:
            texts[group["status"]].append(HostLines(group["hosts"], list(self._group_lines(group))))
        sections.write(texts.pop("planned"))
        for status, skipped in texts.items():
            sections.write(skipped, closing=f"      {status}: apply skips it")
            if without_failure := [host for text in skipped if not text.lines for host in text.hosts]:
                sections.write_section(without_failure, [f"      {status} because of another host: apply skips it"])

    def _group_lines(self, group: JsonObject) -> Iterator[Line]:
        """Yield the entries of a group of hosts. If they were not planned to the end, show what stopped them."""
        steps: list[JsonObject] = list(group["steps"])
        # Only the last failure can have stopped the host. It has gone on after the others, so they were tolerated.
        failures = [position for position, step in enumerate(steps) if step["verdict"] == "failure"]
        is_planned = group["status"] == "planned"
        fatal = failures.pop() if failures and not is_planned else None
        for position in failures:
            steps[position] = {**steps[position], "verdict": "tolerated"}
        if is_planned:
            yield from self._steps_lines(steps)
        elif fatal is not None:
            yield from self._steps_lines([step for step in steps[:fatal] if step["verdict"] == "change"])
            yield from self._step_lines(steps[fatal], set())

    def _steps_lines(self, steps: Sequence[JsonObject]) -> Iterator[Line]:
        """Yield the entries of `steps`. Without -v, similar ones are folded, and reasons are repeated less."""
        uses_temporary = any(
            TEMPORARY_PATH in f"{step['subject']} {step.get('arguments')}" for step in steps if self._is_shown(step)
        )
        listed, rechecked = counted_at_causes(
            steps, lambda step: self._is_shown(step) or (uses_temporary and _fills_temporary_file(step))
        )
        told = set[str]()  # the reasons that an earlier entry has given
        doubts = {step["reason"] for step in listed if step["verdict"] in ("none", "change")}
        if self._output.verbosity:
            for step in listed:
                yield from self._step_lines(step, set())
            return
        for is_contingent, adjacent in groupby(folded(listed), lambda step: step["verdict"] == "contingent"):
            if is_contingent:
                names = ", ".join(dict.fromkeys(step["task"] for step in adjacent))
                yield self._title("contingent", f"if something above fails: {names}")
                continue
            for step in adjacent:
                yield from self._step_lines(step, told)
                doubt = f"what '{step['task']}' does"
                if doubt in doubts and doubt not in told:
                    yield remark("later entries are shown as the host is now; this task may change them first")
                if step["rechecked"]:
                    yield remark(f"after it, {_rechecked_text(step['rechecked'])}")
                told.add(doubt)
        if rechecked:
            yield self._title("none", _rechecked_text(rechecked))

    def _is_shown(self, step: JsonObject) -> bool:
        """Whether `step` gets an entry of its own."""
        if self._output.verbosity or step["replacement"]:
            return True
        if step.get("quiet"):
            return False
        if step["verdict"] in ("none", "read"):
            return not step["settled"]
        traits = traits_of(step["module"])
        if step["verdict"] == "action":
            return traits.name != "tempfile"
        # A task such as `assert` changes nothing, but is listed because it may stop the host.
        return not step["harmless"] or "may_write" in step or (traits.may_stop and step["verdict"] != "contingent")

    def _step_lines(self, step: JsonObject, told: set[str]) -> Iterator[Line]:
        """Yield the entry of `step`. `told` holds the reasons that need no repeating, and gets that of `step`."""
        verdict = step["verdict"]
        task_label = ("handler: " if step["handler"] else "") + step["task"]
        task_label += f", {path_in_project(line_of(step['place']))}" if step.get("private") else ""
        task_label += f", item {step['item']}" if step.get("item") else ""
        task_label += f", on {step['scope']}" if step["scope"] else ""
        subject = f"{short_name(step['module'])} {step['subject']}".strip()
        if not self._output.verbosity and (outlook := _only_remark(step)):
            yield self._title("action" if is_expected_handler(step) else verdict, subject + outlook, task_label)
            yield from self._argument_lines(step)
            return
        resources = self._shown_resources(step)
        named = [resource for resource in resources if not resource["implied"]] or resources
        for resource in resources:
            yield self._resource_line(resource, task_label, settled=step["settled"])
            yield from _resource_details(resource, step)
            if resource is named[-1]:
                yield from self._argument_lines(step)
        if not resources:
            if verdict == "none" and not step["settled"]:
                subject += ", may change"
            yield self._title(verdict, subject, task_label)._replace(exact=bool(step.get("removes")))
            yield from self._argument_lines(step)
            yield from _undecided_lines(step)
            if step.get("irreversible") and traits_of(step["module"]).is_third_party and "preview" not in step:
                yield detail(f"cannot be undone: {NO_WAY_BACK}")
        yield from diff_lines(step["diff"], len(resources))
        if step["replacement"]:
            yield from self._replacement_lines(step["replacement"])
        yield from map(remark, _reason_lines(step, told))
        told.add(step["reason"])

    def _resource_line(self, resource: JsonObject, task_label: str, *, settled: bool) -> Line:
        kind = resource["change"]
        name = _resource_name(resource) + _CAUSES.get(resource["cause"], "")
        if not settled and kind == "none":
            name += ", may change"
        return self._title(kind, name, task_label)

    def _shown_resources(self, step: JsonObject) -> list[JsonObject]:
        if step["verdict"] not in ("none", "change"):
            return []
        resources = previewed_resources(step)
        if self._output.verbosity or step["replacement"]:
            return resources
        changing = [resource for resource in resources if resource["change"] != "none"]
        return changing or resources

    def _replacement_lines(self, replacement: JsonObject) -> Iterator[Line]:
        yield from map(detail, replacement["notes"])
        if replacement["removals"]:
            moment = "right before it:" if replacement["removes_first"] else "after all tasks have succeeded:"
            yield detail(moment)
            for line in removal_lines(self._output, replacement["removals"]):
                yield line._replace(text=" " * 6 + line.text, kind=Kind.CHANGE)

    def _title(self, kind: str, subject: str, task_label: str = "") -> Line:
        sign, colour, _ = _SIGNS[kind]
        self._used_signs.add(kind)
        return title(sign, subject, colour, task_label)

    def _argument_lines(self, step: JsonObject) -> Iterator[Line]:
        for name, value in step.get("arguments", {}).items():
            text = format_value(value)
            if len(text) > _MAX_ARGUMENT and not self._output.verbosity:
                text = f"{text[:_MAX_ARGUMENT]}… ({len(text):,} characters; -v shows them)"
            yield detail(f"{name}: {text}")


def _fills_temporary_file(step: JsonObject) -> bool:
    """Whether `step` stages something in a temporary file. That matters if a listed step uses such a file."""
    return step["subject"].startswith(TEMPORARY_PATH) and "arguments" in step and not step.get("quiet")


def _resource_name(resource: JsonObject) -> str:
    endpoint = resource["endpoint"] and f"at {resource['endpoint']}"
    return " ".join(filter(None, (resource["kind"], resource["id"], endpoint)))


def _resource_details(resource: JsonObject, step: JsonObject) -> Iterator[Line]:
    if reason := resource.get("irreversible"):
        yield detail(f"cannot be undone: {reason}")
    elif loss := resource.get("loss"):
        is_overwritten = resource["change"] != "remove"
        text = "its content cannot be saved; cannot be undone" if is_overwritten else _format_loss(loss)
        yield Line(INDENT + text, exact=True)
    for attribute in resource["attributes"]:
        if attribute["name"] != "content" or not (step["diff"] or "content" in step.get("arguments", ())):
            yield detail(_format_attribute(attribute))


def _only_remark(step: JsonObject) -> str:
    """If one line can say all about the undecided `step`, return what follows its subject there. Otherwise ""."""
    would_change = any(resource["change"] != "none" for resource in step.get("preview", ()))
    has_details = would_change or any(step.get(key) for key in ("may_remove", "diff", "replacement", "open_ended"))
    if step["verdict"] != "undecided" or has_details:
        return ""
    if step.get("expected") in ("skipped", "unchanged"):  # it is listed only because it is a removal
        return ", removes nothing as the host is now"
    if is_expected_handler(step):
        return ", expected"
    return ", may run" if step["handler"] else ""


def _rechecked_text(count: int) -> str:
    which = "1 resource or task that needs" if count == 1 else f"{count:,} resources and tasks that need"
    return f"apply checks again {which} nothing now; -v lists them"


def _reason_lines(step: JsonObject, told: set[str]) -> Iterator[str]:
    reason = step["reason"]
    if step["verdict"] in ("failure", "tolerated"):
        yield plain_message(reason)
        if f"({step['place'].partition(':')[0]}:" not in reason:
            yield f"at {step['place']}"
    elif reason and step.get("assumed") and ("expected" in step or "preview" in step):
        yield f"depends on {reason}; shown with present values"
    elif reason and (reason not in told or step["verdict"] == "undecided"):
        yield f"depends on {reason}"
    if step.get("uncompared"):
        yield "apply will not notice if its files change after this plan"
    if step["open_ended"]:
        yield "its tasks, and tasks that use its variables, are not checked against the plan"


def _undecided_lines(step: JsonObject) -> Iterator[Line]:
    """Yield what an undecided step waits for, and what it would change if it ran now."""
    if "condition" in step:
        yield detail(f"when: {step['condition']}")
    if step.get("expected") == "skipped":
        yield detail("as the host is now, it is skipped")
    elif step.get("expected") == "runs" and "condition" in step:
        yield detail("as the host is now, it runs")
    changing = [resource for resource in step.get("preview", ()) if resource["change"] != "none"]
    if "preview" in step and not changing:
        yield detail("if it ran now, it would change nothing")
    for resource in changing:
        if not (resource["change"] == "remove" and "may_remove" in step):
            sign, _, _ = _SIGNS[resource["change"]]
            yield Line(f"{INDENT}if it ran now: {sign} {_resource_name(resource)}", exact="-" in sign)
            yield from _resource_details(resource, step)
    for resource in step.get("may_remove", ()):
        yield Line(f"{INDENT}if it runs, it removes {_format_loss(resource['loss'])}", exact=True)


def _irreversible_lines(document: JsonObject) -> Iterator[str]:
    """Yield a line with the tasks whose work no undo takes back, if there are any."""
    steps = (step for group in document["groups"] if group["status"] == "planned" for step in group["steps"])
    if tasks := list(dict.fromkeys(step["task"] for step in steps if step.get("irreversible"))):
        yield one_line(f"No undo takes back the work of: {join_names(tasks)}.")


def has_planned_hosts(document: JsonObject) -> bool:
    """Whether the plan has succeeded for any host."""
    return any(group["status"] == "planned" for group in document["groups"])


def summary(document: JsonObject) -> str:
    """Return the last line of a plan."""
    if document.get("destroy"):
        return f"Destroy: {totals_text(document['orphans']) or 'nothing to do'}."
    totals = shown_totals(document)
    host_counts = _host_counts(document)
    planned = pluralize(host_counts.pop("planned"), "host")
    left_out = ", ".join(f"{pluralize(count, 'host')} {status}" for status, count in host_counts.items() if count)
    if left_out and not has_planned_hosts(document):
        return f"No plan was made: {left_out}."
    remarks = f" Not planned: {left_out}." if left_out else ""
    prunes = document["orphans"]["prunes"]
    if orphans := totals_text(document["orphans"], is_probed=prunes):
        remarks += f" Orphans: {orphans}." if prunes else f" Orphans: {orphans}, but only with --prune."
    if not document["has_work"] and not host_counts[_PARTLY_REACHED]:
        return f"Nothing to do on {planned}: {totals['unchanged']} unchanged.{remarks}"
    changes = ", ".join(f"{totals[name]} {label}" for name, label in _TOTALS.items() if totals[name])
    return f"Plan for {planned}: {with_actions(changes, totals['actions'])}.{remarks}"


def _role_table(document: JsonObject) -> list[str]:
    """Return the lines of a table that counts each role's work on all hosts. A plan without roles has none."""
    totals: defaultdict[str, Counter[str]] = defaultdict(Counter)
    hosts: defaultdict[str, set[str]] = defaultdict(set)
    for group in document["groups"]:
        for step in group["steps"] if group["status"] == "planned" else ():
            for name, count in step_totals(step).items():
                if name in _COLUMNS:
                    totals[step.get("role", "")][name] += count * len(group["hosts"])
                    hosts[step.get("role", "")].update(group["hosts"])
    if not any(totals):
        return []
    columns = [name for name in _COLUMNS if any(counts[name] for counts in totals.values())]
    rows = [["role", "hosts", *(_COLUMNS[name] for name in columns)]]
    for role, counts in totals.items():
        rows.append([one_line(role) or "(no role)", str(len(hosts[role])), *(str(counts[name]) for name in columns)])
    first_width, *widths = (max(map(len, column)) for column in zip(*rows, strict=True))
    lines = ["  ".join((first.ljust(first_width), *map(str.rjust, others, widths))) for first, *others in rows]
    return ["", *lines, ""]


def _host_counts(document: JsonObject) -> dict[str, int]:
    """Count the hosts by how their planning has ended, under the words that the summary uses."""
    counts = dict.fromkeys(("planned", "failed", "unreachable"), 0)
    for group in document["groups"]:
        counts[group["status"]] += len(group["hosts"])
    unreached = set(document.get("unreached", ()))
    partly_reached = sum(host in unreached for group in document["groups"] for host in group["hosts"])
    return counts | {"not reached": len(unreached) - partly_reached, _PARTLY_REACHED: partly_reached}


def with_actions(changes: str, actions: int) -> str:
    """Return the counted `changes` of a summary, followed by the number of `actions`, which may change anything."""
    actions_text = pluralize(actions, "action") if actions else ""
    return "; ".join(filter(None, (changes, actions_text))) or NO_CHANGES


def pluralize(count: int, noun: str) -> str:
    """Return `count` followed by `noun` in singular or plural: `1 host`, `2 hosts`."""
    return f"{count} {noun}{'' if count == 1 else 's'}"


def _advice_lines(document: JsonObject) -> Iterator[str]:
    """Yield a hint if the plan would be more complete if it were allowed to run certain tasks."""
    steps = [step for group in document["groups"] for step in group["steps"]]
    if all(step["settled"] or step["harmless"] for step in steps):
        return
    if declarations := list(dict.fromkeys(one_line(step["declaration"]) for step in steps if "declaration" in step)):
        which = (
            "this task only reads, plans can run it"
            if len(declarations) == 1
            else "these tasks only read, plans can run them"
        )
        yield f"If {which}. Set or extend this under [pyplay] in ansible.cfg."
        yield f"read_only_tasks = {declarations[0]}"
        yield from (f"    {line}" for line in declarations[1:])
        return
    # A task without a name cannot be declared in that setting.
    deciding_tasks = [step["decided_by"] for step in steps if step["decided_by"] and not step["harmless"]]
    if deciding_tasks:
        tasks = one_line(", ".join(f"'{name}'" for name in dict.fromkeys(deciding_tasks)))
        yield f"For a more complete plan, let plans run {tasks}: set `check_mode: false` and `changed_when: false`."


def _format_loss(loss: JsonObject) -> str:
    what = describe_contents(loss["contents"]) if loss["contents"] else f"a {loss['type']}"
    return f"{what}; {'can' if loss['undoable'] else 'cannot'} be undone"


def _format_attribute(attribute: JsonObject) -> str:
    name = attribute["name"]
    if name in ("content", "password") and not attribute["unknown"]:
        return f"{name}: (not shown)"
    before = "" if attribute["before"] is None else f"{format_value(attribute['before'])} -> "
    if "requested" in attribute:
        return f"{name}: {before}{format_value(attribute['requested'])} (the full value is known after apply)"
    if attribute["unknown"]:
        return f"{name}: {before}(known after apply)"
    newest = " (the newest now)" if attribute["moving"] else ""  # as with `state: latest`
    return f"{name}: {before}{format_value(attribute['after'])}{newest}"


def format_value(value: object) -> str:
    """Return the value of an attribute for display."""
    return value if isinstance(value, str) and value else json.dumps(value, ensure_ascii=False)

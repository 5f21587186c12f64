"""Print a plan as text. The input is what `pyplay plan --json` prints (see `plan.render.document`).

A plan is only useful if somebody reads it. So each change is printed once for all its hosts (`sections`), and without
-v the steps that are expected to change nothing, or are as in the last apply, are only counted (`paragraphs`). This
module puts the text together, and writes the summary at its end.
"""

from collections import Counter, defaultdict
from collections.abc import Iterator, Sequence

from pyplay.report.secret_files import HOW_TO_REVEAL
from pyplay.report.shown import join_names, one_line
from pyplay.state.plan.render.lines import INDENT
from pyplay.state.plan.render.merging import HostLines
from pyplay.state.plan.render.overview import overview_lines
from pyplay.state.plan.render.paragraphs import SIGNS, Paragraphs, uncounted_steps
from pyplay.state.plan.render.quiet_steps import shown_totals, step_totals
from pyplay.state.plan.render.removals_text import (
    cause_lines,
    pending_work_lines,
    totals_text,
    without_old_orphans,
    write_removals,
)
from pyplay.state.plan.render.sections import Sections
lazy from pyplay.report.output import Output
lazy from pyplay.state.plan.model.schema import GroupDocument, OrphansDocument, PlanDocument, StepDocument

_TOTALS = {
    "create": "to create", "update": "to update", "replace": "to replace",
    "remove": "to remove", "undecided": "known after apply",
}  # fmt: skip
_COLUMNS = _TOTALS | {"actions": "actions"}
NO_CHANGES = "no changes"
_PARTLY_REACHED = "not reached in later plays"


class PlanText:
    """Writes plans to `output`. With -v, steps that change nothing are shown, too."""

    def __init__(self, output: Output) -> None:
        self._output = output
        self._used_signs: set[str] = set()

    def write(self, document: PlanDocument) -> None:
        """Write the plan: each change once, under its hosts, and then the totals."""
        if overview := overview_lines(document, self._output):
            self._output.line("\n".join(overview) + "\n")
        for line in self.write_paragraphs(document):
            self._output.line(line)

    def write_paragraphs(self, document: PlanDocument) -> list[str]:
        """Write the plan without its overview and the lines that sum it up, and return those closing lines."""
        orphans: OrphansDocument = {**document["orphans"], "host_groups": document.get("host_groups", {})}
        orphans, old_orphans = without_old_orphans(self._output, orphans)
        heading = "" if document.get("destroy") else f"{_removals_title(document)} on "
        write_removals(self._output, orphans, heading, is_probed=orphans["prunes"], has_causes=True)
        sections = Sections(self._output, document)
        self._write_hosts(sections, document["groups"])
        for play in document["undecided_plays"]:
            title = Paragraphs(self._output, self._used_signs).title("undecided", f"play {play['address']}")
            self._output.line(title.printed(self._output))
            self._output.line(one_line(f"{INDENT}depends on {play['reason']}"))
            self._output.line(f"{INDENT}tasks not shown above will run without being checked against the plan\n")
        if unreached := document.get("unreached"):
            reason = "a failure ended the plan before the remaining plays"
            sections.write_section(unreached, [f"      not reached: {reason}"])
        self._write_legend(sections, document)
        all_steps = [step for group in document["groups"] if group["status"] == "planned" for step in group["steps"]]
        # For the standing steps, the plan of the last apply has already given the advice and warnings below.
        steps = [step for step in all_steps if self._output.verbosity or not step.get("standing")]
        # If a new undecided step is listed, a standing task may be what would decide it. So the advice then covers all.
        lists_undecided = any(step["verdict"] == "undecided" and step.get("new") for step in steps)
        for line in _advice_lines(all_steps if lists_undecided else steps):
            self._output.line(line)
        table = _role_table(document) if sections.is_long else []
        command = "destroy" if document.get("destroy") else "apply"
        causes = pending_work_lines(document.get("owed", ()))
        causes += (*old_orphans, *cause_lines(self._output, orphans, command, is_probed=orphans["prunes"]))
        return [*table, *sections.outlier_lines(), *causes, *_irreversible_lines(steps), summary(document)]

    def _write_legend(self, sections: Sections, document: PlanDocument) -> None:
        """Explain the signs that were used, and say which text of files was omitted."""
        legend = {sign: word for kind, (sign, _, word) in SIGNS.items() if kind in self._used_signs}
        if legend:
            meanings = (f"{sign} {word}" for sign, word in legend.items())
            self._output.line("   ".join((*meanings, *_uncounted_notes(document))))
        if sections.counts_new_text:
            self._output.line("The content of longer new files is omitted; -v shows it.")
        if document.get("hides_old_text"):
            self._output.line(HOW_TO_REVEAL)

    def _write_hosts(self, sections: Sections, groups: Sequence[GroupDocument]) -> None:
        """Write the paragraphs of all hosts. Those that the apply skips come last, apart from the others."""
        texts: dict[str, list[HostLines]] = {"planned": [], "failed": [], "unreachable": []}
        for group in groups:
            lines = Paragraphs(self._output, self._used_signs).of_group(group)
            texts[group["status"]].append(HostLines(group["hosts"], list(lines)))
        sections.write(texts.pop("planned"))
        for status, skipped in texts.items():
            sections.write(skipped, closing=f"      {status}: apply will skip this host")
            without_failure = [host for text in skipped if not text.lines for host in text.hosts]
            if without_failure:
                sections.write_section(
                    without_failure, [f"      {status} because of another host: apply will skip this host"]
                )


def _irreversible_lines(steps: Sequence[StepDocument]) -> Iterator[str]:
    """Yield a line with the tasks that cannot be undone, if there are any."""
    tasks = list(dict.fromkeys(step["task"] for step in steps if step.get("irreversible")))
    if tasks:
        yield one_line(f"These tasks cannot be undone: {join_names(tasks)}.")


def _uncounted_notes(document: PlanDocument) -> Iterator[str]:
    """Yield a note that explains why the plan lists more tasks than its totals count, if it does."""
    groups = (group for group in document["groups"] if group["status"] == "planned")
    if count := sum(uncounted_steps(group["steps"]) * len(group["hosts"]) for group in groups):
        yield f"(the totals omit {pluralize(count, 'task')} that never report{'s' * (count == 1)} a change)"


def has_planned_hosts(document: PlanDocument) -> bool:
    """Whether the plan has succeeded for any host."""
    return any(group["status"] == "planned" for group in document["groups"])


def summary(document: PlanDocument) -> str:
    """Return the last line of a plan."""
    if unread := document.get("unread_sources"):
        sources = pluralize(len(unread), "inventory source")
        return f"Incomplete plan: {sources} could not be read. {_totals_line(document)}"
    return _totals_line(document)


def _totals_line(document: PlanDocument) -> str:
    if document.get("destroy"):
        return f"Destroy: {totals_text(document['orphans']) or 'nothing to do'}."
    totals = shown_totals(document)
    host_counts = _host_counts(document)
    skipped = len(document.get("skipped_hosts", ()))
    planned = pluralize(host_counts.pop("planned") - skipped, "host")
    not_planned = ", ".join(f"{pluralize(count, 'host')} {status}" for status, count in host_counts.items() if count)
    if not_planned and not has_planned_hosts(document):
        return f"No plan was made: {not_planned}."
    remarks = f" Not planned: {not_planned}." if not_planned else ""
    if skipped:
        remarks = f" {pluralize(skipped, 'host')} skipped as unchanged.{remarks}"
    prunes = document["orphans"]["prunes"]
    if orphans := totals_text(document["orphans"], is_probed=prunes):
        remarks += (
            f" {_removals_title(document)}: {orphans}." if prunes else f" Orphans, if you add --prune: {orphans}."
        )
    if not document["has_work"] and not host_counts[_PARTLY_REACHED]:
        unchanged = "" if skipped else f" on {planned}: {totals['unchanged']} unchanged"
        return f"Nothing to do{unchanged}.{remarks}"
    changes = ", ".join(f"{totals[name]} {label}" for name, label in _TOTALS.items() if totals[name])
    if not (changes or totals["actions"]):
        changes = _other_work(document, has_rechecks=bool(totals["rechecked"]))
    return f"Plan for {planned}: {with_actions(changes, totals['actions'])}.{remarks}"


def _other_work(document: PlanDocument, *, has_rechecks: bool) -> str:
    """Return the work of a plan whose steps have none, or "" if it has no work at all."""
    if plays := document["undecided_plays"]:
        return f"{pluralize(len(plays), 'play')} known after apply"
    if has_rechecks:
        return "no changes expected"
    return "only cleanup" if document["has_work"] else ""


def _role_table(document: PlanDocument) -> list[str]:
    """Return the lines of a table that counts each role's work on all hosts. A plan without roles has none."""
    totals: defaultdict[str, Counter[str]] = defaultdict(Counter)
    hosts: defaultdict[str, set[str]] = defaultdict(set)
    for group in document["groups"]:
        if group["status"] != "planned":
            continue
        for step in group["steps"]:
            role = step.get("role", "")
            for name, count in step_totals(step).items():
                if name in _COLUMNS:
                    totals[role][name] += count * len(group["hosts"])
                    hosts[role].update(group["hosts"])
    if not any(totals):  # no role has a name
        return []
    columns = [name for name in _COLUMNS if any(counts[name] for counts in totals.values())]
    rows = [["role", "hosts", *(_COLUMNS[name] for name in columns)]]
    for role, counts in totals.items():
        rows.append([one_line(role) or "(no role)", str(len(hosts[role])), *(str(counts[name]) for name in columns)])
    role_width, *count_widths = (max(map(len, column)) for column in zip(*rows, strict=True))
    lines: list[str] = []
    for role, *numbers in rows:
        cells = [role.ljust(role_width), *map(str.rjust, numbers, count_widths, strict=True)]
        lines.append("  ".join(cells))
    return ["", *lines, ""]


def _host_counts(document: PlanDocument) -> dict[str, int]:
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


def _advice_lines(steps: Sequence[StepDocument]) -> Iterator[str]:
    """Yield a hint if the plan would be more complete if it were allowed to run certain tasks."""
    if all(step["settled"] or step["harmless"] for step in steps):
        return
    declarations = list(dict.fromkeys(one_line(step["declaration"]) for step in steps if "declaration" in step))
    if declarations:
        which = "these tasks are read-only, plan can run them"
        if len(declarations) == 1:
            which = "this task is read-only, plan can run it"
        yield f"If {which}. Add to [pyplay] in ansible.cfg:"
        yield f"read_only_tasks = {declarations[0]}"
        yield from (f"    {line}" for line in declarations[1:])
        return
    # A task without a name cannot be declared in that setting.
    deciding_tasks = [step["decided_by"] for step in steps if step["decided_by"] and not step["harmless"]]
    if deciding_tasks:
        tasks = one_line(", ".join(f"'{name}'" for name in dict.fromkeys(deciding_tasks)))
        yield f"The plan would be more complete if it could run {tasks}."
        yield "If such a task is read-only, set `check_mode: false` and `changed_when: false` on it."


def _removals_title(document: PlanDocument) -> str:
    return "Reverts" if document.get("rollback") else "Orphans"

"""Write the paragraphs of one group of hosts from the steps of a plan's document. Text, Markdown and `show` use this.

A paragraph is a title with its details below it. The title has a sign, a resource and its task:

    ~ path /etc/motd  [Greet]
        mode: 0644 -> 0600

The output and the manual call that an "entry". With -v, each step is shown in full. Otherwise `_brief_lines` omits or
joins what a reader does not need. It uses these keys of a step:

- `harmless`: it counts as no change, even if it runs, like an undecided `stat`.
- `quiet`: it is expected to change nothing, although that is not certain, like a correct file after a command.
- `standing`: it is just as in the last apply.

`docs/reference/plan-format.md` describes the document's keys, and `model.schema` those that are added for the text.

Several undecided steps in a row may share a condition, as the tasks of a block with `when` do. The text says it once,
above them: `the next 3 entries run only when: check.rc == 0`.
"""

import textwrap
from collections.abc import Iterable, Iterator, Sequence
from itertools import groupby

from pyplay.base.source.prefixes import short_name
from pyplay.language.playbook.action_table import traits_of
from pyplay.ledger.location import path_in_project
from pyplay.ledger.resources.model import ResourceId
from pyplay.report.failures import plain_message
from pyplay.report.places import line_of
from pyplay.state.plan.model.traits import TEMPORARY_PATH
from pyplay.state.plan.render.access_lines import controls_access
from pyplay.state.plan.render.document import NO_UNDO_SUPPORT
from pyplay.state.plan.render.file_edits import joined_edits
from pyplay.state.plan.render.folding import folded
from pyplay.state.plan.render.lines import INDENT, Kind, Line, detail, diff_lines, remark, title
from pyplay.state.plan.render.overview import concurrency_text
from pyplay.state.plan.render.quiet_steps import (
    counted_at_causes,
    is_expected_handler,
    is_reversed,
    previewed_resources,
    step_totals,
)
from pyplay.state.plan.render.removals_text import removal_lines
from pyplay.state.plan.render.resource_text import described, format_loss, format_value
lazy from pyplay.report.output import Output
lazy from pyplay.state.plan.model.schema import (
    Arguments,
    GroupDocument,
    ReplacementDocument,
    ResourceDocument,
    StepDocument,
)

SIGNS = {
    "create": ("+", "diff+", "create"),
    "update": ("~", "changed", "update"),
    "replace": ("-/+", "diff-", "replace"),
    "create_then_remove": ("-/+", "diff-", "replace"),
    "remove": ("-", "diff-", "remove"),
    "none": ("=", "", "no change"),
    "read": ("=", "skip", "no change"),
    "undecided": ("?", "warn", "known after apply"),
    "contingent": ("?", "warn", "known after apply"),
    "action": ("!", "changed", "runs"),
    "tolerated": ("x", "warn", "error that is rescued or ignored"),
    "failure": ("x", "error", "fails"),
}
"""By kind of step: the sign, its colour, and its description in the legend. There, a sign's last kind wins."""

_CAUSES = {
    "drift": " (reverts drift)",
    "wanted": " (configuration changed)",
    "both": " (reverts drift; configuration changed)",
}
_UNCHANGED_NOW = ", unchanged now"
_EFFECT_REASONS = ("the effect of '{}'", "what '{}' does")  # plans saved by earlier releases have the second form
_CURRENTLY = "; currently: "  # in a reason, it precedes the error that the task has on the host as it is now
_MAX_ARGUMENT = 1000  # characters, without -v
_WIDTH = 150  # of a line that lists packages or arguments
_MIN_SHARING = 3  # steps, for their condition to get a line of its own
_AND = " and "


class Paragraphs:
    """The paragraphs of one group of hosts, for `output`. The kinds of step that they use are added to `used_signs`."""

    def __init__(self, output: Output, used_signs: set[str]) -> None:
        self._output = output
        self._used_signs = used_signs
        self._is_brief = not output.verbosity
        self._given_reasons = set[str]()  # the reasons that an earlier paragraph has given
        self._details: dict[Line, list[Line]] = {}  # by title, the details of the last paragraph with that title

    def of_group(self, group: GroupDocument) -> Iterator[Line]:
        """Yield the paragraphs of `group`. If its hosts were not planned to the end, show what stopped them."""
        steps = list(group["steps"])
        # Only the last failure can have stopped the host. It continued after the others, so they were tolerated.
        failures = [position for position, step in enumerate(steps) if step["verdict"] == "failure"]
        is_planned = group["status"] == "planned"
        fatal = failures.pop() if failures and not is_planned else None
        for position in failures:
            steps[position] = {**steps[position], "verdict": "tolerated"}
        if is_planned:
            yield from self._steps_lines(steps)
        elif fatal is not None:
            yield from self._steps_lines([step for step in steps[:fatal] if step["verdict"] == "change"])
            yield from self._step_lines(steps[fatal])

    def title(self, kind: str, subject: str, task_label: str = "") -> Line:
        """Return the first line of a paragraph."""
        sign, colour, _ = SIGNS[kind]
        self._used_signs.add(kind)
        return title(sign, subject, colour, task_label)

    # -- which steps get a paragraph --------------------------------------------------------------------------------

    def _steps_lines(self, steps: Sequence[StepDocument]) -> Iterator[Line]:
        if self._is_brief:
            yield from self._brief_lines(steps)
        else:
            for step in steps:
                yield from self._step_lines(step)

    def _brief_lines(self, steps: Sequence[StepDocument]) -> Iterator[Line]:
        """Yield the paragraphs without -v. Standing steps, and those expected to do nothing, are only counted."""
        standing = [step for step in steps if step.get("standing") and _is_listed(step)]
        steps = [step for step in steps if step.get("quiet") or not step.get("standing")]
        uses_temporary = any(
            TEMPORARY_PATH in f"{step['subject']} {step.get('arguments')}" for step in steps if _is_listed(step)
        )

        def gets_paragraph(step: StepDocument) -> bool:
            return _is_listed(step) or (uses_temporary and _fills_temporary_file(step))

        listed, rechecked = counted_at_causes(steps, gets_paragraph)
        unsettled_reasons = {step["reason"] for step in listed if step["verdict"] in ("none", "change")}
        shortened = folded(joined_edits(listed))
        for condition, group in by_shared_condition(shortened):
            if condition:
                yield self._condition_title(condition, group)
            for is_contingent, adjacent in groupby(group, _is_only_named):
                if is_contingent:
                    names = ", ".join(dict.fromkeys(step["task"] for step in adjacent))
                    yield self.title("contingent", f"{names}: will run only if an earlier task fails")
                    continue
                for step in adjacent:
                    yield from self._unless_repeated(list(self._step_lines(step)))
                    yield from self._consequence_lines(step, unsettled_reasons)
        if standing:
            yield self._standing_title(standing)
        if rechecked:
            yield self.title("none", _rechecked_text("the effect of other tasks", rechecked))

    def _unless_repeated(self, paragraph: list[Line]) -> list[Line]:
        """Return `paragraph`. If it repeats the last one with the same title, replace its details by "as above".

        That happens in a role that runs twice.
        """
        head, *below = paragraph
        details = [line for line in below if not line.text.startswith(f"{INDENT}depends on ")]
        is_repeated = bool(details) and self._details.get(head) == details
        self._details[head] = details
        # An `exact` line, such as one about a removal, is never shortened or omitted.
        if not is_repeated or any(line.exact for line in paragraph):
            return paragraph
        return [head._replace(text=f"{head.text}, as above"), *(line for line in below if line not in details)]

    def _condition_title(self, condition: str, steps: Sequence[StepDocument]) -> Line:
        text = f"the next {len(steps)} entries run only when: {condition}"
        if all(step.get("is_said_to_run") for step in steps):
            text += "; currently true"
        return self.title("undecided", text)

    def _consequence_lines(self, step: StepDocument, unsettled_reasons: set[str]) -> Iterator[Line]:
        """Yield remarks on how `step` affects later ones, and note in `_given_reasons` that this has been said.

        `unsettled_reasons` are the reasons why the listed steps are not settled.
        """
        # The `reason` that a later step has if this one unsettles it. Joined edits have several `tasks`.
        own_reasons = {reason.format(task) for task in step.get("tasks", [step["task"]]) for reason in _EFFECT_REASONS}
        if (own_reasons & unsettled_reasons) - self._given_reasons:
            yield remark("may affect later tasks, which were planned against the current state")
        if rechecked := step.get("rechecked"):
            yield remark(_rechecked_text("its effect", rechecked))
        self._given_reasons |= own_reasons

    def _standing_title(self, steps: Sequence[StepDocument]) -> Line:
        """Return the one line that counts the standing `steps`, such as `2 actions repeated from the last apply`."""
        actions = sum(step["verdict"] == "action" or is_expected_handler(step) or is_reversed(step) for step in steps)
        counts = {"action": actions, "other task" if actions else "task": len(steps) - actions}
        what = " and ".join(f"{count:,} {noun}{'s' * (count > 1)}" for noun, count in counts.items() if count)
        return self.title("action" if actions else "undecided", f"{what} repeated from the last apply; -v lists them")

    # -- the paragraph of one step -----------------------------------------------------------------------------------

    def _step_lines(self, step: StepDocument) -> Iterator[Line]:
        """Yield the paragraph of `step`: its titles, arguments, diff, replacement and remarks."""
        verdict = step["verdict"]
        task_label = _task_label(step)
        subject = f"{short_name(step['module'])} {step['subject']}".strip()
        if self._is_brief and (suffix := _one_line_suffix(step)):
            yield self.title("action" if is_expected_handler(step) else verdict, subject + suffix, task_label)
            yield from self._argument_lines(step)
            return
        resources = self._shown_resources(step)
        if resources:
            yield from self._resources_lines(resources, step, task_label)
        else:
            kind = verdict
            if verdict == "none" and not step["settled"]:
                kind = _kind_if_unchanged_now(step)
                subject += _UNCHANGED_NOW
            elif verdict == "tolerated":
                subject += ", rescued or ignored"
            yield self.title(kind, subject, task_label)._replace(exact=bool(step.get("removes")))
            yield from self._argument_lines(step)
            yield from self._undecided_lines(step)
            is_third_party = traits_of(step["module"]).is_third_party
            if step.get("irreversible") and is_third_party and "preview" not in step:
                yield detail(f"cannot be undone: {NO_UNDO_SUPPORT}")
        edits = (", ".join(self._argument_texts(arguments)) for arguments in step.get("edits", ()))
        yield from map(detail, dict.fromkeys(edits))
        if self._is_brief:
            # A task that creates a file to put a part in it has two resources, but its diff is about one file.
            files = {resource["id"].partition("#")[0] for resource in resources if not resource["implied"]}
            is_access = any(controls_access(ResourceId("path", file)) for file in files)
            for line in diff_lines(step["diff"], len(files), is_brief=True):
                # Long new text is omitted, but a reviewer must see each new job, rule and key.
                yield line._replace(kind=Kind.CHANGE) if is_access and line.kind is Kind.NEW_TEXT else line
        else:
            yield from diff_lines(step["diff"], len(resources))
        if step["replacement"]:
            yield from self._replacement_lines(step["replacement"])
        yield from map(remark, self._remarks(step))

    def _shown_resources(self, step: StepDocument) -> list[ResourceDocument]:
        """Return the resources of `step` that get a title. Without -v, unchanged ones are omitted if others change."""
        if step["verdict"] not in ("none", "change"):
            return []
        resources = previewed_resources(step)
        if not self._is_brief or step["replacement"]:
            return resources
        changing = [resource for resource in resources if resource["change"] != "none"]
        return changing or resources

    def _resources_lines(
        self, resources: list[ResourceDocument], step: StepDocument, task_label: str
    ) -> Iterator[Line]:
        """Yield a title for each of `resources`. The step's arguments follow the last one that its task names."""
        own, dependencies = self._without_dependencies(resources)
        named = [resource for resource in own if not resource["implied"]] or own
        unsettled_kind = _kind_if_unchanged_now(step)
        for resource in own:
            name, lines = described(resource, step, is_brief=self._is_brief)
            kind = resource["change"]
            if kind == "create_then_remove":
                name += " (new one first)"
            name += _CAUSES.get(resource["cause"], "")
            if kind == "none" and not step["settled"]:
                kind = unsettled_kind
                name += _UNCHANGED_NOW
            yield self.title(kind, name, task_label)
            yield from lines
            if resource is named[-1]:
                names_packages = self._is_brief and resource["kind"] == "package"
                yield from self._argument_lines(step, without=("name", "pkg") if names_packages else ())
                yield from _dependency_lines(dependencies)

    def _without_dependencies(
        self, resources: list[ResourceDocument]
    ) -> tuple[list[ResourceDocument], list[ResourceDocument]]:
        """Split `resources` into those that get a line each, and the new packages that these pull in."""
        own: list[ResourceDocument] = []
        dependencies: list[ResourceDocument] = []
        for each in resources:
            is_dependency = each["kind"] == "package" and each["implied"] and each["change"] == "create"
            if is_dependency and self._is_brief:
                dependencies.append(each)
            else:
                own.append(each)
        if not own:
            return resources, []
        return own, dependencies

    def _argument_lines(self, step: StepDocument, without: Sequence[str] = ()) -> list[Line]:
        arguments = {name: value for name, value in step.get("arguments", {}).items() if name not in without}
        texts = self._argument_texts(arguments)
        if self._is_brief and step["verdict"] in ("undecided", "none"):
            texts = _packed(texts)
        return list(map(detail, texts))

    def _argument_texts(self, arguments: Arguments) -> Iterator[str]:
        for name, value in arguments.items():
            text = format_value(value)
            if len(text) > _MAX_ARGUMENT and self._is_brief:
                text = f"{text[:_MAX_ARGUMENT]}… ({len(text):,} characters; -v shows them)"
            yield f"{name}: {text}"

    def _undecided_lines(self, step: StepDocument) -> Iterator[Line]:
        """Yield what an undecided step waits for, and what it would change if it ran now."""
        texts = [f"when: {condition}"] if (condition := step.get("condition")) else []
        if step.get("expected") == "skipped":
            texts.append("would be skipped in the host's current state")
        elif step.get("expected") == "runs" and "condition" in step and not step.get("is_said_to_run"):
            texts.append("would run in the host's current state")
        if texts and self._is_brief:
            texts = ["; ".join(texts)]
        yield from map(detail, texts)
        changing = [resource for resource in step.get("preview", ()) if resource["change"] != "none"]
        if "preview" in step and not changing:
            yield detail("if run now: no changes")
        own, dependencies = self._without_dependencies(changing)
        for resource in own:
            # A removal gets its line below instead, which says what is lost.
            if not (resource["change"] == "remove" and "may_remove" in step):
                sign, _, _ = SIGNS[resource["change"]]
                name, lines = described(resource, step, is_brief=self._is_brief)
                yield Line(f"{INDENT}if run now: {sign} {name}", exact="-" in sign)
                yield from lines
        yield from _dependency_lines(dependencies)
        for resource in step.get("may_remove", ()):
            if "loss" in resource:
                yield Line(f"{INDENT}if run, removes {format_loss(resource['loss'])}", exact=True)

    def _replacement_lines(self, replacement: ReplacementDocument) -> Iterator[Line]:
        yield from map(detail, replacement["notes"])
        if replacement["removals"]:
            moment = "just before this task:" if replacement["removes_first"] else "after all tasks have succeeded:"
            yield detail(moment)
            for line in removal_lines(self._output, replacement["removals"]):
                yield line._replace(text=" " * 6 + line.text, kind=Kind.CHANGE)

    def _remarks(self, step: StepDocument) -> Iterator[str]:
        reason = step["reason"]
        if step["verdict"] in ("failure", "tolerated"):
            yield plain_message(reason)
            task_file = step["place"].partition(":")[0]
            if f"({task_file}:" not in reason:  # the message does not name the file already
                yield f"at {step['place']}"
        elif reason:
            yield from self._reason_remarks(step)
        if step.get("uncompared"):
            yield "apply cannot detect later changes to this task's files"
        if step["open_ended"]:
            yield "this task may add tasks or set variables, so apply cannot check the affected tasks against the plan"
        if step.get("standing"):
            yield "repeated from the last apply"

    def _reason_remarks(self, step: StepDocument) -> Iterator[str]:
        """Yield why `step` is not certain. Without -v, that is said once for each cause, and once for each error."""
        reason = step["reason"]
        cause, _, error = reason.partition(_CURRENTLY)
        is_assumed = step.get("assumed") and ("expected" in step or "preview" in step)
        if not self._is_brief or cause not in self._given_reasons:
            yield f"depends on {reason}" + ("; previewed with current values" if is_assumed else "")
        elif error and reason not in self._given_reasons:
            yield f"would fail if run now: {error}"
        self._given_reasons |= {cause, reason}


def _is_listed(step: StepDocument) -> bool:
    """Whether `step` gets a paragraph of its own without -v, unless it is standing."""
    if step["replacement"]:
        return True
    traits = traits_of(step["module"])
    if step.get("quiet") or (traits.name == "meta" and step["verdict"] not in ("failure", "tolerated")):
        return False
    if step["verdict"] in ("none", "read"):
        return not step["settled"]  # an earlier task may give it work
    if step["verdict"] == "action":
        return traits.name != "tempfile"
    # A task such as `assert` changes nothing, but is listed because it may stop the host.
    return not step["harmless"] or "may_write" in step or (traits.may_stop and step["verdict"] != "contingent")


def _kind_if_unchanged_now(step: StepDocument) -> str:
    """Return the kind of title for a resource that the unsettled `step` leaves unchanged now: `?` or `=`.

    It is `?` if the totals count the step as known after apply, so that the two agree.
    """
    return "undecided" if step_totals(step)["undecided"] else "none"


def uncounted_steps(steps: Iterable[StepDocument]) -> int:
    """Return how many of `steps` are listed with `!` or `?`, but are in no total because they never report a change."""
    return sum(step["harmless"] and step["verdict"] in ("action", "undecided") and _is_listed(step) for step in steps)


def _is_only_named(step: StepDocument) -> bool:
    """Whether `step` runs only after a failure, so that its name is enough. A device's commands are always shown."""
    return step["verdict"] == "contingent" and not step.get("on_device")


def _fills_temporary_file(step: StepDocument) -> bool:
    """Whether `step` stages something in a temporary file. That matters if a listed step uses such a file."""
    return step["subject"].startswith(TEMPORARY_PATH) and "arguments" in step and not step.get("quiet")


def _task_label(step: StepDocument) -> str:
    label = f"handler: {step['task']}" if step["handler"] else step["task"]
    if step.get("private"):
        label += f", {path_in_project(line_of(step['place']))}"
    if item := step.get("item"):
        label += f", item {item}"
    if step["scope"]:
        label += f", on {step['scope']}"
    if "concurrency" in step:
        label += f"; {concurrency_text(step['concurrency'])}"
    return label


def _one_line_suffix(step: StepDocument) -> str:
    """If one line can say all about the undecided `step`, return what follows its subject there. Otherwise ""."""
    would_change = any(resource["change"] != "none" for resource in step.get("preview", ()))
    has_details = would_change or any(step.get(key) for key in ("may_remove", "diff", "replacement", "open_ended"))
    if step["verdict"] != "undecided" or has_details:
        return ""
    if step.get("expected") in ("skipped", "unchanged") and not step.get("on_device"):
        return ", nothing to remove now; apply checks again"  # it is listed only because it is a removal
    if is_expected_handler(step):
        return ", expected to run"
    return ", may run" if step["handler"] else ""


def _dependency_lines(packages: Sequence[ResourceDocument]) -> list[Line]:
    """Return the lines that name the new `packages` which a task pulls in."""
    if not packages:
        return []
    architectures = {package["id"].partition(":")[2] for package in packages}
    names = [package["id"] for package in packages]
    if len(architectures) == 1:
        names = [name.partition(":")[0] for name in names]
    text = f"dependencies ({len(packages)}): {', '.join(names)}"
    return list(map(detail, textwrap.wrap(text, _WIDTH, break_on_hyphens=False, break_long_words=False)))


def _packed(texts: Iterable[str]) -> list[str]:
    """Return `texts` in as few lines as they fit."""
    lines: list[str] = []
    for text in texts:
        if lines and len(lines[-1]) + len(text) < _WIDTH:
            lines[-1] += f", {text}"
        else:
            lines.append(text)
    return lines


def _rechecked_text(effect: str, count: int) -> str:
    nouns = "resource or task" if count == 1 else "resources or tasks"
    return f"{effect} on {count:,} unchanged {nouns} is known after apply (see -v)"


def by_shared_condition(steps: Iterable[StepDocument]) -> Iterator[tuple[str, list[StepDocument]]]:
    """Split `steps` into consecutive groups, and yield `(shared condition, steps)` for each. The condition may be "".

    A shared condition is taken out of each step's own. The step's key `is_said_to_run` then tells whether the line
    above the group says that they are all expected to run.
    """
    for condition, adjacent in groupby(steps, lambda step: _conditions_of(step)[0]):
        group = list(adjacent)
        if not condition or len(group) < _MIN_SHARING:
            yield "", group
            continue
        all_run = all(step.get("expected") == "runs" for step in group)
        shortened: list[StepDocument] = []
        for step in group:
            other_conditions = _joined(_conditions_of(step)[1:])
            shortened.append({**step, "is_said_to_run": all_run, "condition": other_conditions})
        yield condition, shortened


def _conditions_of(step: StepDocument) -> list[str]:
    """Return the conditions of `step`, the outermost first. A document has several as `(a) and (b)`."""
    if step["verdict"] != "undecided" or step.get("private"):  # hidden conditions only look alike
        return [""]
    text = step.get("condition", "")
    conditions: list[str] = []
    depth = 0  # of parentheses
    start = 0  # where the current condition begins
    for position, character in enumerate(text):
        if character == "(":
            depth += 1
        elif character == ")":
            depth -= 1
        if depth == 0 and position >= start:
            # Any other form than `(…) and (…)`, such as `(a) or (b)`, is a single condition.
            is_in_parentheses = character == ")" and text[start] == "("
            following = text[position + 1 : position + 1 + len(_AND)]
            if not is_in_parentheses or following not in (_AND, ""):
                return [text]
            conditions.append(text[start + 1 : position])
            start = position + 1 + len(_AND)
    return conditions if conditions and depth == 0 else [text]


def _joined(conditions: list[str]) -> str:
    return conditions[0] if len(conditions) == 1 else _AND.join(f"({each})" for each in conditions)

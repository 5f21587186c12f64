"""Recognises the differences that the manual lists; each is named by a quotation from its row.

Differences in display are removed, and the comparison continues. A difference that changes the course of the run must be
the earliest on any host, and the rest of the run is not compared.
"""

from __future__ import annotations

import json
import re
from dataclasses import dataclass, replace
from itertools import pairwise, zip_longest
from typing import TYPE_CHECKING, Any, cast

from random_projects.compare import Line, Told, first_difference

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator

    from random_projects.generate import Project

NOTHING = Line("", "", "", "", None, position=10**6)
FAILED = ("fatal", "failed")


def _tasks(value: Any, around: dict[str, Any]) -> Iterator[dict[str, Any]]:
    """Yield the mappings in `value`, each merged over the keywords of its enclosing blocks."""
    if isinstance(value, list):
        for member in cast("list[Any]", value):
            yield from _tasks(member, around)
    elif isinstance(value, dict):
        own = cast("dict[str, Any]", value)
        yield around | {"name": ""} | own
        yield from _tasks(list(own.values()), around | own if "block" in own else around)


@dataclass(frozen=True)
class Parting:
    """The earliest place where the runs differ: the line of each under that banner, NOTHING if it has none."""

    project: Project
    core_run: Told
    our_run: Told
    core: Line
    ours: Line

    def has(self, keyword: str, pattern: str = "", line: Line | None = None) -> bool:
        """Whether the task (of `line`) has a keyword that matches `keyword`, with `pattern` in its value."""
        banner = line.banner if line else self.core.banner or self.ours.banner
        name = re.sub(r"^[A-Z ]*\[(r\d : )?|\]$", "", banner).partition(" ")[0]
        return any(
            re.fullmatch(keyword, key) and re.search(pattern, str(value))
            for task in _tasks(list(self.project.files.values()), {})
            if (str(task["name"]).partition(" ")[0] == name if task["name"] else name in task)
            for key, value in task.items()
        )

    def core_says(self, pattern: str) -> bool:
        """Whether ansible-core reports such an error here. Under no_log it appears only in its error output."""
        hidden = "censored" in self.core.message and self.core.status.startswith(FAILED)
        return bool(re.search(pattern, self.core_run.errors if hidden else self.core.message))

    def only_core_says(self, pattern: str) -> bool:
        """Whether ansible-core reports such an error here, and pyplay gets past it to a result of the same task."""
        has_result = self.ours is not NOTHING or self.has("meta")  # a meta task prints none
        return self.core_says(pattern) and has_result and not re.search(pattern, self.ours.message)

    @property
    def host(self) -> str:
        """The host whose lines differ."""
        return self.core.host or self.ours.host

    @property
    def earlier(self) -> list[Line]:
        """The lines that ansible-core printed under earlier banners."""
        return [line for line in self.core_run.lines if line.position < self.core.position]

    @property
    def core_ended(self) -> bool:
        """Whether ansible-core has ended here without a recap."""
        return self.core is NOTHING and not self.core_run.recap

    @property
    def we_skip(self) -> bool:
        """Whether pyplay skips what fails in ansible-core."""
        return self.core.status.startswith(FAILED) and self.ours.status == "skipping"

    @property
    def only_we_fail(self) -> bool:
        """Whether pyplay prints a failure where ansible-core prints nothing."""
        return self.core is NOTHING and self.ours.status == "fatal"


def _dropped_by_run_once(at: Parting) -> bool:
    if at.core is not NOTHING or any(line.position > at.ours.position for line in at.core_run.of_host(at.ours.host)):
        return False
    last = max((line.position for line in at.core_run.of_host(at.ours.host)), default=0)
    return any(
        line.status in FAILED and last < line.position and at.has("run_once|add_host", line=line)
        for line in at.core_run.lines
    )


def _is_fatal(at: Parting, line: Line) -> bool:
    """Whether `any_errors_fatal` is set on the task of ansible-core's `line`, or on its play."""
    banner = next(each for each in reversed(at.core_run.banners[: line.position]) if each.startswith("PLAY"))
    return any(at.has("any_errors_fatal", "True", each) for each in (line, replace(line, banner=banner)))


def _is_once(at: Parting, line: Line) -> bool:
    return at.has("run_once", line=line)


def _dropped_after_rescue(at: Parting, fails_all: Callable[[Parting, Line], bool]) -> bool:
    """Whether ansible-core leaves the host out of a later play, after another host's failure was rescued."""
    own = at.core_run.of_host(at.ours.host)
    if (
        at.core is not NOTHING
        or not own
        or not any("PLAY" in each for each in at.our_run.banners[own[-1].position : at.ours.position])
    ):
        return False
    return any(
        line.status in FAILED
        and line.host != at.ours.host
        and "rescued=0" not in at.core_run.recap.get(line.host, "rescued=0")
        and fails_all(at, line)
        for line in at.core_run.lines
        if line.position < own[-1].position
    )


def _goes_on_after_unreachable(at: Parting) -> bool:
    end = len(at.our_run.banners)
    last = [line for line in at.core_run.lines if line.position == end and line.status.endswith("unreachable")]
    return at.ours is NOTHING and at.core.position > end and any(_is_fatal(at, line) for line in last)


def _reordered(at: Parting) -> bool:
    def letters(run: Told) -> list[str]:
        lines = [line for line in run.of_host(at.core.host) if line.banner == at.core.banner]
        return sorted("".join(f"{line.status}{line.item}{line.data}" for line in lines))

    uses_sets = re.search(r"\| (union|difference)", str(at.project.files))
    here = at.has(".*", r"\| (union|difference)|\b[ls][23]\b") and at.core is not NOTHING
    return bool(uses_sets) and here and letters(at.core_run) == letters(at.our_run)


def _reads(at: Parting, pattern: str) -> bool:
    """Whether both ran the task, and it or a block around it has `pattern` in a keyword."""
    return NOTHING not in (at.core, at.ours) and at.has(".*", pattern)


def _skips_implicit_tasks(at: Parting) -> bool:
    """Whether only pyplay runs a handler, or only ansible-core repeats a role's task, under `--skip-tags tagged`."""
    if ("--skip-tags", "tagged") not in pairwise(at.project.arguments):
        return False
    theirs, ours = (sum(line.banner == at.core.banner for line in run.lines) for run in (at.core_run, at.our_run))
    repeats = " : " in at.core.banner and theirs > ours > 0
    return repeats or (at.core is NOTHING and "HANDLER" in at.ours.banner)


def _goes_on_after_end_role(at: Parting) -> bool:
    """Whether only ansible-core runs a task of a role, right after an `end_role` that precedes an import."""
    own = [line for line in at.earlier if line.host == at.host]
    between = at.core_run.banners[own[-1].position if own else 0 : at.core.position]
    return (
        " : " in at.core.banner
        and at.ours.banner != at.core.banner
        and any(re.search("end_role.*import_role", str(content)) for content in at.project.files.values())
        and any(at.has("meta", "end_role", line=replace(at.core, banner=banner)) for banner in between)
    )


def _dropped_after_missing_include(at: Parting) -> bool:
    own = at.core_run.of_host(at.host)
    return (
        at.core is NOTHING
        and any(line.status == "fatal" and at.has(INCLUDE, line=line) for line in own)
        and "failed=0" not in at.core_run.recap.get(at.host, "failed=0")
        and any("PLAY" in each for each in at.our_run.banners[own[-1].position : at.ours.position])
    )


def _cut_short(at: Parting) -> bool:
    """Whether, without lock-step, the runs differ only in how far each host got before an error or a meta task."""
    core, ours = at.core_run, at.our_run
    ends = (not core.recap and not ours.recap) or re.search("'end_(play|batch)'", str(at.project.files))
    same = all(a == b for host in core.hosts for a, b in zip(core.of_host(host), ours.of_host(host), strict=False))
    return not at.project.ordered and bool(ends) and same and core.code == ours.code


LOOP, INCLUDE = "loop|with_.*", "include_(tasks|role)"
COURSE: dict[str, Callable[[Parting], bool]] = {
    "`subset` and `superset`": lambda at: at.only_core_says("subset.{1,3}failed: unhashable"),
    "`to_yaml` of a `groupby` result": lambda at: at.only_core_says("to_yaml.*cannot represent an object"),
    "a list `+` an undefined value": lambda at: at.only_core_says("concatenate list .not .{1,3}UndefinedMarker"),
    "`hostvars` in a variable": lambda at: (
        at.only_core_says("hostvars.{1,3}is undefined")
        or (at.core_ended and "keyword 'name': 'hostvars' is undefined" in at.core_run.errors)
    ),
    "a block's name": lambda at: at.only_core_says("Error processing keyword .{1,2}name"),
    "`delegate_to` uses the loop variable": lambda at: at.we_skip and "-> {{ item }}" in at.core.message,
    "a loop that cannot be evaluated": lambda at: (
        at.we_skip and at.has(LOOP) and "item=" not in at.core.item + at.ours.item and "No items" not in at.ours.message
    ),
    "over a string that contains": lambda at: (
        at.core_says("must resolve to a .*str") and "looks like a list" in at.our_run.errors
    ),
    "`ignore_errors` as a template": lambda at: (
        at.has("ignore_errors", "{{") and at.ours.status == f"{at.core.status} ignored"
    ),
    "`run_once` as a template": lambda at: (
        at.core is NOTHING and at.has("run_once", "{{") and "'b1': 'no'" in str(at.project.files)
    ),
    "a `run_once` task fails in a block": lambda at: _dropped_by_run_once(at) or _dropped_after_rescue(at, _is_once),
    "under `any_errors_fatal` is rescued": lambda at: _dropped_after_rescue(at, _is_fatal),
    "unreachable under `any_errors_fatal`": _goes_on_after_unreachable,
    "a meta task's `when`": lambda at: at.core_ended and at.only_we_fail and at.has("meta"),
    "a looped include has missing files": lambda at: at.only_we_fail and at.has(INCLUDE) and at.has(LOOP),
    "one item of a looped include fails": lambda at: (
        at.core.status == "included"
        and any(line.status == "failed" and line.banner == at.core.banner for line in at.core_run.of_host(at.core.host))
    ),
    "an unreachable delegate": lambda at: "unreachable" in at.core.status and "the delegate cannot" in at.ours.message,
    "that an earlier task would create": lambda at: (
        at.core_says("is absent|not found")
        and bool(re.search("would have|earlier tasks may create", at.our_run.errors + at.ours.message))
    ),
    "`add_host` with the `free`": lambda at: at.core_ended and "bypasses the host loop" in at.core_run.errors,
    "`meta: refresh_inventory` under `free`": lambda at: (
        at.core_ended
        and at.core_run.code < 0
        and not at.project.ordered
        and "refresh_inventory" in str(at.project.files)
    ),
    "the order of `union`": _reordered,
    "the role has a later `import_role`": _goes_on_after_end_role,
    "`--skip-tags tagged`": _skips_implicit_tasks,
    "an included file is missing, and the failure is rescued": _dropped_after_missing_include,
    "**Arguments of static roles**": lambda at: (
        not at.our_run.banners
        and "error[wrong-type]: role" in at.our_run.errors
        and any("Validating arguments" in line.banner and line.status == "fatal" for line in at.core_run.lines)
    ),
    "the variables that hosts read from each other": lambda at: (
        not at.project.ordered
        and _reads(at, "play_hosts")
        and any(line.status in FAILED and line.host != at.host for line in at.core_run.lines)
    ),
    "before one ends the play or the run": _cut_short,
    "when an unknown handler ends the run": lambda at: (
        NOTHING in (at.core, at.ours)
        and all(
            "requested handler" in run.errors
            and run.code == 1
            and (not at.project.ordered or len(run.banners) == min(at.core.position, at.ours.position))
            for run in (at.core_run, at.our_run)
        )
    ),
}


def _rewritten(run: Told, change: Callable[[str], str]) -> Told:
    """Return `run` with `change` applied to its banners and to each text in its results."""

    def data(line: Line) -> Any:
        return json.loads(
            re.sub(r'"(\\.|[^"\\])*"', lambda text: json.dumps(change(json.loads(text[0]))), json.dumps(line.data))
        )

    lines = [replace(line, banner=change(line.banner), data=data(line)) for line in run.lines]
    return replace(run, lines=lines, banners=[change(banner) for banner in run.banners])


def _without_error_words(run: Told, _project: Project) -> Told:
    return _rewritten(run, lambda text: re.sub(r"<< error \d+ - .*>>", "<< error >>", text))


def _without_racing_banners(run: Told, project: Project) -> Told:
    """Under free, `included:` lines are below whichever banner was printed last, and names are of any host."""
    if project.ordered:
        return run
    lines = [
        replace(line, banner="" if line.status == "included" else re.sub(r"(T\d+) .*", r"\1]", line.banner))
        for line in run.lines
    ]
    return replace(run, lines=lines)


def _without_names_of_batches(run: Told, project: Project) -> Told:
    """Give each task the name that it had in the first batch."""
    if "'serial'" not in str(project.files):
        return run
    first: dict[str, str] = {}
    same = {banner: first.setdefault(re.sub(r"(T\d+) .*", r"\1", banner), banner) for banner in run.banners}
    lines = [replace(line, banner=same.get(line.banner, line.banner)) for line in run.lines]
    return replace(run, lines=lines, banners=[same[banner] for banner in run.banners])


DISPLAY: dict[str, Callable[[Told, Project], Told]] = {
    "worded differently": _without_error_words,
    "a templated task name under `free`": _without_racing_banners,
    "a templated task name under `serial`": _without_names_of_batches,
}


def _covers(core: Any, ours: Any, *, more_keys: bool = False, placeholder: str | None = None) -> bool:
    """Whether the values are equal, but for `more_keys` of ours, or for where ansible-core has `placeholder`."""
    if core.__class__ is ours.__class__ is list and len(core) == len(ours):
        core, ours = dict(enumerate(core)), dict(enumerate(ours))
    if core.__class__ is not dict or ours.__class__ is not dict:
        return core == ours or (placeholder is not None and core == placeholder)
    same_keys = core.keys() <= ours.keys() if more_keys else core.keys() == ours.keys()
    return same_keys and all(
        _covers(core[key], ours[key], more_keys=more_keys, placeholder=placeholder) for key in core
    )


def _more_in_check_mode(at: Parting) -> bool:
    checks = "--check" in at.project.arguments or "'check_mode': True" in str(at.project.files)
    about_file = "DIR/out/" in at.ours.message
    return (
        checks and about_file and at.core.item == at.ours.item and _covers(at.core.data, at.ours.data, more_keys=True)
    )


ONE_LINE: dict[str, Callable[[Parting], bool]] = {
    "results in check mode": _more_in_check_mode,
    "mapping keys that are templates": lambda at: (
        at.core.item == at.ours.item and _covers(at.core.data, at.ours.data, placeholder="{{ n1 }}")
    ),
    "`no_log` as a template": lambda at: (
        "censored" in at.core.message
        and at.core.status.startswith(("skipping", *FAILED))
        and at.has("no_log", "{{")
        and bool(re.search(r"'b1': ('no'|False|.{{)", str(at.project.files)))
    ),
    "worded differently": lambda at: (
        at.has("include_vars")
        and at.core.item == at.ours.item
        and (at.core.data and {key: value for key, value in at.core.data.items() if key != "message"} == at.ours.data)
    ),
}


def _aligned(project: Project, core: Told, ours: Told, applies: Callable[[Parting], bool]) -> Told:
    """Return `core` with our data in the lines of the same task and status to which a row `applies`."""
    others = {host: iter(ours.of_host(host)) for host in core.hosts}
    lines: list[Line] = []
    for left in core.lines:
        right = next(others[left.host], NOTHING)
        near = left != right and (left.banner, left.status) == (right.banner, right.status)
        excused = near and applies(Parting(project, core, ours, left, right))
        lines.append(replace(left, item=right.item, data=right.data) if excused else left)
    return replace(core, lines=lines)


def partings(project: Project, core: Told, ours: Told) -> list[Parting]:
    """Return the first difference of each host that is among the earliest; without lock-step, of every host."""
    found: list[tuple[int, Parting]] = []
    for host in sorted({*core.hosts, *ours.hosts}):
        for left, right in zip_longest(core.of_host(host), ours.of_host(host), fillvalue=NOTHING):
            if left != right:
                pairs = [(left, right)] if left.banner == right.banner else []
                if not pairs or left.position != right.position:
                    pairs += [(left, NOTHING), (NOTHING, right)]
                found += [
                    (min(a.position, b.position), Parting(project, core, ours, a, b)) for a, b in pairs if a is not b
                ]
                break
    earliest = min((position for position, _ in found), default=0)
    return [parting for position, parting in found if position == earliest or not project.ordered]


def documented(project: Project, core: Told, ours: Told) -> str | None:
    """Return the quotation from the row that explains why the runs differ, or None."""
    if ours.crashed or ours.code < 0:
        return None
    for row, rewrite in DISPLAY.items():
        core, ours = rewrite(core, project), rewrite(ours, project)
        if first_difference(core, ours, ordered=project.ordered) is None:
            return row
    for row, applies in ONE_LINE.items():
        core = _aligned(project, core, ours, applies)
        if first_difference(core, ours, ordered=project.ordered) is None:
            return row
    earliest = partings(project, core, ours)
    return next((row for row, applies in COURSE.items() if any(map(applies, earliest))), None)

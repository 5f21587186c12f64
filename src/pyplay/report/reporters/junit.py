"""The reporter `junit`: writes an XML file for CI servers, with one test case for each task on each host."""

from __future__ import annotations

import os
import time
from collections.abc import Callable, Sequence
from xml.sax.saxutils import escape, quoteattr

from pyplay.base.dataclass import dataclass, replace
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.language.playbook.action_table import traits_of
from pyplay.report.atomic_files import write_atomically
from pyplay.report.dump import dump
from pyplay.report.failures import failure_reason
from pyplay.report.lines import arguments_text
from pyplay.report.places import line_of
from pyplay.report.shown import CENSORED, censor, clean, printable
from pyplay.tasks.contract.events import HostEnd, Include, PlayStart, Reporter, RunEnd, RunStart, TaskStart
lazy from pyplay.report.output import Output
lazy from pyplay.tasks.contract.messages import TaskResult


@dataclass(frozen=True, slots=True, kw_only=True)
class JunitOptions:
    """The report's options. Source: the options of Ansible's callback `junit`."""

    directory: str
    task_class: bool = False  # a test's class name is the task's file, not `file:line`
    relative_to: str | None = None  # paths are relative to this directory
    out_of_tree: str | None = None  # replaces the directory of files outside `relative_to`
    fail_on_change: bool = False
    fail_on_ignore: bool = False
    facts: bool = True  # include tasks that gather facts
    hide_arguments: bool = False
    prefix: str = ""  # include only failures, and tasks whose name starts with this prefix


@dataclass(slots=True)
class _Case:
    """One test case. `body` is the element that holds the outcome, as XML."""

    classname: str
    name: str
    arguments: str
    seconds: float
    outcome: str
    body: str


class JunitReporter(Reporter):
    """Collects test cases as text and writes them when the run ends. Write errors go to `warn`."""

    def __init__(self, output: Output, options: JunitOptions, warn: Callable[[Diagnostic], None]) -> None:
        self._output, self._options, self._warn = output, options, warn
        self._suite, self._play = "playbook", ""
        self._task = TaskStart(name="")
        self._start_time = 0.0
        self._tasks: dict[int, tuple[TaskStart, float]] = {}
        self._cases: list[_Case] = []

    def run_started(self, event: RunStart) -> None:
        """Name the test suite after the playbook."""
        if event.playbooks:
            self._suite = os.path.splitext(os.path.basename(event.playbooks[0]))[0]  # noqa: PTH119, PTH122  # str paths

    def play_started(self, play: PlayStart) -> None:
        """Record the play's name, which prefixes its test names."""
        self._play = play.name
        self._tasks.clear()

    def task_started(self, task: TaskStart) -> None:
        """Record the start time."""
        self._task, self._start_time = task, time.monotonic()
        self._tasks.setdefault(task.id, (task, self._start_time))

    def included(self, event: Include) -> None:
        """Add a test case for the include task on each host, and one more test case that names the included file."""
        path, hosts = event.path, event.hosts
        for host in hosts:
            self._add_case(self._task, self._start_time, host, "ok", _output_element(dump({"changed": False})))
        text = f"{path}: [{', '.join(hosts)}]"
        self._add_case(self._task, self._start_time, "include", "ok", _output_element(text))

    def host_ended(self, event: HostEnd) -> None:
        """Add a test case for the task on this host."""
        result = event.result
        if traits_of(event.action).shown == "facts" and not self._options.facts:
            return
        task, start_time = self._tasks.get(result.task_id, (self._task, self._start_time))
        task = replace(task, private=True) if result.private else task  # `no_log` may differ between hosts
        self._add_case(task, start_time, result.host, *self._outcome(result, event.action, task))

    def _outcome(self, result: TaskResult, action: str, task: TaskStart) -> tuple[str, str]:
        """Return the outcome and its element. Words in the task's name or arguments can expect a failure."""
        values = censor(result.result, private=result.private, looped=result.looped)
        if result.skipped:
            reason = "" if result.private else str(values.get("skip_reason") or values.get("msg") or "")
            return "skipped", f"<skipped>{_text(reason or 'skipped')}</skipped>"
        shown = dump(clean(values, verbosity=self._output.verbosity, action=action), indent=1)
        arguments = "" if self._options.hide_arguments else arguments_text(task)
        title = "" if result.unreachable else f"{task.name} {arguments}"  # such a task has not run
        is_error = (result.failed or result.unreachable) and (not result.ignored or self._options.fail_on_ignore)
        fails = is_error or (result.changed and self._options.fail_on_change)
        if fails and "EXPECTED FAILURE" in title:
            fails = False
        elif "TOGGLE RESULT" in title:
            fails = not fails
        if not fails:
            return "ok", _output_element(shown)
        if is_error:
            message = CENSORED if result.private else failure_reason(result.result)
            return "error", f'<error message={_attribute(message)} type="error">{_text(shown)}</error>'
        message = "changed" if result.changed and self._options.fail_on_change else "it was expected to fail"
        return "failure", f'<failure message="{message}" type="failure">{_text(shown)}</failure>'

    def _add_case(self, task: TaskStart, start_time: float, host: str, outcome: str, body: str) -> None:
        is_chosen = any(name.startswith(self._options.prefix) for name in (task.name, task.name.rpartition(" : ")[2]))
        if not is_chosen and outcome not in ("error", "failure"):
            return
        arguments = "" if self._options.hide_arguments else arguments_text(task)
        name = f"[{host}] {self._play}: {task.name}"
        self._cases.append(_Case(self._classname(task), name, arguments, time.monotonic() - start_time, outcome, body))

    def _classname(self, task: TaskStart) -> str:
        options = self._options
        path = line_of(task.path)
        if options.relative_to:
            path = os.path.relpath(path, os.path.expanduser(options.relative_to))  # noqa: PTH111  # str paths
            if options.out_of_tree is not None and path.startswith(os.pardir + os.sep):
                path = options.out_of_tree + os.path.basename(path)  # noqa: PTH119  # str paths
        return os.path.splitext(path.rpartition(":")[0])[0] if options.task_class else path  # noqa: PTH122  # str paths

    def run_ended(self, event: RunEnd) -> None:
        """Write the report to `PLAYBOOK-TIMESTAMP.xml` in the configured directory."""
        del event
        directory = os.path.expanduser(self._options.directory)  # noqa: PTH111  # str paths
        path = os.path.join(directory, f"{self._suite}-{time.time()}.xml")  # noqa: PTH118  # str paths
        try:
            os.makedirs(directory, exist_ok=True)  # noqa: PTH103  # str paths
            write_atomically(path, (self._output.mask(line) for line in self._document()))
        except OSError as error:
            text = f"cannot write the test report to {path}: {error.strerror or error}"
            help_ = "set JUNIT_OUTPUT_DIR to a writable directory"
            self._warn(Diagnostic("junit", text, severity=Severity.WARNING, help=help_))

    def _document(self) -> Sequence[str]:
        cases = self._cases
        count = {kind: sum(case.outcome == kind for case in cases) for kind in ("error", "failure", "skipped")}
        seconds = sum(case.seconds for case in cases)
        common = f'disabled="0" errors="{count["error"]}" failures="{count["failure"]}"'
        totals = f'tests="{len(cases)}" time="{seconds:.6f}"'
        suite = f'<testsuite {common} name={_attribute(self._suite)} skipped="{count["skipped"]}" {totals}>'
        return [
            '<?xml version="1.0" encoding="utf-8"?>\n',
            f"<testsuites {common} {totals}>\n\t{suite}\n",
            *(_element(case, self._output.mask_all) for case in cases),
            "\t</testsuite>\n</testsuites>\n",
        ]


def _element(case: _Case, mask: Callable[[str], str]) -> str:
    """Return `case` as XML. Its arguments are masked only now, since its module may have named secret ones."""
    name = f"{case.name} {mask(case.arguments)}".rstrip()
    head = f'classname={_attribute(case.classname)} name={_attribute(name)} time="{case.seconds:.6f}"'
    return f"\t\t<testcase {head}>\n\t\t\t{case.body}\n\t\t</testcase>\n"


def _output_element(text: str) -> str:
    return f"<system-out>{_text(text)}</system-out>"


def _attribute(text: str) -> str:
    return quoteattr(printable(text), {"\n": "&#10;", "\t": "&#9;"})


def _text(text: str) -> str:
    return escape(printable(text))

"""The callbacks `default`, `minimal` and `oneline`, as base classes for users' plugins.

They print the same lines as pyplay's reporters of the same names. Unlike those reporters, they print through `Display`
and call the helper methods that subclasses commonly override.
"""

import json
from functools import cached_property
from typing import Any

from pyplay.plugins.callbacks.base import CallbackBase
from pyplay.plugins.callbacks.views import TaskInclude
from pyplay.report.failures import FailureFormatter
from pyplay.report.lines import has_failed_items, without_item
from pyplay.report.recap import custom_lines, recap_line
from pyplay.report.reporters.minimal import MinimalReporter, host_state, is_command
from pyplay.report.reporters.oneline import OneLineReporter
from pyplay.report.shown import is_debug
from pyplay.tasks.contract.events import HostStats

# ruff: noqa: SLF001  # Ansible's attribute names


def is_lock_step(play: Any) -> bool:
    """Whether all hosts of the play begin each task together."""
    return not play.strategy.endswith(("free", "host_pinned", "graph"))


class _StdoutCallback(CallbackBase):
    CALLBACK_TYPE = "stdout"

    def _write_line(self, text: str, state: str, *, stderr: bool = False) -> None:
        self._display.display(text, color=self._pyplay_console.colour_of(state), stderr=stderr)

    def _result_text(self, result: Any, **options: Any) -> str:
        self._clean_results(result.result, result.task.action)
        return self._dump_results(result.result, **options)

    def v2_on_file_diff(self, result: Any) -> None:
        """Write the result's diff."""
        if result.result.get("changed") and (text := self._get_diff(result.result.get("diff") or ())):
            self._display.display(text)


class Minimal(_StdoutCallback):
    """One entry per host and task."""

    def _write_entry(self, result: Any, ignore_errors: Any = None) -> None:
        del ignore_errors
        self._handle_warnings_and_exception(result)
        state, colour = host_state(result.ended)
        self._write_line(f"{result.host} | {self._entry_text(result, state)}", colour)

    def _entry_text(self, result: Any, state: str) -> str:
        if result.ended.skipped or is_command(result.ended, result.task.action):
            return MinimalReporter(self._pyplay_console.output).entry(result.ended, state, result.task.action)
        return f"{state} => {self._result_text(result, indent=4)}"

    v2_runner_on_ok = v2_runner_on_failed = v2_runner_on_skipped = v2_runner_on_unreachable = _write_entry


class OneLine(Minimal):
    """One line per host and task."""

    def _entry_text(self, result: Any, state: str) -> str:
        return OneLineReporter(self._pyplay_console.output).entry(result.ended, state, result.task.action)


class Default(_StdoutCallback):
    """The `default` callback: prints banners, one line per host and loop item, and the recap."""

    _play: Any = None
    _last_task_banner: str | None = None
    _last_task_name: str | None = None

    @cached_property
    def _task_type_cache(self) -> dict[str, str]:
        return {}

    @cached_property
    def _pyplay_failures(self) -> FailureFormatter:
        return FailureFormatter(str)

    def v2_playbook_on_start(self, playbook: Any) -> None:
        """Write the playbook's name, at -vv and above."""
        if self._display.verbosity > 1:
            self._display.banner(f"PLAYBOOK: {playbook._file_name}")

    def v2_playbook_on_play_start(self, play: Any) -> None:
        """Write the play's banner."""
        self._play, name = play, play.get_name().strip()
        self._display.banner((f"PLAY [{name}]" if name else "PLAY") + self._check_marker(play))

    def v2_playbook_on_no_hosts_matched(self) -> None:
        """Report that the play is skipped."""
        self._write_line("skipping: no hosts matched", "skip")

    def v2_playbook_on_no_hosts_remaining(self) -> None:
        """Report that no host is left."""
        self._display.banner("NO MORE HOSTS LEFT")

    def v2_playbook_on_task_start(self, task: Any, is_conditional: Any) -> None:
        """Write the task's banner. If ok or skipped results are hidden, delay the banner until a result is shown."""
        del is_conditional
        self._task_start(task, prefix="TASK")

    def v2_playbook_on_handler_task_start(self, task: Any) -> None:
        """Write the handler's banner, as for a task."""
        self._task_start(task, prefix="RUNNING HANDLER")

    def v2_runner_on_start(self, host: Any, task: Any) -> None:
        """Report that a host starts a task, if `show_per_host_start` is enabled."""
        if self._is_enabled("show_per_host_start"):
            self._write_line(f" [started {task} on {host}]", "ok")

    def v2_playbook_on_include(self, included_file: Any) -> None:
        """Write the name of the included file and the hosts that include it."""
        if self._is_enabled("display_included_hosts"):
            label = self._get_item_label(included_file._vars)
            text = f"included: {included_file._filename} for {', '.join(map(str, included_file._hosts))}"
            self._write_line(f"{text} => (item={label})" if label else text, "skip")

    def v2_on_file_diff(self, result: Any) -> None:
        """Write the result's diff below the task's banner."""
        if result.result.get("changed"):
            self._ensure_banner(result)
        super().v2_on_file_diff(result)

    def v2_runner_on_ok(self, result: Any) -> None:
        """Write the host's line, unless its loop items were already shown."""
        if not result.ended.looped:
            self._write_success(result, "")

    def v2_runner_item_on_ok(self, result: Any) -> None:
        """Write the item's line."""
        self._write_success(result, f" => (item={self._get_item_label(result.result)})")

    def v2_runner_on_skipped(self, result: Any) -> None:
        """Write the host's line."""
        self._process_items(result)
        self._write_skip(result, "")

    def v2_runner_item_on_skipped(self, result: Any) -> None:
        """Write the item's line."""
        self._write_skip(result, f" => (item={self._get_item_label(result.result)}) ")

    def v2_runner_on_failed(self, result: Any, ignore_errors: Any = None) -> None:
        """Write the failure, unless it was already shown by the lines of the failed loop items."""
        head = f"fatal: [{self.host_label(result)}]: FAILED!"
        if not (result.ended.looped and has_failed_items(result.ended.result)):
            self._write_failure(result, head, "error")
        elif is_debug(result.task.action) and not result.ended.private:  # ansible-core sums up only such a loop
            self._write_line(f"{head} => {json.dumps({'msg': result.result.get('msg')})}", "error")
        if ignore_errors:
            self._write_line("...ignoring", "skip")

    def v2_runner_item_on_failed(self, result: Any) -> None:
        """Write the item's failure."""
        label = self._get_item_label(result.result)
        self._write_failure(result, f"failed: [{self.host_label(result)}] (item={label})", "error")

    def v2_runner_on_unreachable(self, result: Any) -> None:
        """Write why the host was not reached."""
        self._write_failure(result, f"fatal: [{self.host_label(result)}]: UNREACHABLE!", "unreachable")
        if result.ended.ignored:
            self._write_line("...ignoring", "skip")

    def v2_runner_retry(self, result: Any) -> None:
        """Write that an attempt failed."""
        retries_left = result.result.get("retries", 0) - result.result.get("attempts", 0)
        text = f"FAILED - RETRYING: [{self.host_label(result)}]: {result.task_name} ({retries_left} retries left)."
        detail = f"Result was: {self._dump_results(result.result)}" if self._run_is_verbose(result, 2) else ""
        self._write_line(text + detail, "verbose")

    def v2_runner_on_async_poll(self, result: Any) -> None:
        """Write that a background job still runs."""
        values = result.result
        self._write_job(result, "POLL", f" started={values.get('started')} finished={values.get('finished')}")

    def v2_runner_on_async_ok(self, result: Any) -> None:
        """Write that a background job is done."""
        self._write_job(result, "OK")

    def v2_runner_on_async_failed(self, result: Any) -> None:
        """Write that a background job failed."""
        self._write_job(result, "FAILED")

    def v2_playbook_on_stats(self, stats: Any) -> None:
        """Write the recap."""
        self._display.banner("PLAY RECAP")
        for host in sorted(stats.processed):
            summary = stats.summarize(host)
            counts = HostStats(failed=summary.pop("failures"), **summary)
            self._display.display(recap_line(host, counts, self._pyplay_console.output))
        self._display.display("")
        if stats.custom and self._is_enabled("show_custom_stats"):
            self._display.banner("CUSTOM STATS:")
            self._display.display("\n".join(custom_lines(stats.custom, str)) + "\n\n")

    def _task_start(self, task: Any, prefix: str | None = None) -> None:
        self._task_type_cache[task._uuid] = prefix or "TASK"
        if is_lock_step(task.play):
            self._last_task_banner, self._last_task_name = None, task.get_name().strip()
            if self._is_enabled("display_ok_hosts") and self._is_enabled("display_skipped_hosts"):
                self._print_task_banner(task)

    def _print_task_banner(self, task: Any) -> None:
        title = task.get_name().strip()
        if self._pyplay_console.settings.display_args_to_stdout and not task.no_log:
            title += " " + ", ".join(f"{key}={value}" for key, value in task.args.items())
        self._display.banner(f"{self._task_type_cache.get(task._uuid, 'TASK')} [{title}]{self._check_marker(task)}")
        if self._display.verbosity > 1:
            self._print_task_path(task)
        self._last_task_banner = task._uuid
        self._pyplay_failures.start(task.source.origin.shown)

    def _is_enabled(self, name: str) -> bool:
        return bool(self._option_or(name, getattr(self._pyplay_console.settings, name)))

    def _check_marker(self, subject: Any) -> str:
        return " [CHECK MODE]" if subject.check_mode and self._is_enabled("check_mode_markers") else ""

    def _ensure_banner(self, result: Any) -> None:
        if self._last_task_banner != result.task._uuid:
            self._print_task_banner(result.task)

    def _write_success(self, result: Any, item: str) -> None:
        state = "changed" if result.result.get("changed") else "ok"
        if isinstance(result.task, TaskInclude):
            self._ensure_banner(result)
        elif state == "changed" or self._is_enabled("display_ok_hosts"):
            self._write_result(result, f"{state}: [{self.host_label(result)}]{item}", state)

    def _write_skip(self, result: Any, item: str) -> None:
        if self._is_enabled("display_skipped_hosts"):
            self._write_result(result, f"skipping: [{result.host}]{item}", "skip")

    def _write_result(self, result: Any, head: str, state: str) -> None:
        self._ensure_banner(result)
        self._handle_warnings_and_exception(result)
        self._write_line(f"{head} => {self._result_text(result)}" if self._run_is_verbose(result) else head, state)

    def _write_failure(self, result: Any, head: str, state: str) -> None:
        self._ensure_banner(result)
        self._handle_warnings_and_exception(result)
        if self._is_enabled("show_task_path_on_failure") and self._display.verbosity < 2:
            self._print_task_path(result.task)
        if result.ended.label is not None and not self._display.verbosity:
            result._result = without_item(result.result)
        details = self._pyplay_failures.place(result.ended.result, private=result.ended.private)
        for text in filter(None, (f"{head} => {self._result_text(result)}", details)):
            self._write_line(text, state, stderr=self._is_enabled("display_failed_stderr"))

    def _write_job(self, result: Any, state: str, more: str = "") -> None:
        self._write_line(f"ASYNC {state} on {result.host}: jid={result.result.get('ansible_job_id')}{more}", "verbose")

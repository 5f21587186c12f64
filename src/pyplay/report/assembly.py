"""Create the built-in reporters by name, configured from the settings.

`run.console` calls this in the controller, with the names that `report.names` has selected.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from pyplay.base.dataclass import dataclass, replace
from pyplay.base.diagnostics.model import Diagnostic
from pyplay.report.display_options import OutputOptions, ResultFormat
from pyplay.report.names import MACHINE_READABLE
lazy from pyplay.base.config.settings import Settings
lazy from pyplay.report.output import Output
lazy from pyplay.report.reporters.command_lines import CommandLinesReporter
lazy from pyplay.report.reporters.dense import DenseReporter
lazy from pyplay.report.reporters.json_document import JsonReporter
lazy from pyplay.report.reporters.json_lines import JsonLinesReporter
lazy from pyplay.report.reporters.junit import JunitOptions, JunitReporter
lazy from pyplay.report.reporters.minimal import MinimalReporter
lazy from pyplay.report.reporters.minimal_terminal import MinimalTerminalReporter
lazy from pyplay.report.reporters.oneline import OneLineReporter
lazy from pyplay.report.reporters.quiet import QuietReporter
lazy from pyplay.report.reporters.terminal import TerminalReporter
lazy from pyplay.report.reporters.text import TextReporter
lazy from pyplay.report.reporters.timing import (
    ProfileOptions,
    ProfileRolesReporter,
    ProfileTasksReporter,
    TimerReporter,
)
lazy from pyplay.report.reporters.tree import TreeReporter
lazy from pyplay.report.reporters.unixy import UnixyReporter
lazy from pyplay.tasks.contract.events import Reporter

_UNLIMITED_WIDTH = 1_000_000  # columns
_VARIANTS = {
    "skippy": {"skipped": False},
    "actionable": {"skipped": False, "ok": False},
    "stderr": {"failed_stderr": True},
    "default_without_diff": {"diffs": False},
}
"""The reporters that are `default` with other `OutputOptions`."""


def display_options_of(settings: Settings, output: Output, *, check: bool) -> OutputOptions:
    """Return the display options from the settings; `check` means that the run is in check mode."""
    form = ResultFormat(
        yaml=settings.callback_result_format == "yaml",
        pretty=settings.callback_format_pretty,
        indent=max(1, settings.callback_result_indentation),
        yaml_width={"default": 80, "no-break": _UNLIMITED_WIDTH}.get(
            settings.callback_result_yaml_line_width,
            output.width,
        ),
    )
    return OutputOptions(
        format=form,
        skipped=settings.display_skipped_hosts,
        ok=settings.display_ok_hosts,
        included=settings.display_included_hosts,
        failed_stderr=settings.display_failed_stderr,
        arguments=settings.display_args_to_stdout,
        custom_stats=settings.show_custom_stats,
        task_path_on_failure=settings.show_task_path_on_failure,
        check_mode_markers=settings.check_mode_markers,
        host_start=settings.show_per_host_start,
        dry_run=check and settings.check_mode_markers,
    )


@dataclass(frozen=True, slots=True)
class ReporterFactory:
    """Creates reporters that write to `output`. Reporters that write files report errors to `warn`."""

    output: Output
    display_options: OutputOptions
    settings: Settings
    warn: Callable[[Diagnostic], None]

    def for_additional(self, stdout_reporter: str) -> ReporterFactory:
        """Return the factory for the reporters that run in addition to `stdout_reporter`.

        If `stdout_reporter` writes machine-readable output, the additional reporters write to standard error.
        """
        return replace(self, output=self.output.on_stderr()) if stdout_reporter in MACHINE_READABLE else self

    def brief(self) -> ReporterFactory:
        """Return the factory for reporters that omit what changes nothing, unless a setting asks for it."""
        unset = (name for name in ("ok", "skipped", "included") if f"display_{name}_hosts" not in self.settings.origins)
        return replace(self, display_options=replace(self.display_options, brief=True, **dict.fromkeys(unset, False)))

    def make(self, name: str) -> Reporter:
        """Return a new reporter. `name` must be in `names.STDOUT_REPORTERS` or `names.ADDITIONAL_REPORTERS`."""
        return self._default(**_VARIANTS[name]) if name in _VARIANTS else getattr(self, f"_{name}")()

    def _default(self, **changes: Any) -> Reporter:
        return TextReporter(self.output, replace(self.display_options, **changes))

    def for_terminal(self, name: str) -> Reporter:
        """Return the variant of `default` or `minimal` for a person at a terminal."""
        if name == "minimal":
            return MinimalTerminalReporter(self.output, self.display_options)
        return TerminalReporter(self.output, self.display_options)

    def command_lines(self) -> Reporter:
        """Return the reporter for `--live`."""
        return CommandLinesReporter(self.output)

    def _yaml(self) -> Reporter:
        return self._default(format=replace(self.display_options.format, yaml=True))

    def _debug(self) -> Reporter:
        return self._default(format=replace(self.display_options.format, sections=True))

    def _unixy(self) -> Reporter:
        return UnixyReporter(self.output, self.display_options)

    def _dense(self) -> Reporter:
        return DenseReporter(self.output)

    def _minimal(self) -> Reporter:
        return MinimalReporter(self.output, self.display_options)

    def _oneline(self) -> Reporter:
        return OneLineReporter(self.output, self.display_options)

    def _null(self) -> Reporter:
        return QuietReporter(self.output)

    def _json(self) -> Reporter:
        return JsonReporter(
            self.output,
            indent=max(0, self.settings.json_indent),
            custom_stats=self.display_options.custom_stats,
        )

    def _jsonl(self) -> Reporter:
        indent = max(0, self.settings.json_indent) if "json_indent" in self.settings.origins else 0
        return JsonLinesReporter(self.output, indent=indent, custom_stats=self.display_options.custom_stats)

    def _tree(self) -> Reporter:
        return TreeReporter(self.output, self.settings.tree_directory, self.warn)

    def _timer(self) -> Reporter:
        return TimerReporter(self.output)

    def _profile_tasks(self) -> Reporter:
        settings = self.settings
        limit = settings.profile_tasks_output_limit
        options = ProfileOptions(
            time_format=settings.profile_tasks_datetime_format,
            limit=int(limit) if limit.isdecimal() else None,
            order=settings.profile_tasks_sort_order,
            summary_only=settings.profile_tasks_summary_only,
        )
        return ProfileTasksReporter(self.output, options)

    def _profile_roles(self) -> Reporter:
        return ProfileRolesReporter(self.output, summary_only=self.settings.profile_roles_summary_only)

    def _junit(self) -> Reporter:
        settings = self.settings
        options = JunitOptions(
            directory=settings.junit_output_dir,
            task_class=settings.junit_task_class,
            relative_to=settings.junit_task_relative_path,
            out_of_tree=settings.junit_replace_out_of_tree_path,
            fail_on_change=settings.junit_fail_on_change,
            fail_on_ignore=settings.junit_fail_on_ignore,
            facts=settings.junit_include_setup_tasks_in_report,
            hide_arguments=settings.junit_hide_task_arguments,
            prefix=settings.junit_test_case_prefix,
        )
        return JunitReporter(self.output, options, self.warn)

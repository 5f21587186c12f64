"""Results and statistics as callback plugins see them. Source: observed with ansible-core 2.21."""

from collections.abc import Mapping
from functools import cached_property
from typing import Any

from pyplay.base.source.shapes import Result, ResultView, is_list, is_map
from pyplay.plugins.api.ansible.vars.clean import copy_as_plain
from pyplay.report.shown import censor, is_gathered_facts
from pyplay.tasks.contract.messages import ItemResult, TaskResult
lazy from pyplay.plugins.api.members import Host
lazy from pyplay.plugins.callbacks.views import Task
lazy from pyplay.tasks.contract.events import HostStats

_VERBOSITY_KEYS = frozenset({"_ansible_verbose_always", "_ansible_verbose_override"})


class CallbackTaskResult:
    """The result of a task, a loop item or an `until` attempt, in the form that plugins expect.

    `ended` is pyplay's own record of the same result, with secrets masked.
    """

    def __init__(self, host: Host, task: Task, ended: TaskResult | ItemResult) -> None:
        self.host = self._host = host
        self.task = self._task = task
        self.ended, self.task_name = ended, task.get_name()

    def clean_copy(self) -> CallbackTaskResult:
        """Return an independent copy, so that no callback sees another one's changes."""
        return CallbackTaskResult(self.host, self.task, self.ended)

    @cached_property
    def _result(self) -> Result:
        ended = self.ended
        values = _plugin_result(ended.result, private=ended.private)
        if isinstance(ended, TaskResult) and ended.looped and is_list(items := ended.result.get("results")):
            values["results"] = [_plugin_result(item, private=ended.private) for item in items if is_map(item)]
        if isinstance(ended, ItemResult) and ended.label is not None:
            values["_ansible_item_label"] = copy_as_plain(ended.label)
        if is_gathered_facts(ended.result, self.task.resolved_action):
            values["_ansible_verbose_override"] = True
        if ended.delegate and not self.is_skipped():
            address = ended.delegate_address or ended.delegate
            values["_ansible_delegated_vars"] = {"ansible_delegated_host": ended.delegate, "ansible_host": address}
        return values

    @cached_property
    def _task_fields(self) -> dict[str, Any]:
        return self.task.dump_attrs()

    result = property(lambda self: self._result)
    task_fields = property(lambda self: self._task_fields)
    warnings = property(lambda self: self._result.get("warnings", []))
    deprecations = property(lambda self: self._result.get("deprecations", []))
    exception = property(lambda self: self._result.get("exception"))

    def is_changed(self) -> bool:
        """Whether the task reported a change."""
        return bool(self.ended.result.get("changed"))

    def is_failed(self) -> bool:
        """Whether the task failed."""
        return bool(self.ended.result.get("failed"))

    def is_skipped(self) -> bool:
        """Whether the task was skipped."""
        return bool(self.ended.result.get("skipped"))

    def is_unreachable(self) -> bool:
        """Whether the host could not be reached."""
        return bool(self.ended.result.get("unreachable"))


def _plugin_result(result: ResultView, *, private: bool) -> Result:
    if private:
        return {**censor(result, private=True), "_ansible_no_log": True}
    values = {
        key: value
        for key, value in copy_as_plain(result).items()
        if key in _VERBOSITY_KEYS or not (key in ("failed", "skipped") or str(key).startswith("_ansible_"))
    }
    if "ansible_loop_var" in values:
        values["_ansible_item_label"] = values.get(str(values["ansible_loop_var"]))
    return {**values, "changed": bool(values.get("changed"))}


class AggregateStats:
    """The counters of the recap. Each attribute (`ok`, `changed` …) maps host names to non-zero counts."""

    def __init__(self, by_host: Mapping[str, HostStats], custom: Mapping[str, Any]) -> None:
        def counts_of(name: str) -> dict[str, int]:
            return {str(host): count for host, stats in by_host.items() if (count := getattr(stats, name))}

        self.processed, self.custom = dict.fromkeys(map(str, by_host), 1), copy_as_plain(custom)
        self.ok, self.changed, self.skipped = counts_of("ok"), counts_of("changed"), counts_of("skipped")
        self.failures, self.dark = counts_of("failed"), counts_of("unreachable")
        self.rescued, self.ignored = counts_of("rescued"), counts_of("ignored")

    def summarize(self, host: str) -> dict[str, int]:
        """Return all counters of one host."""
        names = ("ok", "failures", "unreachable", "changed", "skipped", "rescued", "ignored")
        return {name: getattr(self, "dark" if name == "unreachable" else name).get(host, 0) for name in names}

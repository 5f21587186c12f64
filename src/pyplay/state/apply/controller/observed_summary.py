"""Summarize the files that changed during an apply without a task reporting it. See the package `observe`."""

from collections import defaultdict
from collections.abc import Iterator

from pyplay.report.shown import join_names
lazy from pyplay.language.playbook.model import Task
lazy from pyplay.state.recording.worker.api import Attachments
lazy from pyplay.tasks.contract.messages import TaskResult

_MAX_PATHS = 10


class ObservedSummary:
    """Collects from the results of an apply what its summary must point out."""

    def __init__(self) -> None:
        # By host and what the task did: the lines that name a task's files.
        self._unreported: defaultdict[tuple[str, str], list[str]] = defaultdict(list)
        self._unattributed: defaultdict[str, dict[str, None]] = defaultdict(dict)  # by host: paths
        self._limits: defaultdict[str, dict[str, None]] = defaultdict(dict)  # by text: hosts

    @property
    def has_files(self) -> bool:
        """Whether the `lines` name any changed file."""
        return bool(self._unreported or self._unattributed)

    def add(self, task: Task, result: TaskResult) -> None:
        """Note the files of `result`."""
        if result.files and (result.failed or not result.changed):
            outcome = "failed" if result.failed else "reported no change"
            name = task.titled(result.name) if result.name and not result.private else task.label
            for host in dict.fromkeys(file.host for file in result.files):
                paths = [file.path for file in result.files if file.host == host]
                self._unreported[host, outcome].append(f"{name}: {join_names(paths, _MAX_PATHS)}")
        attachments: Attachments | None = result.attachments
        if attachments is not None:
            for host, path in attachments.unattributed:
                self._unattributed[host][path] = None
            for host, text in attachments.watch_limits:
                self._limits[text][host] = None

    def lines(self) -> Iterator[str]:
        """Yield the lines, which are not masked yet. Hosts with the same ones are named together."""
        hosts_by_lines: defaultdict[tuple[str, tuple[str, ...]], list[str]] = defaultdict(list)
        for (host, outcome), lines in sorted(self._unreported.items()):
            hosts_by_lines[outcome, tuple(dict.fromkeys(lines))].append(host)
        for (outcome, lines), hosts in hosts_by_lines.items():
            yield f"Files changed on {join_names(hosts)} during tasks that {outcome}:"
            yield from (f"  {line}" for line in lines)
        hosts_by_paths: defaultdict[str, list[str]] = defaultdict(list)
        for host, paths in sorted(self._unattributed.items()):
            hosts_by_paths[join_names(sorted(paths), _MAX_PATHS)].append(host)
        for paths, hosts in hosts_by_paths.items():
            yield f"Files changed on {join_names(hosts)} while tasks overlapped, so the task is unknown:"
            yield f"  {paths}"
        for text, hosts in self._limits.items():
            yield f"On {join_names(sorted(hosts))}, {text}. See the setting watched_directories."

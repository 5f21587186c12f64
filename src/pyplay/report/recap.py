"""The recap: one line per host, and the values from set_stats."""

from collections.abc import Callable, Iterator, Mapping
from typing import Any

from pyplay.report.dump import dump
from pyplay.report.shown import join_names
lazy from pyplay.report.output import Output
lazy from pyplay.tasks.contract.events import HostStats, InterruptedTask

_HOST_COLUMNS = 26
_COLOURS = {
    "ok": "ok", "changed": "changed", "unreachable": "unreachable", "failed": "error", "skipped": "skip",
    "rescued": "ok", "ignored": "warn",
}  # fmt: skip


def with_equal_hosts_joined(all_stats: Mapping[str, HostStats]) -> dict[str, HostStats]:
    """Return the counts under the names of all hosts that have them. Each host with a failure keeps its own line."""
    groups: dict[object, list[str]] = {}
    for host, stats in sorted(all_stats.items()):
        groups.setdefault(host if stats.failed or stats.unreachable else stats, []).append(host)
    return {join_names(hosts): all_stats[hosts[0]] for hosts in groups.values()}


def recap_line(host: str, stats: HostStats, output: Output) -> str:
    """Return the recap's line of `host`."""
    counters = " ".join(output.painted(f"{text:<{len(name) + 5}}", colour) for name, text, colour in _counters(stats))
    return _host_cell(host, stats, output, _HOST_COLUMNS) + counters


def fitted_recap_lines(all_stats: Mapping[str, HostStats], output: Output) -> Iterator[str]:
    """Yield the recap for a terminal. If that is too narrow for `recap_line`, lines are condensed and then wrapped."""
    rows = {host: _counters(stats) for host, stats in sorted(all_stats.items())}
    host_columns = max(map(len, map(output.safe, rows)), default=0)
    widths = [max(len(text) for _, text, _ in column) for column in zip(*rows.values(), strict=True)]
    usual_widths = (max(len(name) + 5, width) + 1 for name, width in zip(_COLOURS, widths, strict=False))
    is_wide = max(host_columns, _HOST_COLUMNS) + 2 + sum(usual_widths) <= output.width + 1
    indent = min(host_columns, output.width // 2) + 3
    for host, counters in rows.items():
        if is_wide:
            yield recap_line(host, all_stats[host], output)
            continue
        line = _host_cell(host, all_stats[host], output, indent - 3)
        used = max(indent, len(output.safe(host)) + 3)
        for (_, text, colour), width in zip(counters, widths, strict=True):
            if used + width > output.width + 1:
                yield line.rstrip()
                line, used = " " * indent, indent
            line += output.painted(text, colour) + " " * (width - len(text) + 1)
            used += width + 1
        yield line.rstrip()


def _host_cell(host: str, stats: HostStats, output: Output, columns: int) -> str:
    colour = "error" if stats.failed or stats.unreachable else "changed" if stats.changed else "ok"
    shown = output.safe(host)
    return f"{output.painted(shown, colour)}{' ' * (columns - len(shown))} : "


def _counters(stats: HostStats) -> list[tuple[str, str, str]]:
    """Return the name, the text and the colour of each counter. A counter that is 0 has no colour."""
    return [(name, f"{name}={(n := getattr(stats, name))}", colour if n else "") for name, colour in _COLOURS.items()]


def interrupted_line(task: InterruptedTask, output: Output) -> str:
    """Return the recap's line that says what became of a task when the run was interrupted."""
    state = f"{task.state} (changed)" if task.changed else task.state
    return output.painted(output.safe(f"{state}: [{task.host}] {task.name}"), "warn")


def custom_lines(custom: Mapping[str, Any], safe: Callable[[str], str]) -> Iterator[str]:
    """Yield one line per host with its `set_stats` values. Values for the whole run are labelled `RUN`."""
    for name in sorted(custom):
        yield safe(f"\t{'RUN' if name == '_run' else name}: {dump(custom[name])}")

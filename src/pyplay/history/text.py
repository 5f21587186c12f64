"""The documents of `queries` and `comparing` as lines for people. Their texts were escaped when they were recorded."""

import sys
import textwrap
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Sequence
from datetime import datetime
from pathlib import PurePath

from pyplay.base.wrapping import terminal_columns
from pyplay.history.schema import COUNTS
from pyplay.ledger.resources.model import resource_name
from pyplay.report.failures import plain_message
from pyplay.report.shown import join_names
lazy from pyplay.history.queries import Document

type Paint = Callable[[str, str], str]  # returns a text in a colour of `report.colour.PALETTE`

LOCKED = "(the output is encrypted with another key)"
_COLOURS = {
    "ok": "ok",
    "changed": "changed",
    "running": "verbose",
    "declined": "skip",
    "ignored": "warn",
    "rescued": "warn",
}
_RECAP_HOSTS = 30
_USUAL_WIDTH = 100
_COMMAND_ROOM = 36  # no column is left out to make room for a longer command
_INDENT = "    "


def list_lines(runs: Sequence[Document], paint: Paint, width: int | None = None) -> Iterator[str]:
    """Yield a table of runs that fits `width` columns. Runs from several directories name theirs.

    Without a `width`, as in a pipe, the table is made for 100 columns, but a long command stays on the line of its run.
    """
    names = Counter(PurePath(directory).name for directory in {run["directory"] for run in runs})

    def directory_of(run: Document) -> str:
        if names.total() == 1:
            return ""
        name = PurePath(run["directory"]).name
        return name if name and names[name] == 1 else run["directory"]

    rows = [
        (
            run["id"],
            local_time(run["began"])[:-3],
            run["outcome"],
            _duration(run["seconds"]),
            str(run["hosts"]),
            _changed_count(run),
            directory_of(run),
            run["command"],
        )
        for run in runs
    ]
    titles = ("RUN", "STARTED", "OUTCOME", "TIME", "HOSTS", "CHANGED", "DIRECTORY" * (names.total() > 1), "COMMAND")
    spare = ("TIME", "HOSTS", "STARTED")
    room = min(_COMMAND_ROOM, max((len(run["command"]) for run in runs), default=0))
    if width is None:
        lines = table(_without_spare([titles, *rows], _USUAL_WIDTH, spare, room))
    else:
        lines = fitted_table([titles, *rows], width, spare, room=room)
    yield next(lines)
    for line, run in zip(lines, runs, strict=True):
        yield line.replace(f"  {run['outcome']}", f"  {_painted(run['outcome'], paint)}", 1)


def _changed_count(run: Document) -> str:
    count = run["totals"]["changed"]
    return f"({count})" if run["check_mode"] and count else str(count)


def show_lines(run: Document, paint: Paint) -> Iterator[str]:
    """Yield the `details` of a run."""
    code = f" (exit code {run['exit_code']})" if run["exit_code"] else ""
    yield f"Run {run['id']}: {_painted(run['outcome'], paint)}{code}"
    facts = (
        ("command", run["command"]),
        ("directory", run["directory"]),
        ("revision", run["revision"]),
        ("user", run["user"]),
        ("job", run["job_url"]),
        ("started", f"{local_time(run['began'])}, took {_duration(run['seconds'])}"),
        ("summary", run["summary"]),
        ("to resume", run["resume_command"]),
    )
    yield from _indent(table([fact for fact in facts if fact[1]]))
    yield from _section("Error", (run["error"] or "").splitlines())
    yield from _section("Failures", _failure_lines(run["failures"], paint))
    pending = (f"{name}  [{_hosts(hosts)}]" for name, hosts in run["pending_handlers"].items())
    yield from _section("Pending handlers", pending)
    yield from _section("May change" if run["check_mode"] else "Changed", _change_lines(run))
    yield from _section("Slowest tasks", table([_slow_row(task) for task in run["slowest"]]))
    yield from _section("Recap", _recap_lines(run))


def _failure_lines(failures: Iterable[Document], paint: Paint) -> Iterator[str]:
    groups: dict[tuple[str, ...], list[str]] = {}
    for failure in failures:
        text = LOCKED if failure.get("locked") else plain_message(failure.get("failure", ""), failure["host"])
        key = failure["status"], failure["task"], failure["place"], failure.get("note", ""), text
        groups.setdefault(key, []).append(failure["host"])
    for (status, task, place, note, text), hosts in groups.items():
        yield f"{_painted(status, paint)}: {task}  [{_hosts(hosts)}]" + (f" ({note})" if note else "")
        yield from _indent([*([f"at {place}"] if place else []), *text.splitlines()], 4)


def _change_lines(run: Document) -> Iterator[str]:
    for task in run["tasks"]:
        groups: dict[tuple[bool, str, tuple[str, ...]], list[str]] = {}
        for result in task["results"]:
            if "predicted" in result:
                diff = LOCKED if result.get("locked") and result["status"] == "changed" else result.get("diff", "")
                key = result["predicted"], diff, tuple(_resource(item, result) for item in result.get("resources", ()))
                groups.setdefault(key, []).append(result["host"])
        for (predicted, diff, resources), hosts in groups.items():
            mode = (
                "" if predicted == run["check_mode"] else " (check mode)" if predicted else " (ran outside check mode)"
            )
            yield f"{task['name']}  [{_hosts(hosts)}]{mode}"
            yield from _indent([*resources, *diff.rstrip("\n").splitlines()], 4)


def _resource(resource: Document, result: Document) -> str:
    where = "" if resource["host"] == result["host"] else f" on {resource['host']}"
    return resource_name(resource["kind"], resource["name"]) + where


def _slow_row(task: Document) -> tuple[str, ...]:
    usual = "" if task["usual_seconds"] is None else f"usually {_duration(task['usual_seconds'])}"
    return _duration(task["seconds"]), usual, f"{task['task']}  [{task['host']}]"


def _recap_lines(run: Document) -> Iterator[str]:
    recap: dict[str, dict[str, int]] = run["recap"]
    hosts = sorted(recap, key=lambda host: not (recap[host]["failed"] or recap[host]["unreachable"]))
    rows = [(host, recap[host]) for host in sorted(hosts[:_RECAP_HOSTS])]
    rows += [(f"all {len(hosts)} hosts", run["totals"])] if len(hosts) > _RECAP_HOSTS else []
    return table([(host, *(f"{name}={counts[name]}" for name in COUNTS)) for host, counts in rows], gap=" ")


def diff_lines(difference: Document) -> Iterator[str]:
    """Yield what `compare` has found."""
    old, new = difference["from"], difference["to"]
    for sign, run in (("-", old), ("+", new)):
        yield f"{sign} {run['id']}  {local_time(run['began'])}  {run['outcome']}, took {_duration(run['seconds'])}"
    fields = [
        (field, " -> ".join("none" if run[field] is None else str(run[field]) for run in (old, new)))
        for field in difference["differs"]
    ]
    fields += [(key.replace("_", " "), _hosts(difference[key])) for key in ("hosts_added", "hosts_removed")]
    groups: dict[tuple[str, ...], list[str]] = {}
    for row in difference["results"]:
        groups.setdefault((row["play"], row["task"], _state(row["from"]), _state(row["to"])), []).append(row["host"])
    results = (f"{task}  [{_hosts(hosts)}]: {before} -> {after}" for (_, task, before, after), hosts in groups.items())
    times = [(f"{_duration(row['from'])} -> {_duration(row['to'])}", row["task"]) for row in difference["times"]]
    lines = [
        *_section("Run", table([field for field in fields if field[1]])),
        *_section("Results", results),
        *_section("Times", table(times)),
    ]
    yield from lines or ("", "No differences.")


def _state(entry: Document | None) -> str:
    if entry is None:
        return "not run"
    return entry["status"] + (f" ({', '.join(entry['resources'])})" if entry["resources"] else "")


def change_lines(changes: Sequence[Document], width: int | None = None) -> Iterator[str]:
    """Yield a table of changes that fits `width` columns."""
    rows = [
        (
            local_time(change["time"]),
            change["host"],
            change["user"],
            change["run"],
            (change["revision"] or "")[:8] or "-",
            resource_name(change["kind"], change["name"]) if change["name"] else f"({change['action'] or 'unknown'})",
            change["task"] + ("" if change["status"] == "changed" else f" ({change['status']})"),
        )
        for change in changes
    ]
    titles = ("TIME", "HOST", "USER", "RUN", "REVISION", "RESOURCE", "TASK")
    return fitted_table([titles, *rows], width, ("REVISION", "RUN", "USER"), room=len("TASK"))


def _section(title: str, lines: Iterable[str]) -> list[str]:
    body = list(_indent(lines))
    return ["", title, *body] if body else []


def _indent(lines: Iterable[str], width: int = 2) -> Iterator[str]:
    return (" " * width + line for line in lines)


def table(rows: Sequence[Sequence[str]], gap: str = "  ") -> Iterator[str]:
    """Yield `rows` in aligned columns."""
    widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
    for row in rows:
        yield gap.join(cell.ljust(width) for cell, width in zip(row, widths, strict=True) if width).rstrip()


def fitted_table(rows: Sequence[Sequence[str]], width: int | None, spare: Sequence[str], *, room: int) -> Iterator[str]:
    """Yield the text of each of `rows`, of which the first has the titles, within `width` columns if possible.

    The `spare` columns are left out in turn, until the last column has `room`. A last cell that is too long goes below
    its row, and is broken between words.
    """
    if width:
        rows = _without_spare(rows, width, spare, room)
    for line, row in zip(table(rows), rows, strict=True):
        if not width or len(line) <= width:
            yield line
            continue
        below = textwrap.wrap(row[-1], max(1, width - len(_INDENT)), break_long_words=False, break_on_hyphens=False)
        yield f"\n{_INDENT}".join([line.removesuffix(row[-1].rstrip()).rstrip(), *below])


def _without_spare(
    rows: Sequence[Sequence[str]], width: int, spare: Sequence[str], room: int
) -> Sequence[Sequence[str]]:
    """Return `rows` without as many `spare` columns as it takes to give the last column `room` within `width`."""
    for title in spare:
        needed = len(next(table([(*row[:-1], "x" * room) for row in rows])))
        if needed > width:
            rows = [[cell for cell, name in zip(row, rows[0], strict=True) if name != title] for row in rows]
    return rows


def terminal_width() -> int | None:
    """Return the columns of standard output, or None unless it is a terminal that knows them."""
    return terminal_columns(sys.stdout)


def _hosts(hosts: Sequence[str]) -> str:
    return join_names(sorted(set(hosts)))


def _painted(status: str, paint: Paint) -> str:
    return paint(status, _COLOURS.get(status, "error"))


def local_time(timestamp: str) -> str:
    """Return a time of a document in the user's time zone."""
    return f"{datetime.fromisoformat(timestamp).astimezone():%Y-%m-%d %H:%M:%S}"


def _duration(seconds: float) -> str:
    if seconds < 60:
        return f"{seconds:.2f}s" if seconds < 10 else f"{seconds:.1f}s"
    minutes, rest = divmod(round(seconds), 60)
    return f"{minutes}m{rest:02}s" if minutes < 60 else f"{minutes // 60}h{minutes % 60:02}m"

"""Measures which statements of ansible-core's modules and action plugins the comparisons reach.

Only statements inside functions count, since an import reaches all others. A table's `left_out` maps one of `KINDS` to
places in the module: a class or function (`Class.method`), a line (`120`) or lines (`120-130`). A place in the action plugin
starts with `action `. A statement that is reached counts, whatever `left_out` says.
"""

from __future__ import annotations

import ast
import os
import re
from collections import Counter
from pathlib import Path
from typing import TYPE_CHECKING, NamedTuple

from random_modules.draw import POSIX, table

if TYPE_CHECKING:
    from collections.abc import Iterator

KINDS = {
    "platform": "runs only on a system other than Linux",
    "version": "runs only with a Python, library or program older than any that ansible-core supports or Debian 12 has",
    "dead": "no task can reach it: nothing calls it, or an earlier check excludes it",
    "race": "runs only if the host changes between two system calls, or a call fails that cannot be made to fail",
}
SAME_FILE = {"modules/systemd": "modules/systemd_service"}
REPOSITORY = Path(__file__).resolve().parents[3]
SHARED = (
    "copies directories file_attributes files flags labels links modes parents replacing scratch staging tar_options "
    "temporaries textfile trees validation walks xattrs"
)
"""pyplay's shared code for files."""

Trace = dict[str, list[int]]
"""The lines that were reached, by file: `modules/NAME` or `action/NAME`."""


class Reach(NamedTuple):
    """What the comparisons reach of one file."""

    path: Path
    reached: int
    unreached: list[int]
    left_out: Counter[str]


def read_trace(lines: list[str]) -> Trace:
    """Return the trace in lines of the form "WORD FILE LINE…"."""
    found: dict[str, set[int]] = {}
    for _, name, *numbers in map(str.split, lines):
        found.setdefault(SAME_FILE.get(name, name), set()).update(map(int, numbers))
    return {name: sorted(numbers) for name, numbers in found.items()}


def statements(node: ast.AST, scope: str = "", *, counts: bool = False) -> Iterator[tuple[str, range]]:
    """Yield the scope and the own lines of each statement that does something."""
    for child in ast.iter_child_nodes(node):
        is_idle = isinstance(child, (ast.Global, ast.Nonlocal, ast.Try)) or (
            isinstance(child, ast.Expr) and isinstance(child.value, ast.Constant)
        )
        is_idle = is_idle or (isinstance(child, ast.AnnAssign) and child.value is None)
        if counts and isinstance(child, ast.stmt) and not is_idle:
            body = getattr(child, "body", None)
            last = max(child.lineno, body[0].lineno - 1) if body else child.end_lineno or child.lineno
            yield scope, range(child.lineno, last + 1)
        if isinstance(child, (ast.FunctionDef, ast.ClassDef)):
            yield from statements(child, f"{scope}{child.name}.", counts=counts or isinstance(child, ast.FunctionDef))
        else:
            yield from statements(child, scope, counts=counts)


def _covers(place: str, scope: str, line: int) -> bool:
    if found := re.fullmatch(r"(\d+)(?:-(\d+))?", place):
        return int(found[1]) <= line <= int(found[2] or found[1])
    return scope.startswith(f"{place}.")


def _places(module: str, part: str) -> dict[str, str]:
    """Return the kind of each place that is left out of the module or of its action."""
    given = {str(place): kind for kind, places in table(module).get("left_out", {}).items() for place in places}
    assert set(given.values()) <= KINDS.keys(), f"{module}: left_out knows only {list(KINDS)}"
    return {
        place.removeprefix("action "): kind
        for place, kind in given.items()
        if place.startswith("action ") == (part == "action")
    }


def sources(oracle: str, module: str) -> dict[str, Path]:
    """Return the files that implement a module, under the keys `modules` and `action`."""
    if module in POSIX:
        top = Path(os.environ["PYPLAY_ORACLE_COLLECTIONS"], "ansible_collections/ansible/posix/plugins")
        directories = {"modules": top / "modules", "action": top / "action"}
    else:
        top = next(Path(oracle).parent.glob("lib/python*/site-packages/ansible"))
        directories = {"modules": top / "modules", "action": top / "plugins/action"}
    paths = {part: directory / f"{module}.py" for part, directory in directories.items()}
    return {part: path for part, path in paths.items() if path.exists() and f"{part}/{module}" not in SAME_FILE}


def measure(oracle: str, module: str, traces: list[Trace]) -> dict[str, Reach]:
    """Return what the traces reach of each file of a module that has statements."""
    found: dict[str, Reach] = {}
    for part, path in sources(oracle, module).items():
        seen = {line for trace in traces for line in trace.get(f"{part}/{module}", ())}
        places = _places(module, part)
        counted = list(statements(ast.parse(path.read_bytes())))
        missed = {lines[0]: scope for scope, lines in counted if seen.isdisjoint(lines)}
        kinds = {
            line: kind
            for line, scope in missed.items()
            for place, kind in places.items()
            if _covers(place, scope, line)
        }
        if counted:
            reached = sum(not seen.isdisjoint(lines) for _, lines in counted)
            found[part] = Reach(path, reached, sorted(missed.keys() - kinds.keys()), Counter(kinds.values()))
    return found


def measure_ours(modules: list[str], traces: list[Trace]) -> dict[str, dict[str, Reach]]:
    """Return what the traces of pyplay reach of its modules, and of its shared code for files. Nothing is left out."""
    paths = {name: REPOSITORY / f"modules/{name}.py" for name in modules}
    paths |= {f"shared/{name}": REPOSITORY / f"src/pyplay/remote/module_utils/{name}.py" for name in SHARED.split()}
    found: dict[str, dict[str, Reach]] = {}
    for name, path in paths.items():
        seen = {line for trace in traces for line in trace.get(f"modules/{name}", ())}
        counted = [lines for _, lines in statements(ast.parse(path.read_bytes()))] if path.exists() else []
        missed = [lines[0] for lines in counted if seen.isdisjoint(lines)]
        found[name] = {"modules": Reach(path, len(counted) - len(missed), missed, Counter())} if counted else {}
    return found


def listing(reach: Reach) -> str:
    """Return the unreached lines, each run of them after the line that leads to it."""
    text = reach.path.read_text(encoding="utf-8").splitlines()
    shown = sorted({*reach.unreached, *(line - 1 for line in reach.unreached if text[line - 2].strip())})
    lines = [f"{line:5}{'!' if line in reach.unreached else ' '} {text[line - 1].strip()[:130]}\n" for line in shown]
    return f"== {reach.path}\n" + "".join(lines) if lines else ""


def summary(reaches: dict[str, dict[str, Reach]]) -> str:
    """Return the table of the manual: a module and its action plugin count together."""
    rows = {name: list(parts.values()) for name, parts in reaches.items() if parts}
    rows["all"] = [reach for parts in rows.values() for reach in parts]
    lines = ["| module | statements | reached | share | left out |", "|---|---|---|---|---|"]
    for name, parts in rows.items():
        reached = sum(reach.reached for reach in parts)
        total = reached + sum(len(reach.unreached) for reach in parts)
        left_out = sum((reach.left_out for reach in parts), Counter[str]())
        kinds = ", ".join(f"{left_out[kind]} {kind}" for kind in KINDS if left_out[kind]) or "-"
        lines.append(f"| {name} | {total} | {reached} | {100 * reached // (total or 1)} % | {kinds} |")
    return "\n".join(lines) + "\n"

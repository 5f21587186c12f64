"""Fits the random projects and their comparison to ansible-core 2.16."""

from __future__ import annotations

import re
from dataclasses import replace
from typing import TYPE_CHECKING, Any, cast

from random_projects.documented import FAILED, NOTHING, documented, partings
from random_projects.generate import Project, project

if TYPE_CHECKING:
    from random_projects.compare import Line, Told
    from random_projects.documented import Parting

LATER_BEHAVIOUR = "What fails in 2.16 behaves as in later releases"
_UNDEFINED = "VARIABLE IS NOT DEFINED!"
_SHOWN_KEYS = r"ansible_(loop|loop_var|index_var)|item|changed_when_result"


def old_project(seed: int) -> Project:
    """Return the project of `seed` without what later releases have added."""
    made = project(seed)
    return Project(_without_additions(made.files), made.arguments)


def _without_additions(value: Any) -> Any:
    if isinstance(value, list):
        return [_without_additions(member) for member in cast("list[Any]", value)]
    if not isinstance(value, dict):
        return "noop" if value == "end_role" else value
    pairs = cast("dict[Any, Any]", value).items()
    return {key: _without_additions(member) for key, member in pairs if key not in ("break_when", "rescuable")}


def comparable(run: Told) -> Told:
    """Return `run` without what the releases only display differently."""
    hidden_loops = {
        (line.host, line.position) for line in run.lines if "item=" in line.item and "censored" in line.message
    }
    lines = [
        replace(line, banner=_short(line.banner), item=_label(line), data=_data(line.data, line.status))
        for line in run.lines
        if _is_shown_by_both(line, hidden_loops)
    ]
    recap = {host: counts.partition(" ")[2] for host, counts in run.recap.items()}  # `ok` counts included roles now
    return replace(run, lines=lines, banners=[*map(_short, run.banners)], recap=recap)


def _is_shown_by_both(line: Line, hidden_loops: set[tuple[str, int]]) -> bool:
    """2.16 announces no included role. Under `no_log`, it adds a line for a whole loop to those of its items."""
    if line.status == "included":
        return str(line.data).endswith(".yml")
    return "item=" in line.item or (line.host, line.position) not in hidden_loops


def _short(banner: str) -> str:
    """Cut a task's name before its templates."""
    return re.sub(r"\b([A-Z]\d+) .*", r"\1]", banner)


def _label(line: Line) -> str:
    return "" if "censored" in line.message + line.item else line.item


def _data(value: Any, status: str) -> Any:
    """Return a result without the keys that describe the task itself. Of a failure, only the project's words stay."""
    if isinstance(value, list):
        return [_data(member, status) for member in cast("list[Any]", value)]
    if not isinstance(value, dict):
        return _UNDEFINED if str(value).startswith(_UNDEFINED) else value  # `-v` adds the reason
    result = cast("dict[str, Any]", value)
    if status.startswith(("skipping", *FAILED)) or result.get("failed"):
        return {key: result[key] for key in ("msg", "rc") if result.get(key)}
    return {key: _data(member, status) for key, member in result.items() if not re.fullmatch(_SHOWN_KEYS, key)}


def documented_for_old(made: Project, core: Told, ours: Told) -> str | None:
    """Return a quotation from the manual that explains why the runs differ, or None."""
    row = documented(made, core, ours)
    if row is None and not ours.crashed and any(map(_old_release_fails, partings(made, core, ours))):
        return LATER_BEHAVIOUR
    return row


def _old_release_fails(at: Parting) -> bool:
    """Whether 2.16 cannot evaluate something here. It then fails the whole task, or ends the run."""
    is_error = not at.core.data and "'rc'" not in at.core.message
    fails_task = at.core.status.startswith(FAILED) and is_error
    lines = [line for line in at.core_run.of_host(at.host) if line.banner == at.ours.banner]
    return fails_task or (at.core is NOTHING and (at.core_ended or any(line.status == "fatal" for line in lines)))

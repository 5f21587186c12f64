"""Find the steps of a plan that write *private files*, whose text only `--diff` shows.

A file is private unless it is known to be world-readable both before and after the apply.
"""

from __future__ import annotations

from pathlib import PurePosixPath
from typing import TYPE_CHECKING

from pyplay.base.source.prefixes import HANDED_OVER_PREFIX
from pyplay.language.playbook.action_table import traits_of
from pyplay.ledger.resources.model import Change, is_open_to_others
from pyplay.remote.module_utils.readability import keeps_readable

if TYPE_CHECKING:
    from collections.abc import Collection, Iterable

    from pyplay.ledger.resources.model import Resource
    from pyplay.plan.model.steps import Plan, Step


def private_steps(plan: Plan) -> set[int]:
    """Return the identities of the steps that write a private file on any of their hosts."""
    private: set[int] = set()
    distinct_steps = {tuple(map(id, host.steps)): host.steps for host in plan.hosts.values()}
    for steps in distinct_steps.values():
        restricted = _restricted_paths(steps)
        private.update(id(step) for step in steps if _writes_private_file(step, restricted))
    return private


def _restricted_paths(steps: Iterable[Step]) -> set[tuple[str, str]]:
    """Return the scope and name of each path that `steps` may restrict, before or after a task writes text there."""
    restricted: set[tuple[str, str]] = set()
    missing: set[tuple[str, str]] = set()
    created: set[tuple[str, str]] = set()
    for step in steps:
        for resource in (*step.resources, *step.outlook.preview):
            missing.update((step.scope, need.identity) for need in resource.missing if need.kind == "path")
            if resource.id.kind == "path" and _may_restrict(step, resource):
                restricted.add((step.scope, resource.id.identity))
            elif resource.id.kind == "path" and resource.change is Change.CREATE:
                created.add((step.scope, resource.id.identity))
    return restricted | (missing - created)  # a package or a command may create a directory with any mode


def _may_restrict(step: Step, path: Resource) -> bool:
    args = step.arguments or step.shown.arguments or {}
    if args.get("recurse") and not keeps_readable(args.get("mode")):  # it also reaches the files that are yet to come
        return True
    if "mode" in path.unknown:
        return not step.shown.readable_files.get(path.id.identity)
    sets_mode = path.changes and "mode" in (path.after or ())
    return sets_mode and not is_open_to_others({**(path.before or {}), **(path.after or {})})


def _writes_private_file(step: Step, restricted: Collection[tuple[str, str]]) -> bool:
    if not step.shown.readable_files:  # the host has not been asked, or the task has no file
        traits = traits_of(step.action.removeprefix(HANDED_OVER_PREFIX))
        if traits.name:
            return traits.whole_file or traits.edits_file or traits.name == "cron"
        args = step.arguments or step.shown.arguments or {}
        return ("dest" in args or "path" in args) and not step.on_device
    if not all(step.shown.readable_files.values()):
        return True
    files = map(PurePosixPath, step.shown.readable_files if restricted else ())
    return any((step.scope, str(path)) in restricted for file in files for path in (file, *file.parents))


def counted(diff: str) -> str:
    """Return the number of lines that the unified `diff` of a private file changes, in place of their text."""
    signs = [line[:1] for line in diff.split("\n") if not line.startswith(("--- before", "+++ after"))]
    added, removed = signs.count("+"), signs.count("-")
    if not (added or removed):
        return diff
    return f"private file: {added} line{'s' * (added != 1)} added, {removed} removed; --diff shows them\n"

"""Find the steps of a plan that write *private* files, whose text only `--diff` shows.

A file is private unless it is known to be world-readable both before and after the apply.
"""

from __future__ import annotations

from pathlib import PurePosixPath
from typing import TYPE_CHECKING

from pyplay.base.source.prefixes import HANDED_OVER_PREFIX
from pyplay.language.playbook.action_table import traits_of
from pyplay.ledger.resources.model import is_open_to_others

if TYPE_CHECKING:
    from collections.abc import Collection

    from pyplay.ledger.resources.model import Resource
    from pyplay.planning.model.steps import Plan, Step


def private_steps(plan: Plan) -> set[int]:
    """Return the identities of the steps that write a private file on any of their hosts."""
    private: set[int] = set()
    distinct_steps = {tuple(map(id, host.steps)): host.steps for host in plan.hosts.values()}
    for steps in distinct_steps.values():
        # Another task may restrict a file or its directory, before or after the task that writes the text.
        restricted = {
            (step.scope, resource.id.identity)
            for step in steps
            for resource in (*step.resources, *step.preview)
            if _becomes_private(resource)
        }
        private.update(id(step) for step in steps if _writes_private_file(step, restricted))
    return private


def _becomes_private(resource: Resource) -> bool:
    if resource.id.kind != "path" or not resource.changes or "mode" not in (resource.after or ()):
        return False
    return not is_open_to_others({**(resource.before or {}), **(resource.after or {})})


def _writes_private_file(step: Step, restricted: Collection[tuple[str, str]]) -> bool:
    if not step.readable_files:  # the host has not been asked, or the task has no file
        traits = traits_of(step.action.removeprefix(HANDED_OVER_PREFIX))
        if traits.name:
            return traits.whole_file or traits.edits_file or traits.name == "cron"
        args = step.arguments or step.shown_arguments or {}
        return ("dest" in args or "path" in args) and not step.on_device
    if not all(step.readable_files.values()):
        return True
    files = map(PurePosixPath, step.readable_files if restricted else ())
    return any((step.scope, str(path)) in restricted for file in files for path in (file, *file.parents))


def counted(diff: str) -> str:
    """Return the number of lines that the unified `diff` of a private file changes, in place of their text."""
    signs = [line[:1] for line in diff.split("\n") if not line.startswith(("--- before", "+++ after"))]
    added, removed = signs.count("+"), signs.count("-")
    if not (added or removed):
        return diff
    return f"private file: {added} line{'s' * (added != 1)} added, {removed} removed; --diff shows them\n"

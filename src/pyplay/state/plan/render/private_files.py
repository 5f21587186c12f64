"""Find the steps of a plan that write *private files*, whose text only `--diff` shows.

A file is private unless it is known to be world-readable both before and after the apply. `access_lines` has
the lines that are shown nevertheless.
"""

from collections import Counter
from collections.abc import Collection, Container, Iterable
from pathlib import PurePosixPath

from pyplay.base.source.prefixes import HANDED_OVER_PREFIX
from pyplay.language.playbook.action_table import traits_of
from pyplay.ledger.resources.model import Change, Resource, ResourceId, is_open_to_others
from pyplay.remote.module_utils.readability import keeps_readable
from pyplay.report.secret_files import path_in
from pyplay.state.plan.render.access_lines import CRON_JOB, PublicLines, public_lines
lazy from pyplay.state.plan.model.steps import Plan, Step

_Path = tuple[str, str]  # its scope and its name


def private_steps(plan: Plan) -> set[int]:
    """Return the `id()` of each of the steps that write a private file on any of their hosts."""
    private: set[int] = set()
    distinct_steps = {tuple(map(id, host.steps)): host.steps for host in plan.hosts.values()}
    for steps in distinct_steps.values():
        restricted, uncreated = _restricted_paths(steps)
        private.update(id(step) for step in steps if _writes_private_file(step, restricted, uncreated))
    return private


def _restricted_paths(steps: Iterable[Step]) -> tuple[set[_Path], set[_Path]]:
    """Return the paths that `steps` may make unreadable to others, and the paths with an unknown mode.

    The second set has the paths that a step needs and no step creates. A package or a command may create them.
    """
    restricted: set[_Path] = set()
    missing: set[_Path] = set()
    created: set[_Path] = set()
    for step in steps:
        for resource in (*step.resources, *step.outlook.preview):
            missing.update((step.scope, need.identity) for need in resource.missing if need.kind == "path")
            if resource.id.kind == "path" and _may_restrict(step, resource):
                restricted.add((step.scope, resource.id.identity))
            elif resource.id.kind == "path" and resource.change is Change.CREATE:
                created.add((step.scope, resource.id.identity))
    return restricted, missing - created


def _may_restrict(step: Step, path: Resource) -> bool:
    """Whether `step` may leave `path` unreadable to other users."""
    args = step.arguments or step.shown.arguments or {}
    if args.get("recurse") and not keeps_readable(args.get("mode")):  # it also reaches the files that are yet to come
        return True
    if "mode" in path.unknown:
        return not step.shown.readable_files.get(path.id.identity)
    sets_mode = path.changes and "mode" in (path.after or ())
    return sets_mode and not is_open_to_others({**(path.before or {}), **(path.after or {})})


def _writes_private_file(step: Step, restricted: Collection[_Path], uncreated: Collection[_Path]) -> bool:
    """Whether `step` writes a file that may be private. The last two arguments come from `_restricted_paths`."""
    args = step.arguments or step.shown.arguments or {}
    if not step.shown.readable_files:  # the host has not been asked, or the task has no file
        traits = traits_of(step.action.removeprefix(HANDED_OVER_PREFIX))  # the prefix marks a task for ansible-core
        if traits.name:  # the module is built in
            return traits.whole_file or traits.edits_file or traits.name == "cron"
        return ("dest" in args or "path" in args) and not step.on_device
    if not all(step.shown.readable_files.values()):
        return True
    if not (restricted or uncreated):
        return False
    files = map(PurePosixPath, step.shown.readable_files)
    paths = [(step.scope, str(path)) for file in files for path in (file, *file.parents)]
    # A package or command that creates an `uncreated` directory may also create the file, with a private mode such as
    # 0600. The file keeps that mode, unless the task's own `mode` makes it world-readable.
    sets_public_mode = keeps_readable(args.get("mode"), 0o600)
    return any(path in restricted or (path in uncreated and not sets_public_mode) for path in paths)


def public_lines_of(step: Step, clear_text: Container[str]) -> PublicLines:
    """Return the `public_lines` of the files that `step` writes."""
    args = step.arguments or step.shown.arguments or {}
    if traits_of(step.action.removeprefix(HANDED_OVER_PREFIX)).name == "cron":
        return PublicLines(CRON_JOB, clear_text, has_user_field=bool(args.get("cron_file")))
    resources = [resource.id for resource in (*step.resources, *step.outlook.preview) if not resource.implied]
    return public_lines(resources or [ResourceId("path", path_in(args))], clear_text)


def has_public_changes(diff: str, public: PublicLines) -> bool:
    """Whether the unified `diff` adds or removes one of the `public` lines."""
    return any(public.matches(line[1:]) for line in _changes(diff))


def _changes(diff: str) -> list[str]:
    lines = (line for line in diff.split("\n") if not line.startswith(("--- before", "+++ after")))
    return [line for line in lines if line.startswith(("+", "-"))]


def counted(diff: str, public: PublicLines) -> str:
    """Return the `public` lines that the unified `diff` of a private file changes, and the number of the others."""
    shown = [line[0] + text for line in _changes(diff) if (text := public.shown(line[1:]))]
    others = Counter(line[0] for line in _changes(diff)) - Counter(line[0] for line in shown)
    added, removed = others["+"], others["-"]
    text = "".join(f"{line}\n" for line in shown)
    if not (added or removed):
        return text or diff
    lines = f"{'other ' if shown else ''}line{'s' * (added != 1)}"
    return f"{text}private file: {added} {lines} added, {removed} removed; --diff shows them\n"

"""Find out what an undecided item would change if it ran now, so that the plan can show it.

A preview is only displayed. It predicts nothing for later tasks, and an apply does not compare it.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from pyplay.actions.base import ActionFailed
from pyplay.diagnostics.errors import AuthorError, BecomeError, RunnerError
from pyplay.ledger.resources.model import Change, Resource, ResourceId
from pyplay.planning.predict.probed_item import run_with_known_content
from pyplay.planning.predict.probes import content_diffs, without_known_content
from pyplay.planning.record.examine import Terms, examine
from pyplay.playbook.action_table import traits_of
from pyplay.source.blocking import BlockingLookup, without_blocking
from pyplay.source.prefixes import BUILTIN_COLLECTION, POSIX_COLLECTION
from pyplay.source.shapes import Result
from pyplay.startup.dataclass import replace
from pyplay.tasks.parts import RemoteCall, SendCall, intercepted
from pyplay.templating.unknowns.value import unknown_in

if TYPE_CHECKING:
    from collections.abc import Callable, Mapping

    from pyplay.actions.base import ActionCall
    from pyplay.playbook.model import Task
    from pyplay.source.shapes import ModuleOptions, Result

# Without these options, a task still changes the same files in the same places.
_OPTIONAL = ("attributes", "backup", "group", "mode", "owner", "selevel", "serole", "setype", "seuser", "validate")
_WITHOUT_PREVIEW = ("synchronize", "tempfile", "uri")


def may_have_preview(task: Task) -> bool:
    """Whether `task` can be previewed."""
    row = traits_of(task.resolved_action)
    return row.may_manage and not (row.fence or row.name in _WITHOUT_PREVIEW)


def reaches_further(task: Task, args: ModuleOptions) -> bool:
    """Whether a preview of `task` would run third-party code, or ask a server."""
    row = traits_of(task.resolved_action)
    names_url = not (row.exact_check or row.whole_file) and "://" in str(args)
    return row.collection not in (BUILTIN_COLLECTION, POSIX_COLLECTION) or row.moving_source or names_url


def previewed_arguments(task: Task, args: ModuleOptions) -> dict[str, Any]:
    """Return the arguments with which to preview `task`, or {} if `args` allow no preview."""
    row = traits_of(task.resolved_action)
    known = {name: value for name, value in args.items() if name not in _OPTIONAL or unknown_in(value) is None}
    if unknown_in({**known, "content": None} if row.ahead == "copy" else known) is not None:
        return {}
    return {} if known.get("state") in ("restarted", "reloaded") else known


async def preview(call: ActionCall) -> tuple[tuple[Resource, ...], tuple[Mapping[str, Any], ...]]:
    """Probe `call`, which is in check mode. Return its resources and diffs, or none if it fails.

    Raises HostUnreachable.
    """
    resources: list[Resource] = []

    async def probe(_proceed: SendCall, sent: RemoteCall) -> Result:
        remote, name, args, options = sent
        found = await examine(remote, name, args, Terms(is_probe=True, tracks_ids=False), **options)
        resources.extend(each for each in found.resources if each.change is not Change.READ)
        return found.result

    async def render_without_side_effects(function: Callable[..., Any], *args: Any) -> Any:
        return without_blocking(function, *args, repeatable=False)

    call = replace(call, remote=intercepted(call.remote, probe))
    if traits_of(call.task.resolved_action).name == "template":
        call = replace(call, render=render_without_side_effects)
    try:
        answer, unknown = await run_with_known_content(call)
    except (ActionFailed, AuthorError, BecomeError, BlockingLookup, RunnerError):
        return (), ()
    if answer.get("failed") or answer.get("skipped"):
        return (), ()
    diffs = content_diffs(answer.get("diff"))
    if not (resources or diffs or traits_of(call.task.resolved_action).name):  # the module only says `changed`
        change = Change.UPDATE if answer.get("changed") else Change.NONE
        return (Resource(id=ResourceId("module", str.__str__(call.task.resolved_action)), change=change),), ()
    shown = resources if unknown is None else map(without_known_content, resources)
    return tuple(shown), diffs

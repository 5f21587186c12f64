"""Look at the files that an undecided item would manage if it ran, so that an apply notices when they change.

Nothing is predicted here, so the probes see the host as it is now, without the forecast. They render no template and
run no lookup that may have side effects.
"""

from __future__ import annotations

from contextlib import suppress
from typing import TYPE_CHECKING

from pyplay.actions.base import ActionFailed
from pyplay.actions.copy import put_content
from pyplay.actions.files import Content
from pyplay.actions.registry import action_of
from pyplay.diagnostics.errors import AuthorError, BecomeError, RunnerError
from pyplay.planning.model.steps import Call
from pyplay.planning.model.values import to_stored
from pyplay.planning.record.examine import Terms, examine
from pyplay.playbook.action_table import traits_of
from pyplay.source.shapes import Result
from pyplay.startup.dataclass import replace
from pyplay.tasks.parts import RemoteCall, SendCall, intercepted
from pyplay.templating.unknowns.value import unknown_in

if TYPE_CHECKING:
    from pyplay.actions.base import ActionCall
    from pyplay.playbook.model import Task
    from pyplay.source.shapes import ModuleOptions, Result

_LEFT_OUT = ("owner", "group", "validate")  # an earlier task may create the account; a validator is a program


def can_observe(task: Task, args: ModuleOptions) -> bool:
    """Whether `task` only manages files, and `args` say which."""
    is_known = bool(args) and unknown_in({**args, "content": None}) is None
    row = traits_of(task.resolved_action)
    return is_known and (row.whole_file or row.edits_file)


async def observe(call: ActionCall, *, reads_source: bool) -> tuple[Call, ...]:
    """Probe `call`, which is in check mode, and return the module calls that succeeded. Raises HostUnreachable.

    `reads_source` allows `copy` to read its source on the controller, which is how it finds the files of a tree.
    """
    probes: list[Call] = []

    async def probe(_proceed: SendCall, sent: RemoteCall) -> Result:
        remote, name, args, options = sent
        found = await examine(remote, name, args, Terms(is_probe=True, identify=True), **options)
        if found.resources and found.machine and not found.result.get("failed"):
            binding = found.machine["binding"]
            probes.append(Call(module=name, args=to_stored(args), resources=found.resources, binding=binding))
        return found.result

    args = {name: value for name, value in call.args.items() if name not in _LEFT_OUT}
    call = replace(call, args=args, remote=intercepted(call.remote, probe))
    row = traits_of(call.task.resolved_action)
    has_local_source = row.name == "copy" and "content" not in args and not args.get("remote_src")
    with suppress(ActionFailed, AuthorError, BecomeError, RunnerError):
        if row.edits_file or (has_local_source and reads_source):
            await action_of(call.task.resolved_action)(call)
        else:
            place = {name: args[name] for name in ("dest", "follow", "force") if name in args}
            await put_content(call, place, Content.of(b""), name=str(args.get("src", "")).rpartition("/")[2], source="")
    return tuple(probes)

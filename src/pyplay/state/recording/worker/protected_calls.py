"""Refuse a module call that would remove a resource which has `prevent_destroy`, just before the call is sent.

The arguments alone do not say what a call removes: `file: state=absent` on /srv also deletes a protected /srv/data.
So the call is first tried in check mode, and what it would destroy is compared with the rules in the ledger.
"""

from collections.abc import Awaitable, Callable

from pyplay.language.playbook.action_table import traits_of
from pyplay.ledger.model import Key
from pyplay.state.calls.examine import Terms, examine
from pyplay.state.recording.worker.claiming import machine_behind
from pyplay.state.recording.worker.protection import Protections, destruction_of
from pyplay.tasks.actions.base import ActionRefused
from pyplay.tasks.parts import RemoteCall
lazy from pyplay.tasks.context import RemoteRequest, TaskContext


async def check_unprotected(
    context: TaskContext,
    request: RemoteRequest,
    call: RemoteCall,
    protections: Callable[[str], Awaitable[Protections]],
    *,
    lifts: bool,
) -> None:
    """Raise ActionRefused if the call would remove a resource that `prevent_destroy` protects.

    A plan normally checks that in advance. This covers regular runs, and the tasks that a plan could not predict.

    `lifts` means that the task has `prevent_destroy: false`. That lifts the protection of the task's own resource only.
    `protections` returns those of a scope. The call is tried in check mode with `request`.
    """
    task = request.task
    connection, _become = await call.remote.route()
    machine = machine_behind(connection, request.target)
    # A built-in module changes only resources on `machine` itself. If none of those is protected, the call is safe.
    is_built_in = bool(traits_of(task.resolved_action).name)
    if is_built_in and not await protections(machine):
        return
    probe = await examine(context.remote(request), call.name, call.args, Terms())
    for resource in filter(destruction_of, probe.resources):
        key = Key(resource.endpoint or machine, *resource.id)
        attempt = f"'{task.label}' would {destruction_of(resource)}"
        for diagnostic in (await protections(key.scope)).against(key, attempt, lifts=lifts):
            raise ActionRefused(f"{diagnostic.message}; {diagnostic.help}")

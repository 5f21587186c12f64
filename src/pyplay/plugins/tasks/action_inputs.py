"""What one call of an action plugin is about, in a form that can be sent to another process."""

from __future__ import annotations

import os
import pwd
from contextlib import suppress
from functools import cache
from typing import Any

from pyplay.base.dataclass import dataclass
from pyplay.language.templating.marks import TASK_STATE
from pyplay.plugins.api.ansible.playbook.play_context import PlayContext
from pyplay.plugins.tasks.action_values import as_data
lazy from pyplay.language.playbook.model import Play, Task
lazy from pyplay.plugins.network.device import Device
lazy from pyplay.tasks.actions.base import ActionCall
lazy from pyplay.tasks.background import Background
lazy from pyplay.tasks.context import RemoteRequest
lazy from pyplay.transport.connection.base import BecomeOptions, ConnectionOptions

CHANGED_VARIABLES = "changed task_vars"
"""The key in `TASK_STATE` of the variables that the plugin has changed in the earlier items of a loop."""

_ROUTE_OPTIONS = (
    "port", "password", "private_key_file", "ssh_args", "ssh_common_args", "ssh_extra_args", "ssh_executable",
    "host_key_checking",
)  # fmt: skip


@dataclass(frozen=True, slots=True, kw_only=True)
class ActionInputs:
    """One call of `task` for `host`, with rendered `args`. `context` becomes the plugin's `self._play_context`."""

    task: Task
    play: Play
    host: str
    delegate: str | None
    args: dict[str, Any]
    changed_variables: dict[str, Any]
    background: Background | None
    context: PlayContext
    connection_options: dict[str, Any]
    device_options: dict[str, Any] | None  # None unless the host is a network device
    needs_new_process: bool


def action_inputs(
    call: ActionCall,
    request: RemoteRequest,
    route: ConnectionOptions,
    become: BecomeOptions | None,
    device: Device | None,
    *,
    needs_new_process: bool,
) -> ActionInputs:
    """Return the inputs of `call`."""
    context = play_context(route, become)
    if route.kind == "local":
        context.remote_addr, context.connection_user = request.target, _controller_user()
    context.check_mode, context.diff = call.check_mode, call.diff
    context.no_log, context.verbosity = request.private, call.verbosity
    options = {name: getattr(route, name) for name in _ROUTE_OPTIONS}
    options |= {"host": route.address, "remote_addr": route.address, "remote_user": route.user}
    options |= {"timeout": context.timeout, "pipelining": True, **dict(route.engine_options)}
    options |= route.plugin.values if route.plugin else {}
    return ActionInputs(
        task=call.task,
        play=request.play,
        host=call.host,
        delegate=call.delegate,
        args=as_data(call.args),
        changed_variables=(TASK_STATE.get() or {}).get(CHANGED_VARIABLES, {}),
        background=request.background,
        context=context,
        connection_options=options,
        device_options=dict(device.values) if device else None,
        needs_new_process=needs_new_process,
    )


def play_context(connection: ConnectionOptions, become: BecomeOptions | None) -> PlayContext:
    """Return a plugin's `self._play_context` for these connection and become options."""
    context = PlayContext(
        connection="ssh" if connection.kind == "openssh" else connection.kind,
        remote_addr=connection.address,
        port=connection.port,
        remote_user=connection.user,
        password=connection.password,
        private_key_file=connection.private_key_file,
        timeout=int(connection.timeout),
        executable=connection.shell_executable,
    )
    if become is not None:
        context.become, context.become_method, context.become_user = True, become.method, become.user
        context.become_pass, context.become_exe, context.become_flags = become.password, become.exe, become.flags or ""
    return context


@cache
def _controller_user() -> str | None:
    with suppress(KeyError):
        return pwd.getpwuid(os.getuid()).pw_name
    return None

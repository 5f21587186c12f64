"""synchronize: run rsync on the controller or the delegate, and reach the task's host over SSH or an engine."""

from __future__ import annotations

import asyncio
import json
import os
import shlex
import sys
from typing import TYPE_CHECKING, Any

from pyplay.actions.base import ActionFailed
from pyplay.actions.files import search
from pyplay.actions.normal import module_name
from pyplay.actions.options import boolean, text
from pyplay.connection.kinds import LOGIN_KINDS
from pyplay.connection.login.names import check_login
from pyplay.shipping.result import CallResult, parse_result
from pyplay.shipping.search import builtin_directory
from pyplay.source.text import Trusted
from pyplay.startup.dataclass import replace
from pyplay.startup.patterns import late_pattern
from pyplay.templating.own_variables import read_option
from pyplay.variables.trust import resolve_tracking_data

if TYPE_CHECKING:
    from collections.abc import Awaitable, Callable, Mapping

    from pyplay.actions.base import ActionCall
    from pyplay.connection.base import BecomeOptions, ConnectionOptions

_BECOME = ("sudo", "doas")
_PULL = "pull"
_VARIABLE = late_pattern(r"\$\{?([A-Za-z0-9_]+)")


async def run(call: ActionCall) -> dict[str, Any]:
    """Copy between the controller (or delegate) and the host.

    A local host, or one that is its own delegate, copies locally.
    """
    if not call.args.get("src") or not call.args.get("dest"):
        raise ActionFailed("missing required arguments: src and dest are both needed")
    await call.render(_check_expansion, call)
    connection, become = await call.remote.route()
    name = module_name(call.task)
    if call.delegate is None:
        if connection.kind == "local":
            return await call.remote.module(name, _with_local_paths(call, both=True))
        args = _with_local_paths(call)
        if connection.kind in LOGIN_KINDS:
            return await _here(call, _over_ssh(args, connection, become))
        return await _through_engine(call, args, connection, become)
    if call.delegate == call.host:
        return await call.remote.module(name, call.args)
    there = await call.render(_of_the_host, call)
    return await call.remote.module(name, _towards(call.args, there))


async def _through_engine(
    call: ActionCall, args: dict[str, Any], connection: ConnectionOptions, become: BecomeOptions | None
) -> dict[str, Any]:
    """Make rsync start its remote side in a container, pod or chroot."""
    from pyplay.connection.engines.connection import entry_of  # noqa: PLC0415  # few hosts are reached that way

    if connection.plugin is not None:
        raise ActionFailed(f"rsync cannot run over the connection plugin {connection.kind}: use copy or fetch")
    entry = entry_of(connection)
    if entry.private is not None:
        raise ActionFailed("synchronize cannot log in to the engine with a token or password: use its configuration")
    # rsync appends a host name, which the engine does not need, and a shell command
    words = [*entry.words, connection.shell_executable, "-c", 'shift; eval "exec $*"', "sh"]
    module_args = _through(args, {"host": connection.kind}, become)
    module_args["rsync_opts"] = ["--rsh=" + shlex.join(words), *(module_args.get("rsync_opts") or ())]
    return await _here(call, module_args, entry.environment)


async def _here(
    call: ActionCall, args: Mapping[str, Any], environment: Mapping[str, str] | None = None
) -> dict[str, Any]:
    """Run the module as a program of the controller: it starts rsync and reads what that prints.

    Other hosts continue meanwhile, and cancelling the task kills it. It has no terminal on which the host's sshd could
    prompt.
    """
    from pyplay.connection.local import LocalConnection  # noqa: PLC0415  # checking a playbook does not need it

    module_args = {**args, "_ansible_check_mode": call.check_mode, "_ansible_diff": call.diff}
    program = [sys.executable, str(builtin_directory() / "synchronize.py")]
    options, _ = await call.remote.route()
    controller = LocalConnection(replace(options, directory=None))
    try:
        process = await controller.start(program, environment={**os.environ, **(environment or {})})
        process.write(json.dumps({"ANSIBLE_MODULE_ARGS": module_args}, default=str).encode())
        process.write_eof()
        out, errors, status = await asyncio.gather(_all(process.read), _all(process.read_error), process.wait())
    finally:
        await controller.close()
    return parse_result(CallResult(status, out, errors))


async def _all(read: Callable[[int], Awaitable[bytes]]) -> bytes:
    pieces: list[bytes] = []
    while piece := await read(1 << 16):
        pieces.append(piece)
    return b"".join(pieces)


def _check_expansion(call: ActionCall) -> None:
    """Raise ActionFailed if data may have put `$NAME` into a path: rsync would send its value to the host."""
    for option in ("src", "dest"):
        path, raw = str(call.args[option]), call.task.args.get(option, call.args[option])
        names = [name for name in _VARIABLE.findall(path) if call.delegate or name in os.environ]
        written: list[str] = _VARIABLE.findall(raw) if isinstance(raw, Trusted) else []
        if names and not set(names) <= set(written) and resolve_tracking_data(raw, call.templar)[1]:
            raise ActionFailed(
                f"{option} contains an environment variable but comes from a result or a fact: {path}. If you meant "
                "the variable, write lookup('env', 'NAME') instead"
            )


def _with_local_paths(call: ActionCall, *, both: bool = False) -> dict[str, Any]:
    """Return the arguments with their local paths resolved through the search path."""
    args = dict(call.args)
    pull = args.get("mode") == _PULL
    for name in ("src", "dest") if both else ("dest",) if pull else ("src",):
        args[name] = _local_path(call, str(args[name]), exists=name == "src")
    return args


def _local_path(call: ActionCall, path: str, *, exists: bool) -> str:
    """Resolve a local path. A missing one is made relative to the playbook, for rsync to report."""
    path = os.path.expanduser(path)  # noqa: PTH111  # a trailing slash is significant
    if os.path.isabs(path) or ":" in path.split("/", 1)[0]:  # noqa: PTH117  # as above
        return path
    slash = "/" if path.endswith("/") else ""
    if exists:
        try:
            return search(call, "files", path).rstrip("/") + slash
        except ActionFailed:
            pass
    return os.path.join(call.templar.basedir, path)  # noqa: PTH118  # as above


def _over_ssh(args: dict[str, Any], connection: ConnectionOptions, become: BecomeOptions | None) -> dict[str, Any]:
    """Return the arguments with the host's path made remote, and the SSH options to reach it."""
    there = {"host": connection.address, "user": connection.user, "port": connection.port}
    there["key"] = connection.private_key_file
    if boolean(args, "use_ssh_args"):
        words = (connection.ssh_args, connection.ssh_common_args, connection.ssh_extra_args)
        there["ssh_args"] = " ".join(filter(None, words))
    return _through(args, there, become)


def _through(args: dict[str, Any], there: Mapping[str, Any], become: BecomeOptions | None) -> dict[str, Any]:
    """Return the arguments with the path of the host `there` made remote, and rsync started as the user to become."""
    if become is not None and text(args, "rsync_path") is None:
        if become.method not in _BECOME:
            raise ActionFailed(
                f"synchronize cannot become {become.user} with {become.method}: put the become command in rsync_path"
            )
        args["rsync_path"] = f"{become.method} -n -u {shlex.quote(become.user)} rsync"
    return _towards(args, there)


def _towards(args: Mapping[str, Any], there: Mapping[str, Any]) -> dict[str, Any]:
    """Return the arguments with the path of the host `there` made remote."""
    module_args = dict(args)
    side = "src" if module_args.get("mode") == _PULL else "dest"
    module_args[side] = _remote_path(
        str(module_args[side]), there, named=boolean(args, "set_remote_user", default=True)
    )
    for option, key in (("dest_port", "port"), ("private_key", "key"), ("ssh_args", "ssh_args")):
        if module_args.get(option) is None and there.get(key) is not None:
            module_args[option] = there[key]
    return module_args


def _remote_path(path: str, there: Mapping[str, Any], *, named: bool) -> str:
    """Return `path` on the host `there`. A colon cannot select another host, since the path may be untrusted."""
    if path.startswith("rsync://"):
        return path
    host = str(there["host"])
    host = f"[{host}]" if ":" in host else host
    user = f"{there['user']}@" if named and there.get("user") else ""
    return f"{user}{host}:{path}"


def _of_the_host(call: ActionCall) -> dict[str, Any]:
    """Return how the delegate reaches the task's host, from the host's variables."""
    templar = call.templar
    host = read_option(templar, "ansible_host") or read_option(templar, "ansible_ssh_host") or call.host
    user = read_option(templar, "ansible_user") or read_option(templar, "ansible_ssh_user")
    check_login(call.host, str(host), None if user is None else str(user))
    return {
        "host": host,
        "user": user,
        "port": read_option(templar, "ansible_port") or read_option(templar, "ansible_ssh_port"),
        "key": read_option(templar, "ansible_private_key_file") or read_option(templar, "ansible_ssh_private_key_file"),
    }

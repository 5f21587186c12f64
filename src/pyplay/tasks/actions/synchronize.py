"""synchronize: run rsync on the controller or the delegate, with the task's host as rsync's remote side.

rsync reaches the host over SSH, through a container engine (see `transport.connection.containers`), or, in a zone
or with a password, over pyplay's own connection (see `rsync_bridge`). In this file, `login` is a mapping that describes
how to reach the host: `host`, and optionally `user`, `port`, `key` and `ssh_args`.
"""

import asyncio
import json
import os
import re
import shlex
import sys
from collections.abc import Awaitable, Callable, Mapping, Sequence
from contextlib import closing, suppress
from enum import Enum, auto
from typing import Any

from pyplay.base.source import inputs
from pyplay.base.source.shapes import ModuleOptions, Result
from pyplay.base.source.text import Trusted
from pyplay.language.templating.own_variables import read_option
from pyplay.language.templating.scope import Stage
from pyplay.language.variables.trust import resolve_tracking_data
from pyplay.tasks.actions.base import ActionCall, ActionFailed
from pyplay.tasks.actions.files import search
from pyplay.tasks.actions.normal import module_name
from pyplay.tasks.actions.options import boolean, text
from pyplay.transport.connection.kinds import LOGIN_KINDS
from pyplay.transport.connection.login.names import check_login
from pyplay.transport.shipping.result import CallResult
from pyplay.transport.shipping.search import builtin_directory
lazy from pyplay.tasks.actions.rsync_bridge import open_bridge
lazy from pyplay.transport.connection.base import BecomeOptions, ConnectionOptions
lazy from pyplay.transport.connection.containers.connection import command_prefix_for

TRAITS = {
    "collection": "ansible.posix",
    "sends_files": True,
    "writes_on_controller": True,
    "touches": {"writes": ("dest",), "reads": ("src",)},
}

_SUPPORTED_BECOME_METHODS = ("sudo", "doas")
_PULL = "pull"
_DAEMON = "rsync://"
_MACHINE = re.compile(r"rsync://|[^/]*:")
_ENVIRONMENT_VARIABLE = re.compile(r"\$\{?([A-Za-z0-9_]+)")


class _Route(Enum):
    """How rsync reaches a host that is not the machine on which rsync runs."""

    SSH_FROM_DELEGATE = auto()
    SSH_FROM_CONTROLLER = auto()
    WORKER = auto()  # over pyplay's own connection
    ENGINE = auto()  # through a container engine


async def run(call: ActionCall) -> Result:
    """Copy between the controller (or delegate) and the host.

    If the host is the controller itself, or is its own delegate, both paths are on the same machine.
    """
    call.args.update({option: _unquoted(call.args.get(option)) for option in ("src", "dest")})
    if not call.args["src"] or not call.args["dest"]:
        raise ActionFailed("missing required arguments: src and dest are both needed")
    await call.render(_check_paths, call)
    connection, become = await call.remote.route()
    if program := await call.render(read_option, call.templar, "ansible_rsync_path"):
        call.args["_local_rsync_path"] = program
    login: dict[str, Any] = await call.render(_login_from_variables, call) if call.delegate else {}
    if _is_one_machine(call, connection, login):
        return await call.remote.module(module_name(call.task), _with_local_paths(call, ("src", "dest")))
    own_side, host_side = _sides(call.args)
    await call.render(_check_machine, call, host_side)
    args = _with_local_paths(call, (own_side,))
    match await _choose_route(call, args, connection):
        case _Route.SSH_FROM_DELEGATE:
            return await call.remote.module(module_name(call.task), _ssh_args(args, connection, become, login))
        case _Route.SSH_FROM_CONTROLLER:
            return await _run_on_controller(call, _ssh_args(args, connection, become, {}))
        case _Route.WORKER:
            return await _run_through_worker(call, args, connection, become)
        case _Route.ENGINE:
            return await _run_through_engine(call, args, connection, become)


def _is_one_machine(call: ActionCall, connection: ConnectionOptions, login: Mapping[str, Any]) -> bool:
    """Whether rsync runs on the task's host itself."""
    if call.delegate:
        return call.delegate in (call.host, login["host"])
    return connection.kind == "local"


def _sides(args: ModuleOptions) -> tuple[str, str]:
    """Return the option with the path on the machine that runs rsync, and the one with the path on the host."""
    return ("dest", "src") if args.get("mode") == _PULL else ("src", "dest")


async def _choose_route(call: ActionCall, args: ModuleOptions, connection: ConnectionOptions) -> _Route:
    """Return how rsync reaches the host. Raises ActionFailed if it cannot."""
    is_in_zone = await call.render(_needs_bridge, call)
    if call.delegate:
        if is_in_zone and connection.kind == "local":
            raise ActionFailed(f"{call.host} is in a zone, which the controller cannot reach: remove delegate_to")
        return _Route.SSH_FROM_DELEGATE
    if is_in_zone:
        return _Route.WORKER
    if connection.kind not in LOGIN_KINDS:
        return _Route.ENGINE
    if connection.password and _is_for_host(args):
        return _Route.WORKER
    return _Route.SSH_FROM_CONTROLLER


async def source_on_controller(call: ActionCall) -> str:
    """Return the absolute `src`, or "" if it is on another machine."""
    connection, _ = await call.remote.route()
    source = str(_unquoted(call.args.get("src")))
    names_machine = ":" in source.partition("/")[0]
    if names_machine or not _reads_controller(call, connection):
        return ""
    return _local_path(call, source, exists=True)


def _reads_controller(call: ActionCall, connection: ConnectionOptions) -> bool:
    """Whether the task copies from the controller. For a delegated task, `connection` is the delegate's."""
    is_local, pushes = connection.kind == "local", call.args.get("mode") != _PULL
    if call.delegate:
        return is_local and pushes
    return is_local or pushes


def _is_for_host(args: ModuleOptions) -> bool:
    """Whether rsync would log in to the task's host as pyplay does, so that pyplay's connection can stand in."""
    is_own_login = args.get("private_key") or args.get("dest_port") or "--rsh" in str(args.get("rsync_opts"))
    return not is_own_login and not any(_MACHINE.match(str(args[side])) for side in ("src", "dest"))


def _needs_bridge(call: ActionCall) -> bool:
    """Whether rsync would log in to a host that only a cluster's worker can reach."""
    if not inputs.view().is_remote or any(str(call.args[side]).startswith(_DAEMON) for side in ("src", "dest")):
        return False
    return (read_option(call.templar, "pyplay_zone") or "default") != "default"


async def _run_through_worker(
    call: ActionCall, args: dict[str, Any], connection: ConnectionOptions, become: BecomeOptions | None
) -> dict[str, Any]:
    """Make rsync start its remote side over this worker's connection."""
    module_args = _remote_args_with_become(args, {"host": connection.address}, become)
    async with open_bridge(call.remote, connection.shell_executable) as bridge:
        module_args["rsync_opts"] = [*(module_args.get("rsync_opts") or ()), *map(shlex.quote, bridge.options)]
        result = await _run_on_controller(call, module_args)
    if bridge.status:
        errors = bridge.errors.decode(errors="replace") + str(result["msg"] if result.get("failed") else "")
        result |= {"failed": True, "rc": result.get("rc") or bridge.status, "msg": errors.strip(), "stderr": errors}
    return result


async def _run_through_engine(
    call: ActionCall, args: dict[str, Any], connection: ConnectionOptions, become: BecomeOptions | None
) -> dict[str, Any]:
    """Make rsync start its remote side in a container, pod or chroot."""
    if connection.plugin is not None:
        raise ActionFailed(f"rsync cannot run over the connection plugin {connection.kind}: use copy or fetch")
    prefix = command_prefix_for(connection)
    if prefix.private is not None:
        raise ActionFailed("synchronize cannot log in to the engine with a token or password: use its configuration")
    # rsync appends a host name and a shell command. `shift` drops the host name, which the engine does not need.
    rsh_argv = [*prefix.argv, connection.shell_executable, "-c", 'shift; eval "exec $*"', "sh"]
    module_args = _remote_args_with_become(args, {"host": connection.kind}, become)
    module_args["rsync_opts"] = [shlex.quote("--rsh=" + shlex.join(rsh_argv)), *(module_args.get("rsync_opts") or ())]
    return await _run_on_controller(call, module_args, prefix.environment)


async def _run_on_controller(
    call: ActionCall, args: ModuleOptions, environment: Mapping[str, str] | None = None
) -> dict[str, Any]:
    """Run the synchronize module as a subprocess on the controller, and return its result.

    Other hosts continue in the meantime, and cancelling the task kills the subprocess. The subprocess has no terminal,
    so a host cannot show prompts to the user through ssh.
    """
    module_args = {**args, "_ansible_check_mode": call.check_mode, "_ansible_diff": call.diff}
    assignments = (f"{name}={value}" for name, value in (environment or {}).items())
    argv = ["env", *assignments, *inputs.on_controller(_module_command)]
    with closing(await call.remote.start(argv, on_controller=True)) as process:
        process.write(json.dumps({"ANSIBLE_MODULE_ARGS": module_args}, default=str).encode())
        process.write_eof()
        out, errors, status = await asyncio.gather(
            _read_all(process.read), _read_all(process.read_error), process.wait()
        )
    return await call.remote.accept(CallResult(status, out, errors))


def _module_command() -> list[str]:
    """Return the arguments of `env` that start the module. pyplay need not be installed."""
    return [f"PYTHONPATH={__file__.rsplit('/', 4)[0]}", sys.executable, str(builtin_directory() / "synchronize.py")]


async def _read_all(read: Callable[[int], Awaitable[bytes]]) -> bytes:
    pieces: list[bytes] = []
    while piece := await read(1 << 16):
        pieces.append(piece)
    return b"".join(pieces)


def _unquoted(path: Any) -> Any:
    """Return `path` without the shell quotes around it. ansible.posix 2.1 needs them for a path with spaces."""
    if isinstance(path, str) and path.startswith(("'", '"')) and path[-1] == path[0]:
        with suppress(ValueError):  # the quotes do not match, or there are several words
            (path,) = shlex.split(path)
    return path


def _check_machine(call: ActionCall, option: str) -> None:
    """Raise ActionFailed if a leading `rsync://` or `host:` may have come from a result or a fact."""
    path, raw = str(call.args[option]), call.task.args.get(option, call.args[option])
    start = _MACHINE.match(path)
    is_written = not start or (isinstance(raw, Trusted) and raw.startswith(start[0]))
    if start and not is_written and resolve_tracking_data(raw, call.templar)[1]:
        raise ActionFailed(
            f"{option} names another machine but comes from a result or a fact: {path}. Write {start[0]} yourself"
        )


def _check_paths(call: ActionCall) -> None:
    """Raise ActionFailed if a `$NAME` or `rsync://` in `src` or `dest` may have come from a task result or a fact.

    The module expands environment variables in paths. A host that controls a path could therefore read the controller's
    environment, or send its rsync to another machine.
    """
    for option in ("src", "dest"):
        path, raw = str(call.args[option]), call.task.args.get(option, call.args[option])
        if path.startswith(_DAEMON):
            _check_machine(call, option)
        names = [name for name in _ENVIRONMENT_VARIABLE.findall(path) if call.delegate or name in os.environ]
        trusted_names: list[str] = _ENVIRONMENT_VARIABLE.findall(raw) if isinstance(raw, Trusted) else []
        if names and not set(names) <= set(trusted_names) and resolve_tracking_data(raw, call.templar)[1]:
            raise ActionFailed(
                f"{option} contains an environment variable but comes from a result or a fact: {path}. If you meant "
                "the variable, write lookup('env', 'NAME') instead"
            )


def _with_local_paths(call: ActionCall, options: Sequence[str]) -> dict[str, Any]:
    """Return the arguments with the paths in `options` resolved on the controller."""
    args = dict(call.args)
    for name in options:
        args[name] = _local_path(call, str(args[name]), exists=name == "src")
    return args


def _local_path(call: ActionCall, path: str, *, exists: bool) -> str:
    """Resolve a local path.

    If `exists` is true, the path is looked up in the task's search path first. In all other cases it is taken as
    relative to the playbook. A missing source is left for rsync to report.
    """
    path = os.path.expanduser(path)  # noqa: PTH111  # a trailing slash is significant
    if os.path.isabs(path) or ":" in path.split("/", 1)[0]:  # noqa: PTH117  # a trailing slash is significant
        return path
    slash = "/" if path.endswith("/") else ""
    if exists:
        try:
            return search(call, "files", path).rstrip("/") + slash
        except ActionFailed:
            pass
    return os.path.join(call.templar.basedir, path)  # noqa: PTH118  # a trailing slash is significant


def _ssh_args(
    args: dict[str, Any], connection: ConnectionOptions, become: BecomeOptions | None, own: Mapping[str, Any]
) -> dict[str, Any]:
    """Return the arguments with the host's path made remote, and the SSH options to reach it.

    For a delegated task, `connection` is the delegate's. As in ansible.posix, it supplies what the host's `own` lacks.
    """
    login = {"host": connection.address, "user": connection.user, "port": connection.port}
    login = {**login, "key": connection.private_key_file, **own}
    if boolean(args, "use_ssh_args"):
        argument_lines = (connection.ssh_args, connection.ssh_common_args, connection.ssh_extra_args)
        login["ssh_args"] = " ".join(filter(None, argument_lines))
    return _remote_args_with_become(args, login, become)


def _remote_args_with_become(
    args: dict[str, Any], login: Mapping[str, Any], become: BecomeOptions | None
) -> dict[str, Any]:
    """Like `_remote_args`, but also set `rsync_path` so that the remote rsync runs as the become user."""
    if become is not None and text(args, "rsync_path") is None:
        if become.method not in _SUPPORTED_BECOME_METHODS:
            raise ActionFailed(
                f"synchronize cannot become {become.user} with {become.method}: put the become command in rsync_path"
            )
        args["rsync_path"] = f"{become.method} -n -u {shlex.quote(become.user)} rsync"
    return _remote_args(args, login)


def _remote_args(args: ModuleOptions, login: Mapping[str, Any]) -> dict[str, Any]:
    """Return the arguments with the host's side written as `user@host:path`, and the port and key filled in."""
    module_args = dict(args)
    _, side = _sides(args)
    module_args[side] = _remote_path(
        str(module_args[side]), login, with_user=boolean(args, "set_remote_user", default=True)
    )
    for option, key in (("dest_port", "port"), ("private_key", "key"), ("ssh_args", "ssh_args")):
        if module_args.get(option) is None and login.get(key) is not None:
            module_args[option] = login[key]
    return module_args


def _remote_path(path: str, login: Mapping[str, Any], *, with_user: bool) -> str:
    """Return `path` in rsync's form `[user@]host:path`. A path that names a user or a machine keeps them."""
    named = _MACHINE.match(path)
    if path.startswith(_DAEMON) or (named and "@" in named[0]):
        return path
    host = str(login["host"])
    host = f"[{host}]" if ":" in host else host
    user = f"{login['user']}@" if with_user and login.get("user") else ""
    if ":" in user or "/" in user + host:  # rsync would see another host, or a local path
        raise ActionFailed(f"rsync cannot log in as {user}{host}: a user cannot contain ':' or '/', nor an address '/'")
    return f"{user}{path}" if named else f"{user}{host}:{path}"


def _login_from_variables(call: ActionCall) -> dict[str, Any]:
    """Return what the variables of a delegated task's own host say about its `login`."""
    templar = call.templar.at(Stage.KEYWORDS, delegate="")
    found = {
        part: read_option(templar, f"ansible_{name}") or read_option(templar, f"ansible_ssh_{name}")
        for part, name in (("host", "host"), ("user", "user"), ("port", "port"), ("key", "private_key_file"))
    }
    login = {"host": call.host} | {part: value for part, value in found.items() if value}
    check_login(call.host, str(login["host"]), str(login["user"]) if "user" in login else None)
    return login

"""Turn a module's rendered arguments into those that are sent: JSON values, and the `_ansible_*` arguments."""

import datetime as dt
from typing import Any

from pyplay.base.source.shapes import ModuleOptions
from pyplay.tasks.call_secrets import learn_from_arguments
lazy from pyplay.tasks.context import RemoteRequest, TaskContext
lazy from pyplay.tasks.hosts.connection_options import Destination
lazy from pyplay.transport.shipping.build import BuiltModule

_USUAL_TMPDIRS = ("/var/tmp", "/tmp")  # noqa: S108  # modules know these without being told


def arguments_for_host(
    module: BuiltModule, args: ModuleOptions, internal: ModuleOptions, request: RemoteRequest, open_files: int
) -> dict[str, Any]:
    """Return `args` and the `internal` arguments as a Runner gets them. Secrets in `args` are masked from now on."""
    module_args = for_json(args)
    secrets = learn_from_arguments(request.templar.environment.secrets, module_args, module.secret_options)
    module_args |= internal
    if module.builtin:
        module_args["_ansible_inject_invocation"] = request.keeps_invocation
        if compat := request.templar.environment.settings.compat:
            module_args["_ansible_compat"] = compat
    if module.style in ("pyplay", "python"):
        if open_files:
            module_args["_ansible_rlimit_nofile"] = open_files
        module_args["_ansible_secrets"] = secrets  # to be left out of the host's log
    return module_args


def internal_arguments(
    module: str, request: RemoteRequest, context: TaskContext, destination: Destination, *, check_mode: bool | None
) -> dict[str, Any]:
    """Return the `_ansible_*` arguments that every module gets. Third-party modules expect all of them."""
    settings, start, become = context.settings, destination.start, destination.become
    is_unprivileged = become is not None and become.user not in ("root", destination.connection.user)
    return {
        "_ansible_check_mode": request.check_mode if check_mode is None else check_mode,
        "_ansible_diff": request.diff,
        # modules check this before they write to syslog
        "_ansible_no_log": request.private or start.no_target_syslog,
        "_ansible_verbosity": context.options.verbosity,
        "_ansible_debug": False,
        "_ansible_module_name": module,
        "_ansible_version": settings.compatible_version,
        "_ansible_syslog_facility": start.syslog_facility,
        "_ansible_target_log_info": start.target_log_info,
        "_ansible_selinux_special_fs": list(settings.special_context_filesystems),
        "_ansible_string_conversion_action": "warn",
        "_ansible_keep_remote_files": settings.keep_remote_files and not request.private,
        "_ansible_socket": None,
        "_ansible_shell_executable": destination.connection.shell_executable,
        "_ansible_tmpdir": None,
        "_ansible_remote_tmp": start.remote_tmp,
        **({"_ansible_system_tmpdirs": start.system_tmpdirs} if start.system_tmpdirs != _USUAL_TMPDIRS else {}),
        **({"_ansible_unprivileged": True} if is_unprivileged else {}),
    }


def for_json(value: Any) -> Any:
    """Make `value` JSON-compatible: dates become ISO strings, and sets and tuples become lists."""
    if isinstance(value, dict):
        return {str(key): for_json(member) for key, member in value.items()}  # pyright: ignore[reportUnknownVariableType, reportUnknownArgumentType]  # any
    if isinstance(value, (list, tuple, set, frozenset)):
        return [for_json(member) for member in value]  # pyright: ignore[reportUnknownVariableType]  # any
    if isinstance(value, (dt.date, dt.time)):
        return value.isoformat()
    if isinstance(value, bytes):
        return value.decode("utf-8", "surrogateescape")
    return value

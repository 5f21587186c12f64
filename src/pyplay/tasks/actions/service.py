"""service: run the module for the host's service manager, such as systemd_service."""

from pyplay.base.diagnostics.errors import PlaybookError
from pyplay.base.source.shapes import Result
from pyplay.base.source.text import Trusted
from pyplay.tasks.actions.base import ActionCall
from pyplay.tasks.actions.detect import host_fact
from pyplay.tasks.actions.options import text

TRAITS = {
    "passes_async": True,
    "harmless": True,
    "detects": True,
    "makes": (),
    "touches": {"resource": "service"},
    "named_by": ("service", "name", "service", "unit"),
    "observed": "name state enabled sleep use",
}
OPTIONS = {
    "extends": "service",  # the module has the options; which of them are needed depends on the service manager
    "options": {
        "use": {
            "type": "str",
            "default": "auto",
            "doc": "The module to run; auto chooses it by the host's service manager.",
        },
    },
    "others": "taken",  # options of that manager's module
    "loose": True,
}

_MODULE_FOR_MANAGER = {"systemd": "systemd_service", "systemd_service": "systemd_service", "sysvinit": "service"}
_UNUSED_BY_SYSTEMD = ("pattern", "runlevel", "sleep", "arguments", "args")


async def run(call: ActionCall) -> Result:
    """Run the service manager's module with the task's options.

    The generic service module is used for a service manager that has no module of its own.
    """
    requested = text(call.args, "use") or "auto"
    manager = requested if requested != "auto" else await host_fact(call, "service_mgr") or "service"
    args = {option: value for option, value in call.args.items() if option != "use"}
    # Only a name that the user wrote may select an arbitrary module, never one that came from a host.
    if requested not in ("auto", "service", *_MODULE_FOR_MANAGER) and isinstance(call.args["use"], Trusted):
        try:
            return await call.remote.module(requested, {**call.defaults(requested), **args}, main=True)
        except PlaybookError as error:
            if error.diagnostics[0].code != "unknown-module":
                raise
    name = "sysvinit" if requested == "sysvinit" else _MODULE_FOR_MANAGER.get(manager, "service")
    unused: list[str] = []
    if name == "systemd_service":
        unused = [option for option in _UNUSED_BY_SYSTEMD if option in args]
        args = {option: value for option, value in args.items() if option not in unused}
    defaults = call.defaults("systemd" if manager == "systemd" else name)  # one module, but two names for defaults
    result = await call.remote.module(name, {**defaults, **args}, main=True)
    if unused:
        ignored = [f'Ignoring "{option}" as it is not used in "systemd"' for option in unused]
        result["warnings"] = [*(result.get("warnings") or ()), *ignored]
    return result

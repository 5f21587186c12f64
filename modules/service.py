"""Start, stop and enable services under systemd, OpenRC, rc.d, or init scripts."""

import os

from pyplay.remote.module_utils import initscripts, systemd

OPTIONS = {
    "options": {
        "name": {"type": "str", "required": True, "doc": "The service."},
        "state": {
            "type": "str",
            "choices": ["reloaded", "restarted", "started", "stopped"],
            "doc": "started and stopped act only if needed; restarted and reloaded always act.",
        },
        "enabled": {"type": "bool", "doc": "Whether to start the service at boot."},
        "sleep": {"type": "int", "doc": "Seconds to wait between stopping and starting on a restart (init scripts)."},
        "pattern": {"type": "str", "doc": "Text in the process list that shows the service is running (init scripts)."},
        "arguments": {"type": "str", "default": "", "aliases": ["args"], "doc": "Extra arguments for the init script."},
        "runlevel": {"type": "str", "default": "default", "doc": "The runlevel to enable the service in (OpenRC)."},
        "use": {"type": "str", "default": "auto", "doc": "The service module to use."},
    },
    "required_one_of": [["state", "enabled"]],
    "check_mode": "full",
    "diff": False,
    "resource": {"kind": "service", "identity": ["name"], "survey": "service.Service"},
    "undo": {
        "remove": {"state": "stopped", "enabled": False},
        "restore": ["state", "enabled"],
        "options": ["name", "pattern", "runlevel"],
    },
    "platforms": "posix",
    "returns": {"name": "The service.", "state": "The state.", "enabled": "Whether the service starts at boot."},
}


def trim_result(module, result):
    """Return the systemd module's result without the unit's properties.

    In check mode, a result that reports a change is reduced to `changed` and, unless `enabled` is set, a message.
    """
    if result["changed"] and module.check_mode:
        message = {"msg": "service state changed"} if module.args["enabled"] is None else {}
        return dict(message, changed=True)
    return {key: value for key, value in result.items() if key != "status"}


def run(module):
    """Bring the service into the wanted state."""
    if os.path.isdir("/run/systemd/system"):
        for name in ("scope", "masked", "force", "daemon_reload", "daemon_reexec", "no_block"):
            module.args[name] = "system" if name == "scope" else None
        return trim_result(module, systemd.run(module))
    service = initscripts.choose(module)
    args = module.args
    result = {"name": args["name"], "changed": False}
    if args["enabled"] is not None:
        result["enabled"] = args["enabled"]
        if service.enabled() != args["enabled"]:
            result["changed"] = True
            if not module.check_mode:
                service.enable(args["enabled"])
    state = args["state"]
    if state is None:
        return result
    running = service.running()
    result["state"] = "started" if state in ("restarted", "reloaded") else state
    if (state == "started" and running) or (state == "stopped" and not running):
        return result
    result["changed"] = True
    if module.check_mode:
        return dict(result, msg="service state changed")
    if state == "restarted":
        service.restart(args["sleep"] or 0)
    else:
        service.act({"stopped": "stop", "reloaded": "reload"}[state] if running else "start")
    return result


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)

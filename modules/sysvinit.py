"""Start, stop and enable services that are scripts in /etc/init.d."""

import time

from pyplay.remote.module_utils import initscripts

TRAITS = {"makes": (), "touches": {"resource": "service"}, "named_by": ("service", "name", "service", "unit")}
OPTIONS = {
    "options": {
        "name": {"type": "str", "required": True, "aliases": ["service"], "doc": "The service."},
        "state": {
            "type": "str",
            "choices": ["started", "stopped", "restarted", "reloaded"],
            "doc": "started and stopped act only if needed; restarted and reloaded always act.",
        },
        "enabled": {"type": "bool", "doc": "Whether to start the service at boot."},
        "sleep": {"type": "int", "default": 1, "doc": "Seconds to wait between stopping and starting on a restart."},
        "pattern": {"type": "str", "doc": "Text in the process list that shows the service is running."},
        "runlevels": {"type": "list", "elements": "str", "doc": "The runlevels to enable the service in."},
        "arguments": {"type": "str", "aliases": ["args"], "doc": "Extra arguments for the script."},
        "daemonize": {"type": "bool", "default": False, "doc": "Detach a script that does not detach itself."},
    },
    "required_one_of": [["state", "enabled"]],
    "check_mode": "full",
    "diff": False,
    "resource": {"kind": "service", "identity": ["name"], "survey": "service.Script"},
    "undo": {
        "remove": {"state": "stopped", "enabled": False},
        "restore": ["state", "enabled"],
        "options": ["name", "service", "pattern", "runlevels"],
    },
    "platforms": "posix",
    "returns": {
        "name": "The service.",
        "status": "For `enabled` and for the requested state: changed, rc, stdout and stderr.",
    },
}


class Script(initscripts.InitScript):
    """An init script with the options of this module."""

    def enable(self, wanted):
        """Enable or disable the service in the requested runlevels, or in the script's default ones."""
        levels = self.module.args["runlevels"]
        if not levels:
            initscripts.InitScript.enable(self, wanted)
            return
        tool = self.module.find_program("update-rc.d")
        word = "enable" if wanted else "disable"
        if tool:
            self.module.run_command([tool, self.name, "defaults"], check=True)
            self.module.run_command([tool, self.name, word] + levels, check=True)
            return
        tool = self.module.find_program("chkconfig", required=True)
        self.module.run_command([tool, "--add", self.name])
        word = "on" if wanted else "off"
        self.module.run_command([tool, "--level", "".join(levels), self.name, word], check=True)

    def enabled(self):
        """Whether the service starts in `runlevels`: in all if it is to be enabled, otherwise in any."""
        levels = set(self.module.args["runlevels"] or ())
        active = self.runlevels() & levels if levels else self.runlevels()
        return active == levels if levels and self.module.args["enabled"] else bool(active)

    def _call(self, verb):
        detach_prefix = ["setsid"] if self.module.args["daemonize"] and verb in ("start", "restart") else []
        return self.module.run_command(detach_prefix + [self.script, verb] + self._extra_arguments())


def run(module):
    """Bring the service into the wanted state."""
    args = module.args
    service = Script(module)
    state = args["state"]
    status = {"enabled": _empty_result(), state or "null": _empty_result()}  # ansible-core has the key "null" too
    if args["enabled"] is not None:
        report = status["enabled"]
        if args["runlevels"]:
            report["runlevels"] = args["runlevels"]
        report["changed"] = service.enabled() != args["enabled"]
        if report["changed"] and not module.check_mode:
            report.update(rc=0, stdout="", stderr="")
            service.enable(args["enabled"])
    if state is not None:
        report = status[state]
        running = service.running(trusts_words=True)
        report["changed"] = not ((state == "started" and running) or (state == "stopped" and not running))
        if report["changed"] and not module.check_mode:
            report["rc"], report["stdout"], report["stderr"] = change(service, state, args["sleep"])
    return {"name": args["name"], "changed": any(report["changed"] for report in status.values()), "status": status}


def _empty_result():
    return {"changed": False, "rc": None, "stdout": None, "stderr": None}


def change(service, state, pause):
    """Run the script to reach `state`, and return its last output."""
    if state == "restarted":
        service.act("stop")
        time.sleep(pause)
    return service.act({"stopped": "stop", "reloaded": "reload"}.get(state, "start"))


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)

"""Start, stop, enable and mask units of systemd."""

from pyplay.remote.module_utils import systemd

TRAITS = {
    "makes": (),
    "touches": {"resource": "service"},
    "named_by": ("service", "name", "service", "unit"),
    "observed": "name service unit state enabled masked force daemon_reload daemon-reload daemon_reexec daemon-reexec "
    "no_block",
}
OPTIONS = {
    "options": {
        "name": {
            "type": "str",
            "aliases": ["service", "unit"],
            "doc": "The unit; the default suffix is .service.",
        },
        "state": {
            "type": "str",
            "choices": ["reloaded", "restarted", "started", "stopped"],
            "doc": "started and stopped act only if needed; restarted and reloaded always act.",
        },
        "enabled": {"type": "bool", "doc": "Whether to start the unit at boot."},
        "masked": {"type": "bool", "doc": "Whether to mask the unit, so that it cannot start."},
        "force": {"type": "bool", "doc": "Overwrite conflicting links when enabling or masking."},
        "daemon_reload": {
            "type": "bool",
            "default": False,
            "aliases": ["daemon-reload"],
            "doc": "Reload systemd's unit files first.",
        },
        "daemon_reexec": {
            "type": "bool",
            "default": False,
            "aliases": ["daemon-reexec"],
            "doc": "Re-execute systemd first.",
        },
        "scope": {
            "type": "str",
            "default": "system",
            "choices": ["system", "user", "global"],
            "doc": "Manage units of the system, this user or all users.",
        },
        "no_block": {"type": "bool", "default": False, "doc": "Do not wait until the state is reached."},
    },
    "required_by": {"state": ["name"], "enabled": ["name"], "masked": ["name"]},
    "check_mode": "full",
    "diff": False,
    "resource": {"kind": "service", "identity": ["name", "scope"], "survey": "service.Service"},
    "undo": {
        "remove": {"state": "stopped", "enabled": False, "masked": False},
        "restore": ["state", "enabled", "masked"],
        "options": ["name", "service", "unit", "scope"],
    },
    "platforms": "systemd",
    "returns": {"status": "The unit's properties, as systemctl show prints them."},
}


def run(module):
    """Bring the unit into the wanted state."""
    return systemd.run(module)


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)

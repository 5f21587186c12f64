"""Switch a boolean of the SELinux policy."""

import re

from pyplay.remote.module_utils import files

TRAITS = {"collection": "ansible.posix", "makes": ()}
OPTIONS = {
    "options": {
        "name": {"type": "str", "required": True, "doc": "The boolean."},
        "state": {"type": "bool", "required": True, "doc": "Whether the boolean should be on."},
        "persistent": {"type": "bool", "default": False, "doc": "Keep the value after a reboot."},
        "ignore_selinux_state": {
            "type": "bool",
            "default": False,
            "doc": "Run even if SELinux is disabled, as in a chroot.",
        },
    },
    "check_mode": "full",
    "diff": False,
    "resource": {"kind": "seboolean", "identity": ["name"], "survey": "setting.Boolean"},
    "undo": {"restore": ["state"]},
    "platforms": "linux",
    "returns": {"name": "The boolean.", "state": "The boolean's value.", "persistent": "The value of the option."},
}


def current_value(module):
    """Return the value that is in effect, or None if it cannot be queried."""
    rc, out, err = module.run_command([module.find_program("getsebool", required=True), module.args["name"]])
    match = re.search(r"--> (on|off)", out)
    if match is None:
        if module.args["ignore_selinux_state"]:
            return None
        module.fail("SELinux has no boolean %s: %s" % (module.args["name"], (err or out).strip()), rc=rc)
    return match.group(1) == "on"


def persistent_value(module):
    """Return the boolean's persistent value, or None if semanage does not list the boolean."""
    _, out, _ = module.run_command([module.find_program("semanage", required=True), "boolean", "-l", "-n"], check=True)
    for line in out.splitlines():
        match = re.match(r"(\S+)\s+\(\s*(on|off)\s*,\s*(on|off)\s*\)", line)
        if match and match.group(1) == module.args["name"]:
            return match.group(3) == "on"
    return None


def run(module):
    """Switch the boolean if it differs."""
    args = module.args
    if not files.selinux_enabled() and not args["ignore_selinux_state"]:
        module.fail("SELinux is disabled on this host (use ignore_selinux_state to set booleans anyway)")
    state = args["state"]
    current = current_value(module)
    changed = current is not None and current != state
    if args["persistent"]:
        changed = changed or persistent_value(module) != state
    if changed and not module.check_mode:
        value = "%s=%s" % (args["name"], "on" if state else "off")
        if current is None:
            module.run_command(
                ["semanage", "boolean", "-N", "-m", "--on" if state else "--off", args["name"]], check=True
            )
        else:
            setsebool = module.find_program("setsebool", required=True)
            module.run_command([setsebool] + (["-P"] if args["persistent"] else []) + [value], check=True)
    return {"changed": changed, "name": args["name"], "state": state, "persistent": args["persistent"]}


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)

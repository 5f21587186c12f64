"""Switch a boolean of the SELinux policy."""

import re

from pyplay.remote.module_utils import labels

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
    """Return the boolean's value in the stored policy, or None if that cannot be read.

    This asks libsemanage, which setsebool needs too. Most hosts lack the program semanage.
    Source: semanage_bool(3).
    """
    import ctypes  # noqa: PLC0415  # only for `persistent`

    for version in (2, 1):
        try:
            library = ctypes.CDLL("libsemanage.so.%d" % version)
        except OSError:
            continue
        break
    else:
        return None
    library.semanage_handle_create.restype = ctypes.c_void_p
    handle, key, boolean = ctypes.c_void_p(library.semanage_handle_create()), ctypes.c_void_p(), ctypes.c_void_p()
    if not handle:
        return None
    library.semanage_msg_set_callback(handle, None, None)
    if library.semanage_is_managed(handle) > 0 and library.semanage_connect(handle) >= 0:
        if library.semanage_bool_key_create(handle, module.args["name"].encode(), ctypes.byref(key)) >= 0:
            library.semanage_bool_query(handle, key, ctypes.byref(boolean))
        library.semanage_disconnect(handle)
    library.semanage_handle_destroy(handle)
    return bool(library.semanage_bool_get_value(boolean)) if boolean else None


def run(module):
    """Switch the boolean if it differs."""
    args = module.args
    if not labels.selinux_enabled() and not args["ignore_selinux_state"]:
        module.fail("SELinux is disabled on this host (use ignore_selinux_state to set booleans anyway)")
    state = args["state"]
    current = current_value(module)
    changed = current is not None and current != state
    if args["persistent"]:
        changed = changed or persistent_value(module) != state
    if changed and not module.check_mode:
        value = "%s=%s" % (args["name"], "on" if state else "off")
        flags = (["-P"] if args["persistent"] else []) + (["-N"] if current is None else [])  # -N: load no policy
        module.run_command([module.find_program("setsebool", required=True), *flags, value], check=True)
    return {"changed": changed, "name": args["name"], "state": state, "persistent": args["persistent"]}


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)

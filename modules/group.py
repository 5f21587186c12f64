"""Create, change and remove groups."""

from pyplay.remote.module_utils import account_programs, accounts, kept_files

TRAITS = {
    "touches": {"resource": "group", "database": "accounts"},
    "named_by": ("group", "name"),
    "observed": "name gid state system non_unique force gid_min gid_max",
}
OPTIONS = {
    "options": {
        "name": {"type": "str", "required": True, "doc": "The group."},
        "gid": {"type": "int", "doc": "The numeric id."},
        "state": {
            "type": "str",
            "default": "present",
            "choices": ["absent", "present"],
            "doc": "Whether the group should exist.",
        },
        "system": {"type": "bool", "default": False, "doc": "Choose the gid from the system range."},
        "local": {"type": "bool", "default": False, "doc": "Use only /etc/group, not directory services such as LDAP."},
        "non_unique": {"type": "bool", "default": False, "doc": "Allow a duplicate gid."},
        "force": {
            "type": "bool",
            "default": False,
            "doc": "With state=absent, remove the group even if it is a user's primary group.",
        },
        "gid_min": {"type": "int", "doc": "The lowest id to choose for a new group."},
        "gid_max": {"type": "int", "doc": "The highest id to choose for a new group."},
    },
    "required_if": [["non_unique", True, ["gid"]]],
    "check_mode": "full",
    "diff": False,
    "resource": {"kind": "group", "identity": ["name"], "survey": "account.Group"},
    "undo": {
        "remove": {"state": "absent", "name": "{name}"},
        "restore": ["gid"],
        "options": ["name", "local"],
        "same": ["gid"],
    },
    "platforms": "linux, freebsd",
    "returns": {
        "gid": "The group's id.",
        "name": "The group's name.",
        "state": "The state.",
        "system": "The value of the option.",
    },
}


def run(module):
    """Bring the group into the wanted state."""
    args = module.args
    name, local = args["name"], args["local"]
    if args["force"] and local:
        module.fail("parameters are mutually exclusive: force, local")
    entry = accounts.find_group(name, local) if not name.isdigit() else None
    changed = False
    programs = account_programs.choose(module)
    if args["state"] == "absent":
        changed = entry is not None
        if changed and module.check_mode:
            return {"changed": True}
        if changed:
            programs.remove_group(name)
        return dict(programs.output(), changed=changed, name=name, state="absent")
    if entry is None:
        changed = True
        if module.check_mode:
            return {"changed": True}
        programs.add_group(name)
    elif args["gid"] is not None and args["gid"] != entry.gr_gid:
        changed = True
        if not module.check_mode:
            programs.change_group(name)
    entry = accounts.find_group(name, local)
    if entry is not None:
        changed |= kept_files.give_back("group", name, entry.gr_gid, module.check_mode)
    result = dict(programs.output(), changed=changed, name=name, state="present", system=args["system"])
    if entry is not None:
        result["gid"] = entry.gr_gid
    return result


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)

"""Look up entries of the host's databases (passwd, hosts, services …) through getent."""

from pyplay.remote.module_utils import phrases

TRAITS = {
    "facts": {"prefixes": ("getent_",)},
    "sets_variables": True,
    "makes": (),
    "reads": True,
    "loads_variables": True,
    "inspects": ("user", "group", "/etc/"),
}
OPTIONS = {
    "options": {
        "database": {"type": "str", "required": True, "doc": "The getent database."},
        "key": {"type": "str", "doc": "The entry to look up; all entries if unset."},
        "service": {"type": "str", "doc": "Query only this source (files, ldap …)."},
        "split": {"type": "str", "doc": "The field separator; the default depends on the database."},
        "fail_key": {"type": "bool", "default": True, "doc": "Fail if there is no such entry."},
    },
    "check_mode": "full",
    "diff": False,
    "platforms": "posix",
    "returns": {"ansible_facts": "The fact getent_DATABASE, which maps each entry's name to its other fields."},
}

_COLON_SEPARATED_DATABASES = ("passwd", "shadow", "group", "gshadow")


def run(module):
    """Run getent, and return its entries as the fact `getent_DATABASE`."""
    args = module.args
    if args["split"] == "":
        module.fail("split is empty: set it to the field separator")
    argv = [module.find_program("getent", required=True), args["database"]]
    argv += [args["key"]] if args["key"] is not None else []
    argv += ["-s", args["service"]] if args["service"] is not None else []
    split = args["split"] or (":" if args["database"] in _COLON_SEPARATED_DATABASES else None)
    rc, out, err = module.run_command(argv)
    fact = "getent_" + args["database"]
    if rc == 0:
        entries = {}
        seen = {}
        for line in out.splitlines():
            fields = line.split(split)
            if not fields:
                continue
            name = fields[0]
            seen[name] = seen.get(name, 0) + 1
            if seen[name] == 1:
                entries[name] = fields[1:]
            else:
                if seen[name] == 2:
                    entries[name] = [entries[name]]
                entries[name].append(fields[1:])
        return {"ansible_facts": {fact: entries}}
    if rc == 2 and args["key"] is not None:
        if not args["fail_key"]:
            return {"ansible_facts": {fact: {args["key"]: None}}, "msg": phrases.NO_KEY}
        kind = {"passwd": "user", "shadow": "user"}.get(args["database"], args["database"])
        text = "%s %s has no entry %s" % (phrases.NO_KEY, args["database"], args["key"])
        module.fail(text, lacks=(kind, args["key"]))
    reasons = {
        1: "%s getent does not know %s" % (phrases.NO_DATABASE, args["database"]),
        3: "%s cannot be listed" % args["database"],
    }
    return module.fail(reasons.get(rc, "getent failed: %s" % err.strip()))


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)

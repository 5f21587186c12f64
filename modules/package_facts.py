"""List the installed packages."""

from pyplay.remote.module_utils.module import ModuleFailed
from pyplay.remote.module_utils.packaging import packages

TRAITS = {
    "facts": {"names": ("packages",)},
    "sets_variables": True,
    "makes": (),
    "reads": True,
    "sure_facts": ("packages",),
    "inspects": ("package",),
}
OPTIONS = {
    "options": {
        "manager": {
            "type": "list",
            "elements": "str",
            "default": ["auto"],
            "doc": "Package managers to query, such as apt or rpm, in any case; auto stands for all supported ones.",
        },
        "strategy": {
            "type": "str",
            "default": "first",
            "choices": ["first", "all"],
            "doc": "Stop at the first manager that lists packages, or query all of them.",
        },
    },
    "check_mode": "full",
    "diff": False,
    "platforms": "posix",
    "returns": {
        "ansible_facts": "The fact packages, which maps each name to a list with one entry per installed version."
    },
}
NAMES = (
    "auto", "rpm", "yum", "dnf", "dnf5", "zypper", "apt", "portage", "pkg", "pkg5", "pkgng", "pacman", "apk",
    "pkg_info", "openbsd_pkg",
)  # fmt: skip


def run(module):
    """Query the package managers, and return the `packages` fact."""
    args = module.args
    names = [name.lower() for name in args["manager"]]
    unknown = [name for name in names if name not in NAMES]
    if unknown:
        module.fail(
            "Unsupported package managers requested: %s. Use one of: %s" % (", ".join(unknown), ", ".join(NAMES))
        )
    if "auto" in names:
        at = names.index("auto")
        names = names[:at] + list(packages.MANAGERS) + names[at + 1 :]
    by_name, used = {}, []
    for name in names:
        manager = packages.find(name)
        if manager in used or manager is None:
            continue
        if module.find_program(packages.MANAGERS[manager][0]) is None:
            continue
        try:
            entries = packages.MANAGERS[manager][1](module)
        except (ModuleFailed, OSError) as error:
            module.warn("cannot list the packages of %s: %s" % (manager, error))
            continue
        for entry in entries:
            entry["source"] = manager
            by_name.setdefault(entry["name"], []).append(entry)
        used.append(manager)
        if args["strategy"] == "first" and by_name:
            break
    if not by_name:
        module.fail("none of these package managers is installed and lists a package: %s" % ", ".join(names))
    return {"ansible_facts": {"packages": by_name}}


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)

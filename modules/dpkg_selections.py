"""Set the dpkg selection of a package: install, hold, deinstall or purge."""

from pyplay.remote.module_utils import phrases

TRAITS = {"makes": (), "touches": {"database": "packages"}, "observed": "name selection"}
OPTIONS = {
    "options": {
        "name": {"type": "str", "required": True, "doc": "The package."},
        "selection": {
            "type": "str",
            "required": True,
            "choices": ["install", "hold", "deinstall", "purge"],
            "doc": "The selection to set; this does not install or remove the package.",
        },
    },
    "check_mode": "full",
    "diff": True,
    "resource": {"kind": "selection", "identity": ["name"], "survey": "deb.Selection"},
    "undo": {"restore": ["selection"]},
    "platforms": "debian",
    "returns": {"before": "The previous selection.", "after": "The new selection."},
}


def run(module):
    """Set the selection if it differs."""
    args = module.args
    name, wanted = args["name"], args["selection"]
    dpkg = module.find_program("dpkg", required=True)
    _, out, _ = module.run_command([dpkg, "--get-selections", name], check=True)
    words = out.split()
    if len(words) < 2:
        module.fail(phrases.NO_SELECTION % (name, wanted), lacks=("package", name))
    before = words[1]
    changed = before != wanted
    if changed and not module.check_mode:
        module.run_command([dpkg, "--set-selections"], stdin="%s %s\n" % (name, wanted), check=True)
    result = {"changed": changed, "before": before, "after": wanted}
    if module.diff:
        result["diff"] = {"before": "%s %s\n" % (name, before), "after": "%s %s\n" % (name, wanted)}
    return result


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)

"""Gather facts about the host."""

from pyplay.remote.module_utils.facts import collect

TRAITS = {
    "bare": True,
    "facts": {"names": ("gather_subset", "module_setup"), "prefixes": ("ansible_", "facter_", "ohai_")},
    "makes": (),
    "shown": "facts",
    "loads_variables": True,
}
OPTIONS = {
    "options": {
        "gather_subset": {
            "type": "list",
            "elements": "str",
            "default": ["all"],
            "doc": (
                "Groups of facts: all, min, hardware, network, virtual, facter, ohai, or the name of a "
                "collector. A leading ! excludes a group."
            ),
        },
        "filter": {
            "type": "list",
            "elements": "str",
            "default": [],
            "doc": "Return only facts whose names match one of these shell patterns; ansible_ may be omitted.",
        },
        "gather_timeout": {"type": "int", "default": 10, "doc": "Timeout in seconds for each fact that may block."},
        "fact_path": {
            "null_counts": True,
            "type": "path",
            "default": "/etc/ansible/facts.d",
            "doc": "Directory of local facts: *.fact files that contain INI or JSON, or programs that print it.",
        },
    },
    "check_mode": "full",
    "diff": False,
    "platforms": "posix",
    "returns": {"ansible_facts": "The facts."},
}


def run(module):
    """Gather the requested facts."""
    args = module.args
    request = collect.Gathering(
        args["gather_subset"], args["filter"], args["gather_timeout"], args["fact_path"], module.warn
    )
    try:
        return {"ansible_facts": collect.collect(request)}
    except collect.UnknownSubsetError as error:
        module.fail(str(error))


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)

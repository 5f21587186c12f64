"""Check that the host is reachable and runs Python."""

TRAITS = {"bare": True, "makes": ()}
OPTIONS = {
    "options": {
        "data": {
            "null_counts": True,
            "type": "str",
            "default": "pong",
            "doc": "The value to return; `crash` makes the module fail with an exception.",
        },
    },
    "check_mode": "full",
    "diff": False,
    "platforms": "posix",
    "shared": [],
    "returns": {"ping": "The value of `data`."},
}


def run(module):
    """Return `data`."""
    if module.args["data"] == "crash":
        raise RuntimeError("boom")
    return {"ping": module.args["data"]}


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)

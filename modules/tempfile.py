"""Create a temporary file or directory on the host and return its path."""

import os
import tempfile

from pyplay.remote.module_utils import files

TRAITS = {"result_keys": ("path",)}
OPTIONS = {
    "options": {
        "state": {"type": "str", "default": "file", "choices": ["file", "directory"], "doc": "The type to create."},
        "path": {"type": "path", "doc": "The parent directory; defaults to the system's temporary directory."},
        "prefix": {"type": "str", "default": "ansible.", "null_counts": True, "doc": "The start of the name."},
        "suffix": {"type": "str", "default": "", "doc": "The end of the name."},
    },
    "check_mode": "none",
    "diff": False,
    "platforms": "posix",
    "returns": {"path": "The created path."},
}


def run(module):
    """Create the file or directory, accessible only to its owner."""
    args = module.args
    for option in ("prefix", "suffix"):
        if "/" in args[option]:
            module.fail("%s %r must be part of a file name, not a path" % (option, args[option]))
    try:
        if args["state"] == "directory":
            path = tempfile.mkdtemp(args["suffix"], args["prefix"], args["path"])
        else:
            handle, path = tempfile.mkstemp(args["suffix"], args["prefix"], args["path"])
            os.close(handle)
    except OSError as error:
        module.fail("cannot create a temporary %s: %s" % (args["state"], error.strerror or error))
    return dict(files.describe(path), changed=True, path=path)


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)

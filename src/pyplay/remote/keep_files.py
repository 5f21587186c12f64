"""The module that leaves another module and its input on the host, for `tasks.kept_files`. Python 3.6 and up."""

import os
import shlex
import sys
import time

from pyplay.remote.child import interpreter_argv
from pyplay.remote.module_utils import channel, scratch
from pyplay.remote.module_utils.module import Module, main

OPTIONS = {
    "options": {
        "program": {"type": "str", "doc": "The file to run."},
        "files": {"type": "list", "doc": "The blobs to write. Their names are relative paths."},
        "interpreters": {"type": "dict", "doc": "Overrides for a script's first line."},
    },
    "needs_site": False,
}


def run(module: Module) -> dict:
    """Write the files into a new private directory. Return the place of the input, and the command."""
    prefix = time.strftime("pyplay-kept-%Y%m%d-%H%M%S-")
    directory = scratch.make_directory(scratch.places_in(module.raw_args), prefix, executable=True)
    os.umask(0o077)
    try:
        for name in module.args["files"]:
            path = os.path.join(directory, name)
            os.makedirs(os.path.dirname(path), exist_ok=True)
            with open(path, "xb") as file:
                file.writelines(channel.request_blob(name))  # pyright: ignore[reportArgumentType]  # an iterator
    except OSError as error:
        scratch.remove_tree(directory)  # the task may need the space
        return {"failed": True, "msg": str(error)}
    program, inputs = os.path.join(directory, module.args["program"]), os.path.join(directory, "input")
    os.chmod(program, 0o700)
    return {"input": inputs, "command": _command(program, inputs, module.args["interpreters"])}


def _command(program: str, inputs: str, interpreters: dict) -> str:
    if program.endswith(".pyz"):
        argv = [sys.executable, program]
    else:
        with open(program, "rb") as file:
            argv = [*interpreter_argv(program, file.readline(), interpreters), program, inputs + "/args"]
    command = "%s < %s" % (" ".join(map(shlex.quote, argv)), shlex.quote(inputs + "/args.json"))
    if os.path.exists(inputs + "/files"):
        command = "PYPLAY_BLOBS=%s %s" % (shlex.quote(inputs + "/files"), command)
    if os.path.exists(inputs + "/environment"):
        command = "(. %s && %s)" % (shlex.quote(inputs + "/environment"), command)
    return command


if __name__ == "__main__":
    main(run, OPTIONS)

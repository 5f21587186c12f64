"""The module that asks a launcher which Python it starts, for `tasks.launchers`. Python 3.6 and up."""

import json

from pyplay.remote.module_utils.module import Module, main

OPTIONS = {
    "options": {"command": {"type": "list", "doc": "Starts the launcher; Python's arguments follow it."}},
    "needs_site": False,
}
_REPORT = (
    "import json, os, sys; print(); print(json.dumps({'python': sys.executable, 'environment': dict(os.environ)}))"
)


def run(module: Module) -> dict:
    """Return the `python` and the `environment` that the launcher gives, or nothing if it fails."""
    _, out, _ = module.run_command(module.args["command"] + ["-I", "-S", "-c", _REPORT])
    try:
        return json.loads(out.rstrip().rpartition("\n")[2])
    except ValueError:
        return {}


if __name__ == "__main__":
    main(run, OPTIONS)

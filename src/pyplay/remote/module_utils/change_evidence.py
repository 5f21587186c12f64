"""An internal module that reports what may explain some changed files. See `state.inspection.unmanaged`.

The result's `report` is JSON with these keys:

- `owned`: those of the `paths` that a package has.
- `packaged`: those that are as it has installed them. For a directory or a link, it is enough that a package lists it.
- `times`: the change time of each path in `timed`.
- `missing`: those of the `targets` of links that do not exist.
- `transactions`: the runs of the package manager.
- `core_runs`: those of ansible-core, from `since` or the earliest of the `times` on.
"""

import os

from pyplay.remote.module_utils import json_text
from pyplay.remote.module_utils.access_items import change_time
from pyplay.remote.module_utils.core_runs import read_core_runs
from pyplay.remote.module_utils.module import Module
from pyplay.remote.module_utils.mounts import Mounts
from pyplay.remote.module_utils.package_database import has_digest, open_database

_PATHS = {"type": "list", "elements": "str", "required": True}
OPTIONS = {
    "options": {"paths": _PATHS, "timed": _PATHS, "targets": _PATHS, "since": {"type": "float", "required": True}},
    "check_mode": "full",
}
_LONGEST_CALL = 600  # seconds


def _is_as_installed(path: str, digest: str) -> bool:
    return os.path.islink(path) or os.path.isdir(path) or bool(has_digest(path, digest))


def run(module: Module) -> dict:
    """Return the result."""
    paths = set(module.args["paths"])
    mounts = Mounts()
    database = open_database(module)
    digests = database.digests(paths) if database and paths else []
    times = {path: change_time(os.path.expanduser(path)) for path in module.args["timed"]}
    since = min([module.args["since"], *times.values()]) - _LONGEST_CALL
    report = {
        "owned": sorted({path for path, _ in digests}),
        "packaged": sorted({path for path, digest in digests if _is_as_installed(path, digest)}),
        "times": times,
        "missing": [path for path in module.args["targets"] if not (mounts.blocking(path) or os.path.exists(path))],
        "transactions": database.transactions() if database else [],
        "core_runs": read_core_runs(module, max(since, 0)),
    }
    return {"changed": False, "report": json_text.write(report)}


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)

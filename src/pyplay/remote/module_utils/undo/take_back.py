"""The module that removes or restores resources. Playbooks cannot name it.

Each item has `kind`, `id`, `module`, `implied`, `with_data`, its attributes as `applied`, the `former` ones (None:
remove it), what was `kept`, and the `neighbours` that must stay: parts of its file, or services. A real run ends
at the first item that fails or has to be left.
"""

import itertools
import os

from pyplay.remote.module_utils.module import ModuleFailed
from pyplay.remote.module_utils.undo import checkouts, groups, packages, parts, paths
from pyplay.remote.module_utils.undo.host_state import DONE, GONE, LeftError, World

OPTIONS = {
    "options": {"items": {"type": "raw", "hidden": True}, "state": {"type": "raw", "hidden": True}},
    "check_mode": "full",
    "needs_site": False,
    "finish": True,
}

_KINDS = dict(dict.fromkeys(parts.SELECTS, parts), path=paths, checkout=checkouts, group=groups)
_UNITS = ("/etc/systemd/system/", "/lib/systemd/system/", "/usr/lib/systemd/system/")


def _batches(items):
    def key(item):
        return (item["module"], item["id"].rpartition("#")[0]) if item["kind"] == "package" else id(item)

    return [list(batch) for _, batch in itertools.groupby(items, key)]


def _outcomes(world, batch):
    try:
        if batch[0]["kind"] == "package":
            return packages.take_back(world, batch)
        if batch[0]["kind"] == "data":  # it exists only in the ledger
            return [DONE]
        if batch[0]["kind"] == "archive":  # each file that it created is a separate resource
            return [
                DONE if batch[0]["former"] is None else "cannot be undone: files that it overwrote are not restored"
            ]
        return [_KINDS[batch[0]["kind"]].take_back(world, batch[0])]
    except (LeftError, ModuleFailed, OSError) as error:
        return [error] * len(batch)


def _answer(outcome):
    if isinstance(outcome, LeftError):
        return {"status": "left", "reason": str(outcome), "needed_by": outcome.needed_by}
    if isinstance(outcome, Exception):
        return {"status": "failed", "reason": getattr(outcome, "strerror", None) or str(outcome)}
    return {"status": outcome} if outcome in (DONE, GONE) else {"status": DONE, "reason": outcome}


def run(module):
    """Return an answer for each item that was reached, and the `state` for the next call."""
    world, items, answers = World(module, module.args["state"] or {}), module.args["items"], []
    for batch in _batches(items):
        world.edited = None
        outcomes = _outcomes(world, batch)
        answers += [dict(_answer(outcome), edited=world.edited) for outcome in outcomes]
        if not world.check and any(isinstance(outcome, Exception) for outcome in outcomes):
            break
    done = [item["id"] for item, answer in zip(items, answers) if answer["status"] == DONE]
    if not world.check and any(name.startswith(_UNITS) for name in done) and os.path.isdir("/run/systemd/system"):
        module.run_command(["systemctl", "daemon-reload"])
    return {"changed": bool(done), "answers": answers, "state": world.state()}


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)

"""The internal module that removes or restores resources. Playbooks cannot call it.

The argument `items` lists the resources. Each item has these keys:

- `kind` and `id`: the type and the name of the resource.
- `module`: the module that applied the resource.
- `applied`: the resource's attributes as pyplay left them.
- `former`: the attributes to restore. None means that pyplay created the resource, so it is to be removed.
- `kept`: the undo data that `recorder` saved.
- `found`: for a file, its `content`, `owner`, `group` and `mode` before the first of the changes that are reverted.
- `recorded_file`: for a part whose identity starts with `~USER`, the path that its file had.
- `unpacked`: the start of the digest of what a newer archive has unpacked over a path. It counts as unchanged then.
- `creator`: if set, a path is removed only if it belongs to this user, who reported that pyplay created it.
- `implied`: whether the resource was a side effect of another one, such as a package's dependency.
- `with_data`: whether the user also allows deleting data that pyplay did not write.
- `has_handlers`: whether its task notifies handlers, which may have compiled a file into a table beside it. The
  answer then has the suffixes of those `tables`.
- `links`: the symbolic links that go with a path, if they still point to it.
- `force`: whether it is removed even if it has changed.
- `existing`: whether it existed before the first apply. Such a path stays if a package ships it.
- `is_inexact`: whether a role, a task or a pattern names such a resource, and not its exact key.
- `returns`: whether it is recreated after a removal.
- `options`: for a package, the options of its task that configure dnf.
- `inventory`: what a directory held when its removal was shown. Nothing may have been added since.
- `diff`: whether check mode reports how the text of the file changes.
- `neighbours`: the resources that must stay intact. These are services, packages, or other parts of the same file.
  Many items have the same ones, so they arrive as a position in the argument `neighbours`.

Outside check mode, the module stops at the first item that fails or must be left in place, unless that `returns`.
With the argument `saves`, check mode answers with the undo data of each removal, and stops when the answer is full.
"""

import itertools
import os

from pyplay.remote.module_utils.module import ModuleFailed
from pyplay.remote.module_utils.readability import barrier_of
from pyplay.remote.module_utils.resources import part, sysctl
from pyplay.remote.module_utils.resources.kinds import SURVEYS, survey_of
from pyplay.remote.module_utils.undo import (
    account_checks,
    checkouts,
    groups,
    links,
    packages,
    parts,
    paths,
    shipped,
    units,
    users,
)
from pyplay.remote.module_utils.undo.context import DONE, GONE, LeftInPlace, UndoContext

OPTIONS = {
    "options": {
        "items": {"type": "raw", "hidden": True},
        "neighbours": {"type": "raw", "hidden": True},
        "state": {"type": "raw", "hidden": True},
        "saves": {"type": "bool", "hidden": True},
    },
    "check_mode": "full",
    "needs_site": False,
    "finish": True,
}

_UNDOERS = {kind: parts for kind in SURVEYS if hasattr(survey_of(kind), "select")}
_UNDOERS.update(path=paths, checkout=checkouts, group=groups, user=users)
_CHECKS = {
    "home": account_checks.report_home,
    "account_id": account_checks.check_id_is_free,
    "htpasswd_user": parts.expect_removal,
    "ini_option": parts.expect_removal,
    "links": links.find,
    "system_service": shipped.check_service,
    "unit_links": units.set_links,
}
_MAX_SIZE = 8000000  # characters of diffs or undo data in one answer
_UNITS = ("/etc/systemd/system/", "/lib/systemd/system/", "/usr/lib/systemd/system/")


def _batches(items):
    """Group consecutive packages that have the same module, installroot and options. Other items stand alone."""

    def key(item):
        if item["kind"] != "package":
            return id(item)
        return item["module"], item["id"].rpartition("#")[0], item.get("options")

    return [list(batch) for _, batch in itertools.groupby(items, key)]


def _undo_batch(context, batch):
    try:
        if batch[0]["kind"] == "package" and batch[0]["former"] is not None:  # its own module has installed it
            return [packages.restore_mark(context, item) for item in batch]
        if batch[0]["kind"] == "package":
            return packages.undo(context, batch)
        if batch[0]["kind"] == "data":  # this kind exists only in the controller's records, not on the host
            return [DONE]
        if batch[0]["kind"] == "archive":  # each file that it created is a separate resource
            is_update = batch[0]["former"] is not None and not batch[0]["returns"]
            return ["cannot be undone: files that the archive overwrote are not restored" if is_update else DONE]
        if batch[0]["kind"] in _CHECKS:
            return [_CHECKS[batch[0]["kind"]](context, batch[0])]
        return [links.undo_with_links(_UNDOERS[batch[0]["kind"]].undo, context, batch[0])]
    except (LeftInPlace, ModuleFailed, OSError) as error:
        return [error] * len(batch)


def _to_answer(outcome):
    if isinstance(outcome, LeftInPlace):
        return dict(vars(outcome), status="left", reason=str(outcome))
    if isinstance(outcome, Exception):
        return {"status": "failed", "quote": getattr(outcome, "strerror", None) or str(outcome)}
    if isinstance(outcome, dict):
        return {"status": DONE, "contents": outcome}
    return {"status": outcome} if outcome in (DONE, GONE) else {"status": DONE, "reason": outcome}


def _goes_with_packages(context: UndoContext, path: str) -> bool:
    """In check mode, whether `path` belongs to packages that go, and nothing would be left below it."""
    below = (os.path.join(top, name) for top, directories, names in os.walk(path) for name in directories + names)
    return path in context.purged and all(each in context.purged or each in context.gone for each in below)


def _kernel_values_of(context: UndoContext, item: dict) -> set:
    """In check mode, return the kernel's values that come from the file of `item`, unless `sysctl` sets them back."""
    if not context.check or item["kind"] not in ("path", "part"):
        return set()
    return sysctl.loaded_from(context, _file_of(item))


def _file_of(item: dict) -> str:
    return item["id"] if item["kind"] == "path" else part.split(item["id"])[0]


def _remark_on_kernel_values(context: UndoContext, loaded: list) -> None:
    """Name the values that the kernel keeps although their lines go. `loaded` has them for each item."""
    still_set = sysctl.set_at_boot(context) if loaded else set()
    for identity, names in loaded:
        if names - still_set:
            quote = ", ".join(sorted(names - still_set))
            context.remarks[identity] = {"reason": "these values remain set in the running kernel", "quote": quote}


def run(module):
    """Return an answer for each item that was reached, and the `state` for the next call."""
    context, items, answers = UndoContext(module, module.args["state"] or {}), module.args["items"], []
    shared = dict(enumerate(module.args["neighbours"] or ()))
    items = [dict(item, neighbours=shared.get(item.get("neighbours"), ())) for item in items]
    size, loaded = 0, []
    for batch in _batches(items):
        context.edited = context.diff = None
        context.shows_diff = context.check and batch[0].get("diff") and size < _MAX_SIZE
        values_before = _kernel_values_of(context, batch[0])
        outcomes = _undo_batch(context, batch)
        unloaded = values_before and values_before - _kernel_values_of(context, batch[0])
        if unloaded:
            loaded.append((batch[0]["id"], unloaded))
        for item, outcome in zip(batch, outcomes):
            report = context.reports.pop(item["id"], {})
            if context.diff:
                report["barrier"] = barrier_of(_file_of(item), (item["former"] or {}).get("mode"))
            answers.append(dict(_to_answer(outcome), edited=context.edited, diff=context.diff, **report))
            size += len(str(answers[-1]))
        has_stopped = any(isinstance(outcome, Exception) for outcome in outcomes) and not batch[0].get("returns")
        if (has_stopped and not context.check) or (context.saves and size >= _MAX_SIZE):
            break
    _remark_on_kernel_values(context, loaded)
    for item, answer in zip(items, answers):
        is_without_objection = answer["status"] in (DONE, GONE) and "reason" not in answer
        if context.check and not context.saves and is_without_objection and item["id"] in context.remarks:
            answer.update(context.remarks[item["id"]], status=DONE)
        if answer["status"] == DONE and "reason" in answer and _goes_with_packages(context, item["id"]):
            del answer["reason"]  # what cannot be restored of it is no loss
    done = [item["id"] for item, answer in zip(items, answers) if answer["status"] == DONE]
    if not context.check and any(name.startswith(_UNITS) for name in done) and os.path.isdir("/run/systemd/system"):
        module.run_command(["systemctl", "daemon-reload"])
    return {"changed": bool(done), "answers": answers, "state": context.state()}


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)

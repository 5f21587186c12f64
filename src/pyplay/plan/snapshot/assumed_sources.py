"""Notice in an apply that a task has rewritten a template, or a file of tasks or variables.

A plan assumes that a command on the controller leaves such files alone, and records the state of each. An apply sees
another state only if the file changes while it runs (see `replay`). What the plan has made of that file then no longer
holds, so the task that reads it counts as one that the plan could not predict (see `planning.worker.apply.unplanned`).

The same goes for the result of a filter or test plugin that shows no sign of reading what an earlier task writes.

All of this is stored with `inputs.constant(key, function)`. In the plan, that records what the function returns. In the
apply, it returns the record, and calls the function only if there is none. So `bool` and `list` serve as defaults.
"""

from __future__ import annotations

import hashlib
from functools import partial
from typing import TYPE_CHECKING

from pyplay.base.source import inputs
from pyplay.plan.snapshot.replay_keys import CURRENT, ReplayOnly

if TYPE_CHECKING:
    from collections.abc import Iterable

_LABEL = "source"
_MAX_HASHED_BYTES = 1 << 20


def assume_unchanged(paths: Iterable[str]) -> None:
    """Record that the plan relies on the present state of `paths`, although an earlier task may write them."""
    if inputs.view().is_live:  # the plan is only shown
        return
    for path in paths:
        inputs.constant((_LABEL, path), partial(_states, path))


def was_rewritten(path: str) -> bool:
    """Whether the apply has changed `path`, which its plan has assumed to stay."""
    assumed = inputs.constant((_LABEL, path), list[str])
    if not assumed:
        return False
    by_time, by_content = assumed
    return by_time != _state(path, by_content=False) and by_content != _state(path, by_content=True)


def assume_result(question: inputs.Question, result: object) -> None:
    """Record that the plan relies on `result`, which the apply computes again."""
    inputs.constant((_LABEL, question), lambda: True)
    inputs.constant((_LABEL, question, result), lambda: True)


def is_other_result(question: inputs.Question, result: object) -> bool:
    """Whether the plan has assumed another result than `result` for the plugin call that `question` identifies."""
    if isinstance(CURRENT.get(), ReplayOnly):
        return False
    has_assumed_any = inputs.constant((_LABEL, question), bool)
    return has_assumed_any and not inputs.constant((_LABEL, question, result), bool)


def outdate_record(question: inputs.Question) -> None:
    """Record that the current task runs again, as a handler may, and that its recorded answer does not hold then."""
    inputs.answer((_LABEL, question), lambda: True)


def is_record_outdated(question: inputs.Question) -> bool:
    """Whether the plan has called `outdate_record` for this task and host."""
    return not isinstance(CURRENT.get(), ReplayOnly) and inputs.answer((_LABEL, question), bool)


def _states(path: str) -> list[str]:
    """Return the state of `path` by its time, which is quick to compare, and by its content."""
    return [_state(path, by_content=False), _state(path, by_content=True)]


def _state(path: str, *, by_content: bool) -> str:
    """Return a digest of what a reader finds at `path`. It ends with a slash if the reader lists it."""
    name = path.rstrip("/") or "/"
    with inputs.watching_paths(None):
        try:
            status = inputs.stat(name)
            if inputs.is_dir(name):
                content = sorted(inputs.listdir(name)) if path.endswith("/") else None
            elif by_content and status.st_size <= _MAX_HASHED_BYTES:
                content = inputs.read_bytes(name)
            else:
                content = status.st_size, status.st_mtime_ns
        except OSError:
            return "missing"
        return hashlib.sha256(ascii((inputs.realpath(name), status.st_mode, content)).encode()).hexdigest()

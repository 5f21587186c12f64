"""Decide in a worker whether one task of an apply is exempt from the comparison with the plan.

The controller says which tasks and variables the plan could not predict (see `unplanned`). Whether a task reads such a
variable, a rewritten file or a lookup with a new result is known only while its templates are rendered.
"""

from collections.abc import Callable, Collection, Generator, Mapping
from contextlib import contextmanager
from contextvars import ContextVar
from functools import partial
from typing import Any

from pyplay.base.source import inputs
from pyplay.base.source.prefixes import short_name
from pyplay.language.templating.read_hook import Call, read_plainly
from pyplay.language.templating.scope import Scope
from pyplay.language.variables.read_watch import watched
from pyplay.state.apply.worker.local_writes import logged_lookup
from pyplay.state.plan.snapshot.observations import current_result, tells_time, was_rewritten
from pyplay.state.plan.snapshot.replay import disputed_lines
from pyplay.tasks.contract.uncertainty import ANY_VARIABLE
lazy from pyplay.language.templating.templar import Templar

_WATCHING: ContextVar[PlanExemption | None] = ContextVar("exemption", default=None)


IN_HOSTVARS = "hostvars."  # the prefix of a variable's name when it is read through `hostvars`


def read_in_apply(
    call: Call, compute: Callable[[], Any], baselines: Mapping[str, str], *, strict: bool, task_log: str
) -> Any:
    """Return the result of a lookup, filter or test, and tell the current task if it differs from the plan's.

    `task_log` is the file that lists what may write on the controller, or "" if nothing does (see `local_writes`).
    """
    if task_log and call.effects.acts and call.effects.may_read_files:  # as `password` and `pipe`, it may write one
        compute = partial(logged_lookup, task_log, call, compute)
    if strict and tells_time(call.question):  # `--strict` keeps the plan's time, which the user has reviewed
        return read_plainly(call, compute)
    result, is_new = current_result(call, compute, baselines)
    if is_new and (exemption := _WATCHING.get()) is not None:
        exemption.new_result = f"the {call.kind} '{short_name(call.name)}' returns another result than in the plan"
    return result


class PlanExemption:
    """Decides whether one task is exempt from the plan's checks.

    If `unplanned` is set, the task is not part of the plan and is exempt at once. Otherwise it becomes exempt when it
    reads one of `variables`, or a source that the apply has rewritten.

    `new_result` is a message if a lookup has given the task another result than the plan. That matters only if the task
    then does something else (see `task_checks`).
    """

    def __init__(self, variables: Collection[str] = (), *, unplanned: bool = False) -> None:
        self._variables = variables
        self._own_scope: Scope | None = None  # a read in any other scope is taken to go through `hostvars`
        self.new_result = ""
        self._unchecked_paths: set[str] = set()  # those that were read since `disputes` was called
        self._disputes: list[str] = []
        self.granted = unplanned or ANY_VARIABLE in variables

    def watching(self, base: Templar) -> Templar:
        """Return a templar like `base` that grants the exemption when one of the variables is read."""
        if self.granted or not self._variables:
            return base
        self._own_scope = base.scope
        return watched(base, self._note_read)

    @contextmanager
    def watching_sources(self, *, strict: bool, writes_on_controller: bool, may_lack_files: bool) -> Generator[None]:
        """Notice if the block finds other files or results than the plan has assumed.

        Files are watched only if the apply `writes_on_controller`, or if its snapshot `may_lack_files`. Under
        `--strict`, a rewritten file grants no exemption.
        """
        before = _WATCHING.get()
        _WATCHING.set(self)
        listener = partial(self._note_path, may_grant=writes_on_controller and not strict)
        try:
            with inputs.watching_paths(listener if writes_on_controller or may_lack_files else None):
                yield
        finally:
            _WATCHING.set(before)

    def _note_path(self, path: str, *, may_grant: bool) -> None:
        self._unchecked_paths.add(path)
        self.granted = self.granted or (may_grant and was_rewritten(path))

    def disputes(self) -> list[str]:
        """Return the error lines that stop the host if the task has read a disputed file (see `Replay`)."""
        paths, self._unchecked_paths = self._unchecked_paths, set()
        if paths and not self._disputes:
            self._disputes = disputed_lines(paths)
        return self._disputes

    def _note_read(self, scope: Scope, name: str, _raw: object) -> None:
        is_other_scope = scope is not self._own_scope
        self.granted |= name in self._variables or (is_other_scope and IN_HOSTVARS + name in self._variables)

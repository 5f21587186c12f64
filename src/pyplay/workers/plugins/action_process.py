"""Moves one call of an action plugin into its own process, at the moment when it could affect other hosts.

The plugin's thread forks. The child continues running the plugin; the thread serves the child's calls to the host, and
then leaves the plugin by `Moved` without running any more of it.
"""

from __future__ import annotations

import os
from typing import TYPE_CHECKING, Any, NoReturn, TypeVar

from pyplay.templating.plugins.forking import Child, Outcome, Parent, attempt, fork, unwrap_outcome
from pyplay.templating.task_bases.action import ActionBase
from pyplay.templating.task_bases.play_context import PlayContext
from pyplay.templating.task_bases.shell import ShellBase
from pyplay.workers.plugins.action_code import CHANGE, ISOLATE, RESUME
from pyplay.workers.plugins.action_templar import ActionTemplar
from pyplay.workers.plugins.action_views import ConnectionView, TaskView
from pyplay.workers.plugins.forked_host import ForkedHost

if TYPE_CHECKING:
    import io
    import threading
    from collections.abc import Callable
    from types import CodeType

    from pyplay.templating.plugins.class_plugins import LoadedPlugin
    from pyplay.templating.templar import Templar
    from pyplay.workers.plugins.action_host import TaskHost
    from pyplay.workers.plugins.plugin_code import PluginCode

T = TypeVar("T")
_MADE_FOR_THE_CALL = (ActionBase, ActionTemplar, BaseException, ConnectionView, PlayContext, ShellBase, TaskView)


class Moved(BaseException):
    """Leaves plugin code that runs, or has run, in another process."""


class MovableHost:
    """Has the methods of `TaskHost`, in whichever process the plugin is."""

    def __init__(self, target: Any) -> None:
        self.target = target

    def __getattr__(self, name: str) -> Any:
        return getattr(self.target, name)

    def check_known(self, value: Any) -> None:
        """End the plugin if `value` is unknown in a plan. Callers keep this method across the move."""
        self.target.check_known(value)


class ActionProcess:
    """Where one call runs. `forks` limits the number of children; `printed` gets the child's output."""

    def __init__(
        self, code: PluginCode, host: TaskHost, templar: Templar, forks: threading.Semaphore, printed: io.StringIO
    ) -> None:
        self._code, self._host, self._templar, self._forks, self._printed = code, host, templar, forks, printed
        self.host = MovableHost(host)
        self._other: Child | Parent | None = None
        self._outcome: Outcome = (None, None)
        self._is_loading = self._is_left = False

    def run(self, function: Callable[[], T]) -> T:
        """Return the result of `function`, which runs the plugin and must let `Moved` pass. Raises ChildEndedError."""
        outcome = attempt(function)
        if isinstance(self._other, Parent):
            self._finish(self._other, outcome)
        return unwrap_outcome(self._outcome if self._is_left else outcome)

    def load(self, marked: CodeType) -> LoadedPlugin:
        """Return the plugin with a new module and class. Raises PlaybookError, Moved."""
        self._is_loading = True
        try:
            return self._code.fresh(marked, {ISOLATE: self._isolate, CHANGE: self._change, RESUME: self.resume})
        except Moved:  # the importer's lock was held, so forking was unsafe
            self._is_loading = self._is_left = False
            self._isolate()
            return self._code.fresh()
        finally:
            self._is_loading = False

    def resume(self) -> None:
        """Raise Moved if the plugin must not continue in this process."""
        if self._is_left:
            raise Moved

    def end_if_forked(self, error: BaseException) -> None:
        """Exit if this is a process that the plugin itself has forked."""
        if isinstance(self._other, Parent):
            self._other.end_if_forked(error)

    def kill(self) -> None:
        """End the child, if there is one, and the programs that it has started."""
        if isinstance(self._other, Child):
            self._other.kill()

    def _change(self, target: Any) -> Any:
        """Return `target`, whose attribute is about to be set."""
        cls = target if isinstance(target, type) else target.__class__
        if not isinstance(target, _MADE_FOR_THE_CALL) and cls.__module__ != self._code.file.module:
            self._isolate()
        return target

    def _isolate(self) -> None:
        """Return in the child, and raise Moved in the worker once the child has ended."""
        if isinstance(self._other, Parent):
            return
        if not (self._is_loading or self._is_left):
            while not self._forks.acquire(timeout=1):  # an interrupted thread may swallow a wake-up call
                pass
            self._outcome = attempt(self._fork)
            if isinstance(self._other, Parent):
                return
            self._forks.release()
        self._is_left = True
        raise Moved

    def _fork(self) -> Any:
        other = self._other = fork(session=True, collect_output=True)
        if isinstance(other, Parent):
            self.host.target = ForkedHost(other, self._host, self._templar)
            return None
        try:
            outcome = other.outcome(self._host)
        except BaseException:
            other.kill()
            raise
        finally:
            other.close()
            self._printed.write(other.printed.decode("utf-8", "replace"))
        return unwrap_outcome(outcome)

    def _finish(self, parent: Parent, outcome: Outcome) -> NoReturn:
        try:
            attempt(self.host.target.share)
            parent.answer(outcome)
        finally:
            os._exit(1)

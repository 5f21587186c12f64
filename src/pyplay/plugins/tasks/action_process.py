"""Run one call of an action plugin in a process of its own, as Ansible does, so that it cannot affect other hosts.

The call's thread forks. The child runs the plugin, while the thread in the worker serves its requests to the host.
"""

from __future__ import annotations

import os
from typing import TYPE_CHECKING, Any, TypeVar

from pyplay.plugins.isolation.forking import Child, Parent, attempt, fork, unwrap_outcome
from pyplay.plugins.tasks.forked_host import ForkedHost

if TYPE_CHECKING:
    import io
    import threading
    from collections.abc import Callable

    from pyplay.plugins.tasks.action_host import TaskHost
    from pyplay.templating.templar import Templar

T = TypeVar("T")


class ActionProcess:
    """The process of one call. `printed` receives the child's output."""

    def __init__(self, host: TaskHost, templar: Templar, printed: io.StringIO) -> None:
        self._host, self._templar, self._printed = host, templar, printed
        self._peer: Child | Parent | None = None

    def run(self, function: Callable[[Any], T], forks: threading.Semaphore) -> T:
        """Call `function` in a child, with a stand-in for the `TaskHost`. Return its result. Raises ChildEndedError.

        `forks` limits the number of such processes.
        """
        while not forks.acquire(timeout=1):  # retry, because an interrupted thread may have consumed the wake-up
            pass
        try:
            peer = self._peer = fork(session=True, collect_output=True)
            if isinstance(peer, Child):
                return self._serve(peer)
            try:
                host = ForkedHost(peer, self._host, self._templar)
                outcome = attempt(function, host)
                attempt(host.share)
                peer.answer(outcome)
            finally:
                os._exit(1)
        finally:
            forks.release()

    def _serve(self, child: Child) -> Any:
        try:
            outcome = child.outcome(self._host)
        except BaseException:
            child.kill()
            raise
        finally:
            child.close()
            self._printed.write(child.printed.decode("utf-8", "replace"))
        return unwrap_outcome(outcome)

    def end_if_forked(self, error: BaseException) -> None:
        """Exit if this is a process that the plugin itself has forked."""
        if isinstance(self._peer, Parent):
            self._peer.end_if_forked(error)

    def kill(self) -> None:
        """End the child, if there is one, and the programs that it has started."""
        if isinstance(self._peer, Child):
            self._peer.kill()

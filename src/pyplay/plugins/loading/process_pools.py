"""Let plugins start processes with `multiprocessing`, although other tasks run in the same process.

Under ansible-core, a plugin has a process to itself. Here, a forked child would inherit pyplay's signal handlers, the
locks of other threads, and perhaps another task's instance of the plugin's file (see `instances`).
"""

import os
import signal
import sys
from operator import attrgetter
from types import FunctionType, SimpleNamespace
from typing import Any
lazy from multiprocessing.reduction import ForkingPickler

from pyplay.base import fork_safety
from pyplay.language.templating.marks import TASK_STATE
lazy from pyplay.plugins.loading.instances import Instance

_HANDLERS = {signal.SIGTERM: signal.SIG_DFL, signal.SIGHUP: signal.SIG_DFL, signal.SIGINT: signal.default_int_handler}
_PLUGIN_PACKAGES = ("ansible.plugins.", "ansible_collections.")


def adjust(popen_fork: Any) -> None:
    """Change how the module `multiprocessing.popen_fork` forks, and how functions are sent to its children."""
    popen_fork.os = SimpleNamespace(vars(os), fork=_fork)
    ForkingPickler.reducer_override = _reduce_by_name


def _fork() -> int:
    """Fork a child that SIGTERM ends. A pool sends that signal, perhaps at once, and then waits for the child."""
    mask = signal.pthread_sigmask(signal.SIG_BLOCK, _HANDLERS)
    try:
        if pid := fork_safety.fork():
            return pid
        signal.set_wakeup_fd(-1)
        for number, handler in _HANDLERS.items():
            signal.signal(number, handler)
        for owned in (TASK_STATE.get() or {}).values():
            if isinstance(owned, Instance):
                owned.publish()
        return 0
    finally:
        signal.pthread_sigmask(signal.SIG_SETMASK, mask)


def _reduce_by_name(_pickler: object, value: object) -> Any:
    """Pickle a plugin's function or class without checking that `sys.modules` has the instance that defined it."""
    if not isinstance(value, FunctionType | type) or "<" in value.__qualname__:
        return NotImplemented
    module = str(value.__module__)
    if module.startswith(_PLUGIN_PACKAGES) and module in sys.modules:
        return _find, (module, value.__qualname__)
    return NotImplemented


def _find(module: str, name: str) -> Any:
    return attrgetter(name)(sys.modules[module])

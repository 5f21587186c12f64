"""Find out whether a call of an action plugin has left anything in its process that the next call could notice.

Finding too much only costs a new process, so little is repaired. The exceptions are what many plugins change in
every call: the directory, the umask, log handlers, `functools` caches, and a collection's modules that it imports late.

Code is watched in three degrees:

- The plugin's file needs no watching, since it runs afresh for each call.
- Collections, `module_utils` and the `ansible.*` modules must be unchanged at any depth.
- A library that these import may fill its caches. But its modules must get no new names, and its functions, methods
  and classes must not be replaced.
"""

import gc
import itertools
import locale
import logging
import os
import resource
import signal
import socket
import sys
import tempfile
import threading
from collections import deque
from collections.abc import Callable, Container, Iterable, Iterator, Mapping
from contextlib import suppress
from functools import partial
from types import FunctionType, ModuleType, SimpleNamespace
from typing import Any, cast

from pyplay.base.portable import possible_descriptors
from pyplay.plugins.loading.importer import ROOTS, Importer

_COLLECTIONS = "ansible_collections."
_OWN_MODULES = ("ansible.", _COLLECTIONS, "pyplay.plugins.api.ansible.")
_PATCHED_BY_LIBRARIES = ("builtins", "socket", "ssl")  # by those that add a proxy or a trust store, for example
_DIRECTORY = getattr(os, "O_PATH", os.O_RDONLY)
_LIMITS = [getattr(resource, name) for name in dir(resource) if name.startswith("RLIMIT_")]
_SIGNALS = signal.valid_signals()
_MAX_GROWTH = 3  # of the memory after the first call. Libraries that expect a fork for each task may leak.
_ABSENT = sentinel("_ABSENT")


class Leftovers:
    """Compares this process before and after each call. `importer` loads the plugin's own modules."""

    def __init__(self, importer: Importer) -> None:
        self._snapshots: list[_ModuleSnapshot] = []
        self._importer, self._libraries = importer, _Libraries()
        seen: dict[int, object] = {}
        importer.watch(lambda module: self._snapshots.append(_ModuleSnapshot(module, seen)), self._libraries.add)
        self._inherited_count = len(self._snapshots)
        self._first_size = 0
        self._idle_group, self._directory, self._umask = os.getpgrp(), os.open(".", _DIRECTORY), os.umask(0o077)
        os.umask(self._umask)  # it can only be read by changing it
        self._path = list(sys.path)

    def begin_call(self) -> None:
        """Note the state, and start a process group for the programs that the call starts."""
        os.setpgid(0, 0)
        self._loggers = {logger: _LoggerState(logger) for logger in _loggers()}
        self._process, self._modules = _process_state(), dict(sys.modules)

    def accept_path(self) -> None:
        """Call this when the plugin's file has run. What that adds to `sys.path` may stay, since every call adds it."""
        sys.path[:] = self._path = list(dict.fromkeys(sys.path))

    def end_call(self) -> str:
        """Tidy up. Return something that the call has left behind, for a message, or "" if there is nothing."""
        try:
            self._tidy_up()
            return next(self._find(), "")
        except Exception as error:  # noqa: BLE001  # the plugin may have broken anything
            return f"a state that cannot be checked ({type(error).__name__})"

    def _tidy_up(self) -> None:
        os.setpgid(0, self._idle_group)
        os.fchdir(self._directory)
        os.umask(self._umask)
        for logger in _loggers():
            (self._loggers.get(logger) or _LoggerState(logging.Logger(""))).restore(logger)  # noqa: LOG001  # a blank one
        for module in self._snapshots:
            module.clear_caches()
        # Of the modules that calls have imported, only later ones can refer to a changed one. All those load again.
        late = [each for each in self._snapshots[self._inherited_count :] if each.name.startswith(_COLLECTIONS)]
        for module in itertools.dropwhile(_ModuleSnapshot.is_unchanged, late):
            self._importer.forget(module.name)
            self._snapshots.remove(module)

    def _find(self) -> Iterator[str]:
        yield from (f"a change of {part}" for part, now in _process_state().items() if now != self._process[part])
        if sys.path != self._path:
            yield "a change of sys.path"
        if _has_running_programs():
            yield "a running program"
        yield from (f"a change in {module.name}" for module in self._snapshots if not module.is_unchanged())
        yield from (f"a change in {name}" for name in self._libraries.patched_modules(self._modules))
        replaced = (name for name, module in self._modules.items() if sys.modules.get(name, module) is not module)
        if any(name.partition(".")[0] not in ROOTS for name in replaced):  # a plugin's own file runs anew each time
            yield "a change in sys.modules"
        size = resource.getrusage(resource.RUSAGE_SELF).ru_maxrss
        self._first_size = self._first_size or size
        if size > _MAX_GROWTH * self._first_size:
            yield "much data in memory"


def _process_state() -> dict[str, object]:
    return {
        "the environment": dict(os.environ),
        "the user": (os.geteuid(), os.getegid()),
        "limits": (os.nice(0), *map(resource.getrlimit, _LIMITS), sys.getrecursionlimit(), socket.getdefaulttimeout()),
        "open files": (possible_descriptors(), *(os.fstat(number).st_ino for number in range(3))),
        "standard streams": (sys.stdin, sys.stdout, sys.stderr, sys.stdout.closed),
        "threads": threading.enumerate(),
        "signals": (*map(signal.getsignal, _SIGNALS), signal.pthread_sigmask(signal.SIG_BLOCK, ())),
        "the alarm": signal.getitimer(signal.ITIMER_REAL),
        "the locale": locale.setlocale(locale.LC_ALL),
        "Python's settings": (*sys.argv, sys.getprofile(), gc.isenabled(), tempfile.gettempdir()),
    }


def _has_running_programs() -> bool:
    """Whether the call's process group still has members. A later call's timeout would kill them."""
    with suppress(ProcessLookupError):
        os.killpg(os.getpid(), 0)
        return True
    return False


class _Libraries:
    """The modules and classes of the libraries that the plugin's own code imports, and so could patch."""

    def __init__(self) -> None:
        self._imports: set[str] = set()
        self._modules: set[str] = set()
        self._namespaces: list[tuple[str, _Namespace]] = []
        for name in _PATCHED_BY_LIBRARIES:
            self.add(name)

    def add(self, imported: str) -> None:
        """Watch the whole package of the module `imported`, as far as it is loaded."""
        package = imported.partition(".")[0]
        if imported in self._imports or package == "pyplay":
            return
        self._imports.add(imported)
        for name in sys.modules.keys() - self._modules:
            if name.partition(".")[0] == package and type(module := sys.modules[name]) is ModuleType:
                self._modules.add(name)
                classes = (value for value in vars(module).values() if issubclass(type(value), type))
                for owner in module, *(cls for cls in classes if cls.__module__ == name != "builtins"):
                    self._namespaces.append((name, _Namespace(vars(owner))))

    def patched_modules(self, earlier_modules: Container[str]) -> Iterator[str]:
        """Yield the names of the patched modules. `earlier_modules` are those that were imported before the call."""
        for module, namespace in [each for each in self._namespaces if each[1].now != each[1].before]:
            for name in namespace.changed_names():
                # A library may mend another one while it is imported, as typing_extensions does with typing.
                author = str(getattr(namespace.now.get(name), "__module__", module))
                is_from_import = author != module and author in sys.modules and author not in earlier_modules
                if not is_from_import and namespace.is_patch(name):
                    yield module
            namespace.before.update(namespace.now)


class _Namespace:
    """The attributes of a module, class or object: as they are `now`, and a copy from `before`."""

    def __init__(self, now: Mapping[str, Any]) -> None:
        self.now, self.before = now, dict(now)

    def changed_names(self) -> Iterator[str]:
        """Yield the changed names, except for what Python itself adds, such as imported submodules."""
        for name in self.before.keys() | self.now.keys():
            old, new = self.before.get(name, _ABSENT), self.now.get(name, _ABSENT)
            is_module = isinstance(old if new is _ABSENT else new, ModuleType)
            if old is not new and not is_module and not _is_bookkeeping(name, new):
                yield name

    def is_patch(self, name: str) -> bool:
        """Whether the change of `name` in a library is more than the filling of a cache."""
        if callable(self.before.get(name)):
            return True
        if "__module__" in self.now:  # a class, which may cache data in a new attribute
            return isinstance(self.now.get(name), FunctionType)
        return name not in self.before and "__getattr__" not in self.now  # with that, a module loads members late


def _is_bookkeeping(name: str, value: object) -> bool:
    """Whether this is an entry such as `__builtins__` or `__warningregistry__`."""
    return name.startswith("__") and name.endswith("__") and type(value) is not FunctionType


class _ModuleSnapshot:
    """All that can be reached from `module` without passing through a library's objects, or those already `seen`."""

    def __init__(self, module: ModuleType, seen: dict[int, object]) -> None:
        self.name = module.__name__
        self._namespaces: list[_Namespace] = []
        self._contents: list[tuple[Callable[[], object], object]] = []  # how to read each, and what it was
        self._caches: list[Any] = []
        pending = self._add_namespace(vars(module))
        while pending:
            value = pending.pop()
            if type(value) not in (str, int, bool) and id(value) not in seen:
                seen[id(value)] = value
                pending += self._add(value)

    def _add_namespace(self, names: Mapping[str, Any]) -> list[Any]:
        self._namespaces.append(_Namespace(names))
        return [value for name, value in names.items() if not _is_bookkeeping(name, value)]

    def _add_content(self, read: Callable[[], Any]) -> Any:
        content = read()
        self._contents.append((read, content))
        return content

    def _add(self, value: Any) -> Iterable[Any]:
        """Watch `value` itself, and return the values that it holds."""
        kind = type(cast("object", value))
        if issubclass(kind, dict):
            return self._add_content(partial(dict[Any, Any].copy, value)).values()
        if issubclass(kind, (list, set, deque, bytearray)):
            return self._add_content(partial(list[Any], value))
        if issubclass(kind, tuple):
            return value
        if kind in (staticmethod, classmethod):
            return [value.__func__]
        if kind is itertools.count:
            self._add_content(partial(repr, value))
            return ()
        is_cache = hasattr(kind, "cache_clear")
        definition = value if is_cache or issubclass(kind, (type, FunctionType)) else kind
        if not (str(definition.__module__).startswith(_OWN_MODULES) or kind is SimpleNamespace):
            return ()
        if is_cache:
            self._caches.append(value)
        members = self._add_namespace(getattr(value, "__dict__", {}))
        if kind is FunctionType:
            members += [value.__defaults__, value.__kwdefaults__]
            members += self._add_content(partial(gc.get_referents, *value.__closure__)) if value.__closure__ else ()
        return members

    def clear_caches(self) -> None:
        for cache in self._caches:
            cache.cache_clear()

    def is_unchanged(self) -> bool:
        for namespace in self._namespaces:
            if namespace.now != namespace.before:
                if list(namespace.changed_names()):
                    return False
                namespace.before.update(namespace.now)
        return all(read() == before for read, before in self._contents)


def _loggers() -> list[logging.Logger]:
    return [
        logging.root,
        *(each for each in logging.root.manager.loggerDict.values() if isinstance(each, logging.Logger)),
    ]


class _LoggerState:
    def __init__(self, logger: logging.Logger) -> None:
        self._level, self._propagate = logger.level, logger.propagate
        self._handlers, self._filters = list(logger.handlers), list(logger.filters)

    def restore(self, logger: logging.Logger) -> None:
        # A library that the call has imported silences its logger with a `NullHandler`.
        silencers: list[logging.Handler] = [
            handler for handler in logger.handlers if type(handler) is logging.NullHandler
        ]
        logger.handlers, logger.filters, logger.propagate = self._handlers or silencers, self._filters, self._propagate
        if logger.level != self._level:
            logger.setLevel(self._level)

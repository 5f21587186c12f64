"""Loads plugin files, answering their imports of `ansible.*` from the shims.

A plugin's module gets its own builtins, whose `__import__` is ours. Python looks `import` up there, in the module's
top level and in its functions alike, so the shims are seen by plugins and by nothing else, whether or not ansible is
installed beside us. Source: the language reference, "The import statement" and `__builtins__` of a code's globals.
"""

# ruff: noqa: PTH118, PTH119  # names as users wrote them

from __future__ import annotations

import builtins
import importlib.util
import os
import sys
import threading
from contextlib import contextmanager
from pathlib import Path
from types import CodeType, ModuleType
from typing import TYPE_CHECKING, Any

from pyplay.source import outside
from pyplay.source.collections import COLLECTIONS_PACKAGE

if TYPE_CHECKING:
    from collections.abc import Callable, Generator, Mapping, Sequence

    from pyplay.source.collections import Collections

ROOTS = ("ansible", COLLECTIONS_PACKAGE)
_SHIPPED = str(Path(__file__).parents[2] / "remote" / "ansible" / "module_utils")
_MEMBERS = ("__version__", "__author__")
_UTILS = "ansible.module_utils."


class Importer:
    """An isolated set of plugin modules.

    `provided` maps a module name to a function that creates its contents. `module_utils` are directories with
    the user's own `ansible.module_utils`, before those that we ship to hosts; `collections` are the installed ones.
    """

    def __init__(
        self,
        provided: Mapping[str, Callable[[], Mapping[str, Any]]],
        *,
        module_utils: Sequence[str] = (),
        collections: Collections | None = None,
    ) -> None:
        self.provided: dict[str, Callable[[], Mapping[str, Any]]] = {}
        self.module_utils = list(module_utils)
        self.collections = collections
        self._modules: dict[str, ModuleType] = {}
        self._lock = threading.RLock()
        self._packages: set[str] = set()
        self._importlib = ModuleType("importlib")  # the one that plugins see
        self._importlib.__dict__.update(import_module=self.import_module, __getattr__=_of_importlib)
        self._builtins = {**vars(builtins), "__import__": self._import}
        self.offer(provided)

    def offer(self, provided: Mapping[str, Callable[[], Mapping[str, Any]]]) -> None:
        """Provide further modules. A name that is provided already keeps its contents."""
        with self._lock:
            for name in provided.keys() - self.provided.keys():
                self.provided[name] = provided[name]
                self._packages.update(name[:end] for end in range(len(name)) if name[end] == ".")
                if name in self._modules:  # it was imported as an empty package
                    self._fill(name, self._modules[name])

    def extend(self, name: str, members: Mapping[str, Any]) -> None:
        """Add or replace members of a module, which is created if it is not provided yet."""
        self.offer({name: dict})
        vars(self.import_module(name)).update(members)

    def load(self, path: str, name: str, package: str = "") -> ModuleType:
        """Run the plugin file at `path` as a module called `name`. Raises whatever its code raises."""
        module = ModuleType(name)
        module.__file__ = path
        module.__package__ = package
        with outside.open_bytes(path) as stream:
            code = compile(stream.read(), path, "exec", dont_inherit=True)
        self._run(module, code)
        return module

    def load_code(self, code: CodeType, name: str, package: str, names: Mapping[str, Any]) -> ModuleType:
        """Run a compiled plugin file as a new module called `name` with the global `names`. Raises what it raises."""
        module = ModuleType(name)
        vars(module).update(names)
        module.__file__, module.__package__ = code.co_filename, package
        self._run(module, code)
        return module

    def _run(self, module: ModuleType, code: Any) -> None:
        module.__dict__["__builtins__"] = self._builtins
        with self._lock, _listed(module):
            exec(code, module.__dict__)  # noqa: S102  # that is what loading a plugin is

    def _import(
        self,
        name: str,
        globals: Mapping[str, Any] | None = None,  # noqa: A002  # Python's names
        locals: Mapping[str, Any] | None = None,  # noqa: A002
        fromlist: Sequence[str] | None = (),
        level: int = 0,
    ) -> Any:
        """Implement the import statement for plugin code."""
        package = str((globals or {}).get("__package__") or "")
        full = importlib.util.resolve_name("." * level + name, package) if level and package else name
        root = full.partition(".")[0]
        if root not in ROOTS:
            imported = builtins.__import__(name, globals, locals, fromlist or (), level)
            return self._importlib if imported is importlib else imported
        with self._lock:
            module = self.module(full)
            if not fromlist:
                return self.module(root)
            for wanted in fromlist:
                if wanted != "*" and not hasattr(module, wanted):
                    self._submodule(full, wanted)
        return module

    def import_module(self, name: str, package: str | None = None) -> ModuleType:
        """Implement `importlib.import_module` for plugin code."""
        full = importlib.util.resolve_name(name, package)
        if full.partition(".")[0] not in ROOTS:
            return importlib.import_module(name, package)
        with self._lock:
            return self.module(full)

    def module(self, name: str) -> ModuleType:
        """Return the module called `name`, `ansible.` or `ansible_collections.` first. Raises ImportError."""
        imported = self._modules.get(name)
        if imported is not None:
            return imported
        parent, _, last = name.rpartition(".")
        owner = self.module(parent) if parent else None
        module = self._make(name)
        self._modules[name] = module
        try:
            self._fill(name, module)
        except BaseException:
            del self._modules[name]
            raise
        if owner is not None:
            setattr(owner, last, module)
        return module

    def _submodule(self, package: str, name: str) -> None:
        """Load `package.name` if there is one; else the import statement itself says what is missing."""
        try:
            self.module(f"{package}.{name}")
        except ModuleNotFoundError as error:
            if error.name != f"{package}.{name}":
                raise

    @staticmethod
    def _make(name: str) -> ModuleType:
        module = ModuleType(name)
        module.__path__ = []  # it may be a package
        module.__package__ = name
        return module

    def _fill(self, name: str, module: ModuleType) -> None:
        contents = self.provided.get(name)
        if contents is not None:
            module.__dict__.update(
                {key: value for key, value in contents().items() if key in _MEMBERS or not key.startswith("__")}
            )
            hook = contents().get("__getattr__") or self._shipped_members(name)
            if hook is not None:
                module.__dict__["__getattr__"] = hook
            return
        path = self._file(name)
        if path is not None:
            if os.path.basename(path) != "__init__.py":
                module.__package__ = name.rpartition(".")[0]
            module.__file__ = path
            with outside.open_bytes(path) as stream:
                self._run(module, compile(stream.read(), path, "exec", dont_inherit=True))
            return
        directory = self._directory(name)
        if directory is not None:
            module.__path__ = [directory]
            module.__file__ = os.path.join(directory, "__synthetic__")
        if name in self._packages or name in ROOTS or directory is not None:
            return
        known = ", ".join(sorted(each for each in self.provided if each.startswith(name.rpartition(".")[0] + ".")))
        message = f"the module {name} is not available to plugins in pyplay"
        raise ModuleNotFoundError(f"{message}; available: {known}" if known else message, name=name)

    def _shipped_members(self, name: str) -> Callable[[str], Any] | None:
        """Return a function that finds further members of an `ansible.module_utils` module in our host-side code."""
        stem = os.path.join(_SHIPPED, name.removeprefix(_UTILS).replace(".", os.sep))
        path = next((each for each in (f"{stem}.py", os.path.join(stem, "__init__.py")) if outside.is_file(each)), None)
        if path is None or not name.startswith(_UTILS):
            return None
        loaded: list[ModuleType] = []
        loading: list[str] = []

        def find(member: str) -> Any:
            if member.startswith("__") or (loading and not loaded):  # a loading module imports parts of itself
                raise AttributeError(member)
            if not loaded:
                is_package = path.endswith("__init__.py")
                loading.append(path)
                try:
                    loaded.append(self.load(path, name, name if is_package else name.rpartition(".")[0]))
                finally:
                    loading.clear()
            return getattr(loaded[0], member)

        return find

    def _file(self, name: str) -> str | None:
        """Return the user's own file for a module, or None if there is none."""
        for base in self._bases(name):
            for path in (f"{base}.py", os.path.join(base, "__init__.py")):
                if outside.is_file(path):
                    return path
        return None

    def _directory(self, name: str) -> str | None:
        return next((base for base in self._bases(name) if outside.is_dir(base)), None)

    def _bases(self, name: str) -> list[str]:
        if name.startswith(_UTILS):
            rest = name.removeprefix(_UTILS).replace(".", os.sep)
            return [os.path.join(directory, rest) for directory in (*self.module_utils, _SHIPPED)]
        words = name.split(".")
        if words[0] != COLLECTIONS_PACKAGE or self.collections is None:
            return []
        if len(words) < 3:
            return [os.path.join(root, *words[1:]) for root in self.collections.roots]
        collection = self.collections.find(".".join(words[1:3]))
        return [os.path.join(collection.path, *words[3:])] if collection is not None else []


def _of_importlib(member: str) -> Any:
    """Return a member of Python's own `importlib`."""
    return getattr(importlib, member)


@contextmanager
def _listed(module: ModuleType) -> Generator[None]:
    """Register `module` in `sys.modules` while its code runs, because `dataclass` resolves annotations there."""
    before = sys.modules.get(module.__name__)
    sys.modules[module.__name__] = module
    try:
        yield
    finally:
        if before is not None:
            sys.modules[module.__name__] = before
        else:
            sys.modules.pop(module.__name__, None)

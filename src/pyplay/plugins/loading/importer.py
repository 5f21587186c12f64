"""Load plugin files so that their imports of `ansible.*` get our replacement modules (the *shims*).

Each plugin module gets its own `__builtins__` with our `__import__` in it. Python looks up `__import__` there for every
import statement in that module, including those inside functions. So only plugins see the shims, whether or not the
real ansible is installed.
Source: the Python language reference, "The import statement".
"""

# ruff: noqa: PTH118, PTH119  # pathlib would normalize the paths

import builtins
import importlib.util
import os
import sys
from collections.abc import Callable, Generator, Mapping, Sequence
from contextlib import contextmanager
from functools import partial
from importlib.machinery import SourceFileLoader
from pathlib import Path
from types import CodeType, LazyImportType, ModuleType
from typing import Any

from pyplay.base.diagnostics.libraries import ABSENT
from pyplay.base.fork_safety import ForkSafeLock
from pyplay.base.source import inputs
from pyplay.language.collections.finder import COLLECTIONS_PACKAGE, Collections
from pyplay.plugins import api
lazy from pyplay.plugins.api.run import PluginRun

ROOTS = ("ansible", COLLECTIONS_PACKAGE)
_SHIPPED_MODULE_UTILS = str(Path(__file__).parents[2] / "remote" / "ansible" / "module_utils")
_SHIMS = Path(api.__file__).parent
_EXPORTED_PRIVATE_NAMES = (
    "_common_args",
    "__version__",
    "__getattr__",
    "_get_collection_metadata",
    "_AnsibleActionDone",
)
_REFUSED_WHEN_CALLED = (
    "ansible.executor.task_executor.start_connection",
    "ansible.plugins.connection.NetworkConnectionBase",
)
_UTILS = "ansible.module_utils."


class Importer:
    """An import system for plugins, with its own modules. It never takes one of those from `sys.modules`.

    It makes its own copy of each shim for `run`. `module_utils` lists the user's directories for
    `ansible.module_utils`, which are searched before the ones that we ship to hosts. `collections` supplies the
    `ansible_collections` package.
    """

    def __init__(
        self, run: PluginRun, *, module_utils: Sequence[str] = (), collections: Collections | None = None
    ) -> None:
        self._plugin_run = run
        self.owns_process = False  # whether `ansible` means the shims for all code in this process
        self.module_utils = list(module_utils)
        self.collections = collections
        self._modules: dict[str, ModuleType] = {}
        self._extended: set[str] = set()
        self._library_names: set[str] = set()
        self._on_module: Callable[[ModuleType], None] = lambda _: None
        self._on_library: Callable[[str], None] = self._library_names.add
        self._lock = ForkSafeLock()
        self._importlib = ModuleType("importlib")  # what `import importlib` gives a plugin
        self._importlib.__dict__.update(import_module=self.import_module, __getattr__=partial(getattr, importlib))
        self._builtins = {**vars(builtins), "__import__": self._import}

    def extend(self, name: str, members: Mapping[str, object]) -> None:
        """Add or replace members of a module. It is created, with its parents, if there is no such shim."""
        with self._lock:
            self._extended.update(name[:end] for end in range(len(name) + 1) if f"{name}."[end] == ".")
            vars(self.module(name)).update(members)

    def watch(self, on_module: Callable[[ModuleType], None], on_library: Callable[[str], None]) -> None:
        """Report all earlier and later imports: this importer's modules when they are complete, and others by name."""
        self._on_module, self._on_library = on_module, on_library
        for module in list(self._modules.values()):
            on_module(module)
        for name in self._library_names:
            on_library(name)

    def forget(self, name: str) -> None:
        """Have the next import of the module `name` run its file again."""
        parent, _, last = name.rpartition(".")
        module = self._modules.pop(name)
        sys.modules.pop(name, None)  # it is there if a library has imported it
        if getattr(self._modules.get(parent), last, None) is module:
            delattr(self._modules[parent], last)

    def load(self, path: str, name: str, package: str = "") -> ModuleType:
        """Run the plugin file at `path` as a module called `name`. Exceptions from its code propagate."""
        return self.load_code(compile_file(path), name, package)

    def compiled(self, path: str, name: str) -> Callable[[], ModuleType]:
        """Compile the plugin file at `path`, and return a function that runs it as a new module called `name`."""
        return partial(self.load_code, compile_file(path), name, name.rpartition(".")[0])

    def load_code(self, code: CodeType, name: str, package: str) -> ModuleType:
        """Like `load`, but for compiled `code`."""
        module = ModuleType(name)
        module.__file__, module.__package__ = code.co_filename, package
        return self._run(module, code)

    def _run(self, module: ModuleType, code: Any) -> ModuleType:
        """Run `code` in `module`. Return that, or what the code has put into `sys.modules` in its place."""
        name = module.__name__
        module.__dict__["__builtins__"] = self._builtins
        module.__spec__ = spec = importlib.util.spec_from_file_location(name, code.co_filename)
        if spec is not None:
            module.__loader__ = spec.loader
            if spec.submodule_search_locations:
                module.__path__ = spec.submodule_search_locations
        with self._lock, _in_sys_modules(module, stays=self._stays_in_sys_modules(name)):
            exec(code, module.__dict__)  # noqa: S102  # loading a plugin means running it
            return sys.modules.get(name, module)

    def _stays_in_sys_modules(self, name: str) -> bool:
        """Whether pickle, inspect and the like may find the module `name`. A program's own ansible-core must not."""
        is_plugin_code = name.startswith((f"{COLLECTIONS_PACKAGE}.", "ansible.plugins."))
        return is_plugin_code and (self.owns_process or "ansible" not in sys.modules)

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
            try:
                imported = builtins.__import__(name, globals, locals, fromlist or (), level)
            except ModuleNotFoundError as error:
                ABSENT.setdefault(str(error.name).partition(".")[0])
                raise
            self._on_library(full)
            return self._importlib if imported is importlib else imported
        with self._lock:
            if not fromlist and full == (globals or {}).get("__name__"):  # as pickle asks; the file must not run again
                return self.module(root)
            module = self.module(full)
            if not fromlist:
                return self.module(root)
            for member in vars(module).get("__all__", ()) if "*" in fromlist else fromlist:
                if not hasattr(module, member):
                    self._submodule(full, member)
        return module

    def import_module(self, name: str, package: str | None = None) -> ModuleType:
        """Implement `importlib.import_module` for plugin code."""
        full = importlib.util.resolve_name(name, package)
        if full.partition(".")[0] not in ROOTS:
            library = importlib.import_module(name, package)
            self._on_library(full)
            return library
        with self._lock:
            return self.module(full)

    def has(self, name: str) -> bool:
        """Whether there is a module `name`. It is not imported."""
        if name in self._modules or name in self._extended or name in ROOTS:
            return True
        return bool(self._file(name) or self._directory(name)) or self._shim_members(name) is not None

    def is_users_module(self, name: str) -> bool:
        """Whether the module `name` comes from one of the user's `module_utils` directories."""
        return name.startswith(_UTILS) and (self._file(name) or "").startswith(tuple(self.module_utils))

    def lacking(self, name: str, member: str) -> str:
        """Return the name in `ansible.*` that keeps plugins from using `name` and its `member`, or ""."""
        if f"{name}.{member}" in _REFUSED_WHEN_CALLED:
            return f"{name}.{member}"
        try:
            module = self._import(name, fromlist=[member or "*"])
        except ModuleNotFoundError as error:
            missing = str(error.name)  # this may be a package of `name`, or what the project's own module imports
            return (name if name.startswith(missing) else missing) if missing.startswith("ansible.") else ""
        return f"{name}.{member}" if member and not hasattr(module, member) else ""

    def module(self, name: str) -> ModuleType:
        """Import the module `name`, which is in `ansible` or `ansible_collections`. Raises ImportError."""
        imported = self._modules.get(name)
        if imported is not None:
            return imported
        parent, _, last = name.rpartition(".")
        parent_module = self.module(parent) if parent else None
        module = self._make(name)
        self._modules[name] = module
        try:
            module = self._modules[name] = self._fill(name, module)
        except BaseException:
            del self._modules[name]
            raise
        if parent_module is not None:
            setattr(parent_module, last, module)
        self._on_module(module)
        return module

    def _submodule(self, package: str, name: str) -> None:
        """Import `package.name` if it exists. If it does not, the import statement reports the missing name."""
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

    def _fill(self, name: str, module: ModuleType) -> ModuleType:
        """Give the empty `module` its contents, from a shim, a source file or a directory. Return it, as `_run` does.

        Raises ModuleNotFoundError.
        """
        members = self._shim_members(name)
        if members is not None:
            if name.startswith(_UTILS) and (fallback := self._shipped_members(name)):
                vars(module)["__getattr__"] = fallback
            vars(module).update({key: value for key, value in members.items() if _is_exported(key, value)})
            return module
        path = self._file(name)
        if path is not None:
            if os.path.basename(path) != "__init__.py":
                module.__package__ = name.rpartition(".")[0]
            module.__file__ = path
            return self._run(module, compile_file(path))
        directory = self._directory(name)
        if directory is not None:
            module.__path__ = [directory]
            module.__file__ = os.path.join(directory, "__synthetic__")
        if name in self._extended or name in ROOTS or directory is not None:
            return module
        package = name.rpartition(".")[0]
        siblings = {*_shims_below(package), *(other for other in self._extended if other.startswith(f"{package}."))}
        available = ", ".join(sorted(each for each in siblings if each.count(".") == name.count(".")))
        message = f"the module {name} is not available to plugins in pyplay"
        raise ModuleNotFoundError(f"{message}; available: {available}" if available else message, name=name)

    def _shim_members(self, name: str) -> Mapping[str, object] | None:
        """Return the members of the shim `name`, or None if there is no such shim. See `api.ansible`."""
        if (shim := _import_shim(name)) is not None:
            members_for = vars(shim).get("members_for")
            return {**vars(shim), **(members_for(self._plugin_run) if members_for else {})}
        package, _, last = name.rpartition(".")
        parent: Any = _import_shim(package)
        return parent.builtin_members(last) if last in getattr(parent, "BUILTINS", ()) else None

    def _shipped_members(self, name: str) -> Callable[[str], Any] | None:
        """Return a `__getattr__` function for the shim `name`, or None if it needs none.

        Some shims in `ansible.module_utils` have a counterpart that we ship to hosts. The function loads that
        counterpart on demand, and takes from it any attribute that the shim lacks.
        """
        stem = os.path.join(_SHIPPED_MODULE_UTILS, name.removeprefix(_UTILS).replace(".", os.sep))
        path = next(
            (candidate for candidate in (f"{stem}.py", os.path.join(stem, "__init__.py")) if inputs.is_file(candidate)),
            None,
        )
        if path is None:
            return None
        loaded: list[ModuleType] = []
        loading: list[str] = []

        def find(member: str) -> Any:
            # while the module loads, it may import its own submodules
            if member.startswith("__") or (loading and not loaded):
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
        """Return the source file of the module `name`, in `module_utils` or a collection, or None."""
        for base in self._candidate_paths(name):
            for path in (os.path.join(base, "__init__.py"), f"{base}.py"):
                if inputs.is_file(path):
                    return path
        return None

    def _directory(self, name: str) -> str | None:
        return next((base for base in self._candidate_paths(name) if inputs.is_dir(base)), None)

    def _candidate_paths(self, name: str) -> list[str]:
        if name.startswith(_UTILS):
            rest = name.removeprefix(_UTILS).replace(".", os.sep)
            return [os.path.join(directory, rest) for directory in (*self.module_utils, _SHIPPED_MODULE_UTILS)]
        parts = name.split(".")
        if parts[0] != COLLECTIONS_PACKAGE or self.collections is None:
            return []
        if len(parts) < 3:
            return [os.path.join(root, *parts[1:]) for root in self.collections.roots]
        collection = self.collections.find(".".join(parts[1:3]))
        return [os.path.join(collection.path, *parts[3:])] if collection is not None else []


def shim_names() -> list[str]:
    """Return the names of all shims."""
    files = ["ansible", *_shims_below("ansible")]
    return sorted({name for file in files for name in (file, *_shims_below(file))})


def _shims_below(package: str) -> list[str]:
    """Return the names of the shims' files below `package`, and those of its own built-in plugins."""
    shim = _import_shim(package)
    files = _SHIMS.joinpath(*package.split(".")).rglob("*.py") if shim else ()
    names = {".".join(file.relative_to(_SHIMS).with_suffix("").parts).removesuffix(".__init__") for file in files}
    return [*(names - {package}), *(f"{package}.{name}" for name in getattr(shim, "BUILTINS", ()))]


def _import_shim(name: str) -> ModuleType | None:
    """Import the file in `api` that stands for the module `name`. Return None if there is none."""
    stem = _SHIMS.joinpath(*name.split("."))
    exists = name.partition(".")[0] == "ansible" and (Path(f"{stem}.py").is_file() or (stem / "__init__.py").is_file())
    return importlib.import_module(f"{api.__name__}.{name}") if exists else None


def _is_exported(name: str, value: object) -> bool:
    """Whether plugins see this member of a shim. They get a submodule only as their run's copy."""
    if isinstance(value, LazyImportType):
        return False
    is_submodule = isinstance(value, ModuleType) and value.__name__.startswith(api.__name__)
    return not is_submodule and (name in _EXPORTED_PRIVATE_NAMES or not name.startswith("_"))


def compile_file(path: str) -> CodeType:
    """Return the code of a Python file. Raises OSError, SyntaxError."""
    inputs.read_ahead("code", path)
    if path.startswith(_SHIPPED_MODULE_UTILS) and (code := SourceFileLoader("shipped", path).get_code("shipped")):
        return code  # our own files have cached bytecode
    with inputs.open_bytes(path) as stream:
        return compile(stream.read(), path, "exec", dont_inherit=True)


@contextmanager
def _in_sys_modules(module: ModuleType, *, stays: bool) -> Generator[None]:
    """Register `module` in `sys.modules` while its code runs. If that succeeds, it `stays` there or not."""
    name, is_kept = module.__name__, False
    before = sys.modules.get(name)
    sys.modules[name] = module
    try:
        yield
        is_kept = stays
    finally:
        if not is_kept:
            sys.modules.pop(name, None)
            if before is not None:
                sys.modules[name] = before

"""Import a few large libraries of the host once, in the Runner, and lend them to its children.

Importing a library can read or start anything, so only those in `SUBMODULES` are kept. They stay out of `sys.modules`.
A child gets one when it imports it, provided that its own path leads to the same file.

A C extension cannot be loaded twice, so the Runner must be replaced if a kept library changes. Python 3.6 and up.
"""

import gc
import marshal
import os
import sys
import time
from importlib.machinery import ModuleSpec
from types import ModuleType

from pyplay.remote.child import run_site
from pyplay.remote.login import read_until_exit, stamps_of

# These start no thread and keep no file open. Beside their code, they read only OpenSSL's settings: see
# `login.LIBRARY_FILES` and `transport.shipping.client.STARTUP_VARIABLES`.
SUBMODULES = {
    "cryptography": (
        "x509",
        "hazmat.backends.openssl",
        "hazmat.primitives.asymmetric.padding",
        "hazmat.primitives.serialization.pkcs12",
    ),
    "idna": (),
    "yaml": (),
}
# An installer may still be at work on files that are younger than this many seconds.
SETTLED_AFTER = 1.0
# Keeping a library costs two imports, so it is first tried at the second call that needs it.
ATTEMPTS = (2, 4, 8, 16, 32, 64, 128)


class Libraries:
    """The kept libraries. In a child, this is also a finder for `sys.meta_path`."""

    def __init__(self) -> None:
        self._calls = dict.fromkeys(SUBMODULES, 0)
        self._packages = {}  # top-level name → {name: module}
        self._stamps = {}

    def have_changed(self) -> bool:
        """Whether a new import could give something else than what is kept."""
        return stamps_of(list(self._stamps)) != list(self._stamps.values())

    def note_call(self, names: list) -> None:
        """Count a call of a module that imports the packages `names`, and keep those that are worth it."""
        for name in names:
            if name in SUBMODULES and name not in self._packages:
                self._calls[name] += 1
                if self._calls[name] in ATTEMPTS:
                    self._keep(name)

    def find_spec(self, name: str, _path: object = None, _target: object = None) -> "ModuleSpec | None":
        """Return a spec that loads a kept package, if the other finders lead to its file."""
        if name not in self._packages or name in sys.modules:
            return None
        finders = [finder for finder in sys.meta_path[sys.meta_path.index(self) + 1 :] if hasattr(finder, "find_spec")]
        spec = next(filter(None, (finder.find_spec(name, None) for finder in finders)), None)
        if spec and spec.origin and stamps_of([spec.origin]) == stamps_of([self._packages[name][name].__file__]):
            spec.loader = KeptPackage(self._packages[name], spec.loader)  # pyright: ignore[reportAttributeAccessIssue]
        return spec

    def _keep(self, name: str) -> None:
        path, files = try_in_child(name)
        stamps, now = stamps_of(files), time.time()
        if not files or any(stamp and abs(now - stamp[0]) < SETTLED_AFTER for stamp in stamps):
            return
        for file, stamp in zip(files, stamps):
            self._stamps.setdefault(file, stamp)
        own_path = sys.path[:]
        sys.path[:] = path
        try:
            added = import_library(name)
        finally:
            sys.path[:] = own_path
        for member in installed_among(added, own_path):
            self._packages.setdefault(member.partition(".")[0], {})[member] = sys.modules.pop(member)
        if sys.version_info >= (3, 7):
            gc.freeze()


class KeptPackage:
    """A loader that puts a package's kept modules into `sys.modules`. Its real `loader` answers everything else."""

    def __init__(self, modules: dict, loader: object) -> None:
        self._modules, self._loader = modules, loader

    def __getattr__(self, name: str) -> object:
        return getattr(self._loader, name)

    def create_module(self, _spec: ModuleSpec) -> None:
        """Let Python create an empty module."""

    def exec_module(self, module: ModuleType) -> None:
        """Replace the empty module. It is filled too, for a caller that holds on to it."""
        vars(module).update(vars(self._modules[module.__name__]))
        sys.modules.update(self._modules)


def import_library(name: str) -> set:
    """Import a library, and return the names that this has added to `sys.modules`."""
    before = set(sys.modules)
    for member in (name, *(name + "." + submodule for submodule in SUBMODULES[name])):
        try:
            __import__(member)
        except Exception:  # a module that needs it gets the same error
            continue
    return set(sys.modules) - before


def installed_among(names: set, standard_path: list) -> list:
    """Return those of the imported modules `names` whose top-level package lies outside the standard library."""
    installed = []
    for name in names:
        top = sys.modules.get(name.partition(".")[0])
        file = getattr(top, "__file__", None)
        if file and name.partition(".")[0] in names:
            place = os.path.dirname(file) if os.path.basename(file).startswith("__init__.") else file
            if os.path.dirname(place) not in standard_path:
                installed.append(name)
    return installed


def try_in_child(name: str) -> tuple:
    """Return the result of `survey` from a child, so that neither `.pth` files nor a crash can harm the Runner."""
    reader, writer = os.pipe()
    try:
        try:
            pid = os.fork()
            if not pid:
                report_survey(name, writer)
        finally:
            os.close(writer)
        return marshal.loads(read_until_exit(reader, pid))
    except (OSError, EOFError, ValueError):
        return [], []
    finally:
        os.close(reader)


def report_survey(name: str, output: int) -> None:
    """In a new child, write the result of `survey` to `output`, and exit."""
    try:
        null = os.open(os.devnull, os.O_RDWR)
        for number in (0, 1, 2):
            os.dup2(null, number)
        os.write(output, marshal.dumps(survey(name)))
    finally:
        os._exit(0)


def survey(name: str) -> tuple:
    """Import a library as a module would. Return `sys.path`, and the files and directories that decide the outcome.

    Both are empty if the library cannot be kept.
    """
    import site  # noqa: PLC0415  # `run_site` sets it up

    standard_path, before, environment = sys.path[:], set(sys.modules), dict(os.environ)
    run_site()
    # The Runner cannot repeat what a start-up hook has done to the library, or to the variables that it reads.
    if name in sys.modules or any(os.environ[key] != environment.get(key) for key in os.environ if is_setting(key)):
        return [], []
    if name not in import_library(name) or not getattr(sys.modules[name], "__file__", None):
        return [], []
    installed = installed_among(set(sys.modules) - before, standard_path)
    files = {getattr(sys.modules[member], "__file__", None) for member in installed} - {None}
    # A new package in any of these directories may be an optional dependency.
    directories = {*sys.path, *site.getsitepackages(), site.getusersitepackages()}.difference(standard_path)
    return sys.path, list(files | directories)


def is_setting(variable: str) -> bool:
    """Whether a kept library reads this environment variable when it is imported."""
    return variable.startswith(("OPENSSL_", "CRYPTOGRAPHY_"))

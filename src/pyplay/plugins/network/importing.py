"""Give each module call and each session its own copy of the collections' code.

The collections expect a process for each task and device. They keep a device's configuration, and even its connection,
in global variables. So each file is compiled once, and executed anew for each use, which takes a few milliseconds.
"""

# pyright: reportPrivateUsage=false
# ruff: noqa: SLF001  # the copies are made from the importer's internals

import os
import re
from collections import ChainMap
from collections.abc import Callable, Mapping
from contextlib import ExitStack
from functools import cache, lru_cache
from types import CodeType, ModuleType
from typing import Any

from pyplay.base.source.shapes import Result
from pyplay.language.collections.finder import COLLECTIONS_PACKAGE
from pyplay.plugins.isolation.confinement import confined
from pyplay.plugins.loading.importer import Importer, compile_file

BASIC = "ansible.module_utils.basic"
_READS_ENVIRONMENT = "ansible.module_utils.common.parameters"  # for `env_fallback`
_STATEFUL = {
    f"ansible.module_utils.{name}"
    for name in ("basic", "secrets", "common.warnings", "common.arg_spec", "common.parameters")
}

# A resource module compiles hundreds of patterns each time that its files are executed. So they import this copy of
# `re`, whose cache is large enough for a collection. The real module stays as it is.
_RE = ModuleType("re")
vars(_RE).update(vars(re), compile=lru_cache(1 << 14)(re.compile))


class CodeCache:
    """Compiles the files that the importer `shared` finds, each once."""

    def __init__(self, shared: Importer) -> None:
        self.shared = shared
        self.of_file: Callable[[str], CodeType] = cache(compile_file)
        self.of_module: Callable[[str], CodeType | None] = cache(self._of_module)

    def _of_module(self, name: str) -> CodeType | None:
        """Return the code of a module that must be executed anew, or None if its members can be shared."""
        is_private = name.startswith(COLLECTIONS_PACKAGE) or name in _STATEFUL or self.shared.is_users_module(name)
        path = self.shared._file(name) if is_private else None
        return None if path is None else self.of_file(path)


class PrivateImporter(Importer):
    """An importer whose modules nobody else sees. `libraries` replaces Python libraries; None hides one."""

    def __init__(self, code: CodeCache, libraries: Mapping[str, ModuleType | None] | None = None) -> None:
        shared = code.shared
        super().__init__(shared._plugin_run, module_utils=shared.module_utils, collections=shared.collections)
        self._code, self._lock, self._libraries = code, shared._lock, {"re": _RE, **(libraries or {})}
        self.call = ModuleCall()

    def set_environment(self, variables: Mapping[str, str]) -> None:
        """Give the code that is imported from now on these further environment variables.

        The process's own environment cannot hold them, because the modules of other devices run at the same time.
        """
        self.call.environment = variables
        environ = ChainMap(dict(variables), os.environ)  # on a cluster, a copy would fetch every value
        view = self._libraries["os"] = ModuleType("os")
        vars(view).update(vars(os), environ=environ, getenv=lambda key, default=None: environ.get(key, default))  # pyright: ignore[reportUnknownLambdaType, reportUnknownArgumentType]

    def _stays_in_sys_modules(self, name: str) -> bool:
        del name
        return False

    def run_main(self, path: str, package: str) -> None:
        """Run a file as a program. Other threads may import meanwhile."""
        names = {"__name__": "__main__", "__file__": path, "__package__": package, "__builtins__": self._builtins}
        with self._lock, confined(None):
            code = self._code.of_file(path)
        exec(code, names)  # noqa: S102  # running the module is the purpose

    def discard(self) -> None:
        """Free the tables of the collections' classes, which take megabytes. A class waits for a full collection."""
        for name, module in self._modules.items():
            for member in vars(module).values() if name.startswith(COLLECTIONS_PACKAGE) else ():
                if type(member) is type and member.__module__ == name:
                    for table in [key for key, value in vars(member).items() if type(value) in (dict, list)]:
                        delattr(member, table)

    def _import(self, name: str, globals: Any = None, locals: Any = None, fromlist: Any = (), level: int = 0) -> Any:  # noqa: A002  # Python's names
        library = name.partition(".")[0]
        if level or library not in self._libraries:
            with confined(None):  # an import writes bytecode, and happens in check mode too
                return super()._import(name, globals, locals, fromlist, level)
        if (replacement := self._libraries[library]) is None:
            raise ModuleNotFoundError(f"pyplay does not use {library}", name=library)
        is_submodule = name != library and fromlist
        return replacement if not is_submodule else super()._import(name, globals, locals, fromlist, level)

    def _fill(self, name: str, module: ModuleType) -> ModuleType:
        is_shared = name == _READS_ENVIRONMENT and not self.call.environment
        if is_shared or (code := self._code.of_module(name)) is None:
            members = vars(self._code.shared.module(name))
            vars(module).update({key: value for key, value in members.items() if not _is_submodule(name, key, value)})
            return module
        module.__file__ = code.co_filename
        if not code.co_filename.endswith("__init__.py"):
            module.__package__ = name.rpartition(".")[0]
        module = self._run(module, code)
        if name == BASIC:
            vars(module)["AnsibleModule"] = in_process_class(module, self.call)
        return module


def _is_submodule(package: str, name: str, value: object) -> bool:
    return type(value) is ModuleType and value.__name__ == f"{package}.{name}"


class ModuleCall:
    """What a process of its own would keep for one call of a module."""

    def __init__(self) -> None:
        self.environment: Mapping[str, str] = {}
        self.instances: list[Any] = []
        self.output = ""
        self.at_exit = ExitStack()


def in_process_class(basic: Any, call: ModuleCall) -> type:
    """Return the class for `call`. Each call has its own module `basic`, since collections change its globals.

    It is the `AnsibleModule` of a module that shares its process with the worker.
    """

    class AnsibleModule(basic.AnsibleModule):
        _masks_result = False  # playbooks send `rendered` and `gathered` to devices; the worker masks the output

        def _check_locale(self) -> None:
            """Leave the worker's locale alone. This is the first step of a module's start."""
            call.instances.append(self)
            self.run_command_environ_update = dict(call.environment)

        def _catch_signals(self) -> None:
            """Leave the worker's signal handlers alone."""

        def _set_cwd(self) -> None:
            """Leave the worker's directory alone."""

        def _log_invocation(self) -> None:
            """Write nothing to the controller's syslog."""

        def log(self, msg: object, log_args: object = None) -> None:
            """Write nothing to the controller's syslog."""

        def _at_exit(self, function: Callable[..., object], *args: object) -> None:
            call.at_exit.callback(function, *args)

        def _record_module_result(self, o: Result) -> None:
            o.pop("_secrets", None)
            call.output = basic.jsonify(o)

    return AnsibleModule

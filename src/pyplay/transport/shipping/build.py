"""Turn a module's file into a `BuiltModule`, which has everything that a host needs to run it.

A module is a zip of *parts*: its own source, and each `module_utils` file that it imports. The builder also works out
how the module is run, and which of its imports the Runner (pyplay's process on the host) can load ahead of time. Each
worker process builds a module once and reuses it for all its hosts.
"""

from __future__ import annotations

import ast
import json
import sys
from collections.abc import Mapping, Sequence
from contextlib import suppress
from functools import cached_property
from hashlib import sha256
from pathlib import Path
from typing import Any

from pyplay.base.dataclass import dataclass, replace
from pyplay.base.diagnostics.errors import PlaybookError
from pyplay.base.source import inputs
from pyplay.base.source.paths import change_stamp
from pyplay.transport.shipping.archive import make_zip
from pyplay.transport.shipping.imports import Import, find_imports
from pyplay.transport.shipping.module_text import (
    ANSIBLE_UTILS,
    JSON_ARGS,
    PYPLAY_UTILS,
    Style,
    find_options,
    find_style,
    handles_check_mode,
    named_interpreter,
    runnable,
)
from pyplay.transport.shipping.parts import REMOTE_DIRECTORY, Part, PartLibrary
from pyplay.transport.shipping.search import ModuleFile, ModuleSearch

PROCESS = PYPLAY_UTILS + ".process"
"""The `module_utils` file for running programs.

Modules import it lazily, inside functions, so the builder has to add it to the preloaded imports explicitly.
"""
_OLDER_PYTHON = Import(PYPLAY_UTILS + ".older_python", "", eager=False)  # for third-party modules
KEPT_LIBRARIES = ("cryptography", "idna", "yaml")
"""The libraries that `remote.libraries` can keep."""
_MAIN = "__main__.py"
_PYTHON_STYLES = ("pyplay", "python")
_INERT_IMPORTS = frozenset({
    "__future__", "abc", "argparse", "ast", "atexit", "base64", "binascii", "bz2", "calendar", "codecs", "collections",
    "configparser", "contextlib", "copy", "csv", "ctypes", "dataclasses", "datetime", "decimal", "difflib", "email",
    "enum", "errno", "fcntl", "filecmp", "fnmatch", "functools", "getpass", "glob", "grp", "gzip", "hashlib", "hmac",
    "http", "inspect", "io", "ipaddress", "itertools", "json", "locale", "logging", "lzma", "math", "operator", "os",
    "pathlib", "platform", "pprint", "pwd", "random", "re", "select", "shlex", "shutil", "signal", "socket", "ssl",
    "stat", "string", "struct", "subprocess", "sys", "syslog", "tarfile", "tempfile", "textwrap", "threading", "time",
    "traceback", "types", "typing", "unicodedata", "urllib", "uuid", "warnings", "xml", "zipfile", "zlib",
})  # fmt: skip
"""What a Runner imports from the standard library on behalf of a part that each child executes itself.

Others may print (`readline`), remember the process (`multiprocessing`) or be replaced by a package (`distutils`).
"""


@dataclass(frozen=True)
class BuiltModule:
    """A module that is ready to be sent to a host.

    Attributes:
        name: The module's name.
        style: How the host runs it; see `module_text.find_style`.
        main: The module's own source file.
        parts: The `module_utils` files that it imports, directly or indirectly.
        imports: The Python modules that the Runner may import before it forks, so that later calls start faster.
        needs_site: Whether it needs the host's site-packages on `sys.path`.
        finish: Whether it must run to completion even if the connection is lost.
        digest: A hash that identifies the module together with all its parts.
        builtin: Whether it is one of pyplay's own modules. The top level of a built-in module contains only
            definitions, so the Runner may execute the top level before it forks.
        options: Its `OPTIONS` table, if it is written for pyplay and the table is a literal.
        package: The package against which relative imports in `main` are resolved, or "".
        action_plugin: The name of the action plugin that does part of the module's work, or "".
        shebang_program: For a script, the interpreter in its `#!` line, such as `ruby`; otherwise "".
        compiles: The parts that the Runner compiles before it forks, but does not import.
        libraries: Those of `KEPT_LIBRARIES` that it imports when it is loaded.
    """

    name: str
    style: Style
    main: Part
    parts: tuple[Part, ...]
    imports: tuple[str, ...]
    needs_site: bool
    finish: bool
    digest: str
    builtin: bool = False
    options: dict[str, Any] | None = None
    package: str = ""
    action_plugin: str = ""
    shebang_program: str = ""
    compiles: tuple[str, ...] = ()
    libraries: tuple[str, ...] = ()

    @cached_property
    def unshared_options(self) -> tuple[str, ...] | None:
        """The options that prevent a call from using the shared child, or None if the module never uses it.

        The shared child is the process on a host that runs small built-in modules one after another, without forking.
        """
        declared = (self.options or {}).get("shared") if self.builtin else None
        return None if declared is None else tuple(declared)

    @cached_property
    def may_respawn(self) -> bool:
        """Whether the module may restart itself under another Python. Its parts must then be sent as source."""
        return any(part.name == ANSIBLE_UTILS + ".common.respawn" for part in self.parts)

    @cached_property
    def knows_check_mode(self) -> bool:
        """Whether it is safe to start the module in check mode.

        A module that uses one of the module APIs answers for itself on the host: it skips unless it declares support.
        Any other script cannot be asked without letting it make its changes, so its text has to show it.
        """
        if self.style == "pyplay" or any(part.name == ANSIBLE_UTILS + ".basic" for part in self.parts):
            return True
        return any(handles_check_mode(part.source) for part in (self.main, *self.parts))

    @cached_property
    def secret_options(self) -> tuple[str, ...]:
        """The names and aliases of the options that the module declares as `no_log`."""
        options: dict[str, Any] = (self.options or {}).get("options", {})
        secret = [(name, *option.get("aliases", ())) for name, option in options.items() if option.get("no_log")]
        return tuple(name for names in secret for name in names)

    @cached_property
    def files(self) -> dict[str, Part]:
        """The members of the module's zip, by path. A script or binary is the only member of its zip."""
        files = {part.path: part for part in self.parts}
        if not self.package:
            return {**files, _MAIN: self.main}
        # Relative imports work only from the module's own package.
        name = f"{self.package}.{self.main.path.removesuffix('.py')}"
        start = f"import runpy\nrunpy.run_module({name!r}, run_name='__main__', alter_sys=True)\n".encode()
        return {**files, name.replace(".", "/") + ".py": self.main, _MAIN: Part.of("__main__", _MAIN, start)}

    @cached_property
    def zip_bytes(self) -> bytes:
        """The whole zip, with the sources as they are written. `python3 module.pyz < args.json` runs it."""
        return make_zip((path, part.source) for path, part in self.files.items())

    def script(self, args: Mapping[str, Any]) -> bytes:
        """Return the module's own file, with `args` in it if it has a placeholder for them."""
        if self.style != "json_args":
            return self.main.source
        return self.main.source.replace(JSON_ARGS, json.dumps(args, default=str).encode())

    @cached_property
    def description(self) -> dict[str, Any]:
        """The JSON data that describes the module to a Runner; `remote.preload.ShippedModule` reads it."""
        return {
            "style": self.style,
            "main": self.main.digest,
            "path": self.main.path,
            "files": {path: part.digest for path, part in self.files.items()},
            "imports": self.imports,
            "compiles": self.compiles,
            "libraries": self.libraries,
            "needs_site": self.needs_site,
            "finish": self.finish,
            "ours": self.builtin,
            "package": self.package,
        }


class ModuleBuilder:
    """Builds modules and caches them."""

    def __init__(self, search: ModuleSearch) -> None:
        self.search = search
        remote = REMOTE_DIRECTORY
        directories = {PYPLAY_UTILS: [remote / "module_utils"], ANSIBLE_UTILS: [remote / "ansible" / "module_utils"]}
        self._library = PartLibrary(directories, search.collections)
        self._libraries: dict[tuple[str, ...], PartLibrary] = {(): self._library}
        self._module_files: dict[tuple[str, tuple[str, ...], tuple[str, ...], int], ModuleFile] = {}
        self._built: dict[ModuleFile, BuiltModule] = {}
        self._stamps: dict[ModuleFile, object] = {}
        self._extended: dict[tuple[str, tuple[str, ...]], BuiltModule] = {}

    def build(
        self, name: str, *, roles: Sequence[str] = (), collections: Sequence[str] = (), is_carrier: bool = False
    ) -> BuiltModule:
        """Find and build the module `name`. The name is never treated as a path, because it may come from a host.

        `roles` are role directories, innermost first. Their `library` and `module_utils` directories take precedence.
        An unqualified name is also looked up in `collections`.
        `is_carrier` says that the module only carries pyplay's own code to the host, so that it cannot be blocked.
        Raises PlaybookError if there is no such module, if it is blocked, or if the name is only an action plugin.
        """
        key = (name, tuple(roles), tuple(collections), self.search.role_count)
        file = self._module_files.get(key)
        if file is None:
            file = self._module_files[key] = self.search.find(name, roles=roles, collections=collections)
        if not is_carrier:
            self.search.rejected.check(name, file.name)
        return self._build(file)

    def build_file(self, path: Path) -> BuiltModule:
        """Build the module in the file `path`, which the user gave on the command line. Raises PlaybookError."""
        if not path.is_file():
            raise PlaybookError.of("unknown-module", f"module file {path} not found")
        utils = path.resolve().parent.parent / "module_utils"
        return self._build(
            ModuleFile(path.stem, str(path), builtin=False, utils=(str(utils),) if utils.is_dir() else ())
        )

    def with_parts(self, module: BuiltModule, *names: str, late: tuple[str, ...] = ()) -> BuiltModule:
        """Return `module` extended by more of pyplay's `module_utils` files, and by everything that those files import.

        The Runner preloads the files in `names`. The files in `late` are sent too, but are imported only when they are
        used.
        """
        key = module.digest, (*names, "", *late)
        if key not in self._extended:
            closure = _ImportClosure(self._library)
            closure.parts.update((part.name, part) for part in module.parts)  # their imports are already included
            closure.add([Import(name, "", eager=name in names) for name in (*names, *late)])
            self._extended[key] = _with_digest(
                replace(
                    module,
                    parts=tuple(closure.parts.values()),
                    imports=(*module.imports, *closure.preloadable_imports()),
                )
            )
        return self._extended[key]

    def _build(self, file: ModuleFile) -> BuiltModule:
        built = self._built.get(file)
        # As in ansible-core, a Python module stays as it is when first used. A script or program may be rebuilt.
        if built is None or (built.style not in _PYTHON_STYLES and self._stamps[file] != change_stamp(file.place)):
            self._stamps[file] = change_stamp(file.place)
            built = self._built[file] = self._make(file)
        return built

    def _make(self, file: ModuleFile) -> BuiltModule:
        if file.action is not None and file.action.path == file.place:
            raise PlaybookError.of("only-action", f"'{file.name}' is an action plugin, not a module")
        if file.path.suffix == ".ps1" or inputs.is_file(file.path.with_suffix(".ps1")):
            raise PlaybookError.of(
                "windows-module",
                f"'{file.name}' is a Windows module, which only ansible-core can run",
                help="call it in a task of its own",
            )
        return replace(self._make_module(file), action_plugin=file.action.name if file.action else "")

    def _make_module(self, file: ModuleFile) -> BuiltModule:
        source = runnable(inputs.read_bytes(file.place))
        style = find_style(file.path, source)
        if style not in _PYTHON_STYLES:
            main = Part.of("__main__", file.path.name, source)
            program = named_interpreter(source)
            return _with_digest(
                BuiltModule(
                    file.name, style, main, (), (), needs_site=False, finish=False, digest="", shebang_program=program
                )
            )
        return _with_digest(self._make_python(file, source, style))

    def _make_python(self, file: ModuleFile, source: bytes, style: Style) -> BuiltModule:
        try:
            main, imports, options = _read_builtin(file) if file.builtin else _read_third_party(file, source)
        except SyntaxError, ValueError:
            if file.builtin:
                raise
            # It may target another Python version, so ship it without an import table and let the host decide.
            main = Part.of("__main__", _file_name(file), source)
            return BuiltModule(file.name, "python", main, (), (), needs_site=True, finish=False, digest="")
        library = self._library_for(file.utils)
        closure = _ImportClosure(library)
        closure.add(imports if file.builtin else [*imports, _OLDER_PYTHON])
        package = file.package if b"from ." in source or b".embed(" in source else ""
        if package:
            closure.add_part(package)
        options = options if style == "pyplay" else None
        declared = (options or {}).get("needs_site")
        needs_site = style == "python" or (bool(declared) if declared is not None else closure.has_external_imports)
        return BuiltModule(
            file.name,
            style,
            main,
            tuple(sorted(closure.parts.values(), key=lambda part: part.path)),
            tuple(closure.preloadable_imports()),
            needs_site=needs_site,
            finish=bool((options or {}).get("finish")),
            digest="",
            builtin=file.builtin and style == "pyplay",
            options=options,
            package=package,
            compiles=tuple(closure.parts_to_compile()),
            libraries=tuple(closure.libraries()) if needs_site else (),
        )

    def _library_for(self, utils: tuple[str, ...]) -> PartLibrary:
        library = self._libraries.get(utils)
        if library is None:
            library = self._libraries[utils] = self._library.extended(
                {ANSIBLE_UTILS: [Path(folder) for folder in utils]}
            )
        return library


class _ImportClosure:
    """Collects the parts that a module imports, directly or indirectly, and notes its top-level imports."""

    def __init__(self, library: PartLibrary) -> None:
        self._library = library
        self.parts: dict[str, Part] = {}
        self.has_external_imports = False
        self._eager: dict[str, list[str]] = {"": []}  # part, or "" for the main file → its top-level imports

    def add(self, imports: Sequence[Import], importer: str = "") -> None:
        """Add the imports of one source file. `importer` is the name of that part, or "" for the module's main file."""
        for entry in imports:
            names = [name for name in self._candidate_names(entry.name, entry.member) if self.add_part(name)]
            if not names and not _is_standard(entry.name):
                self.has_external_imports = True
            if entry.eager:
                self._eager[importer] += names or [entry.name]

    def preloadable_imports(self) -> list[str]:
        """Return what the Runner may import before it forks, among all that loading the module imports."""
        unshared = self._unshared_parts()
        direct = {name for name in self._eager[""] if _is_standard(name)}
        return [
            name
            for name in self._loaded(unshared)
            if name in direct or name.split(".")[0] in _INERT_IMPORTS or (name in self.parts and name not in unshared)
        ]

    def parts_to_compile(self) -> list[str]:
        """Return the parts that each child would otherwise compile, except for pyplay's own lazy imports."""
        unshared = self._unshared_parts()
        loaded = self._loaded(unshared)
        return sorted(name for name in unshared if name in loaded or self.parts[name].prepared is None)

    def libraries(self) -> list[str]:
        """Return those of `KEPT_LIBRARIES` that loading the module imports."""
        packages = {name.split(".")[0] for name in self._loaded(self._unshared_parts())}
        return [name for name in KEPT_LIBRARIES if name in packages]

    def _unshared_parts(self) -> set[str]:
        """Return the parts that each child must execute itself.

        Only pyplay's own parts and empty ones are known to read nothing at their top level. Even those are unshared
        if they try to import a library: the Runner has no site-packages, so they would remember it as missing.
        """
        shared = {name for name, part in self.parts.items() if part.prepared is not None or not part.source}
        while lost := {
            name
            for name in shared
            if not all(other in shared or _is_standard(other) for other in self._eager.get(name, ()))
        }:
            shared -= lost
        return self.parts.keys() - shared

    def _loaded(self, unshared: set[str]) -> list[str]:
        """Return the top-level imports of the main file, and of the `unshared` parts that those lead to."""
        names = list(dict.fromkeys(self._eager[""]))
        for name in names:  # it grows meanwhile
            if name in unshared:
                names.extend(other for other in dict.fromkeys(self._eager.get(name, ())) if other not in names)
        return names

    def _candidate_names(self, name: str, member: str) -> list[str]:
        """Return the module that `from name import member` loads: `name.member` if that is a part, otherwise `name`."""
        inner = f"{name}.{member}" if member and name else member or name
        if member and self._library.find(inner) is not None:
            return [inner]
        return [name] if name else []

    def add_part(self, name: str) -> bool:
        """Add the part `name`, its parent packages and everything it imports.

        Returns False if there is no such part.
        """
        part = self._library.find(name)
        if part is None:
            return False
        if name in self.parts:
            return True
        self.parts[name] = part
        parent = name.rpartition(".")[0]
        self._eager[name] = [parent] if parent else []
        if parent:
            self.add_part(parent)
        with suppress(SyntaxError, ValueError):  # it may target another Python version; let the host decide
            self.add(self._library.imports(part), name)
        return True


def _is_standard(name: str) -> bool:
    return name.partition(".")[0] in sys.stdlib_module_names


def _file_name(file: ModuleFile) -> str:
    return file.name.rpartition(".")[2] + ".py"


def _read_third_party(file: ModuleFile, source: bytes) -> tuple[Part, list[Import], dict[str, Any] | None]:
    """Return the main part, the imports and the OPTIONS of a third-party module. Raises SyntaxError, ValueError."""
    tree = ast.parse(source.decode(errors="replace"))  # the host's Python may accept a comment that is not UTF-8
    return Part.of("__main__", _file_name(file), source), find_imports(tree, file.package), find_options(tree)


def _read_builtin(file: ModuleFile) -> tuple[Part, list[Import], dict[str, Any] | None]:
    """Return the main part, the imports and the OPTIONS of a built-in module."""
    main = Part.of_builtin("__main__", _file_name(file), file.place)
    prepared = main.prepared
    assert prepared is not None  # noqa: S101  # built-in parts always have it
    more = [Import(PROCESS, "", eager=True)] if prepared.starts_programs else []
    return main, prepared.imports + more, prepared.options


def _with_digest(module: BuiltModule) -> BuiltModule:
    """Return the module with a digest of all its contents."""
    fields = [
        module.style,
        module.name,
        module.main.digest,
        str(module.needs_site),
        str(module.finish),
        str(module.builtin),
        module.package,
    ]
    fields += [f"{part.name}={part.digest}" for part in module.parts]
    fields += module.imports
    return replace(module, digest=sha256("\n".join(fields).encode()).hexdigest()[:32])

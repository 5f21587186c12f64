"""Build a module for shipping: its parts, how it runs, and which imports can be preloaded."""

from __future__ import annotations

import ast
import sys
from contextlib import suppress
from functools import cached_property
from hashlib import sha256
from pathlib import Path
from typing import TYPE_CHECKING, Any

from pyplay.diagnostics.errors import PlaybookError
from pyplay.shipping.archive import make_zip
from pyplay.shipping.imports import Import, find_imports
from pyplay.shipping.module_text import OURS, THEIRS, find_options, find_style, named_interpreter
from pyplay.shipping.parts import Part, PartLibrary
from pyplay.shipping.search import ModuleFile
from pyplay.source import outside
from pyplay.startup.dataclass import dataclass, replace

if TYPE_CHECKING:
    from collections.abc import Sequence

    from pyplay.resources.declarations import Declarations
    from pyplay.shipping.module_text import Style
    from pyplay.shipping.search import ModuleSearch

PROCESS = OURS + ".process"
"""The module that the Runner imports before forking a built-in module that starts programs."""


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
        builtin: Whether it is one of pyplay's own modules. Their top level contains only definitions, so the Runner
            may execute that before it forks, too.
        options: Its `OPTIONS` table, if it is written for pyplay and the table is a literal.
        package: The package against which relative imports in `main` are resolved, or "".
        action_plugin: The name of the action plugin that does part of the module's work, or "".
        shebang_program: For a script, the interpreter in its `#!` line, such as `ruby`; otherwise "".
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

    @cached_property
    def unshared_options(self) -> tuple[str, ...] | None:
        """The options that require a dedicated process, or None if the module never uses the shared child."""
        declared = (self.options or {}).get("shared") if self.builtin else None
        return None if declared is None else tuple(declared)

    @cached_property
    def may_respawn(self) -> bool:
        """Whether the module may start again under another Python, which needs its parts as source."""
        return any(part.name == THEIRS + ".common.respawn" for part in self.parts)

    @cached_property
    def secret_options(self) -> tuple[str, ...]:
        """The options that it declares as secrets, aliases included."""
        options: dict[str, Any] = (self.options or {}).get("options", {})
        secret = [(name, *option.get("aliases", ())) for name, option in options.items() if option.get("no_log")]
        return tuple(name for names in secret for name in names)

    @cached_property
    def zip_bytes(self) -> bytes:
        """The module as a zip that runs by hand (`python3 module.pyz < args.json`); the file itself for programs."""
        if self.style not in ("pyplay", "python"):
            return self.main.source
        entries = [(part.path, part.source) for part in self.parts]
        if self.package:  # relative imports work only from the module's own package
            name = f"{self.package}.{self.main.path.removesuffix('.py')}"
            entries.append((name.replace(".", "/") + ".py", self.main.source))
            start = f"import runpy\nrunpy.run_module('{name}', run_name='__main__', alter_sys=True)\n".encode()
            return make_zip([("__main__.py", start), *entries])
        return make_zip([("__main__.py", self.main.source), *entries])

    @cached_property
    def description(self) -> dict[str, Any]:
        """The module's description for a Runner, as JSON data."""
        table = {part.name: [part.digest, part.path, part.package] for part in self.parts}
        table["__main__"] = [self.main.digest, self.main.path, False]
        return {
            "style": self.style,
            "main": self.main.digest,
            "path": self.main.path,
            "parts": table,
            "imports": self.imports,
            "needs_site": self.needs_site,
            "finish": self.finish,
            "ours": self.builtin,
            "package": self.package,
        }


class ModuleBuilder:
    """Builds modules, each once per process. `packages` adds importable packages to the built-in ones."""

    def __init__(self, search: ModuleSearch, *, packages: dict[str, Sequence[Path]] | None = None) -> None:
        self.search = search
        remote = Path(__file__).resolve().parent.parent / "remote"
        places = {OURS: [remote / "module_utils"], THEIRS: [remote / "ansible" / "module_utils"]}
        self._library = PartLibrary({**places, **(packages or {})}, search.collections)
        self._libraries: dict[tuple[str, ...], PartLibrary] = {(): self._library}
        self._module_files: dict[tuple[str, tuple[str, ...], tuple[str, ...]], ModuleFile] = {}
        self._built: dict[ModuleFile, BuiltModule] = {}
        self._extended: dict[tuple[str, tuple[str, ...]], BuiltModule] = {}

    def build(self, name: str, *, roles: Sequence[str] = (), collections: Sequence[str] = ()) -> BuiltModule:
        """Return the module `name`. It is never treated as a path, because it may come from a host.

        `roles` are directories of roles, innermost first, whose `library` and `module_utils` come first; bare names
        are searched in `collections`. Raises PlaybookError if there is no such module, or only an action plugin.
        """
        key = (name, tuple(roles), tuple(collections))
        file = self._module_files.get(key)
        if file is None:
            file = self._module_files[key] = self.search.find(name, roles=roles, collections=collections)
        return self._build(file)

    def build_file(self, path: Path) -> BuiltModule:
        """Return the module in the file at `path`, a path typed by the user. Raises PlaybookError, as `build`."""
        if not path.is_file():
            raise PlaybookError.of("unknown-module", f"module file {path} not found")
        utils = path.resolve().parent.parent / "module_utils"
        return self._build(
            ModuleFile(path.stem, str(path), builtin=False, utils=(str(utils),) if utils.is_dir() else ())
        )

    @cached_property
    def declarations(self) -> Declarations:
        """The resource declarations of third-party modules. Raises PlaybookError."""
        from pyplay.resources.declarations import Declarations  # noqa: PLC0415  # only examined calls ask

        return Declarations.load(self.search.playbook_directories)

    def with_parts(self, module: BuiltModule, *names: str, late: tuple[str, ...] = ()) -> BuiltModule:
        """Return `module` with additional built-in parts and their imports. `late` ones load on first use."""
        key = module.digest, (*names, "", *late)
        if key not in self._extended:
            closure = _Closure(self._library)
            closure.parts.update((part.name, part) for part in module.parts)  # with all that they import
            closure.add([Import(name, "", eager=name in names) for name in (*names, *late)])
            self._extended[key] = _finished(
                replace(module, parts=tuple(closure.parts.values()), imports=(*module.imports, *closure.early()))
            )
        return self._extended[key]

    def _build(self, file: ModuleFile) -> BuiltModule:
        built = self._built.get(file)
        if built is None:
            built = self._built[file] = self._make(file)
        return built

    def _make(self, file: ModuleFile) -> BuiltModule:
        if file.action is not None and file.action.path == file.place:
            raise PlaybookError.of("only-action", f"'{file.name}' is an action plugin, not a module")
        if file.path.suffix == ".ps1" or outside.is_file(file.path.with_suffix(".ps1")):
            raise PlaybookError.of(
                "windows-module", f"'{file.name}' is a Windows module, and pyplay does not support Windows"
            )
        return replace(self._make_any(file), action_plugin=file.action.name if file.action else "")

    def _make_any(self, file: ModuleFile) -> BuiltModule:
        source = outside.read_bytes(file.place)
        style = find_style(file.path, source)
        if style not in ("pyplay", "python"):
            main = Part.of("__main__", file.path.name, source)
            word = named_interpreter(source)
            return _finished(
                BuiltModule(
                    file.name, style, main, (), (), needs_site=False, finish=False, digest="", shebang_program=word
                )
            )
        return _finished(self._make_python(file, source, style))

    def _make_python(self, file: ModuleFile, source: bytes, style: Style) -> BuiltModule:
        try:
            main, imports, options = _read_builtin(file) if file.builtin else _read_foreign(file, source)
        except (SyntaxError, ValueError):
            if file.builtin:
                raise
            # It may target another Python version, so ship it without an import table and let the host decide.
            main = Part.of("__main__", _file_name(file), source)
            return BuiltModule(file.name, "python", main, (), (), needs_site=True, finish=False, digest="")
        library = self._library_for(file.utils)
        closure = _Closure(library)
        closure.add(imports)
        package = file.package if b"from ." in source else ""
        if package:
            closure.take(package)
        options = options if style == "pyplay" else None
        declared = (options or {}).get("needs_site")
        needs_site = style == "python" or (bool(declared) if declared is not None else closure.foreign)
        return BuiltModule(
            file.name,
            style,
            main,
            tuple(sorted(closure.parts.values(), key=lambda part: part.path)),
            tuple(closure.early()),
            needs_site=needs_site,
            finish=bool((options or {}).get("finish")),
            digest="",
            builtin=file.builtin and style == "pyplay",
            options=options,
            package=package,
        )

    def _library_for(self, utils: tuple[str, ...]) -> PartLibrary:
        library = self._libraries.get(utils)
        if library is None:
            library = self._libraries[utils] = self._library.extended({THEIRS: [Path(folder) for folder in utils]})
        return library


class _Closure:
    """The transitive parts that a source needs, and its top-level imports."""

    def __init__(self, library: PartLibrary) -> None:
        self._library = library
        self.parts: dict[str, Part] = {}
        self.foreign = False
        self._eager: list[str] = []
        self._needs: dict[str, set[str]] = {}  # part → the parts that it imports when it is run
        self._outside: set[str] = set()  # parts whose top-level imports are neither parts nor standard library

    def add(self, imports: Sequence[Import], owner: str = "") -> None:
        """Add the imports of one source: of the part `owner`, or of the main source."""
        for entry in imports:
            names = [name for name in self._names(entry.name, entry.member) if self.take(name)]
            standard = entry.name.split(".")[0] in sys.stdlib_module_names
            if not names and not standard:
                self.foreign = True
            if not entry.eager:
                continue
            if not owner:
                wanted = names or ([entry.name] if standard else [])
                self._eager += [name for name in wanted if name not in self._eager and name != "__future__"]
            elif names:
                self._needs[owner].update(names)
            elif not standard:
                self._outside.add(owner)

    def early(self) -> list[str]:
        """Return the modules that the Runner may import before forking: the main source's top-level imports.

        Parts that probe for other libraries are left to the child, because only it has site-packages on its path. In
        the Runner they would permanently record the library as missing.
        """
        outside, ahead = self._outside, True
        while outside and ahead:
            more = {name for name, needs in self._needs.items() if name not in outside and needs & outside}
            outside, ahead = outside | more, bool(more)
        return [name for name in self._eager if name not in outside]

    def _names(self, name: str, member: str) -> list[str]:
        """Return the modules that `from name import member` may mean: the member if it is one, and its package."""
        inner = f"{name}.{member}" if member and name else member or name
        if member and self._library.find(inner) is not None:
            return [inner]
        return [name] if name else []

    def take(self, name: str) -> bool:
        """Add the part of this name, the packages above it and all that it imports; False if it is not a part."""
        part = self._library.find(name)
        if part is None:
            return False
        if name in self.parts:
            return True
        self.parts[name] = part
        above = name.rpartition(".")[0]
        self._needs[name] = {above} if above else set()
        if above:
            self.take(above)
        with suppress(SyntaxError, ValueError):  # it may target another Python version; let the host decide
            self.add(self._library.imports(part), name)
        return True


def _file_name(file: ModuleFile) -> str:
    return file.name.rpartition(".")[2] + ".py"


def _read_foreign(file: ModuleFile, source: bytes) -> tuple[Part, list[Import], dict[str, Any] | None]:
    """Return the main part, the imports and the OPTIONS of a third-party module. Raises SyntaxError, ValueError."""
    tree = ast.parse(source)
    return Part.of("__main__", _file_name(file), source), find_imports(tree, file.package), find_options(tree)


def _read_builtin(file: ModuleFile) -> tuple[Part, list[Import], dict[str, Any] | None]:
    """Return the main part, the imports and the OPTIONS of a built-in module."""
    main = Part.of_builtin("__main__", _file_name(file), file.place)
    ready = main.ready
    assert ready is not None  # noqa: S101  # of ours
    more = [Import(PROCESS, "", eager=True)] if ready.starts_programs else []
    return main, ready.imports + more, ready.options


def _finished(module: BuiltModule) -> BuiltModule:
    """Return the module with a digest of all its contents."""
    words = [
        module.style,
        module.name,
        module.main.digest,
        str(module.needs_site),
        str(module.finish),
        str(module.builtin),
        module.package,
    ]
    words += [f"{part.name}={part.digest}" for part in module.parts]
    words += module.imports
    return replace(module, digest=sha256("\n".join(words).encode()).hexdigest()[:32])

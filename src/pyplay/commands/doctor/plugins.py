"""Check that the plugins a project uses are installed, supported, and have their libraries."""

from __future__ import annotations

import re
import sys
from collections.abc import Iterator, Sequence
from contextlib import suppress
from importlib.util import find_spec
from pathlib import Path
from typing import Any, NamedTuple

import jinja2
from jinja2 import nodes

from pyplay.base.diagnostics.errors import AuthorError, PyplayError
from pyplay.base.diagnostics.libraries import PACKAGES
from pyplay.base.diagnostics.model import Origin
from pyplay.base.source.prefixes import short_name
from pyplay.base.source.syntax_trees import parse_expression
from pyplay.commands.doctor.differences import DIFFERENCES, plugin_changes_module
from pyplay.commands.doctor.findings import Finding, Findings
from pyplay.commands.doctor.plugin_imports import Need, outside_imports, source_of, syntax_error
from pyplay.language.collections.finder import Collections, split_name
from pyplay.language.collections.homes import full_name, home_hint
from pyplay.language.templating.compiler.named_calls import named_calls
from pyplay.language.templating.syntax import has_template
from pyplay.plugins.isolation.containment import contain_errors
from pyplay.plugins.loading.class_plugins import PluginFile
from pyplay.report.names import has_builtin_reporter
from pyplay.transport.connection.containers.registry import ENGINES
from pyplay.transport.connection.kinds import BECOME_METHODS, CORE_KINDS, CORE_METHODS, KINDS
lazy from pyplay.plugins.callbacks.modules import added_names
lazy from pyplay.run.project import Project

_LOOKUP_CALLS = ("lookup", "query", "q")
_REQUIREMENTS = re.compile(r"(?m)^ *requirements:(.*(?:\n( *)-.*(?:\n\2 +[^-\s].*)*)*)")  # an entry may be wrapped
_FRAGMENTS = re.compile(r"(?m)^ *extends_documentation_fragment:(.*(?:\n *-.*)*)")
_ENTRY_START = re.compile(r"(?m)^ *-|[\[\]]")
_CONDITION = re.compile(
    r"\b(when|if|only|optional\w*|unless|either|for (?!python:)|with|on|python_version|python ?2)\b"
)
_OPTIONAL_KINDS = ("callback", "cache")  # both programs go on without one of these
_INTERFACE_ERROR = re.compile(r"\b(Attribute|Import|ModuleNotFound|NotImplemented|Type)Error\b")
_SUPPLIED = ("ansible", "ansible_collections", "__main__")


class _Uses(NamedTuple):
    """What a template uses. Each of the `calls` is a kind, a name, and whether every rendering makes that call."""

    calls: Sequence[tuple[str, str, bool]]
    has_salt: bool
    reads_version: bool
    tree: nodes.Node


class PluginCheck:
    """Adds what it finds to `findings`. In each method, `certain` is whether every run uses the plugin."""

    def __init__(self, project: Project, findings: Findings) -> None:
        self._project, self._findings = project, findings
        self._missing: dict[str, dict[str, bool]] = {}  # libraries, by the file that needs them
        self._unavailable: dict[str, dict[str, Need]] = {}  # names in `ansible.*`, likewise
        self._load_errors: dict[str, AuthorError | None] = {}  # likewise
        self._files: dict[tuple[str, str], str | None] = {}  # of filters, tests and lookups
        self.reported: set[str] = set()  # the files that are known to fail
        self._templates: dict[tuple[str, bool], _Uses] = {}

    def named(self, kind: str, name: object, place: Origin | str | None, *, certain: bool = True) -> bool:
        """Check a connection, become, callback, cache or inventory plugin. Return whether it can be loaded."""
        if not isinstance(name, str) or not name or has_template(name) or _is_built_in(kind, name):
            return True
        try:
            file = self._project.plugins.classes.find(kind, name)
        except AuthorError as error:
            self._add_error(kind, error.diagnostics[0].message, place, certain=certain)
            return False
        if file is None:
            self._not_found(kind, name, place, certain=certain and kind not in _OPTIONAL_KINDS)
            return False
        return self.imports(kind, f"the {kind} plugin {name}", file.path, place, certain=certain)

    def _add_error(self, kind: str, message: str, place: Origin | str | None, *, certain: bool) -> None:
        is_ours = may_be_ours(message)
        certain = certain and (is_ours or kind not in _OPTIONAL_KINDS)
        self._findings.add_fault(message, place, certain=certain, is_ours=is_ours)

    def platform(self, kind: str, name: object, place: str) -> None:
        """Check `name`, the value of `ansible_network_os`, for a device with the connection `kind`."""
        if kind == "network_cli" and not isinstance(name, str):
            hint = "set it to a name such as cisco.ios.ios"
            self._findings.add("error", "the connection network_cli needs ansible_network_os", place, hint)
        elif kind == "netconf":
            # A platform without a netconf plugin gets the default one, so only a missing collection is a fault.
            collection = name.rpartition(".")[0] if isinstance(name, str) else ""
            if "." in collection and not self._project.collections.find(collection):
                self.named(kind, name, place)
        else:
            self.named("terminal" if kind == "network_cli" else kind, name, place)

    def imports(self, kind: str, subject: str, path: str, place: Origin | str | None, *, certain: bool) -> bool:
        """Check the plugin in the file `path`, and all that it imports. Return whether it can be loaded."""
        if reason := syntax_error(Path(path)):
            self.reported.add(path)
            self._add_error(kind, f"{subject} is not valid Python: {reason}", place, certain=certain)
            return False
        if path not in self._unavailable:
            self._load_errors[path] = self._load_error(kind, path)  # first, because it may extend `sys.path`
            self._unavailable[path] = self._unavailable_names(kind, path)
            self._missing[path] = missing_libraries(
                path, self._project.collections, _failed_import(self._load_errors[path])
            )
        self.libraries(subject, path, certain=certain)
        for name, need in self._unavailable[path].items():
            message = f"{subject} uses {name}, a part of ansible-core that pyplay does not provide"
            self._findings.add_fault(message, place, certain=certain and need is Need.ALWAYS, is_ours=True)
        if self._missing[path] or Need.ALWAYS in self._unavailable[path].values():
            self.reported.add(path)
        elif error := self._load_errors[path]:
            self._add_error(kind, error.diagnostics[0].message, place, certain=certain)
        return path not in self.reported

    def _load_error(self, kind: str, path: str) -> AuthorError | None:
        """Load a plugin of the project's own, and return why that fails. Other kinds are loaded as in a run."""
        if kind in ("action", "become", "cache", "connection", "lookup") and "/ansible_collections/" not in path:
            file = PluginFile(kind, Path(path).stem, path)
            try:
                with contain_errors(file, "its import", self._project.settings.plugin_timeout):
                    self._project.plugins.classes.load(file)
            except AuthorError as error:
                return error
        return None

    def _unavailable_names(self, kind: str, path: str) -> dict[str, Need]:
        importer = self._project.plugins.plugin_env().importer
        added = added_names() if kind == "callback" else set[str]()
        names: dict[str, Need] = {}
        for module, member, need, _ in outside_imports(Path(path), self._project.collections):
            name = f"{module}.{member}".rstrip(".")
            if need is not Need.OPTIONAL and module.partition(".")[0] == "ansible" and name not in added:
                with suppress(Exception):  # from the project's own `module_utils`; a run would show it
                    if lacking := importer.lacking(module, member):
                        names[lacking] = max(need, names.get(lacking, need))
        return names

    def libraries(self, subject: str, path: str, *, certain: bool) -> None:
        """Check the libraries of the file `path`, which runs with pyplay's own Python."""
        if path not in self._missing:
            self._missing[path] = missing_libraries(path, self._project.collections)
        for name, is_package in self._missing[path].items():
            if is_package:
                self._findings.add_missing("library", name, certain=certain)
                self._findings.library_users[subject] = None
            else:
                step = Finding(f"add the package that provides {name} to {sys.executable}", "needed by")
                self._findings.add_step(step, subject, certain=certain)

    def template(self, text: str, place: Origin | None, *, certain: bool, bare: bool = False) -> nodes.Node | None:
        """Check the filters, tests and lookups of a template, or of an expression if `bare`. Return its syntax tree."""
        uses = self._templates.get((text, bare))
        if uses is None:
            jinja: Any = self._project.environment.jinja
            try:
                tree = parse_expression(jinja, text) if bare else jinja.parse(text)
            except jinja2.TemplateSyntaxError as error:
                self._findings.add_fault(f"a template cannot be parsed: {error.message}", place, certain=certain)
                return None
            uses = self._templates[text, bare] = _uses_of(tree)
        if uses.has_salt:
            self._findings.add("difference", DIFFERENCES["salt"], place)
        settings = self._project.settings
        pin = self._findings.pin
        is_reported = pin is not None and settings.compatible_version.startswith(f"2.{pin.minor}.")
        if uses.reads_version and "compatible_version" not in settings.origins and not is_reported:
            message = f"the project reads ansible_version, which is {settings.compatible_version} under pyplay"
            hint = f"if it refuses that version, {self._findings.version_advice}"
            self._findings.add("warning", message, place, hint)
        for kind, name, is_certain in uses.calls:
            self.function(kind, name, place, certain=certain and is_certain)
        return uses.tree

    def function(self, kind: str, name: str, place: Origin | None, *, certain: bool) -> None:
        """Check a filter, test or lookup."""
        environment: Any = self._project.environment
        if (kind, name) not in self._files:
            self._files[kind, name] = self._file_of(kind, name)
        path = self._files[kind, name]
        if path is not None and not self.imports(kind, f"the {kind} {name}", path, place, certain=certain):
            return
        if path is not None and "/ansible_collections/" not in path and plugin_changes_module(path):
            self._findings.add("difference", DIFFERENCES["shared_module"], place)
        table = environment.lookups if kind == "lookup" else getattr(environment.jinja, f"{kind}s")
        try:
            if name not in table and short_name(name) not in table:
                self._not_found(kind, name, place, certain=certain)
        except PyplayError as error:
            is_ours = isinstance(error, AuthorError) and error.diagnostics[0].code.startswith("ambiguous")
            self._findings.add_fault(str(error), place, certain=certain, is_ours=is_ours or may_be_ours(str(error)))

    def _not_found(self, kind: str, name: str, place: Origin | str | None, *, certain: bool) -> None:
        parts = split_name(full_name(kind, name) or name)
        hint = "" if parts and self._project.collections.find(parts[0]) else home_hint(kind, name)
        message = f"the {kind} plugin '{name}' was not found"
        self._findings.add_fault(message, place, hint, certain=certain)
        if not parts:
            self._findings.may_be_installed(message, hint)

    def _file_of(self, kind: str, name: str) -> str | None:
        """Return the file of a third-party filter, test or lookup. A file may hold several filters or tests."""
        with suppress(AuthorError):
            if (file := self._project.plugins.classes.find(kind, name)) and file.path:
                return file.path
        parts = split_name(full_name(kind, name) or name)
        collection = self._project.collections.find(parts[0]) if parts else None
        folders = [collection.directory(kind)] if collection else self._project.plugins.folders(kind)
        key = re.compile(rf"""["']{re.escape(name.rpartition(".")[2])}["']\s*:""")
        files = (file for folder in folders for file in sorted(Path(folder).glob("*.py")) if kind != "lookup")
        return next((str(file) for file in files if key.search(file.read_text(errors="replace"))), None)


def may_be_ours(message: str) -> bool:
    """Whether the error of a plugin may come from pyplay's version of Ansible's interfaces, and not from the plugin."""
    return bool(_INTERFACE_ERROR.search(message))


def _failed_import(error: BaseException | None) -> str:
    """Return the name of the module whose absence has led to `error`, or ""."""
    while error is not None and not isinstance(error, ModuleNotFoundError):
        error = error.__context__
    return (error and error.name) or ""


def _is_built_in(kind: str, name: str) -> bool:
    """Whether the name needs no plugin file, since it is pyplay's own or is handed over to ansible-core."""
    if kind == "connection":
        return name in KINDS or name in ENGINES or name.rpartition(".")[2] in CORE_KINDS
    if kind == "callback":
        return has_builtin_reporter(name)
    return short_name(name) in (
        (*BECOME_METHODS, *CORE_METHODS) if kind == "become" else ("memory", "jsonfile", "constructed", "generator")
    )


def _uses_of(tree: nodes.Node) -> _Uses:
    found = list(tree.find_all((nodes.Filter, nodes.Test, nodes.Call, nodes.If, nodes.CondExpr)))
    calls = list(named_calls(tree)) if found else []
    is_certain = not any(isinstance(node, (nodes.If, nodes.CondExpr)) for node in found)
    for node in found:
        match node:
            case nodes.Call(node=nodes.Name(name=function), args=[nodes.Const(value=name), *_]) if (
                function in _LOOKUP_CALLS
            ):
                calls.append(("lookup", str(name), is_certain))
            case _:
                pass
    filters = [node for node in found if isinstance(node, nodes.Filter)]
    reads_version = any(node.name == "ansible_version" for node in tree.find_all(nodes.Name))
    hashes = (node for node in filters if short_name(node.name) == "password_hash")
    salted = (node for node in hashes if node.args[1:] or any(each.key == "salt" for each in node.kwargs))
    return _Uses(list(dict.fromkeys(calls)), any(salted), reads_version, tree)


def missing_libraries(path: str, collections: Collections, failed: str = "") -> dict[str, bool]:
    """Return what the plugin or module at `path` needs and cannot import, each with whether it is a package's name.

    Plugins catch the failure of both optional and required imports. So a caught import counts only if the plugin's
    documentation lists it as a requirement, without a condition, or if it is the module `failed`, for lack of which
    the plugin did not load. The first part of a dotted name may be a namespace,
    whose name belongs to another package.
    """
    entries = _ENTRY_START.split("\n".join(_requirements(Path(path), collections)).lower())
    required = {word for entry in entries if not _CONDITION.search(entry) for word in re.findall(r"[\w.-]*\w", entry)}
    missing: dict[str, tuple[str, bool]] = {}  # by the first part of the name
    for module, member, written, _ in outside_imports(Path(path), collections):
        name = module.partition(".")[0]
        if name in _SUPPLIED or name in sys.stdlib_module_names or find_spec(name) is not None:
            continue
        package, need = PACKAGES.get(name, name), Need.ALWAYS if name == failed else written
        dotted = ".".join(f"{module}.{member}".split(".")[:2])
        if dotted.lower() in required:
            missing[dotted] = dotted, True
        elif {name.lower(), package.lower()} & required or (
            need is Need.ALWAYS and (module == name or name in PACKAGES)
        ):
            missing[name] = package, True
        elif need is Need.ALWAYS:
            missing.setdefault(name, (module, False))
    return dict(missing.values())


def _requirements(path: Path, collections: Collections) -> Iterator[str]:
    """Return the `requirements` of the documentation in `path`, beside it, and in its fragments."""
    text = source_of(path) + "".join(source_of(path.with_suffix(suffix)) for suffix in (".yml", ".yaml"))
    texts = [text]
    for name, fragment in re.findall(r"(\w+\.\w+)\.(\w+)", " ".join(_FRAGMENTS.findall(text))):
        if collection := collections.find(name):
            texts.append(source_of(Path(collection.directory("doc_fragments"), f"{fragment}.py")))
    return (match[1] for each in texts for match in _REQUIREMENTS.finditer(each))

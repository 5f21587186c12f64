"""Check that the plugins a project uses are installed, supported, and have their libraries."""

from __future__ import annotations

import re
from contextlib import suppress
from pathlib import Path
from typing import TYPE_CHECKING, Any, NamedTuple

import jinja2
from jinja2 import nodes

from pyplay.base.diagnostics.errors import AuthorError, PyplayError
from pyplay.base.source.prefixes import short_name
from pyplay.commands.doctor.differences import DIFFERENCES, SET_FILTERS
from pyplay.commands.doctor.libraries import missing_libraries
from pyplay.commands.doctor.plugin_imports import Need, outside_imports, syntax_error
from pyplay.language.collections.finder import split_name
from pyplay.language.collections.homes import full_name, home_hint
from pyplay.language.templating.compiler.codegen import parse_expression
from pyplay.language.templating.compiler.named_calls import named_calls
from pyplay.language.templating.syntax import has_template
from pyplay.report.names import has_builtin_reporter
from pyplay.transport.connection.containers.registry import ENGINES
from pyplay.transport.connection.kinds import BECOME_METHODS, KINDS

if TYPE_CHECKING:
    from collections.abc import Sequence

    from pyplay.base.diagnostics.model import Origin
    from pyplay.commands.doctor.findings import Findings, Section
    from pyplay.run.project import Project

_LOOKUP_CALLS = ("lookup", "query", "q")


class _Uses(NamedTuple):
    """What a template uses. Each of the `calls` is a kind, a name, and whether every rendering makes that call."""

    calls: Sequence[tuple[str, str, bool]]
    depends_on_set_order: bool
    reads_version: bool


class PluginCheck:
    """Adds what it finds to `findings`. In each method, `certain` is whether every run uses the plugin."""

    def __init__(self, project: Project, findings: Findings) -> None:
        self._project, self._findings = project, findings
        self._missing: dict[str, list[str]] = {}  # libraries, by the file that needs them
        self._unavailable: dict[str, dict[str, Need]] = {}  # names in `ansible.*`, likewise
        self._files: dict[tuple[str, str], str | None] = {}  # of filters, tests and lookups
        self._templates: dict[tuple[str, bool], _Uses] = {}

    def named(self, kind: str, name: object, place: Origin | str | None, *, certain: bool = True) -> None:
        """Check a connection, become, callback, cache or inventory plugin."""
        if not isinstance(name, str) or not name or has_template(name) or _is_built_in(kind, name):
            return
        try:
            file = self._project.plugins.classes.find(kind, name)
        except AuthorError as error:
            self._findings.add(_section(certain=certain), error.diagnostics[0].message, place)
            return
        if file is None:
            self._not_found(kind, name, place, certain=certain)
        else:
            self.imports(kind, f"the {kind} plugin {name}", file.path, place, certain=certain)

    def platform(self, kind: str, name: object, place: str) -> None:
        """Check `name`, the value of `ansible_network_os`, for a device with the connection `kind`."""
        if kind == "network_cli" and not isinstance(name, str):
            hint = "set it to a name such as cisco.ios.ios"
            self._findings.add("blocker", "the connection network_cli needs ansible_network_os", place, hint)
        elif kind == "netconf":
            # A platform without a netconf plugin gets the default one, so only a missing collection is a fault.
            collection = name.rpartition(".")[0] if isinstance(name, str) else ""
            if "." in collection and not self._project.collections.find(collection):
                self.named(kind, name, place)
        else:
            self.named("terminal" if kind == "network_cli" else kind, name, place)

    def imports(self, kind: str, subject: str, path: str, place: Origin | str | None, *, certain: bool) -> bool:
        """Check all that the plugin in the file `path` imports. Return whether it can be loaded."""
        if error := syntax_error(Path(path)):
            self._findings.add(_section(certain=certain), f"{subject} is not valid Python: {error}", place)
            return False
        self.libraries(subject, path, place, certain=certain)
        if path not in self._unavailable:
            self._unavailable[path] = self._unavailable_names(kind, path)
        for name, need in self._unavailable[path].items():
            message = f"{subject} uses {name}, a part of ansible-core that pyplay does not provide"
            self._findings.add(_section(certain=certain and need is Need.ALWAYS), message, place)
        return not self._missing[path] and Need.ALWAYS not in self._unavailable[path].values()

    def _unavailable_names(self, kind: str, path: str) -> dict[str, Need]:
        from pyplay.plugins.callbacks.modules import added_names  # noqa: PLC0415  # only if there are plugins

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

    def libraries(self, subject: str, path: str, place: Origin | str | None, *, certain: bool) -> None:
        """Check the libraries of the file `path`, which runs with pyplay's own Python."""
        if path not in self._missing:
            self._missing[path] = missing_libraries(path, self._project.collections)
        if missing := self._missing[path]:
            self._findings.libraries |= dict.fromkeys(missing)
            message = f"{subject} needs {' and '.join(missing)}, which pyplay's Python lacks"
            self._findings.add(_section(certain=certain), message, place)

    def template(self, text: str, place: Origin | None, *, certain: bool, bare: bool = False) -> None:
        """Check the filters, tests and lookups of a template, or of an expression if `bare` is true."""
        uses = self._templates.get((text, bare))
        if uses is None:
            jinja: Any = self._project.environment.jinja
            try:
                tree = parse_expression(jinja, text) if bare else jinja.parse(text)
            except jinja2.TemplateSyntaxError as error:
                self._findings.add(_section(certain=certain), f"a template cannot be parsed: {error.message}", place)
                return
            uses = self._templates[text, bare] = _uses_of(tree)
        if uses.depends_on_set_order:
            self._findings.add("difference", DIFFERENCES["set_order"], place)
        settings = self._project.settings
        if uses.reads_version and "compatible_version" not in settings.origins:
            message = f"the project reads ansible_version, which is {settings.compatible_version} under pyplay"
            hint = "if it refuses that version, set compatible_version (PYPLAY_COMPATIBLE_VERSION) to one it accepts"
            self._findings.add("warning", message, place, hint)
        for kind, name, is_certain in uses.calls:
            self.function(kind, name, place, certain=certain and is_certain)

    def function(self, kind: str, name: str, place: Origin | None, *, certain: bool) -> None:
        """Check a filter, test or lookup."""
        environment: Any = self._project.environment
        if (kind, name) not in self._files:
            self._files[kind, name] = self._file_of(kind, name)
        path = self._files[kind, name]
        if path is not None and not self.imports(kind, f"the {kind} {name}", path, place, certain=certain):
            return
        table = environment.lookups if kind == "lookup" else getattr(environment.jinja, f"{kind}s")
        try:
            if name not in table and short_name(name) not in table:
                self._not_found(kind, name, place, certain=certain)
        except PyplayError as error:
            self._findings.add(_section(certain=certain), str(error), place)

    def _not_found(self, kind: str, name: str, place: Origin | str | None, *, certain: bool) -> None:
        parts = split_name(full_name(kind, name) or name)
        hint = "" if parts and self._project.collections.find(parts[0]) else home_hint(kind, name)
        self._findings.add(_section(certain=certain), f"the {kind} plugin '{name}' was not found", place, hint)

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


def _section(*, certain: bool) -> Section:
    return "blocker" if certain else "if_reached"


def _is_built_in(kind: str, name: str) -> bool:
    if kind == "connection":
        return name in KINDS or name in ENGINES
    if kind == "callback":
        return has_builtin_reporter(name)
    return short_name(name) in (
        BECOME_METHODS if kind == "become" else ("memory", "jsonfile", "constructed", "generator")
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
    sorted_inputs = [node.node for node in filters if node.name in ("sort", "length", "count")]
    unsorted_sets = (node for node in filters if short_name(node.name) in SET_FILTERS and node not in sorted_inputs)
    reads_version = any(node.name == "ansible_version" for node in tree.find_all(nodes.Name))
    return _Uses(list(dict.fromkeys(calls)), any(unsorted_sets), reads_version)

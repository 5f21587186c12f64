"""Check that the plugins a project uses are installed, supported, and have their libraries."""

from __future__ import annotations

import re
from contextlib import suppress
from pathlib import Path
from typing import TYPE_CHECKING, Any

import jinja2
from jinja2 import nodes

from pyplay.connection.containers.registry import ENGINES, unsupported_kind_hint
from pyplay.connection.kinds import BECOME_METHODS, KINDS
from pyplay.content.collection_finder import split_name
from pyplay.content.collection_homes import full_name, home_hint
from pyplay.content.plugin_refusals import diagnose_unsupported
from pyplay.diagnostics.errors import AuthorError, PyplayError
from pyplay.doctor.differences import DIFFERENCES, SET_FILTERS
from pyplay.doctor.libraries import missing_libraries
from pyplay.report.names import has_builtin_reporter
from pyplay.source.prefixes import short_name
from pyplay.templating.compiler.codegen import parse_expression
from pyplay.templating.compiler.named_calls import named_calls
from pyplay.templating.syntax import has_template

if TYPE_CHECKING:
    from collections.abc import Iterator

    from pyplay.diagnostics.model import Origin
    from pyplay.doctor.findings import Findings, Section
    from pyplay.run.project import Project

_LOOKUP_CALLS = ("lookup", "query", "q")


class PluginCheck:
    """Adds what it finds to `findings`. In each method, `certain` is whether every run uses the plugin."""

    def __init__(self, project: Project, findings: Findings) -> None:
        self._project, self._findings = project, findings
        self._missing: dict[str, list[str]] = {}  # libraries, by the file that needs them

    def named(self, kind: str, name: object, place: Origin | str | None, *, certain: bool = True) -> None:
        """Check a connection, become, callback, cache or inventory plugin."""
        if not isinstance(name, str) or not name or has_template(name) or _is_built_in(kind, name):
            return
        try:
            file = self._project.plugins.classes.find(kind, name)
        except AuthorError as error:
            self._findings.add(_section(certain=certain), error.diagnostics[0].message, place)
            return
        refusal = diagnose_unsupported(kind, file.name if file else name, installed=file is not None)
        if refusal is not None:
            hint = (kind == "connection" and unsupported_kind_hint(name)) or refusal.help
            self._findings.add(_section(certain=certain), refusal.message, place, hint)
        elif file is None:
            self._not_found(kind, name, place, certain=certain)
        else:
            self.libraries(f"the {kind} plugin {name}", file.path, place, certain=certain)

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
        jinja: Any = self._project.environment.jinja
        try:
            tree = parse_expression(jinja, text) if bare else jinja.parse(text)
        except jinja2.TemplateSyntaxError as error:
            self._findings.add(_section(certain=certain), f"a template cannot be parsed: {error.message}", place)
            return
        sorted_inputs = [node.node for node in tree.find_all(nodes.Filter) if node.name in ("sort", "length", "count")]
        for node in tree.find_all(nodes.Filter):
            if short_name(node.name) in SET_FILTERS and node not in sorted_inputs:
                self._findings.add("difference", DIFFERENCES["set_order"], place)
        for kind, name, is_certain in (*named_calls(tree), *_lookups(tree)):
            self.function(kind, name, place, certain=certain and is_certain)

    def function(self, kind: str, name: str, place: Origin | None, *, certain: bool) -> None:
        """Check a filter, test or lookup."""
        environment: Any = self._project.environment
        path = self._file_of(kind, name)
        if path is not None:
            self.libraries(f"the {kind} {name}", path, place, certain=certain)
            if self._missing[path]:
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


def _lookups(tree: nodes.Node) -> Iterator[tuple[str, str, bool]]:
    is_certain = not any(tree.find_all((nodes.If, nodes.CondExpr)))
    for call in tree.find_all(nodes.Call):
        name = call.args[0] if call.args else None
        if isinstance(call.node, nodes.Name) and call.node.name in _LOOKUP_CALLS and isinstance(name, nodes.Const):
            yield "lookup", str(name.value), is_certain

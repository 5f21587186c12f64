"""Render the document from `document.py` as Graphviz DOT or SVG, as Mermaid, or as the text of an audit.

Arrows point to the task that runs later.
"""

import json
import re
import shutil
import subprocess
import textwrap
from collections.abc import Iterator

from pyplay.base.diagnostics.errors import OptionsError
from pyplay.scheduler.graph.model import NodeKind, Reason
lazy from pyplay.base.source.shapes import JsonObject

_MAX_TITLE_HOSTS = 4
_LABEL_WIDTH = 34
_FILLS = {"create": "#d5f0d5", "update": "#fdf0c4", "remove": "#f8d3d0", "failure": "#f8d3d0", "action": "#e6dcf5"}
_SHAPES = {
    NodeKind.TASK: "box", NodeKind.ITEM: "box", NodeKind.DESTROY: "box", NodeKind.EXPANDING: "box3d",
    NodeKind.HANDLER: "note",
}  # fmt: skip
_COLOURS = {
    Reason.DEPENDS_ON: "#8250df",
    Reason.REFERENCE: "#0969da",
    Reason.RESOURCE: "#1a7f37",
    Reason.NOTIFY: "#bc4c00",
}


def dot_lines(document: JsonObject) -> Iterator[str]:
    """Yield the lines of one Graphviz graph, with a cluster for each graph of `document`."""
    yield "digraph pyplay {"
    yield '  graph [fontname=Helvetica, fontsize=12, ranksep=0.25, color="#d0d7de", style=rounded];'
    yield '  node [fontname=Helvetica, fontsize=11, style=filled, color="#57606a", height=0.35];'
    yield "  edge [fontname=Helvetica, fontsize=9, arrowsize=0.7];"
    for number, graph in enumerate(document["graphs"]):
        yield f"  subgraph cluster_{number} {{"
        yield f"    label={_dot_string(_title(graph))};"
        for node in graph["nodes"]:
            shape, fill = _SHAPES.get(node["kind"], "ellipse"), _FILLS.get(node["change"], "#f6f8fa")
            attributes = _attributes(label=_node_label(node), tooltip=node["place"], shape=shape, fillcolor=fill)
            yield f"    g{number}n{node['id']} [{attributes}];"
        for edge in graph["edges"]:
            colour = _COLOURS.get(edge["reason"], "#6e7781")
            attributes = _attributes(
                label=textwrap.indent(_edge_label(edge), "  "),
                labeltooltip=f"{edge['place']} {edge['detail']}".strip(),
                color=colour, fontcolor=colour, style="" if edge["reason"] in _COLOURS else "dashed",
            )  # fmt: skip
            yield f"    g{number}n{edge['from']} -> g{number}n{edge['to']} [{attributes}];"
        yield "  }"
    yield "}"


def mermaid_lines(document: JsonObject) -> Iterator[str]:
    """Yield the lines of one Mermaid flowchart."""
    yield "flowchart TD"
    for number, graph in enumerate(document["graphs"]):
        yield f"  subgraph g{number} [{_mermaid_text(_title(graph))}]"
        yield "    direction TB"
        for node in graph["nodes"]:
            box = f"[{_mermaid_text(_node_label(node))}]"
            yield f"    g{number}n{node['id']}" + (box if node["kind"] in _SHAPES else f"({box})")
        for edge in graph["edges"]:
            arrow, label = "-->" if edge["reason"] in _COLOURS else "-.->", _edge_label(edge)
            yield f"    g{number}n{edge['from']} {arrow}{label and f'|{_mermaid_text(label)}|'} g{number}n{edge['to']}"
        yield "  end"


def audit_lines(document: JsonObject) -> Iterator[str]:
    """Yield the findings of an audit."""
    graphs = [graph for graph in document["graphs"] if graph["findings"]]
    for graph in graphs:
        yield _title(graph)
        for finding in graph["findings"]:
            yield f"  These tasks share {finding['shared']}, and no edge orders them:"
            yield from (f"    {task['name']} ({task['place']})" for task in finding["tasks"])
    unopened = {f"{task['name']} ({task['place']})": None for graph in document["graphs"] for task in graph["unopened"]}
    yield from (f"Not audited, because its tasks are known only at run time: {include}" for include in unopened)
    yield "If the order of a pair matters, add depends_on to one of them." if graphs else "No hidden dependency found."


def _title(graph: JsonObject) -> str:
    hosts = graph["hosts"]
    more = f" and {len(hosts) - _MAX_TITLE_HOSTS} more" if len(hosts) > _MAX_TITLE_HOSTS else ""
    return f"{graph['play']} ({', '.join(hosts[:_MAX_TITLE_HOSTS])}{more})" if hosts else graph["play"]


def _node_label(node: JsonObject) -> str:
    name = textwrap.fill(node["name"], _LABEL_WIDTH, break_long_words=False) or " "
    return f"{name}\n({node['change']})" if node["change"] else name


def _edge_label(edge: JsonObject) -> str:
    reason, detail = edge["reason"], edge["detail"]
    if reason not in _COLOURS:
        return "" if reason == Reason.ROOT else reason
    short = detail if len(detail) < _LABEL_WIDTH else "…/" + detail.rpartition("/")[2]
    return f"{reason} {short}".strip() + "\n" + re.sub(r"(:\d+):\d+$", r"\1", edge["place"])


def _attributes(**values: str) -> str:
    return ", ".join(f"{name}={_dot_string(value)}" for name, value in values.items() if value)


def _dot_string(text: str) -> str:
    return '"' + text.replace("\\", "\\\\").replace('"', '\\"').replace("&", "&amp;").replace("\n", "\\n") + '"'


def _mermaid_text(text: str) -> str:
    return '"' + re.sub(r'["#%&<>`|\\]', lambda match: f"#{ord(match[0])};", text).replace("\n", "<br>") + '"'


def format_document(document: JsonObject, form: str) -> str:
    """Return `document` as `json`, `audit`, `mermaid`, `dot` or `svg`. Raises OptionsError."""
    if form == "json":
        return json.dumps(document, indent=2) + "\n"
    lines = {"audit": audit_lines, "mermaid": mermaid_lines}.get(form, dot_lines)
    text = "".join(f"{line}\n" for line in lines(document))
    return _render_svg(text) if form == "svg" else text


def _render_svg(dot: str) -> str:
    """Convert `dot` source to SVG with Graphviz. Raises OptionsError."""
    program = shutil.which("dot")
    if program is None:
        hint = "install the graphviz package, or use --format mermaid"
        raise OptionsError.of("no-graphviz", "--format svg needs the program 'dot'", help=hint)
    completed = subprocess.run([program, "-Tsvg"], input=dot, capture_output=True, encoding="utf-8", check=False)
    if completed.returncode:
        hint = "use --format dot to see its input"
        raise OptionsError.of("no-graphviz", f"dot failed: {completed.stderr.strip()}", help=hint)
    return completed.stdout

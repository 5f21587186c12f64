"""Build and format the descriptions that `pyplay doc` prints.

Keywords are described from the keyword table, filters, tests and lookups from their docstrings, and modules from their
OPTIONS table.
"""

from __future__ import annotations

import ast
import inspect
import re
from annotationlib import Format
from collections.abc import Callable, Iterable, Mapping
from dataclasses import asdict, field
from importlib.resources import files
from textwrap import fill, indent, shorten
from typing import Any
lazy from pathlib import Path

from pyplay.base.dataclass import dataclass, replace
from pyplay.base.source.shapes import is_list, is_map
from pyplay.language.playbook import keywords
from pyplay.language.playbook.keywords import Keyword

WIDTH = 100
_LINK = re.compile(r"\b(?:L|R)\(([^,()]*),[^()]*\)")
_MARK = re.compile(r"\b(?:RV|[A-Z])\(([^()]*)\)")
_INTERNAL_PREFIX = "_"  # the prefix of internal options that an action passes to its module


@dataclass(frozen=True, slots=True)
class DocEntry:
    """The description of one keyword, plugin, module or role.

    Attributes:
        facts: Short labelled values, such as the file or check mode support.
        options: The options, in the format of a module's OPTIONS table.
        examples: YAML text.
        returns: The return values, in the format of Ansible's RETURN.
        written: The documentation of a third-party file as it is written, with its fragments.
    """

    name: str
    kind: str
    summary: str
    text: str = ""
    facts: Mapping[str, str] = field(default_factory=dict[str, str])
    options: Mapping[str, Mapping[str, Any]] = field(default_factory=dict[str, "Mapping[str, Any]"])
    examples: str = ""
    returns: Mapping[str, Any] = field(default_factory=dict[str, Any])
    written: Mapping[str, Any] = field(default_factory=dict[str, Any])

    def as_data(self) -> dict[str, Any]:
        """Return the description as data for `--json`, without its empty fields."""
        return {key: value for key, value in asdict(replace(self, written={})).items() if value or key == "summary"}

    def as_core_data(self) -> dict[str, Any]:
        """Return the description in the form of `ansible-doc --json`, as observed with ansible-core 2.21."""
        options = {name: _core_option(option) for name, option in self.options.items()}
        doc = {
            "description": [line for line in (self.text or self.summary).splitlines() if line.strip()],
            "options": options,
            "plugin_name": self.name,
            "short_description": self.summary,
        }
        return {"doc": doc, "examples": self.examples or None, "metadata": None, "return": dict(self.returns) or None}


def _core_option(option: Mapping[str, Any]) -> dict[str, Any]:
    fields = {key: value for key, value in option.items() if key not in ("doc", "options")}
    suboptions: Mapping[str, Mapping[str, Any]] = option.get("options") or {}
    inner = {name: _core_option(option) for name, option in suboptions.items()}
    return {"description": [str(option.get("doc", ""))], **fields, **({"suboptions": inner} if inner else {})}


def keyword_entry(row: Keyword) -> DocEntry:
    """Describe a keyword of playbooks."""
    facts = {
        "takes": str(row.takes),
        "allowed on": ", ".join(sorted(row.on)),
        "templates are rendered": str(row.when),
        "inherited by nested blocks and tasks": "no" if not row.inherited else "merged" if row.adds else "yes",
    }
    return DocEntry(row.name, "keyword", row.doc, facts=facts)


def keyword_entries() -> dict[str, DocEntry]:
    """Return the descriptions of all keywords by name."""
    return {row.name: keyword_entry(row) for row in sorted(keywords.TABLE, key=lambda row: row.name)}


def function_entry(name: str, kind: str, function: Callable[..., Any]) -> DocEntry:
    """Describe a filter, test or lookup by the docstring of its function and its parameters."""
    summary, _, text = (inspect.getdoc(function) or "").partition("\n")
    facts = {"usage": _usage(name, kind, function)}
    return DocEntry(name, kind, summary, text.strip(), facts)


def _usage(name: str, kind: str, function: Callable[..., Any]) -> str:
    try:
        all_parameters = list(inspect.signature(function, annotation_format=Format.STRING).parameters.values())
    except TypeError, ValueError:  # a function written in C has no signature
        all_parameters = []
    shown = [_parameter(parameter) for parameter in all_parameters[(2 if kind == "lookup" else 1) :]]
    arguments = ", ".join(word for word in shown if word)
    if kind == "lookup":
        return f"lookup('{name}', term, …{', ' if arguments else ''}{arguments})"
    return f"value {'|' if kind == 'filter' else 'is'} {name}{f'({arguments})' if arguments else ''}"


def _parameter(parameter: inspect.Parameter) -> str:
    if parameter.name.startswith(_INTERNAL_PREFIX):
        return ""
    if parameter.kind in (inspect.Parameter.VAR_POSITIONAL, inspect.Parameter.VAR_KEYWORD):
        return "…"
    default = parameter.default
    return parameter.name if default is inspect.Parameter.empty else f"{parameter.name}={default!r}"


def module_entry(
    name: str, path: Path, table: Mapping[str, Any], options: Mapping[str, Mapping[str, Any]], examples: str = ""
) -> DocEntry:
    """Describe a module. `table` is its OPTIONS table, and `options` are the options that the table declares.

    The text comes from the table's `doc`, or else from the docstring of the file `path`.
    """
    summary, _, text = (table.get("doc") or _docstring(path)).removeprefix(f"{name}: ").partition("\n")
    facts = {
        "check mode": str(table.get("check_mode", "none")),
        "shows differences": "yes" if table.get("diff") else "no",
        "platforms": str(table.get("platforms", "")),
    }
    returns = table.get("returns")
    shown = {key: option for key, option in options.items() if not key.startswith(_INTERNAL_PREFIX)}
    return DocEntry(
        name,
        "module",
        summary[:1].upper() + summary[1:],
        text.strip(),
        {key: fact for key, fact in facts.items() if fact},
        shown,
        examples=examples,
        returns={key: {"description": text} for key, text in returns.items()} if is_map(returns) else {},
    )


def builtin_example(name: str) -> str:
    """Return the tasks in `module_examples.yml` that call the built-in module `name`."""
    tasks = files("pyplay.commands.doc").joinpath("module_examples.yml").read_text(encoding="utf-8").split("\n\n")
    return "\n\n".join(task.strip() for task in tasks if f"\n  {name}:" in task)


def _docstring(path: Path) -> str:
    try:
        return ast.get_docstring(ast.parse(path.read_bytes())) or ""
    except OSError, SyntaxError, ValueError:
        return ""


def format_entry(entry: DocEntry) -> str:
    """Return the description as text."""
    parts = [f"{entry.name} ({entry.kind})", _wrap(entry.summary)]
    if entry.text:
        parts.append("\n" + indent(entry.text, "  "))
    if entry.facts:
        parts.append("")
        parts += [f"  {name}: {fact}" for name, fact in entry.facts.items()]
    if entry.options:
        parts += ["", "OPTIONS (= is required)", *_option_lines(entry.options, "  ")]
    if entry.examples:
        parts += ["", "EXAMPLES", indent(entry.examples, "  ")]
    if entry.returns:
        parts += ["", "RETURN", *_return_lines(entry.returns, "  ")]
    return "\n".join(parts) + "\n"


def _return_lines(values: Mapping[str, Any], margin: str) -> Iterable[str]:
    for name, value in values.items():
        fields: Mapping[str, Any] = value if is_map(value) else {"description": value}
        yield f"{margin}- {name}" + (f": {_type(fields)}" if "type" in fields else "")
        text = fields.get("description")
        if text:
            yield _wrap(plain_text(" ".join(map(str, text)) if is_list(text) else text), margin + "    ")
        for key in ("returned", "sample"):
            if key in fields:
                yield _wrap(f"{key}: {plain_text(str(fields[key]))}", margin + "    ")
        if is_map(members := fields.get("contains")):
            yield from _return_lines(members, margin + "    ")


def plain_text(text: object) -> str:
    """Remove the markup of Ansible's documentation from `text`: `C(x)` → `x`, and `L(x,url)` → `x`."""
    return _MARK.sub(r"\1", _LINK.sub(r"\1", str(text or ""))).strip()


def snippet(entry: DocEntry) -> str:
    """Return a starter task or call that lists every option with its description."""
    if "usage" in entry.facts:
        return f"{entry.facts['usage']}\n"
    names = set(entry.options)
    if entry.kind == "inventory":
        lines, margin = [f"plugin: {entry.name}"], ""
        names.discard("plugin")
    else:
        lines = [f"- name: {entry.summary}", f"  {entry.name}:"]
        margin = " " * 6
    for name in sorted(names, key=lambda key: (not entry.options[key].get("required"), key)):
        option = entry.options[name]
        comment = f"{'(required) ' if option.get('required') else ''}{option.get('doc', '')}".strip()
        lines.append(f"{margin}{name + ':':<22} # {shorten(comment, 70)}" if comment else f"{margin}{name}:")
    return "\n".join(lines) + "\n"


def format_file_list(paths: Mapping[str, Path]) -> str:
    """Return the output of `--list_files`: one line with the name and path of each file."""
    width = max(map(len, paths), default=0)
    return "".join(f"{name:<{width}}  {path}\n" for name, path in paths.items())


def _wrap(text: str, margin: str = "  ") -> str:
    return fill(text, WIDTH, initial_indent=margin, subsequent_indent=margin)


def _option_lines(options: Mapping[str, Mapping[str, Any]], margin: str) -> Iterable[str]:
    for name in sorted(options):
        option = options[name]
        yield f"{margin}{'=' if option.get('required') else '-'} {name}: {_type(option)}"
        if option.get("doc"):
            yield _wrap(str(option["doc"]), margin + "    ")
        for key in ("choices", "aliases"):
            if option.get(key):
                yield f"{margin}    {key}: {', '.join(map(str, option[key]))}"
        if option.get("default") is not None:
            yield f"{margin}    default: {option['default']}"
        yield from _option_lines(option.get("options") or {}, margin + "    ")


def _type(option: Mapping[str, Any]) -> str:
    kind = str(option.get("type", "str"))
    return f"{kind} of {option['elements']}" if option.get("elements") else kind


def format_summary_list(entries: Mapping[str, DocEntry]) -> str:
    """Return the output of `--list`: one line with the name and summary of each entry."""
    width = max(map(len, entries), default=0)
    return "".join(f"{name:<{width}}  {entry.summary}".rstrip() + "\n" for name, entry in entries.items())

"""Read the documentation of third-party modules, plugins and roles: DOCUMENTATION, sidecar files and specs.

Source: the Ansible documentation, "Module format and documentation", "Role argument validation".
"""

from __future__ import annotations

import ast
from typing import TYPE_CHECKING, Any, cast

from pyplay.cli.tools.doc_text import DocEntry, plain_text
from pyplay.source.config.fragments import builtin_fragment
from pyplay.source.plugin_refusals import unsupported_reason

if TYPE_CHECKING:
    from collections.abc import Callable, Mapping
    from pathlib import Path

    FindFragment = Callable[[str], "tuple[Path, str] | None"]

DOCUMENTS = (".yml", ".yaml")
_KEPT = ("type", "elements", "required", "default", "choices", "aliases")
_PARTS = ("DOCUMENTATION", "EXAMPLES", "RETURN")


def foreign_entry(name: str, kind: str, path: Path, find_fragment: FindFragment) -> DocEntry:
    """Describe the third-party plugin or module in the file `path`; the description may be empty.

    `find_fragment` gives the file of a documentation fragment by its full name, and the part of it that is meant.
    """
    parts = _parts(path)
    doc = _mapping(parts.get("DOCUMENTATION"))
    options, missing = _with_fragments(doc, find_fragment)
    facts = {"file": str(path)}
    if reason := unsupported_reason(kind, name):
        facts["not supported"] = reason
    if missing:
        facts["more options"] = f"those of {', '.join(missing)}, which is not installed"
    return DocEntry(
        name,
        kind,
        plain_text(doc.get("short_description")),
        "\n".join(plain_text(line) for line in _lines(doc.get("description"))),
        facts,
        _options(options),
        examples=str(parts.get("EXAMPLES") or "").strip("\n"),
        returns=_mapping(parts.get("RETURN")),
    )


def declared_options(path: Path, find_fragment: FindFragment) -> dict[str, dict[str, Any]]:
    """Return the options that the plugin file `path` declares, including its fragments' options."""
    options, _ = _with_fragments(_mapping(_parts(path).get("DOCUMENTATION")), find_fragment)
    return {str(name): _mapping(option) for name, option in options.items()}


def _with_fragments(doc: Mapping[str, Any], find_fragment: FindFragment) -> tuple[dict[str, Any], list[str]]:
    """Return the options of `doc` and of its fragments, and the names of fragments that are missing."""
    options: dict[str, Any] = {}
    missing: list[str] = []
    for fragment in _words(doc.get("extends_documentation_fragment")):
        place = find_fragment(fragment)
        if built_in := builtin_fragment(fragment):
            _add(options, built_in)
        elif place is None:
            missing.append(fragment)
        else:
            _add(options, _mapping(_load(_fragment(*place))).get("options"))
    _add(options, doc.get("options"))
    return options, missing


def _add(options: dict[str, Any], more: Any) -> None:
    """Merge `more` into `options`: one fragment may describe an option, and another say where it is set."""
    for name, option in _mapping(more).items():
        options[name] = {**options.get(name, {}), **_mapping(option)}


def role_entries(name: str, file: Path) -> dict[str, DocEntry]:
    """Describe the entry points of a role by the specification in `file`."""
    specs = _mapping(_mapping(_load(file.read_text(encoding="utf-8"))).get("argument_specs"))
    entries: dict[str, DocEntry] = {}
    for point, spec in specs.items():
        fields = _mapping(spec)
        text = "\n".join(plain_text(line) for line in _lines(fields.get("description")))
        facts = {"entry point": str(point), "file": str(file)}
        summary = plain_text(fields.get("short_description"))
        entries[str(point)] = DocEntry(name, "role", summary, text, facts, _options(_mapping(fields.get("options"))))
    return entries


def describes_itself(path: Path) -> bool:
    """Whether the Python file `path` documents the plugin that it is named after."""
    return bool(_mapping(_load(_assigned(path).get("DOCUMENTATION", ""))))


def _parts(path: Path) -> dict[str, Any]:
    """Return DOCUMENTATION, EXAMPLES and RETURN of a plugin: from the document beside it, else from its own text."""
    for file in (path, *(path.with_suffix(suffix) for suffix in DOCUMENTS)):
        if file.suffix in DOCUMENTS and file.is_file():
            return _mapping(_load(file.read_text(encoding="utf-8", errors="replace")))
    texts = _assigned(path)
    return {name: text if name == "EXAMPLES" else _load(text) for name, text in texts.items() if name in _PARTS}


def _assigned(path: Path, owner: str = "") -> dict[str, str]:
    """Return the texts assigned to names in a Python file, those in the class `owner` where one is named."""
    try:
        body: list[ast.stmt] = ast.parse(path.read_bytes()).body
    except (OSError, SyntaxError, ValueError):
        return {}
    if owner:
        body = [each for node in body if isinstance(node, ast.ClassDef) and node.name == owner for each in node.body]
    return {
        target.id: node.value.value
        for node in body
        if isinstance(node, ast.Assign) and isinstance(node.value, ast.Constant) and isinstance(node.value.value, str)
        for target in node.targets
        if isinstance(target, ast.Name)
    }


def _fragment(path: Path, part: str) -> str:
    return _assigned(path, "ModuleDocFragment").get(part.upper(), "")


def _load(text: str) -> Any:
    import yaml  # noqa: PLC0415  # only for third-party documentation

    try:
        value: Any = yaml.load(text, Loader=getattr(yaml, "CSafeLoader", yaml.SafeLoader))  # noqa: S506  # safe
    except yaml.YAMLError:
        return None
    return value


def _options(options: Mapping[str, Any]) -> dict[str, dict[str, Any]]:
    """Convert third-party option descriptions to our format."""
    by_name: dict[str, dict[str, Any]] = {}
    for name, option in options.items():
        fields = dict(_mapping(option))
        text = " ".join(plain_text(line) for line in _lines(fields.pop("description", None)))
        inner = _options(_mapping(fields.pop("suboptions", None) or fields.pop("options", None)))
        kept = {key: fields[key] for key in _KEPT if key in fields}
        by_name[str(name)] = {**kept, **({"doc": text} if text else {}), **({"options": inner} if inner else {})}
    return by_name


def _lines(value: Any) -> list[Any]:
    return cast("list[Any]", value) if isinstance(value, list) else [value] if value else []


def _words(value: Any) -> list[str]:
    return [str(each) for each in (value.split(",") if isinstance(value, str) else _lines(value))]


def _mapping(value: Any) -> dict[str, Any]:
    return cast("dict[str, Any]", value) if isinstance(value, dict) else {}

"""Read the documentation of third-party modules, plugins and roles.

It comes from a plugin's DOCUMENTATION string, from a *sidecar* (a YAML file next to the plugin), or from a role's
`argument_specs`.

Source: the Ansible documentation, "Module format and documentation", "Role argument validation".
"""

import ast
from collections.abc import Callable, Mapping
from typing import Any, cast
lazy from pathlib import Path

lazy import yaml

from pyplay.base.config.fragments import builtin_fragment
from pyplay.commands.doc.text import DocEntry, plain_text

type FindFragment = Callable[[str], "tuple[Path, str] | None"]

SIDECAR_SUFFIXES = (".yml", ".yaml")
_OPTION_KEYS = ("type", "elements", "required", "default", "choices", "aliases")
_DATA_KEYS = ("default", "sample", "choices")
_PARTS = ("DOCUMENTATION", "EXAMPLES", "RETURN")


def third_party_entry(name: str, kind: str, path: Path, find_fragment: FindFragment) -> DocEntry:
    """Describe the third-party plugin or module in the file `path`. An undocumented file gives an empty description.

    `find_fragment` takes the full name of a documentation fragment. It returns the fragment's file, and the name of the
    attribute that holds its text.
    """
    parts = _read_documentation(path)
    collection = collection_of(name)
    doc, missing = _with_fragments(_credited(_as_mapping(parts.get("DOCUMENTATION")), collection), find_fragment)
    facts = {"file": str(path)}
    if missing:
        facts["more options"] = f"those of {', '.join(missing)}, which is not installed"
    return DocEntry(
        name,
        kind,
        plain_text(doc.get("short_description")),
        "\n".join(plain_text(line) for line in _as_list(doc.get("description"))),
        facts,
        _options(_as_mapping(doc.get("options"))),
        examples=str(parts.get("EXAMPLES") or "").strip("\n"),
        returns=_as_mapping(parts.get("RETURN")),
        written={
            "doc": doc | {"filename": str(path)},
            "examples": parts.get("EXAMPLES"),
            "metadata": None,
            "return": _credited(parts.get("RETURN"), collection),
        },
    )


def collection_of(name: str) -> str:
    """Return the collection in the full name of a plugin or role, or "" for a short name."""
    return ".".join(name.split(".")[:2]) if name.count(".") >= 2 else ""


def _credited(value: Any, collection: str) -> Any:
    """Return documentation in which each `version_added` has the `collection` that it refers to beside it."""
    if isinstance(value, list):
        return [_credited(item, collection) for item in _as_list(value)]
    fields = {
        key: item if key in _DATA_KEYS else _credited(item, collection) for key, item in _as_mapping(value).items()
    }
    if isinstance(fields.get("version_added"), str | float):
        fields.setdefault("version_added_collection", collection)
    return fields or value


def declared_options(path: Path, find_fragment: FindFragment) -> dict[str, dict[str, Any]]:
    """Return the options that the plugin file `path` declares, including its fragments' options."""
    doc, _ = _with_fragments(_as_mapping(_read_documentation(path).get("DOCUMENTATION")), find_fragment)
    return {str(name): _as_mapping(option) for name, option in _as_mapping(doc.get("options")).items()}


def _with_fragments(doc: Mapping[str, Any], find_fragment: FindFragment) -> tuple[dict[str, Any], list[str]]:
    """Return `doc` with the contents of its fragments, and the names of fragments that are missing."""
    merged, missing = dict(doc), list[str]()
    for fragment in _as_names(merged.pop("extends_documentation_fragment", None)):
        location = find_fragment(fragment)
        if built_in := builtin_fragment(fragment):
            _merge(merged, {"options": built_in})
        elif location is None:
            missing.append(fragment)
        else:
            _merge(merged, _credited(_as_mapping(_parse_yaml(_fragment(*location))), collection_of(fragment.strip())))
    return merged, missing


def _merge(doc: dict[str, Any], fragment: Mapping[str, Any]) -> None:
    """Add to `doc` what `fragment` has besides.

    Options are merged key by key: one fragment may describe an option while another lists that option's variables.
    """
    for key, value in fragment.items():
        if key in ("options", "attributes"):
            own = _as_mapping(doc.get(key))
            doc[key] = own | {
                name: _as_mapping(fields) | _as_mapping(own.get(name)) for name, fields in _as_mapping(value).items()
            }
        elif key in ("notes", "seealso"):
            doc[key] = [*_as_list(doc.get(key)), *_as_list(value)]
        elif key in doc and isinstance(value, list):
            doc[key] = sorted({*map(str, _as_list(doc[key])), *map(str, _as_list(value))})
        else:
            doc.setdefault(key, value)


def role_meta(file: Path) -> dict[str, Any]:
    """Return the `argument_specs` in a role's `file`, and its `galaxy_info` if it has both."""
    meta = _as_mapping(_parse_yaml(file.read_text(encoding="utf-8", errors="replace")))
    specs = {str(name): _as_mapping(spec) for name, spec in _as_mapping(meta.get("argument_specs")).items()}
    return {"argument_specs": specs, "galaxy_info": _as_mapping("argument_specs" in meta and meta.get("galaxy_info"))}


def role_entries(name: str, file: Path) -> dict[str, DocEntry]:
    """Describe each entry point of a role, from the `argument_specs` in `file`."""
    entries: dict[str, DocEntry] = {}
    for entry_point, fields in role_meta(file)["argument_specs"].items():
        text = "\n".join(plain_text(line) for line in _as_list(fields.get("description")))
        facts = {"entry point": str(entry_point), "file": str(file)}
        summary = plain_text(fields.get("short_description"))
        entries[str(entry_point)] = DocEntry(
            name, "role", summary, text, facts, _options(_as_mapping(fields.get("options")))
        )
    return entries


def has_documentation(path: Path) -> bool:
    """Whether the Python file `path` has a valid DOCUMENTATION string."""
    return bool(_as_mapping(_parse_yaml(_string_assignments(path).get("DOCUMENTATION", ""))))


def _read_documentation(path: Path) -> dict[str, Any]:
    """Return a plugin's DOCUMENTATION, EXAMPLES and RETURN, from its YAML sidecar file or else from its source."""
    for file in (path, *(path.with_suffix(suffix) for suffix in SIDECAR_SUFFIXES)):
        if file.suffix in SIDECAR_SUFFIXES and file.is_file():
            return _as_mapping(_parse_yaml(file.read_text(encoding="utf-8", errors="replace")))
    texts = _string_assignments(path)
    return {name: text if name == "EXAMPLES" else _parse_yaml(text) for name, text in texts.items() if name in _PARTS}


def _string_assignments(path: Path, class_name: str = "") -> dict[str, str]:
    """Return the string constants that a Python file assigns at its top level, or in the class `class_name`."""
    try:
        body: list[ast.stmt] = ast.parse(path.read_bytes()).body
    except OSError, SyntaxError, ValueError:
        return {}
    if class_name:
        body = [
            statement
            for node in body
            if isinstance(node, ast.ClassDef) and node.name == class_name
            for statement in node.body
        ]
    return {
        target.id: node.value.value
        for node in body
        if isinstance(node, ast.Assign) and isinstance(node.value, ast.Constant) and isinstance(node.value.value, str)
        for target in node.targets
        if isinstance(target, ast.Name)
    }


def _fragment(path: Path, part: str) -> str:
    return _string_assignments(path, "ModuleDocFragment").get(part.upper(), "")


def _parse_yaml(text: str) -> Any:
    try:
        value: Any = yaml.load(text, Loader=getattr(yaml, "CSafeLoader", yaml.SafeLoader))  # noqa: S506  # a safe loader
    except yaml.YAMLError:
        return None
    return value


def _options(options: Mapping[str, Any]) -> dict[str, dict[str, Any]]:
    """Convert third-party option descriptions to our format."""
    by_name: dict[str, dict[str, Any]] = {}
    for name, option in options.items():
        fields = dict(_as_mapping(option))
        text = " ".join(plain_text(line) for line in _as_list(fields.pop("description", None)))
        inner = _options(_as_mapping(fields.pop("suboptions", None) or fields.pop("options", None)))
        copied = {key: fields[key] for key in _OPTION_KEYS if key in fields}
        by_name[str(name)] = {**copied, **({"doc": text} if text else {}), **({"options": inner} if inner else {})}
    return by_name


def _as_list(value: Any) -> list[Any]:
    return cast("list[Any]", value) if isinstance(value, list) else [value] if value else []


def _as_names(value: Any) -> list[str]:
    return [str(item) for item in (value.split(",") if isinstance(value, str) else _as_list(value))]


def _as_mapping(value: Any) -> dict[str, Any]:
    return cast("dict[str, Any]", value) if isinstance(value, dict) else {}

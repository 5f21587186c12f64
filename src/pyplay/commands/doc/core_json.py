"""The JSON of `ansible-doc`, which other programs read. Source: observed with ansible-core 2.22."""

from collections.abc import Callable, Sequence
from typing import Any

from pyplay.base.diagnostics.errors import OptionsError
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.base.source.prefixes import BUILTIN_COLLECTION
from pyplay.commands.doc import lookup
from pyplay.commands.doc.builtin import builtin_entries, full_name
from pyplay.commands.doc.text import DocEntry
from pyplay.commands.doc.third_party import collection_of, role_meta
from pyplay.language.playbook.keywords import KEYWORDS, Takes, When
from pyplay.tasks.actions.tables import action_table
lazy from pyplay.commands.doc.files import DocFiles

_UNDOCUMENTED, _LEGACY = "UNDOCUMENTED", "ansible.legacy"
_KEYWORD_OWNERS = ("Play", "Role", "Block", "Task", "Handler")
_KEYWORD_TYPES = {
    "bool": (Takes.BOOL,), "int": (Takes.INT,), "float": (Takes.NUMBER,), "string": (Takes.TEXT, Takes.NAME, Takes.ANY),
    "dict": (Takes.MAP, Takes.VARS, Takes.LIFECYCLE), "class": (Takes.LOOP_CONTROL,),
}  # fmt: skip


def listing(files: DocFiles, kind: str, names: Sequence[str]) -> dict[str, Any]:
    """Return the data of `--list`. `names` select collections."""
    if kind == "role":
        roles = {name: role_meta(path) for name, path in lookup.list_files(files, kind, names).items()}
        return {name: _role_summary(name, meta) for name, meta in roles.items()}
    summaries: dict[str, Any] = {}
    for name, entry in lookup.list_entries(files, kind, (), "", full_names=True).items():
        listed = name if "." in name or kind == "keyword" else f"{_LEGACY}.{name}"
        written = entry.written["doc"].get("short_description") if entry.written else entry.summary
        collections = (collection_of(listed), _LEGACY) if collection_of(listed) == BUILTIN_COLLECTION else ()
        if not names or any(listed.startswith(f"{each}.") or each in (name, *collections) for each in names):
            summaries[listed] = str(written or _UNDOCUMENTED).strip().removesuffix(".")
    return summaries


def descriptions(
    files: DocFiles, kind: str, names: Sequence[str], entry_point: str | None, warn: Callable[[Diagnostic], None]
) -> dict[str, Any]:
    """Return the description of each of `names`. One that is unknown is left out."""
    if kind == "role":
        return _roles(files, names, entry_point)
    data: dict[str, Any] = {}
    for name in names or builtin_entries(kind):
        try:
            entry = lookup.find_entries(files, kind, [name], "", as_typed=True)[name]
        except OptionsError as error:
            reason = error.diagnostics[0]
            warn(Diagnostic("no-doc", reason.message, help=reason.help, severity=Severity.WARNING))
        else:
            data[name] = _keyword(entry) if kind == "keyword" else _plugin(files, entry)
    return data


def _plugin(files: DocFiles, entry: DocEntry) -> dict[str, Any]:
    data, kind = dict(entry.written or entry.as_core_data()), entry.kind
    is_built_in = entry.name not in files.paths(kind)
    name = full_name(kind, entry.name) if is_built_in else entry.name
    doc = {"module" if kind == "module" else "name": name.rpartition(".")[2], **data["doc"]}
    if kind == "module":
        doc["has_action"] = action_table(entry.name) is not None if is_built_in else name in files.paths("action")
    return data | {"doc": doc | {"collection": collection_of(name), "plugin_name": name}}


def _keyword(entry: DocEntry) -> dict[str, Any]:
    row = KEYWORDS[entry.name]
    return {
        "applies_to": [owner for owner in _KEYWORD_OWNERS if owner.lower() in row.on],
        "description": row.doc,
        "priority": 0,
        "template": "implicit" if row.takes is Takes.CONDITIONS else "static" if row.when is When.NEVER else "explicit",
        "type": next((name for name, members in _KEYWORD_TYPES.items() if row.takes in members), "list"),
    }


def _role_summary(name: str, meta: dict[str, Any]) -> dict[str, Any]:
    about: dict[str, Any] = meta["galaxy_info"] or {"description": _UNDOCUMENTED}
    summaries = {point: spec.get("short_description", "") for point, spec in meta["argument_specs"].items()}
    return about | {"entry_points": summaries} | ({"collection": collection_of(name)} if collection_of(name) else {})


def _roles(files: DocFiles, names: Sequence[str], entry_point: str | None) -> dict[str, Any]:
    data: dict[str, Any] = {}
    for name, path in files.paths("role").items():
        collection = collection_of(name)
        if name in names or name.removeprefix(f"{collection}.") in names:
            points = {
                key: spec for key, spec in role_meta(path)["argument_specs"].items() if entry_point in (None, key)
            }
            if points:
                home = path.parents[3 if collection else 1]
                data[name] = {"collection": collection or None, "entry_points": points, "path": str(home)}
    return data

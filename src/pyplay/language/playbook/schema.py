"""A JSON Schema of playbooks for editors, generated from the keyword table.

Strings are allowed wherever a value may be a template. Any task key that is not a keyword is a module name, and a
schema cannot list all modules. Known modules therefore get a schema for their options, and all others accept anything.

Source: JSON Schema, draft 2020-12.
"""

from collections.abc import Mapping
from typing import Any

from pyplay.language.playbook import keywords
from pyplay.language.playbook.keywords import (
    LOOP_CONTROL,
    LOOP_PREFIX,
    ON_IMPORT_PLAYBOOK,
    SYNONYMS,
    VARS_PROMPT,
    Keyword,
    Takes,
)

DIALECT = "https://json-schema.org/draft/2020-12/schema"
Schema = dict[str, Any]

_SCALAR = ["string", "number", "boolean", "null"]
_VARIABLE = "^[A-Za-z_][A-Za-z0-9_]*$"
_TASKS: Schema = {"type": ["array", "null"], "items": {"$ref": "#/$defs/item"}}
_LOOPS: Schema = {"patternProperties": {f"^{LOOP_PREFIX}": {}}}
_TYPE_SCHEMAS: Mapping[Takes, Schema] = {
    Takes.ANY: {},
    Takes.BOOL: {"type": ["boolean", "string", "integer", "null"]},
    Takes.INT: {"type": ["integer", "string", "null"]},
    Takes.NUMBER: {"type": ["number", "string", "null"]},
    Takes.TEXT: {"type": _SCALAR},
    Takes.NAME: {"type": ["string", "object", "null"], "pattern": _VARIABLE, "propertyNames": {"pattern": _VARIABLE}},
    Takes.LIST: {"type": [*_SCALAR, "array"]},
    Takes.TASK_NAMES: {"type": [*_SCALAR, "array"], "items": {"type": _SCALAR}},
    Takes.TEXTS: {"type": [*_SCALAR, "array"], "items": {"type": _SCALAR}},
    Takes.TAGS: {"type": [*_SCALAR, "array"], "items": {"type": _SCALAR}},
    Takes.MAP: {"type": ["object", "string", "null"]},
    Takes.MAPS: {"type": ["object", "array", "string", "null"], "items": {"type": ["object", "string", "null"]}},
    Takes.CONDITIONS: {"type": [*_SCALAR, "array"], "items": {"type": _SCALAR}},
    Takes.VARS: {"type": ["object", "null"], "propertyNames": {"pattern": _VARIABLE}},
    Takes.TASKS: _TASKS,
    Takes.ROLES: {
        "type": ["array", "null"],
        "items": {"anyOf": [{"type": "string"}, {"$ref": f"#/$defs/{keywords.ROLE}"}]},
    },
    Takes.LIFECYCLE: {
        "type": ["object", "null"],
        "properties": {name: {} for name in keywords.LIFECYCLE},
        "additionalProperties": False,
    },
    Takes.LOOP_CONTROL: {
        "type": ["object", "null"],
        "properties": {name: {} for name in LOOP_CONTROL},
        "additionalProperties": False,
    },
}
_OPTION_TYPES = {"bool": "boolean", "int": "integer", "float": "number", "list": "array", "dict": "object"}


def playbook_schema(modules: Mapping[str, Mapping[str, Mapping[str, Any]]] | None = None) -> Schema:
    """Return the schema. `modules` maps each module's name to its `OPTIONS` table (type, choices, doc)."""
    schemas = {name: _module(options) for name, options in (modules or {}).items()}
    return {
        "$schema": DIALECT,
        "title": "Playbook",
        "type": "array",
        "items": {"anyOf": [{"$ref": f"#/$defs/{keywords.PLAY}"}, {"$ref": "#/$defs/import_playbook"}]},
        "$defs": {
            keywords.PLAY: _object(keywords.PLAY) | {"required": ["hosts"], "additionalProperties": False},
            keywords.ROLE: _role(),
            keywords.BLOCK: _object(keywords.BLOCK) | _LOOPS | {"required": ["block"], "additionalProperties": False},
            keywords.TASK: _task(schemas),
            "item": {"anyOf": [{"$ref": f"#/$defs/{keywords.BLOCK}"}, {"$ref": f"#/$defs/{keywords.TASK}"}]},
            "import_playbook": _import_playbook(),
        },
    }


def _object(kind: str) -> Schema:
    rows = dict(keywords.keywords_of(kind))
    rows.update({old: rows[name] for old, name in SYNONYMS[kind].items()})
    return {"type": "object", "properties": {name: _keyword(row) for name, row in rows.items()}}


def _keyword(row: Keyword) -> Schema:
    schema = {"description": row.doc} | _TYPE_SCHEMAS[row.takes]
    if row.name == "vars_prompt":
        options: Schema = {name: {} for name in VARS_PROMPT}
        prompt: Schema = {"type": "object", "properties": options, "required": ["name"], "additionalProperties": False}
        schema |= {"items": prompt}
    return schema


def _role() -> Schema:
    role = _object(keywords.ROLE)
    role["properties"] |= {"role": {"type": "string", "description": "The name of the role."}}
    return role | {"anyOf": [{"required": ["role"]}, {"required": ["name"]}]}


def _task(modules: Mapping[str, Schema]) -> Schema:
    """Return the schema of tasks and handlers: any key other than a keyword names a module."""
    task = _object(keywords.TASK)
    handler = _object(keywords.HANDLER)
    return {
        "type": "object",
        "properties": {**modules, **task["properties"], **handler["properties"]},
        **_LOOPS,
        "not": {"required": ["block"]},
    }


def _import_playbook() -> Schema:
    block = _object(keywords.BLOCK)["properties"]
    schemas = {name: block.get(name, {"type": "string"}) for name in ON_IMPORT_PLAYBOOK}
    properties = schemas | {"ansible.builtin.import_playbook": {"type": "string"}}
    targets = [{"required": [name]} for name in ("import_playbook", "ansible.builtin.import_playbook")]
    return {"type": "object", "properties": properties, "anyOf": targets}


def _module(options: Mapping[str, Mapping[str, Any]]) -> Schema:
    properties: Schema = {}
    for name, option in options.items():
        if not name.startswith("_"):
            schema = _option(option)
            properties |= dict.fromkeys((name, *option.get("aliases", ())), schema)
    return {"type": ["object", *_SCALAR], "properties": properties}


def _option(option: Mapping[str, Any]) -> Schema:
    kind = _OPTION_TYPES.get(option.get("type", "str"))
    schema: Schema = {"type": sorted({kind, *_SCALAR})} if kind else {}
    if choices := option.get("choices"):
        schema = {"anyOf": [{"enum": list(choices)}, {"type": "string", "pattern": "\\{\\{"}]}
    return {"description": option["doc"]} | schema if option.get("doc") else schema

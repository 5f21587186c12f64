"""The types of a plan's document agree with `plan.schema.json`, and with the keys that the text output reads."""

from __future__ import annotations

import json
import re
from pathlib import Path
from types import NoneType
from typing import Any, Literal, NotRequired, TypeAliasType, Union, get_args, get_origin, get_type_hints, is_typeddict

import pytest

from pyplay.state.plan.model import schema

ROOT = Path(__file__).parents[4]
SCHEMA = json.loads((ROOT / "docs/reference/plan.schema.json").read_text())
JSON_TYPES = {str: "string", bool: "boolean", int: "integer", float: "number", NoneType: "null"}

type Facts = set[tuple[str, str]]
"""Pairs such as `("groups[].status", "required")` and `("groups[].status", "value planned")`."""


def facts_of_type(hint: Any, path: str) -> Facts:
    origin, arguments = get_origin(hint), get_args(hint)
    if origin is schema.Internal or hint in (object, Any):
        return set()
    if isinstance(hint, TypeAliasType):
        return facts_of_type(hint.__value__, path)
    if origin is Union:
        return {fact for member in arguments for fact in facts_of_type(member, path)}
    if origin is Literal:
        return {(path, f"value {value}") for value in arguments}
    if origin is list:
        return {(path, "array"), *facts_of_type(arguments[0], f"{path}[]")}
    if origin is dict and arguments[0] is str:
        return {(path, "object"), *facts_of_type(arguments[1], f"{path}.*")}
    if origin is dict:  # its keys are a `Literal`
        return facts_of_keys(dict.fromkeys(get_args(arguments[0].__value__), arguments[1]), set(), path)
    if is_typeddict(hint):
        return facts_of_keys(get_type_hints(hint, include_extras=True), hint.__optional_keys__, path)
    return {(path, JSON_TYPES[hint])}


def facts_of_keys(hints: dict[str, Any], optional: set[str], path: str) -> Facts:
    facts = {(path, "object")}
    for key, hint in hints.items():
        is_marked = get_origin(hint) is NotRequired
        value = get_args(hint)[0] if is_marked else hint
        if get_origin(value) is not schema.Internal:
            facts.add((f"{path}.{key}", "optional" if is_marked or key in optional else "required"))
            facts |= facts_of_type(value, f"{path}.{key}")
    return facts


def facts_of_schema(part: dict[str, Any], path: str) -> Facts:
    if "$ref" in part:
        return facts_of_schema(SCHEMA["$defs"][part["$ref"].removeprefix("#/$defs/")], path)
    if "anyOf" in part:
        return {fact for member in part["anyOf"] for fact in facts_of_schema(member, path)}
    if "const" in part:
        return {(path, JSON_TYPES[type(part["const"])])}
    if "enum" in part and path.endswith(".cause"):  # it comes from `Resource.cause`, which is a plain `str`
        return {(path, "string")}
    if "enum" in part:
        return {(path, f"value {value}") for value in part["enum"]}
    types = part.get("type", [])
    facts = {(path, name) for name in ([types] if isinstance(types, str) else types)}
    if "items" in part:
        facts |= facts_of_schema(part["items"], f"{path}[]")
    if part.get("additionalProperties"):
        facts |= facts_of_schema(part["additionalProperties"], f"{path}.*")
    for key, member in part.get("properties", {}).items():
        facts.add((f"{path}.{key}", "required" if key in part.get("required", ()) else "optional"))
        facts |= facts_of_schema(member, f"{path}.{key}")
    return facts


def test_the_types_and_the_schema_describe_the_same_document() -> None:
    assert facts_of_type(schema.PlanDocument, "plan") == facts_of_schema(SCHEMA, "plan")


@pytest.mark.parametrize(
    "module",
    ["file_edits", "folding", "overview", "paragraphs", "plan_text", "quiet_steps", "removals_text", "resource_text"],
)
def test_the_text_looks_only_for_keys_that_exist(module: str) -> None:
    """Pyright reports `step["typo"]`, but neither `step.get("typo")` nor `"typo" in step`."""
    source = (ROOT / f"src/pyplay/state/plan/render/{module}.py").read_text()
    names = r"\b(?:attribute|document|each|play|removal|resource|step)\b"
    keys = {
        *re.findall(rf'{names}\.get\("(\w+)"', source),
        *re.findall(rf'"(\w+)" (?:not )?in {names}(?![.\[])', source),
    }
    assert keys
    assert keys <= {key for each in vars(schema).values() if is_typeddict(each) for key in each.__annotations__}

"""Built-in and Ansible-style modules validate the same table alike, at any depth, and hide the same secrets."""

from __future__ import annotations

import itertools
import json
from typing import Any

import pytest

from pyplay.remote.ansible.module_utils.common.arg_spec import ArgumentSpecValidator
from pyplay.remote.module_utils.module import call
from pyplay.remote.module_utils.options import validate

SECRET = "hunter-two"


def nest(depth: str, table: dict[str, Any], args: dict[str, Any]) -> tuple[dict[str, Any], dict[str, Any]]:
    """Return a table and its arguments inside a mapping, inside a list, or as they are."""
    if depth == "dict":
        return {"options": {"outer": {"type": "dict", **table}}}, {"outer": args}
    if depth == "list":
        return {"options": {"outer": {"type": "list", "elements": "dict", **table}}}, {"outer": [args]}
    return table, args


@pytest.mark.parametrize("depth", ["top", "dict", "list"])
@pytest.mark.parametrize(
    ("rule", "refused"),
    [
        ({"mutually_exclusive": [["a", "b"]]}, {"ab", "abc"}),
        ({"required_together": [["a", "b"]]}, {"a", "b", "ac", "bc"}),
        ({"required_one_of": [["a", "b"]]}, {"", "c"}),
        ({"required_by": {"a": "b"}}, {"a", "ac"}),
        ({"required_if": [["a", "x", ["b", "c"]]]}, {"a", "ab", "ac"}),
        ({"required_if": [["a", "x", ["b", "c"], True]]}, {"a"}),
        ({"options": {"a": {"required": True}, "b": {"choices": ["y"]}}}, {"", "b", "c", "ab", "ac", "bc", "abc"}),
    ],
)
def test_both_refuse_the_same_calls(depth: str, rule: dict[str, Any], refused: set[str]) -> None:
    for size in range(4):
        for names in itertools.combinations("abc", size):
            table, args = nest(depth, {"options": {"a": {}, "b": {}, "c": {}}, **rule}, dict.fromkeys(names, "x"))
            assert bool(validate(table, args).faults) == ("".join(names) in refused)
            validator = ArgumentSpecValidator(table.pop("options"), **table)
            assert bool(validator.validate(args).error_messages) == ("".join(names) in refused)


@pytest.mark.parametrize("depth", ["top", "dict", "list"])
@pytest.mark.parametrize("name", ["token", "alias"])
@pytest.mark.parametrize("option", [{}, {"type": "int"}, {"choices": ["x"]}], ids=["valid", "type", "choice"])
def test_a_secret_is_hidden_in_a_refused_call_too(depth: str, name: str, option: dict[str, Any]) -> None:
    table, args = nest(depth, {"options": {"token": {"no_log": True, "aliases": ["alias"], **option}}}, {name: SECRET})
    result = call(lambda _: {"text": f"<{SECRET}>", "bytes": f"<{SECRET}>".encode(), "set": {SECRET}}, table, args)
    assert result.get("failed", False) == bool(option)
    assert SECRET not in json.dumps(result, default=repr)


def test_a_table_with_suboptions_gets_a_hint_with_the_right_key() -> None:
    (fault,) = validate({"options": {"outer": {"type": "dict", "suboptions": {"a": {}}}}}, {"outer": {}}).faults
    assert "are called `options`" in str(fault)

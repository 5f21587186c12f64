"""`pyplay doc` describes built-in features from their tables and docstrings."""

from __future__ import annotations

import json
from typing import TYPE_CHECKING

import pytest

from pyplay.language.playbook.keywords import KEYWORDS

if TYPE_CHECKING:
    from command_line import CommandLine


@pytest.mark.parametrize(
    ("words", "said"),
    [
        (("-t", "keyword", "become"), "allowed on: block, handler, play, role, task"),
        (
            ("-t", "filter", "ansible.builtin.combine"),
            "usage: value | combine(recursive=False, list_merge='replace', ",
        ),
        (("-t", "lookup", "env"), "lookup('env', term"),
        (("-t", "test", "version"), "value is version(version"),
        (("copy",), "= dest: path"),
        (("ansible.builtin.set_fact",), "- cacheable: bool"),
    ],
)
def test_the_description_of_one_name(pyplay: CommandLine, words: tuple[str, ...], said: str) -> None:
    done = pyplay("doc", *words)
    assert done.code == 0
    assert said in done.out


def test_all_keywords_are_described(pyplay: CommandLine) -> None:
    assert json.loads(pyplay("doc", "-t", "keyword", "-j").out).keys() == KEYWORDS.keys()
    assert pyplay("doc", "-t", "keyword", "-l").out.count("\n") == len(KEYWORDS)


def test_internal_options_between_action_and_module_are_hidden(pyplay: CommandLine) -> None:
    options = json.loads(pyplay("doc", "-j", "copy").out)["copy"]["options"]
    assert options["dest"]["required"]
    assert not [name for name in options if name.startswith("_")]


def test_an_unknown_name_is_reported_with_the_nearest_one(pyplay: CommandLine) -> None:
    done = pyplay("doc", "-t", "filter", "combin")
    assert done.code == 5
    assert "did you mean 'combine'?" in done.err


@pytest.mark.long
def test_the_schema_knows_modules(pyplay: CommandLine) -> None:
    task = json.loads(pyplay("doc", "--schema").out)["$defs"]["task"]["properties"]
    assert "dest" in task["ansible.builtin.copy"]["properties"]
    assert {"when", "become", "debug"} <= task.keys()


@pytest.mark.parametrize(
    ("words", "help_"),
    [
        (("cpy",), "did you mean 'copy'?"),
        (("combine",), "pyplay doc -t filter combine"),
        (("-t", "filter", "when"), "pyplay doc -t keyword when"),
        (("-t", "test", "defined"), "#jinja-tests.defined"),
        (("default",), "#jinja-filters.default"),
    ],
)
def test_an_unknown_name_gets_a_hint_where_to_find_it(pyplay: CommandLine, words: tuple[str, ...], help_: str) -> None:
    done = pyplay("doc", *words)
    assert done.code == 5
    assert help_ in done.err


@pytest.mark.parametrize(("kind", "name"), [("filter", "default"), ("test", "defined")])
def test_a_function_of_jinja_is_not_called_unknown(pyplay: CommandLine, kind: str, name: str) -> None:
    shown = pyplay("doc", "-t", kind, name).err
    assert f"the {kind} '{name}' is part of Jinja" in shown
    assert "unknown" not in shown

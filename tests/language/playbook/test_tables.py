"""The tables of actions and keywords agree with the files and the model, and their defaults are the cautious ones."""

from __future__ import annotations

import dataclasses
import subprocess
import sys
from pathlib import Path

import pytest

from pyplay.language.playbook import action_table, keywords
from pyplay.language.playbook.action_table import SHORT_NAMES, traits_of
from pyplay.language.playbook.model import Task
from pyplay.language.playbook.statements import STATEMENTS

ROOT = Path(__file__).parents[3]
MODULES = {path.stem for path in (ROOT / "modules").glob("*.py")}


def test_every_module_action_and_statement_has_a_row() -> None:
    actions = ROOT / "src/pyplay/tasks/actions"
    files = {
        str(path.relative_to(actions).with_suffix(""))
        for path in actions.rglob("*.py")
        if "\nasync def run(" in path.read_text()
    }
    assert SHORT_NAMES.keys() >= MODULES
    assert {row.file for row in action_table.all_traits()} - {""} == files - {"normal"}
    assert {row.name for row in action_table.all_traits() if row.statement} == STATEMENTS.keys()


def test_a_row_is_declared_once() -> None:
    """The `TRAITS` of a module would be ignored if its action has them, too."""
    with_action = [name for name in MODULES if traits_of(name).file]
    assert not [name for name in with_action if "\nTRAITS = " in (ROOT / "modules" / f"{name}.py").read_text()]


@pytest.mark.long
def test_only_the_rows_that_are_asked_for_are_read() -> None:
    script = (
        "from pyplay.language.playbook import action_table, builtin, loader; builtin.is_builtin(builtin.resolve_action('apt'));"
        "print(action_table._read_row.cache_info().currsize)"
    )
    assert subprocess.check_output([sys.executable, "-c", script], text=True) == "1\n"


def test_only_our_own_modules_that_set_no_variables_are_sent_ahead() -> None:
    ahead = [row for row in action_table.all_traits() if row.ahead]
    assert {row.ahead for row in ahead} <= MODULES
    assert not [row.name for row in ahead if "ansible_facts" in (ROOT / "modules" / f"{row.ahead}.py").read_text()]


@pytest.mark.parametrize("name", ["copy", "ansible.builtin.copy", "ansible.legacy.copy"])
def test_every_spelling_leads_to_the_same_row(name: str) -> None:
    assert traits_of(name).full_name == "ansible.builtin.copy"


@pytest.mark.parametrize(
    "name",
    ["mine", "base", "shutdown", "k8s", "ansible.posix.copy", "acme.tools.copy", "acme.tools.debug", "{{ module }}"],
)
def test_a_module_without_a_row_may_do_anything(name: str) -> None:
    row = traits_of(name)
    assert (row.contacts_host, row.sets_variables, row.makes, row.ahead, row.computes) == (True, True, None, "", False)


def test_a_new_keyword_allows_no_shortcut() -> None:
    row = keywords.Keyword("new", keywords.Takes.BOOL, keywords.TASKS, keywords.When.ITEM, "New.")
    assert not row.allows
    assert not row.harmless(True)  # noqa: FBT003


def test_keywords_that_limit_shortcuts_are_unset_by_default() -> None:
    """Workers take None and () for "not set"; any other default would switch the shortcut off for every task."""
    defaults = {field.name: field.default for field in dataclasses.fields(Task)}
    limiting = [row for row in keywords.TASK_FIELDS if not row.allows > keywords.AHEAD]
    assert {defaults[row.field] for row in limiting} == {None, ()}

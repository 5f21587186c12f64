"""The table of facts agrees with the built-in modules."""

from __future__ import annotations

from pathlib import Path

from pyplay.language.playbook.action_table import NO_FACTS, all_traits, is_builtin_fact
from pyplay.transport.shipping.module_text import find_style
from pyplay.transport.shipping.search import builtin_directory


def test_the_table_has_every_module_that_returns_facts() -> None:
    listed = {row.name for row in all_traits() if row.facts != NO_FACTS}
    sources = {path: path.read_bytes() for path in Path(builtin_directory()).glob("*.py")}
    assert {path.stem for path, source in sources.items() if b'"ansible_facts":' in source} == listed
    assert {find_style(path, source) for path, source in sources.items()} == {"pyplay"}  # others would not be limited


def test_the_facts_of_every_row_count_as_built_in() -> None:
    assert all(is_builtin_fact(name) for row in all_traits() for name in (*row.facts.names, *row.facts.prefixes))
    assert not is_builtin_fact("mine")

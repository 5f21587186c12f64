"""Tables of options are read once, however many roles use a module."""

from __future__ import annotations

from typing import TYPE_CHECKING

from loading import plain_loader
from profiled import calls_of

from pyplay.base.config.settings import load_settings
from pyplay.language.collections.finder import Collections
from pyplay.tasks.actions import tables
from pyplay.tasks.actions.tables import OptionTables
from pyplay.transport.shipping.search import ModuleSearch

if TYPE_CHECKING:
    from pathlib import Path


ROLES = 4
TASKS = "- ansible.builtin.command: 'true'\n- copy: {content: x, dest: /x}\n"


def test_a_modules_table_is_read_once_for_all_roles(tmp_path: Path) -> None:
    for number in range(ROLES):
        home = tmp_path / "roles" / f"r{number}" / "tasks"
        home.mkdir(parents=True)
        (home / "main.yml").write_text(TASKS)
    book = tmp_path / "site.yml"
    book.write_text("- hosts: all\n  roles: [r0, r1, r2, r3]\n")
    own = tmp_path / "roles" / "r3" / "library"
    own.mkdir()
    (own / "copy.py").write_text("#!/usr/bin/python\n# a module of the role's own\n")
    settings = load_settings({"HOME": str(tmp_path)}, str(tmp_path))
    loader = plain_loader(settings)
    loader.load_playbook(str(book))
    with calls_of(tables.read_table) as read:
        known = OptionTables(ModuleSearch(settings, [str(tmp_path)]))
        commands, copies = (
            [known.of(task) for task in loader.tasks.values() if task.action == action]
            for action in ("ansible.builtin.command", "copy")
        )
    assert len({id(table) for table in commands}) == 1
    assert [table is not None for table in copies] == [True] * (ROLES - 1) + [False]
    assert 0 < len(read) == len(set(map(str, read))), read


def test_no_collection_is_read_for_the_table_of_a_built_in_action(tmp_path: Path) -> None:
    book = tmp_path / "site.yml"
    book.write_text("- hosts: all\n  tasks:\n    - debug:\n")
    settings = load_settings({"HOME": str(tmp_path)}, str(tmp_path))
    loader = plain_loader(settings)
    loader.load_playbook(str(book))
    debug = next(task for task in loader.tasks.values() if task.action == "debug")
    with calls_of(Collections.full_names_of) as searches:
        assert OptionTables(ModuleSearch(settings, [str(tmp_path)])).of(debug) is not None
    assert not searches

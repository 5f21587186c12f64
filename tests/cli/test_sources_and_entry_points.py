"""Several inventory sources and spellings of a role's entry point give the same result as one would."""

from __future__ import annotations

import json
from typing import TYPE_CHECKING

import pytest

if TYPE_CHECKING:
    from command_line import CommandLine


def test_a_group_with_a_later_parent_is_a_child_of_all_only_if_written_so(pyplay: CommandLine) -> None:
    pyplay.write({"one": "[web]\na\n[db]\nb\n", "two": "[site:children]\nweb\ndb\n[all:children]\ndb\n"})
    listing = json.loads(pyplay("inventory", "-i", "one", "-i", "two", "--list").out)
    assert listing["all"]["children"] == ["ungrouped", "db", "site"]


@pytest.mark.long
def test_an_entry_point_with_its_extension_is_checked(pyplay: CommandLine) -> None:
    pyplay.write({
        "roles/r/meta/argument_specs.yml": "argument_specs: {x: {options: {size: {required: true}}}}",
        "roles/r/tasks/x.yml": "- debug:",
        "site.yml": "- {hosts: localhost, gather_facts: false, tasks: [include_role: {name: r, tasks_from: x.yml}]}",
    })  # fmt: skip
    done = pyplay("site.yml")
    assert (done.code, "size" in done.out) == (2, True)


@pytest.mark.long
def test_constructed_sees_groups_sources_and_cached_facts(pyplay) -> None:
    pyplay.write({
        "ansible.cfg": "[defaults]\nfact_caching = jsonfile\nfact_caching_connection = cache\ninventory = inv\n",
        "inv/a.ini": "[web]\nw1 ansible_connection=local\n[live:children]\nweb\n",
        "inv/b.yml": """
            plugin: constructed
            compose: {where: "[inventory_dir | basename, inventory_file | basename] | join('/')"}
            keyed_groups: [{key: group_names, prefix: in}, {key: rack, prefix: rack}, {key: where, prefix: from}]
        """,
        "site.yml": "- {hosts: w1, gather_facts: false, tasks: [set_fact: {rack: north, cacheable: true}]}\n",
    })  # fmt: skip
    assert pyplay("site.yml").code == 0
    groups = json.loads(pyplay("inventory", "--list").out)
    assert groups.keys() - {"_meta", "all"} == {"web", "live", "in_web", "in_live", "rack_north", "from_inv_a_ini"}


def test_the_source_of_an_added_host_is_null_unless_the_task_sets_it(pyplay: CommandLine) -> None:
    done = pyplay.play("""
        - add_host: {name: one}
        - add_host: {name: two, inventory_dir: /mine}
        - assert:
            that:
              - hostvars.one.inventory_dir is none and hostvars.one.inventory_file is none
              - hostvars.two.inventory_dir == '/mine'
              - inventory_dir is undefined
    """)
    assert done.code == 0, done.out


@pytest.mark.long
def test_only_the_fileglob_filter_takes_wildcards_in_directories(pyplay: CommandLine) -> None:
    pyplay.write({"sites/a/x.conf": ""})
    done = pyplay.play("""
        - assert:
            that:
              - query('fileglob', 'sites/*/*.conf') == []
              - query('fileglob', 'sites/a/*.conf') | length == 1
              - ('sites/*/*.conf' | fileglob) == ['sites/a/x.conf']
    """)
    assert done.code == 0, done.out
    assert "has a wildcard" in done.err

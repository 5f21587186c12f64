"""Roles, names and inventories that public playbooks rely on. The expected values were observed with ansible-core 2.21."""

from __future__ import annotations

import json
import re

import pytest

ROLE = {
    "roles/r/tasks/main.yml": '- {debug: , changed_when: true, notify: ["restart {{ i }}", topic, fixed]}\n',
    "roles/r/handlers/main.yml": """
        - {name: "restart {{ i }}", debug: {msg: "ran named-{{ i }}"}}
        - {listen: topic, debug: {msg: "ran unnamed-{{ i }}"}}
        - {name: constant, listen: topic, debug: {msg: "ran constant-{{ i }}"}}
        - {name: "for {{ i }}", listen: topic, debug: {msg: "ran listener-{{ i }}"}}
        - {name: fixed, debug: {msg: "ran fixed-{{ i }}"}}
    """,
}
BOTH = "named-a unnamed-a listener-a named-b unnamed-b constant-b listener-b fixed-b"
TWICE = {
    "roles: [{role: r, i: a}, {role: r, i: b}]": BOTH,
    "roles: [{role: r, vars: {i: a}}, {role: r, vars: {i: b}}]": BOTH,
    "roles: [{role: r, i: a}, {role: r, i: a}]": "unnamed-a named-a unnamed-a constant-a listener-a fixed-a",
    "tasks: [{import_role: {name: r}, vars: {i: a}}, {import_role: {name: r}, vars: {i: b}}]": BOTH,
    "tasks: [{include_role: {name: r}, vars: {i: a}}, {include_role: {name: r}, vars: {i: b}}]": BOTH,
    "tasks: [{include_role: {name: r}, loop: [a, b], loop_control: {loop_var: i}}]": BOTH,
    "roles: [{role: r, i: a}], tasks: [{include_role: {name: r}, vars: {i: b}}]": BOTH,
}


@pytest.mark.parametrize("command", ["site.yml", "apply site.yml --auto-approve"])
def test_a_role_that_is_used_twice_keeps_both_sets_of_handlers(pyplay, command) -> None:
    plays = "".join(f"- {{hosts: localhost, gather_facts: false, {body}}}\n" for body in TWICE)
    pyplay.write({**ROLE, "site.yml": plays})
    done = pyplay(*command.split())
    assert done.code == 0, done.out + done.err
    ran = [" ".join(re.findall(r'"msg": "ran ([\w-]+)"', play)) for play in done.out.split("PLAY [")[1:]]
    assert ran[-len(TWICE) :] == list(TWICE.values())


def test_a_linked_role_has_its_real_path(pyplay) -> None:
    pyplay.write({"real/r/tasks/main.yml": "- debug: {var: role_path}\n"})
    (pyplay.root / "roles").symlink_to("real")
    assert f'"{pyplay.root.resolve()}/real/r"' in pyplay.play("- include_role: {name: r}").out


def collection(name, files):
    return {f"collections/ansible_collections/{name.replace('.', '/')}/{path}": text for path, text in files.items()}


def test_moved_and_renamed_plugins_keep_their_old_names(pyplay) -> None:
    def module(name):
        return {f"plugins/modules/{name}.sh": f'#!/bin/sh\n# WANT_JSON\necho \'{{"ran": "{name}"}}\'\n'}

    routing = "plugin_routing: {modules: {aws_thing: {redirect: community.aws.thing}}}"
    mac = "class FilterModule:\n    def filters(self):\n        return {'random_mac': str.upper}\n"
    pyplay.write(
        collection("community.general", module("ini_file") | {"plugins/filter/random_mac.py": mac})
        | collection("community.crypto", module("x509_certificate"))
        | collection("openstack.cloud", module("server") | module("identity_user"))
        | collection("community.aws", module("thing") | {"meta/runtime.yml": routing})
    )
    names = {
        "ansible.builtin.ini_file": "ini_file",
        "ansible.legacy.ini_file": "ini_file",
        "openssl_certificate": "x509_certificate",
        "os_server": "server",
        "ansible.builtin.os_user": "identity_user",
        "aws_thing": "thing",
    }
    tasks = "".join(f"- {{{old}: , register: it, failed_when: it.ran != '{new}'}}\n" for old, new in names.items())
    done = pyplay.play(tasks + "- assert: {that: \"'a' | ansible.builtin.random_mac == 'A'\"}")
    assert (done.code, "ok=7" in done.out) == (0, True), done.out + done.err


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


def test_a_listing_under_the_name_of_ansible_has_no_addresses(pyplay) -> None:
    pyplay.write({"site.yml": "- {hosts: localhost, tasks: [ping: ]}\n"})
    assert pyplay.called("ansible-playbook", "site.yml", "--list-tasks", "-v").out.endswith("      ping\tTAGS: []\n")
    assert "ADDRESS" in pyplay("site.yml", "--list-tasks", "-v").out


def test_a_new_role_may_be_named_by_its_path(pyplay) -> None:
    assert pyplay("galaxy", "role", "init", "roles/app").code == 0
    assert (pyplay.root / "roles/app/tasks/main.yml").is_file()


def test_each_dumped_setting_is_listed(pyplay) -> None:
    dumped = {
        entry["name"] for entry in json.loads(pyplay("config", "dump", "--format", "json").out) if "name" in entry
    }
    assert "CONFIG_FILE" in dumped
    assert dumped <= json.loads(pyplay("config", "list", "--format", "json").out).keys()

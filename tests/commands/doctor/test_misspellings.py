"""`doctor` names misspelt variables and directories, and leaves other names alone."""

import pytest

from pyplay.base.source.vault import VaultSecret, encrypt
from pyplay.commands.doctor.misspellings import is_misspelling

PROJECT = {
    "ansible.cfg": "[defaults]\ninventory = hosts",
    "hosts": "web1",
    "site.yml": "- {hosts: all, roles: [shop]}",
    "roles/shop/defaults/main.yml": "shop_port: 80",
    "roles/shop/tasks/main.yml": "- {template: {src: shop.conf, dest: /a}, when: shop_enabled | default(true)}",
    "roles/shop/templates/shop.conf": "shop_limit {{ shop_host }}:{{ shop_port }}",
}
TYPO = {"group_vars/all.yml": "shop_prot: 8080\nshop_host: a"}


def mistakes(done):
    return done.out.partition("Likely mistakes\n")[2].partition("\n\n")[0]


@pytest.mark.parametrize(("name", "other"), [
    ("a_prot", "a_port"), ("a_ports", "a_port"), ("aport", "a_port"), ("a-port", "a_port"), ("A_PORT", "a_port"),
    ("a_pory", "a_port"), ("a_dri", "a_dir"), ("db_passwd", "db_password"), ("dbxport", "db_port"),
])  # fmt: skip
def test_a_slip_is_a_misspelling(name, other):
    assert is_misspelling(name, other)


@pytest.mark.parametrize(("name", "other"), [
    ("a_port", "a_port"), ("a_port2", "a_port"), ("dns2", "dns1"), ("a_ipv6", "a_ipv4"), ("a_port_b", "a_port"),
    ("a_port_b", "a_port_a"), ("a_gid", "a_uid"), ("db_port", "lb_port"), ("a_min", "a_max"), ("_a_port", "a_port"),
    ("a_internal", "a_external"), ("a_https_port", "a_http_port"),
])  # fmt: skip
def test_a_sibling_is_no_misspelling(name, other):
    assert not is_misspelling(name, other)


@pytest.mark.parametrize(("files", "words", "expected"), [
    (TYPO, "", "(group_vars/all.yml:1)\n    did you mean 'shop_port'?"),
    ({"hosts": "web1 shop_hots=a"}, "site.yml", "did you mean 'shop_host'?"),
    ({}, "site.yml -e shop_enable=no", "did you mean 'shop_enabled'?"),
    ({"site.yml": "- {hosts: all, vars: {shop_prot: 1}, roles: [shop]}"}, "site.yml", "(site.yml:1)"),
    ({"site.yml": "- {hosts: all, roles: [{role: shop, shop_prot: 1}]}"}, "site.yml", "(site.yml:1)"),
    ({"site.yml": "- {hosts: all, tasks: [{import_role: {name: shop}, vars: {shop_prot: 1}}]}"}, "site.yml", "prot"),
    (TYPO | {"other.yml": "a: \"{{ vars['blog_' ~ b] }}\"", "requirements.yml": "- name: acme.blog"}, "", "prot"),
    ({"vars/a.yml": "shop_prot: 1", "tasks/a.yml": ""}, "-e @vars/a.yml", "(-e)"),
    ({"group_vars/all.yml": "{hop_port: 1, 3: a, '': b}"}, "", "did you mean 'shop_port'?"),
    ({"group_var/all.yml": ""}, "", "rename it to group_vars"),
])  # fmt: skip
def test_a_misspelt_name_is_reported_without_failing(pyplay, files, words, expected):
    pyplay.write(PROJECT | files)
    done = pyplay("doctor", *words.split())
    assert (done.code, expected in mistakes(done), mistakes(done).count("  - ")) == (0, True, 1), done.out


@pytest.mark.parametrize("files", [
    pytest.param(TYPO | {"ops/other.yml": "- {hosts: all, tasks: [debug: var=shop_prot]}"}, id="another playbook"),
    pytest.param(TYPO | {"action_plugins/a.py": "task_vars['shop_prot']"}, id="a plugin"),
    pytest.param(TYPO | {"roles/b/tasks/main.yml": "", "roles/b/defaults/main.yml": "shop_prot: 1"}, id="a default"),
    pytest.param(TYPO | {"a.j2": "{{ vars['shop_' + key] }}"}, id="a prefix"),
    pytest.param(TYPO | {"a.j2": "{{ lookup('vars', key ~ '_prot') }}"}, id="a suffix"),
    pytest.param(TYPO | {"a.j2": "{{ query('ansible.builtin.varnames', '^shop') }}"}, id="a pattern"),
    pytest.param(TYPO | {"requirements.yml": "- name: acme.shop"}, id="a role that is not installed"),
    pytest.param({"group_vars/all.yml": "shop_port: 1\nshop_ports: [1]"}, id="both are set"),
    pytest.param({"group_vars/all.yml": "shop_limits: 1"}, id="close only to plain text"),
    pytest.param({"hostvars/a.yml": "", "b.yml": "vars_files: [hostvars/a.yml]"}, id="a directory that is named"),
])  # fmt: skip
def test_a_name_that_may_be_meant_is_not_reported(pyplay, files):
    pyplay.write(PROJECT | files)
    assert mistakes(pyplay("doctor")) == ""


def test_a_vault_is_checked_without_showing_a_value(pyplay):
    secret = VaultSecret("default", b"word")
    pyplay.write(PROJECT | {
        "password": "word",
        "group_vars/all.yml": encrypt(b"shop_prot: canary\nshop_hosts: canary", secret),
        "roles/shop/templates/secret.j2": encrypt(b"{{ shop_hosts }}", secret),
    })  # fmt: skip
    done = pyplay("doctor", "-v", "--vault-password-file", "password", "site.yml")
    assert ("shop_prot" in done.out, "shop_hosts" in done.out, "canary" in done.out + done.err) == (True, False, False)

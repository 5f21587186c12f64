"""Magic variables. The expected values were observed in ansible-core 2.21."""

from __future__ import annotations

import sys
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
import yaml

from pyplay.base.config.options import RunOptions
from pyplay.base.config.settings import Settings
from pyplay.base.diagnostics.errors import UndefinedError
from pyplay.base.source.text import Trusted
from pyplay.language.inventory.members import short_hostname
from pyplay.language.templating.scope import Stage
from pyplay.language.variables.magic import FALLBACKS, HOST_MAGIC, MAGIC

HOSTS = ["h1", "h2.example.com"]


def ready(world: Any) -> Any:
    """Return `world` with something to see for every magic variable."""
    world.options = replace(
        world.options,
        check=True,
        diff=True,
        forks=7,
        limit="h1",
        tags=("x",),
        skip_tags=("y",),
        verbosity=2,
        inventory_sources=("/inv",),
    )
    dependency = world.new_role("dep")
    outer = world.new_role("outer")
    top = world.new_role("top", dependencies=(dependency,), parents=(outer,))
    dependency.parents = (top,)
    world.play.roles.append(top)
    world.play.name = "first"
    world.task = world.new_task(
        role=top, environment=({"A": Trusted("{{ v }}")},), search_dirs=("/roles/top/tasks",), vars={"v": 1}
    )
    world.inventory.hosts["h1"].source = "/etc/inv/hosts"
    world.write("", "play", ansible_play_hosts=["h1"], ansible_play_batch=["h1"], ansible_play_hosts_all=HOSTS)
    world.write("h1", "facts", ansible_distribution="Debian", ansible_local={"x": 1}, plain=2)
    return world


ROWS: dict[str, Any] = {
    "ansible_check_mode": True,
    "ansible_collection_name": None,
    "ansible_config_file": None,
    "ansible_dependent_role_names": ["dep"],
    "ansible_diff_mode": True,
    "ansible_facts": {"distribution": "Debian", "ansible_local": {"x": 1}, "plain": 2},
    "ansible_forks": 7,
    "ansible_inventory_sources": ["/inv"],
    "ansible_limit": "h1",
    "ansible_parent_role_names": ["outer"],
    "ansible_parent_role_paths": ["/roles/outer"],
    "ansible_play_batch": ["h1"],
    "ansible_play_hosts": ["h1"],
    "ansible_play_hosts_all": HOSTS,
    "ansible_play_name": "first",
    "ansible_play_role_names": ["top"],
    "ansible_playbook_python": sys.executable,
    "ansible_role_name": "top",
    "ansible_role_names": ["dep", "top"],
    "ansible_run_tags": ["x"],
    "ansible_skip_tags": ["y"],
    "ansible_verbosity": 2,
    "environment": [{"A": 1}],
    "group_names": ["web"],
    "groups": {"all": HOSTS, "ungrouped": [], "web": HOSTS},
    "inventory_dir": "/etc/inv",
    "inventory_file": "/etc/inv/hosts",
    "inventory_hostname": "h1",
    "inventory_hostname_short": "h1",
    "play_hosts": ["h1"],
    "role_name": "top",
    "role_names": ["top"],
    "role_path": "/roles/top",
}


@pytest.mark.parametrize("name", ROWS)
def test_the_value_of_a_magic_variable(world: Any, name: str) -> None:
    assert ready(world).render(f"{{{{ {name} }}}}") == ROWS[name]


def test_every_magic_variable_has_its_row() -> None:
    assert {*MAGIC, *HOST_MAGIC} - set(ROWS) == {"ansible_search_path", "ansible_version", "hostvars", "playbook_dir"}


def test_version_directories_and_search_path(world: Any) -> None:
    ready(world)
    assert world.render("{{ ansible_version.full is version('2.21', '>=') if false else ansible_version.minor }}") == 22
    assert world.render("{{ ansible_version.string }}").startswith("2.22.")
    assert world.render("{{ playbook_dir }}") == world.basedir
    assert world.render("{{ ansible_search_path }}") == [
        "/roles/top",
        "/roles/outer",
        "/roles/top/tasks",
        world.basedir,
    ]


@pytest.mark.parametrize("name", sorted(MAGIC))
def test_magic_variables_cannot_be_overridden(world: Any, name: str) -> None:
    ready(world).extra_vars[name] = "mine"
    assert world.render(f"{{{{ {name} }}}}") != "mine"


@pytest.mark.parametrize("name", [*HOST_MAGIC, "ansible_facts"])
def test_magic_variables_of_the_host_can_be_overridden(world: Any, name: str) -> None:
    ready(world).task.vars = {name: "mine"}
    assert world.render(f"{{{{ {name} }}}}") == "mine"


@pytest.mark.parametrize("name", ["role_name", "role_path", "ansible_limit", "ansible_parent_role_names"])
def test_magic_variables_that_do_not_apply_are_undefined(world: Any, name: str) -> None:
    with pytest.raises(UndefinedError):
        world.render(f"{{{{ {name} }}}}")


def test_a_dependency_has_no_parent_that_included_it(world: Any) -> None:
    ready(world)
    dependency = world.play.roles[0].dependencies[0]
    assert world.render("{{ ansible_parent_role_names | default('none') }}", role=dependency) == "none"


def test_a_role_of_a_collection(world: Any) -> None:
    role = world.new_role("web")
    role.fqcn = "acme.tools.web"
    assert (
        world.render("{{ ansible_role_name }} {{ ansible_collection_name }} {{ role_name }}", role=role)
        == "acme.tools.web acme.tools web"
    )


def test_facts_are_injected_unless_they_are_connection_variables(world: Any) -> None:
    world.write(
        "h1",
        "facts",
        ansible_os_family="Debian",
        ansible_host="evil",
        ansible_python_interpreter="evil",
        ansible_ssh_host_key_rsa="key",
    )
    world.inventory.hosts["h1"].own_vars()["ansible_host"] = "10.0.0.1"
    assert (
        world.render("{{ ansible_os_family }} {{ ansible_host }} {{ ansible_ssh_host_key_rsa }}")
        == "Debian 10.0.0.1 key"
    )
    assert world.render("{{ ansible_python_interpreter | default('none') }} {{ ansible_facts.host }}") == "none evil"
    world._manager, world.settings = None, world.settings.changed(inject_facts_as_vars=False)
    assert world.render("{{ ansible_os_family | default('none') }} {{ ansible_facts.os_family }}") == "none Debian"


def test_facts_are_replaced_by_name(world: Any) -> None:
    world.write("h1", "facts", ansible_a={"x": 1}, ansible_b=1)
    assert world.render("{{ ansible_facts }}") == {"a": {"x": 1}, "b": 1}
    world.write("h1", "facts", ansible_a={"y": 2})
    assert world.render("{{ ansible_facts }}") == {"a": {"y": 2}, "b": 1}


def test_facts_are_data(world: Any) -> None:
    world.write("h1", "facts", ansible_evil="{{ inventory_hostname }}")
    assert (
        world.render("{{ ansible_evil }} {{ ansible_facts.evil }}")
        == "{{ inventory_hostname }} {{ inventory_hostname }}"
    )


def test_without_a_host_the_variables_of_the_play_are_seen(world: Any) -> None:
    world.play.vars = {"p": 1}
    world.extra_vars["e"] = 2
    assert (
        world.render("{{ p }} {{ e }} {{ inventory_hostname | default('none') }} {{ groups.web | length }}", host=None)
        == "1 2 none 2"
    )


def test_a_host_that_the_inventory_does_not_have(world: Any) -> None:
    world.write("10.1.1.1", "set_facts", x=1)
    assert world.render("{{ inventory_hostname }} {{ group_names }} {{ x }}", host="10.1.1.1") == "10.1.1.1 [] 1"


def test_the_implicit_localhost_sees_group_vars_of_all(world: Any) -> None:
    world.inventory.set_group_vars("all", {"g": 1})
    assert world.render("{{ g }} {{ ansible_connection }} {{ group_names }}", host="localhost") == "1 local []"


def test_host_lists_are_lists_and_a_template_changes_only_its_own_copy(world: Any) -> None:
    ready(world)
    assert world.render("{{ 'h1' in groups['web'] }} {{ groups.web + ['x'] }}") == f"True {[*HOSTS, 'x']}"
    assert (
        world.render(
            "{% set _ = groups.web.append('x') %}{% set _ = ansible_play_hosts.append('y') %}{{ groups.web | length }}"
        )
        == 3
    )
    assert type(world.render("{{ groups }}")["web"]) is list
    assert type(world.render("{{ ansible_play_hosts }}")) is list
    assert world.render("{{ groups.web }} {{ ansible_play_hosts }}") == f"{HOSTS} ['h1']"


def test_names_lists_exactly_what_get_finds(world: Any) -> None:
    ready(world)
    scope = world.manager.scope("h1", world.play, world.task)
    names = set(scope.names())
    assert {"inventory_hostname", "ansible_facts", "ansible_distribution", "v", "role_name", "hostvars"} <= names
    assert all(repr(scope.get(name)) != "MISSING" for name in names)
    assert repr(scope.get("ansible_nothing")) == "MISSING"


@pytest.mark.parametrize(
    ("host_vars", "fields", "expected"),
    [
        ({}, {}, "h1 h1 none none"),
        ({"ansible_host": "10.0.0.1"}, {}, "10.0.0.1 10.0.0.1 none none"),
        ({"ansible_ssh_host": "10.0.0.2", "ansible_ssh_port": 22}, {}, "10.0.0.2 10.0.0.2 none 22"),
        ({}, {"remote_user": "bob", "port": 2222}, "h1 h1 bob none"),
        ({"ansible_user": "eve"}, {"remote_user": "bob"}, "h1 h1 eve none"),
        ({}, {"remote_user": Trusted("{{ ansible_user | default('x') }}")}, "h1 h1 x none"),
        ({}, {"remote_user": Trusted("{{ 'ro' }}ot")}, "h1 h1 root none"),
    ],
)
def test_connection_variables_have_defaults(
    world: Any, host_vars: dict[str, Any], fields: dict[str, Any], expected: str
) -> None:
    world.inventory.hosts["h1"].own_vars().update(host_vars)
    text = "{{ ansible_host }} {{ ansible_ssh_host }} {{ ansible_user | default('none') }} {{ ansible_port | default('none') }}"
    assert world.render(text, vars={"x": 1}, **fields) == expected


@pytest.mark.parametrize("prefix", ["ansible_", "ansible_ssh_"])
def test_the_settings_for_a_login_are_variables_too(world: Any, prefix: str) -> None:
    world.settings = Settings(remote_user="deploy", remote_port=2200, private_key_file="/keys/deploy")
    text = " ".join(f"{{{{ {prefix}{name} }}}}" for name in ("user", "port", "private_key_file"))
    assert world.render(text) == "deploy 2200 /keys/deploy"
    assert world.render(text, remote_user="bob", port=2222) == "bob 2200 /keys/deploy"


@pytest.mark.parametrize(
    ("host_vars", "fields", "expected"),
    [
        ({}, {}, "ssh"),
        ({}, {"connection": "local"}, "local"),
        ({}, {"connection": "smart"}, "ssh"),
        ({"ansible_connection": "local"}, {"connection": "ssh"}, "local"),
        ({}, {"connection": Trusted("{{ ansible_connection | default('x') }}")}, "x"),
    ],
)
def test_the_kind_of_connection_is_known(
    world: Any, host_vars: dict[str, Any], fields: dict[str, Any], expected: str
) -> None:
    world.inventory.hosts["h1"].own_vars().update(host_vars)
    assert world.render("{{ ansible_connection | default('none') }}", vars={"x": 1}, **fields) == expected


@pytest.mark.parametrize(
    ("host_vars", "expected"),
    [
        ({}, "{{ typed }} {{ typed }}"),
        ({"ansible_password": "a"}, "a a"),
        ({"ansible_ssh_pass": "b"}, "b b"),
        ({"ansible_password": "a", "ansible_ssh_pass": "b"}, "a b"),
    ],
)
def test_the_password_that_was_typed_is_data(world: Any, host_vars: dict[str, Any], expected: str) -> None:
    world.options = replace(world.options, connection_password="{{ typed }}")
    world.inventory.hosts["h1"].own_vars().update(host_vars)
    assert world.render("{{ ansible_password }} {{ ansible_ssh_pass }}", vars={"typed": 1}) == expected


@pytest.mark.parametrize(
    ("stage", "expected"),
    [(Stage.UNCONNECTED, "- - -"), (Stage.KEYWORDS, "deploy deploy 2200"), (Stage.ACTION, "deploy - 2222")],
)
def test_the_outermost_stage_decides_the_defaults(world: Any, stage: Stage, expected: str) -> None:
    world.settings = Settings(remote_user="deploy", remote_port=2200)
    templar = world.manager.templar("h1", world.play, world.new_task(port=2222)).at(Stage.ACTION).with_vars({"x": 1})
    text = " ".join(f"{{{{ ansible_{name} | default('-') }}}}" for name in ("user", "ssh_user", "port"))
    assert templar.at(stage).resolve(Trusted(text)) == expected


def test_a_template_of_the_delegate_is_rendered_with_its_own_variables(world: Any) -> None:
    world.inventory.hosts["h2.example.com"].own_vars()["ansible_host"] = Trusted("{{ inventory_hostname }}.lan")
    templar = world.manager.templar("h1", world.play, world.task).at(Stage.KEYWORDS, "h2.example.com")
    assert templar.resolve(Trusted("{{ ansible_host }}")) == "h2.example.com.lan"


def test_a_keyword_may_read_its_own_variable_if_the_host_is_its_own_delegate(world: Any) -> None:
    task = world.new_task(remote_user=Trusted("{{ ansible_user | default('admin') }}"))
    templar = world.manager.templar("h1", world.play, task).at(Stage.KEYWORDS, "h1")
    assert templar.resolve(Trusted("{{ ansible_user }}")) == "admin"


def test_a_connection_variable_without_a_default_says_where_to_set_it(world: Any) -> None:
    with pytest.raises(UndefinedError) as caught:
        world.render("{{ ansible_user }}")
    assert "set it in the inventory" in caught.value.diagnostics[0].help


def test_hostvars_have_no_default_connection_variables(world: Any) -> None:
    assert world.render("{{ hostvars.h1.ansible_host | default('none') }}") == "none"
    assert world.render("{{ hostvars.h1.ansible_connection | default('none') }}") == "none"


def test_each_magic_variable_is_compared_with_ansible_core() -> None:
    case = Path(__file__).parents[2] / "parity" / "cases" / "magic" / "shown.yml"
    (task,) = yaml.safe_load(case.read_text())
    assert MAGIC.keys() | HOST_MAGIC.keys() | FALLBACKS.keys() <= task["debug"]["msg"].keys()


def test_the_short_name_of_an_address_is_the_address() -> None:
    assert [short_hostname(name) for name in ("192.0.2.1", "1.example.co.uk")] == ["192.0.2.1", "1"]


@pytest.mark.parametrize(("option", "seconds"), [(None, 10), (7, 7)])
def test_the_timeout_is_that_of_the_command_line_or_else_the_setting(world: Any, option: Any, seconds: int) -> None:
    world.options = RunOptions(timeout=option)
    assert world.render("{{ ansible_timeout }}") == seconds

"""The plugin `constructed`, whose groups and variables come from the same code as those of a cloud's plugin."""

import json
import re
from typing import NamedTuple

import pytest

HOSTS = "[web]\nw1 os=linux num=3 empty='\"\"' labels=\"{'env':'prod','role':'','n':None}\" l=\"['x','y z']\"\nw2 os=bsd num=1\nd-1\n"


class Built(NamedTuple):
    groups: dict
    hostvars: dict
    codes: list
    said: str


def build(pyplay, config, *words):
    pyplay.write({"1.ini": HOSTS, "2.yml": "plugin: constructed\n" + config})
    done = pyplay("inventory", "--list", "-i", "1.ini", "-i", "2.yml", *words)
    assert done.code == 0, done.err
    found = json.loads(done.out)
    others = ("_meta", "all", "ungrouped", "web")
    groups = {name: group.get("hosts") or group["children"] for name, group in found.items() if name not in others}
    return Built(groups, found["_meta"]["hostvars"], re.findall(r"warning\[([\w-]+)]", done.err), done.err)


@pytest.mark.parametrize(
    ("options", "expected"),
    [
        ("{key: os}", {"_linux": ["w1"], "_bsd": ["w2"]}),
        ("{key: os, prefix: os}", {"os_linux": ["w1"], "os_bsd": ["w2"]}),
        ("{key: os, prefix: os, separator: ''}", {"oslinux": ["w1"], "osbsd": ["w2"]}),
        ("{key: os, separator: '-'}", {"_linux": ["w1"], "_bsd": ["w2"]}),
        ("{key: labels, prefix: t}", {"t_env_prod": ["w1"], "t_role_": ["w1"], "t_n_None": ["w1"]}),
        (
            "{key: labels, prefix: t, trailing_separator: false}",
            {"t_env_prod": ["w1"], "t_role": ["w1"], "t_n": ["w1"]},
        ),
        ("{key: labels, prefix: t, default_value: d}", {"t_env_prod": ["w1"], "t_role_d": ["w1"], "t_n_d": ["w1"]}),
        (
            "{key: l, prefix: l, parent_group: 'p_{{ os }}'}",
            {"l_x": ["w1"], "l_y_z": ["w1"], "p_linux": ["l_x", "l_y_z"]},
        ),
        ("{key: empty, prefix: e}", {}),
        ("{key: empty, prefix: e, default_value: none}", {"e_none": ["w1"]}),
        ("{key: nope}", {}),
        ("{key: '[]', prefix: x}", {}),
        ("{key: '[none]', prefix: x, default_value: d}", {"x_d": ["w1", "w2", "d-1"]}),
        ("{key: \"['']\", prefix: x, default_value: d}", {"x_d": ["w1", "w2", "d-1"]}),
    ],
)
def test_keyed_groups_are_named_by_their_options(pyplay, options, expected):
    assert build(pyplay, f"keyed_groups: [{options}]\n").groups == expected


def test_the_leading_separator_can_go(pyplay):
    config = "leading_separator: false\nkeyed_groups: [{key: os}, {key: labels}]\n"
    assert set(build(pyplay, config).groups) == {"linux", "env_prod", "role_", "n_None", "bsd"}


def test_conditional_groups_get_names_that_are_variable_names(pyplay):
    config = "groups:\n  big: num > 2\n  in: \"'linux' in os\"\n  named-x: inventory_hostname.startswith('w')\n"
    built = build(pyplay, config)
    assert (built.groups, built.codes) == ({"big": ["w1"], "in": ["w1"], "named_x": ["w1", "w2"]}, [])


def test_composed_variables_are_seen_by_groups_but_not_by_later_variables(pyplay):
    built = build(pyplay, "compose:\n  sum: num + 1\n  more: sum * 2\n  bad: nope\ngroups: {four: sum == 4}\n")
    assert built.hostvars["w1"]["sum"] == 4
    assert not {"more", "bad"} & built.hostvars["w1"].keys()
    assert built.groups == {"four": ["w1"]}
    assert "the variable 'more' is left out" in built.said


@pytest.mark.parametrize("entry", ["compose: {made: nope}", "groups: {made: nope}", "keyed_groups: [{key: nope}]"])
def test_an_entry_that_fails_for_every_host_is_named_once(pyplay, entry):
    built = build(pyplay, f"{entry}\n")
    assert (built.groups, built.codes) == ({}, ["dropped-expression"])
    assert "nope" in built.said


def test_an_entry_that_fails_for_some_hosts_is_dropped_in_silence(pyplay):
    built = build(pyplay, "groups: {made: labels.env == 'prod'}\n")
    assert (built.groups, built.codes) == ({"made": ["w1"]}, [])


@pytest.mark.parametrize(
    "config",
    [
        "strict: true\ncompose: {bad: nope}\n",
        "strict: true\ngroups: {bad: nope}\n",
        "strict: true\nkeyed_groups: [{key: nope}]\n",
        "strict: true\nkeyed_groups: [{key: \"''\"}]\n",
        "keyed_groups: [{key: '3'}]\n",
        "strict: 'yes'\nkeyed_groups: [{prefix: a}]\n",
        "keyed_groups: [{key: os, default_value: a, trailing_separator: false}]\n",
        "keyed_groups: {key: os}\n",
    ],
)
def test_errors_of_the_configuration(pyplay, config):
    built = build(pyplay, config)
    assert (built.groups, built.codes) == ({}, ["unparsed-inventory"])
    assert "is a plugin configuration" not in built.said


def test_a_misspelt_option_is_named(pyplay):
    built = build(pyplay, "composed: {a: b}\nkeyed_groups: [{key: os, prefx: a}]\n")
    assert (built.groups["_linux"], built.codes) == (["w1"], ["unknown-option"])


@pytest.mark.parametrize(
    ("condition", "holds"),
    [("os == 'linux'", True), ("true", True), ("false", False), ("'1'", False), ("'l'", False), ("'nope'", False)],
)
def test_conditions_of_groups_are_boolean(pyplay, condition, holds):
    assert ("made" in build(pyplay, f"groups: {{made: {condition}}}\n").groups) is holds


def test_extra_vars_and_vars_files_are_used_on_request(pyplay):
    pyplay.write({"group_vars/web": "v: 1\n"})
    plain = "compose: {c: e}\ngroups: {a: c is defined, b: v is defined}\n"
    assert build(pyplay, plain, "-e", "e=1").groups == {}
    built = build(pyplay, plain + "use_extra_vars: true\nuse_vars_plugins: true\n", "-e", "e=1")
    assert built.groups == {"a": ["w1", "w2", "d-1"], "b": ["w1", "w2", "d-1"]}


@pytest.mark.long
def test_an_expression_does_not_see_the_variables_of_all(pyplay):
    pyplay.write({"group_vars/all": "env: prod\n"})
    built = build(pyplay, "use_vars_plugins: true\ngroups: {prod: env == 'prod'}\n")
    assert built.groups == {}
    assert "the group 'prod' is left out" in built.said

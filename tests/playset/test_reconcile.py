"""Reading the file, rendering, comparing and ownership."""

from __future__ import annotations

import json
import re
from pathlib import Path

import pytest
import yaml
from hypothesis import given
from hypothesis import strategies as st
from playset_site import INVENTORY, numbered

from pyplay.base.source.vault import VaultSecret, encrypt
from pyplay.base.source.yaml import load_text
from pyplay.playset import steering
from pyplay.playset.definition.parse import parse_playsets
from pyplay.playset.definition.schema import json_schema
from pyplay.playset.errors import PlaysetError
from pyplay.playset.templates import contains_template
from pyplay.playset.values import encode, to_yaml


def actions(site):
    return {each.name[4:]: f"{each.action}{' held' * bool(each.held)}" for each in site.reconcile().differences}


@pytest.mark.parametrize(("keys", "words"), [
    ({"stratgy": {}}, "strategy"),
    ({"strategy": "rolling"}, "all_at_once"),
    ({"strategy": {"rolling": []}}, "at least 1"),
    ({"strategy": {"rolling": [{"match": {}, "max_update": "120%"}]}}, "percentage"),
    ({"strategy": {"rolling": [{"match": {}, "soak": "5 minutes"}]}}, "duration"),
    ({"strategy": {"rolling": [{"match": [{"key": "a", "operator": "In"}]}]}}, "take `values`"),
    ({"strategy": {"rolling": [{"match": {"ring": "canry"}}]}}, "step 1 matches no application"),
    ({"template": {"labels": {"a": 1}}, "strategy": {"rolling": [{"match": {}}, {"match": {"a": 1}}]}}, "already in an earlier step"),
    ({"strategy": {"rolling": [{"match": {"ring": "canry"}}, {"match": {}}]}}, "falls through to step 2"),
    ({"notify": [{"url": "example.com/hook"}]}, "https://"),
    ({"timeout": "99999999999d"}, "duration"),
    ({"policy": "create_only"}, "create-only"),
    ({"notify": [{"url": "https://a", "token": "clear"}]}, "token_file"),
    ({"notify": [{"command": ["{{ a }}"]}]}, "without templates"),
    ({"health": {"tasks": [{"ping": None, "delegate_too": "a"}]}}, "delegate_to"),
    ({"windows": [{"kind": "deny", "start": 1320}]}, "in quotes"),
    ({"template": {"playbook": {"path": "a", "revision": "v1"}}}, "playbook.repo"),
    ({"template": {"playbook": "app/other.yml"}}, "file app/other.yml not found"),
    ({"template": {"labels": {"a": "{{ missing }}"}}}, "'missing' is undefined"),
])  # fmt: skip
def test_mistakes_have_a_place_and_a_hint(site, keys, words):
    site.define(numbered(1), **keys)
    with pytest.raises(PlaysetError) as caught:
        site.reconcile()
    fault = caught.value.diagnostics[0]
    assert words in fault.message + fault.help
    assert fault.origin.line > 5


def test_a_step_may_be_empty_if_it_says_so(site):
    site.define(numbered(1), strategy={"rolling": [{"match": {"a": 1}, "allow_empty": True}, {"match": {}}]})
    assert actions(site) == {"1": "create"}


@pytest.mark.long
def test_the_documented_example_fits_the_schema():
    page = (Path(__file__).parents[2] / "docs/reference/playset-file.md").read_text()
    text = re.search(r"```yaml\n(.*?)```", page, re.DOTALL)[1]
    assert parse_playsets(load_text(text, "example"), "example")[0].steps[0].soak == 300
    validator = pytest.importorskip("jsonschema").Draft202012Validator(json_schema())
    validator.validate(yaml.safe_load(text))
    assert not validator.is_valid(yaml.safe_load(text.replace("groups:", "group:")))


def test_two_sets_with_one_name_are_both_named(site):
    site.define(numbered(2, 1), {"matrix": [numbered(1), {"list": [{"m": 5}]}]})
    with pytest.raises(PlaysetError, match="app-1") as caught:
        site.reconcile()
    assert caught.value.diagnostics[0].notes == (
        'set 2 of generator 1 (list, line 4): {"n": 1}',
        'set 1 of generator 2 (matrix, line 7): {"n": 1, "m": 5}',
    )


def test_a_generator_overrides_the_template_and_vars_wait_for_the_run(site):
    template = {"labels": {"a": "{{ n }}"}, "vars": {"v": "{{ ansible_facts.x }}"}, "inventory": "{{ file }}"}
    site.define(
        numbered(1, file=f"{site.root}/hosts.ini") | {"template": {"hosts": "region_eu", "labels": {"b": True}}},
        template=template,
    )
    application = site.reconcile().applications["app-1"]
    assert (application.hosts, application.labels, application.spec["vars"]) == (
        ("h1", "h2"),
        {"a": 1, "b": True},
        template["vars"],
    )


@pytest.mark.parametrize(("template", "data", "message"), [
    ({"name": "{{ v }}"}, {"v": "../x"}, "not a valid application name"),
    ({"name": "{{ v }}"}, {"v": "--check"}, "not a valid application name"),
    ({"playbook": "app/{{ v }}"}, {"v": "../hosts.ini"}, "escapes its directory"),
    ({"inventory": "{{ v }}"}, {"v": "/bin/true"}, "escapes its directory"),
    ({"inventory": "{{ v }}"}, {"v": "a,b"}, "a,b not found"),
    ({"hosts": "h{{ v }}"}, {"v": "1,all"}, "operators"),
    ({"hosts": "{{ v }}:&all"}, {"v": ""}, "empty"),
    ({"playbook": {"repo": "{{ v }}", "path": "a"}}, {"v": "file:///srv/other"}, "escapes its directory"),
    ({"playbook": {"repo": "{{ v }}", "path": "a"}}, {"v": "ext::sh -c id"}, "escapes its directory"),
    ({"playbook": {"repo": "repo", "revision": "{{ v }}", "path": "a"}}, {"v": "--output=x"}, "no branch"),
    ({"playbook": {"repo": "repo", "path": "{{ v }}"}}, {"v": "link"}, "file link not found in"),
    ({"playbook": {"repo": "git@localhost:team/{{ v }}", "path": "a"}}, {"v": "../other/x"}, "escapes its server"),
    ({"playbook": {"repo": "http://localhost/team/{{ v }}", "path": "a"}}, {"v": "%2e%2e/x"}, "escapes its server"),
    ({"playbook": {"repo": "http://{{ v }}.example.com/x", "path": "a"}}, {"v": "localhost/"}, "escapes its server"),
    ({"playbook": {"repo": "app-{{ v }}", "path": "a"}}, {"v": "x@localhost:y"}, "escapes its server"),
    ({"playbook": {"repo": "git://127.0.0.{{ n }}:1/{{ v }}", "path": "a"}}, {"v": "a/b"}, "unable to connect"),
    ({"inventory": "{{ v }}"}, {"v": ".pyplay/playsets/default/shop/snapshots"}, "escapes its directory"),
    ({}, {"ansible_ssh_common_args": "-oProxyCommand=id"}, "cannot be named"),
    ({}, {"hostvars": 1}, "cannot be named"),
])  # fmt: skip
def test_unsafe_generator_data_is_refused(site, template, data, message):
    site.write({"repo/c.json": json.dumps({"n": 1, **data})})
    (site.root / "repo/link").symlink_to(site.root / "app/site.yml")
    site.commit({})
    site.define({"git": {"repo": "repo", "files": "c.json"}}, template=template)
    with pytest.raises(PlaysetError, match=message):
        site.reconcile()


TEXTS = st.sampled_from(["{{ a }}", "!vault", "!unsafe", "!pairs", "1", "no", "<<", "", "a\n\x1bé"])
SCALARS = TEXTS | st.none() | st.booleans() | st.integers() | st.floats(allow_nan=False) | st.dates()


@pytest.mark.long
@given(
    st.recursive(SCALARS, lambda inner: st.lists(inner) | st.dictionaries(TEXTS | st.integers(), inner), max_leaves=6)
)
def test_data_reaches_a_run_with_its_types_and_as_data(value):
    loaded = load_text(to_yaml(json.loads(json.dumps(encode({"{{ k }}": value})))), "vars")
    assert repr(loaded) == repr({"{{ k }}": value})
    assert not contains_template([loaded, *loaded])


def test_secrets_are_stored_encrypted_or_not_at_all(site):
    sealed = encrypt(b"planted: sesame-1234", VaultSecret("default", b"vault-password"))
    site.write({"app/password": "vault-password", "group_vars/region_eu.yml": sealed})

    def reconcile(template):
        site.define(
            {"matrix": [numbered(1, secret="SEALED"), {"inventory": {"groups": "region_eu"}}]}, template=template
        )
        site.write({"playset.yml": Path("playset.yml").read_text().replace("SEALED", f"!vault {json.dumps(sealed)}")})
        return site.reconcile(vault_password_file=("app/password",))

    assert reconcile({}).applications["app-1"].spec["parameters"]["secret"] == {"!vault": sealed}
    for label in ("{{ secret }}", "a{{ secret | upper }}"):
        with pytest.raises(PlaysetError, match="in plain text"):
            reconcile({"labels": {"a": label}})
    with pytest.raises(PlaysetError, match=r"no attribute '\*+'"):
        reconcile({"labels": {"a": "{{ {}[secret] }}"}})
    stored = b"".join(path.read_bytes() for path in Path(".pyplay").rglob("*") if path.is_file())
    assert not re.search(b"sesame|hunter2|vault-password", stored)


@pytest.mark.parametrize(("keys", "changed", "gone"), [
    ({}, "update", "forget"),
    ({"preserve_on_deletion": False}, "update", "destroy"),
    ({"policy": "create-only"}, "update held", "forget held"),
    ({"policy": "create-update"}, "update", "forget held"),
    ({"policy": "create-delete"}, "update held", "forget"),
    ({"prune": False}, "update", "forget held"),
    ({"max_delete": 0}, "update", "forget held"),
    ({"max_delete": "50%"}, "update", "forget"),
    ({"ignore_differences": ["parameters.v"]}, "none", "forget"),
    ({"preserved_fields": ["parameters.v"]}, "none", "forget"),
])  # fmt: skip
def test_the_policy_limits_updates_and_deletions(site, keys, changed, gone):
    site.define(numbered(1, 2, v=1), template={"hosts": "h{{ n }}"}, **keys)
    site.reconcile()
    site.define(numbered(2, 3, v=True), template={"hosts": "h{{ n }}"}, **keys)
    assert actions(site) == {"1": gone, "2": changed, "3": "create"}
    assert (site.rollout.members["app-2"].desired.spec["parameters"]["v"] is True) == (changed == "update")
    assert bool(site.rollout.members["app-1"].removal) == ("held" not in gone)


def test_an_ignored_field_comes_with_other_changes_and_a_preserved_one_does_not(site):
    for value in (1, 2):
        site.define(
            numbered(1),
            template={"vars": dict.fromkeys("abc", value)},
            ignore_differences=["vars.a"],
            preserved_fields=["vars.b"],
        )
        result = site.reconcile()
    assert result.applications["app-1"].spec["vars"] == {"a": 2, "b": 1, "c": 2}


def test_the_ledger_keeps_the_order_of_keys(site):
    site.define(numbered(1, z=1, a=1))
    site.reconcile()
    assert list(site.reconcile().applications["app-1"].spec["parameters"]) == ["n", "z", "a"]


def test_an_emptied_generator_removes_nothing(site):
    site.define(numbered(1), numbered(2))
    site.reconcile()
    site.define(numbered(1), numbered())
    assert actions(site) == {"1": "none", "2": "forget held"}
    site.define(numbered(1), numbered(), allow_empty=True)
    assert actions(site) == {"1": "none", "2": "forget"}


def test_a_foreign_application_is_a_conflict_until_it_is_adopted(site):
    site.define(numbered(1, 2), name="old")
    site.reconcile()
    site.define(numbered(2, 3))
    for dry_run in (True, False):
        assert actions(site)["2"] == "conflict held"
        with site.open() as project:
            steering.adopt(project, dry_run=dry_run)
    assert actions(site) == {"2": "none", "3": "none"}
    site.define(numbered(1, 2), name="old")
    assert actions(site) == {"1": "none", "2": "conflict held"}


@pytest.mark.long
@pytest.mark.parametrize("playbook", ["repo/a/site.yml", {"repo": "repo", "path": "a/site.yml", "root": "a"}])
def test_files_make_a_revision_and_hosts_do_not(site, playbook):
    site.commit({"a/site.yml": "[]"})
    site.define(numbered(1), template={"playbook": playbook, "hosts": "all"})
    first = site.reconcile().applications["app-1"]
    site.commit({"elsewhere": ""})
    site.write({"hosts.ini": INVENTORY.replace("h3", "h4")})
    second = site.reconcile().applications["app-1"]
    assert (second.revision, second.hosts) == (first.revision, ("h1", "h2", "h4"))
    site.commit({"a/template.j2": ""})
    assert site.reconcile().applications["app-1"].revision != first.revision

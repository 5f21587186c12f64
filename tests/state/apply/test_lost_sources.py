"""An apply is refused if it cannot read an inventory source that the last apply has read."""

import shutil

import pytest

pytestmark = pytest.mark.long

SITE = """
    - hosts: lb
      gather_facts: false
      tasks:
        - {name: Pool, copy: {dest: pool, content: "{{ groups.web | sort | join(' ') }}"}}
"""
BASE = "lb ansible_connection=local\n[web]\nweb1\n"
MORE = "[web]\nweb2\n"
BROKEN = 'web3 "\n'
SCRIPT = """#!/bin/sh\necho '{"web": ["web2"], "_meta": {"hostvars": {}}}'\n"""
PLUGIN = "plugin: generator\nlayers: {n: ['2']}\nhosts: {name: 'web{{ n }}', parents: [{name: web}]}\n"
APPLY = ("apply", "site.yml", "--auto-approve")
BOTH = ("-i", "inventory", "-i", "more")


@pytest.fixture
def site(pyplay):
    pyplay.write({"ansible.cfg": "[defaults]\ninventory = inventory\n", "inventory/base": BASE, "site.yml": SITE})
    return pyplay


def pool(site):
    return (site.root / "pool").read_text()


@pytest.mark.gate_cases("file in a directory")
@pytest.mark.parametrize(
    ("path", "text", "broken", "options"),
    [
        pytest.param("inventory/more", MORE, BROKEN, (), id="file in a directory"),
        pytest.param("more", MORE, BROKEN, BOTH, id="named file"),
        pytest.param("inventory/cloud", SCRIPT, "#!/bin/sh\nexit 1\n", (), id="script"),
        pytest.param("inventory/more.yml", PLUGIN, "plugin: missing\n", (), id="plugin"),
    ],
)
def test_a_source_that_breaks_stops_direct_and_saved_applies(site, path, text, broken, options):
    site.write({path: text})
    assert site(*APPLY, *options).code == 0
    site.write({path: broken})
    planned = site("plan", "site.yml", *options, "-o", "site.plan")
    assert (planned.code, "an apply would be refused" in planned.err) == (0, True), planned
    for refused in site(*APPLY, *options), site("apply", "site.plan"):
        assert (refused.code, f"the inventory source {path} cannot be read" in refused.err) == (1, True), refused
    assert pool(site) == "web1 web2"


def test_a_missing_directory_stops_applies_until_it_is_no_longer_named(site):
    site.write({"more/hosts": MORE})
    assert site(*APPLY, *BOTH).code == 0
    shutil.rmtree(site.root / "more")
    refused = site(*APPLY, *BOTH)
    assert (refused.code, "omit it from -i" in refused.err) == (1, True), refused
    assert (site(*APPLY).code, pool(site)) == (0, "web1")
    assert site(*APPLY, *BOTH).code == 0


def test_a_stray_file_and_a_deleted_file_stop_nothing(site):
    site.write({"inventory/more": MORE, "inventory/notes": ""})
    assert site(*APPLY).code == 0
    site.write({"inventory/notes": BROKEN, "inventory/draft": BROKEN})
    (site.root / "inventory/more").unlink()
    applied = site(*APPLY)
    assert (applied.code, "unparsed-inventory" in applied.err, pool(site)) == (0, True, "web1")


@pytest.mark.full
def test_other_environments_and_playbooks_do_not_hide_a_lost_source(site):
    site.write({"more": MORE, "staging": "[web]\nweb9\n", "other.yml": SITE})
    assert site(*APPLY, *BOTH).code == 0
    assert site(*APPLY, "-i", "inventory", "-i", "staging").code == 0
    site.write({"more": BROKEN})
    assert [site("apply", name, "--auto-approve", *BOTH).code for name in ("site.yml", "other.yml")] == [1, 1]


def test_a_plan_that_was_saved_before_the_source_broke_is_applied(site):
    site.write({"inventory/more": MORE})
    assert site(*APPLY).code == 0
    site.write({"inventory/more": MORE + "web3\n"})
    assert site("plan", "site.yml", "-o", "site.plan").code == 0
    site.write({"inventory/more": BROKEN})
    assert (site("apply", "site.plan").code, pool(site)) == (0, "web1 web2 web3")

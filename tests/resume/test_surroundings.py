"""A resumed run keeps its settings, and asks if its hosts or its environment have changed."""

import base64
import json

import pytest
from stopping_site import gate, play, say

from pyplay.base.user_key import find_key
from pyplay.history.journal import progress_rows

WHERE = say("{{ ansible_host }}")


@pytest.fixture
def two_sites(site):
    line = (site.root / "hosts").read_text().splitlines()[0]
    site.pyplay.write({name: f"{line} ansible_host={name}" for name in ("staging", "production")})
    site.pyplay.write({f"{name}.cfg": f"[defaults]\ninventory={name}" for name in ("staging", "production")})
    site.pyplay.write({"ansible.cfg": "[defaults]\ninventory=production", "broken-a": ""})
    site.write(play(gate(), WHERE, say("wipe", tags="wipe")))
    return site


@pytest.mark.long
@pytest.mark.parametrize(
    ("then", "now"),
    [
        ({"ANSIBLE_INVENTORY": "staging"}, {}),
        ({"ANSIBLE_CONFIG": "staging.cfg"}, {"PYPLAY_CONFIG": "production.cfg", "ANSIBLE_RUN_TAGS": "wipe"}),
    ],
)
def test_settings_from_the_environment_hold(two_sites, then, now):
    assert two_sites.pyplay("site.yml", ANSIBLE_SKIP_TAGS="wipe", **then).code == 2
    assert two_sites.pyplay("resume", **now).code == 2
    two_sites.mend()
    assert "these settings keep their values from the original run: inventory" in two_sites.resume(**now).err
    assert two_sites.log() == {"a": ["staging"]}


@pytest.mark.long
def test_settings_hold_against_an_edit_of_the_file_but_not_against_an_option(two_sites):
    two_sites.write(play(gate(), WHERE, say("{{ ansible_forks }}")))
    assert two_sites.pyplay("site.yml", ANSIBLE_FORKS="3").code == 2
    two_sites.pyplay.write({"ansible.cfg": "[defaults]\ninventory=staging"})
    two_sites.mend()
    two_sites.resume("-f", "7")
    assert two_sites.log() == {"a": ["production", "7"]}


@pytest.mark.long
def test_a_success_with_another_inventory_leaves_the_checkpoint(two_sites):
    assert two_sites.pyplay("site.yml", ANSIBLE_INVENTORY="staging").code == 2
    two_sites.mend()
    assert two_sites.pyplay("site.yml").code == 0
    assert len(two_sites.files("checkpoints")) == 1


@pytest.mark.long
def test_a_host_or_a_delegate_that_leads_elsewhere_needs_a_decision(site):
    site.stop(play(gate(), say("end", delegate_to="c")))
    site.pyplay.write({"group_vars/all.yml": "ansible_user: other", "host_vars/a.yml": "ansible_port: 2222"})
    listed = site.refusal()
    assert "a: has different connection settings: port 'none' is now '2222', user 'none' is now 'other'" in listed
    assert "c: has different connection settings: user" in listed
    assert "b" not in {line.split(":")[0].strip() for line in listed.splitlines()}
    site.resume("-u", "other", "-e", "ansible_port=2222")


@pytest.mark.long
def test_a_name_that_the_ssh_configuration_leads_elsewhere_needs_a_decision(site):
    site.pyplay.write({"hosts": "a ansible_ssh_args='-F ssh_config'", "ssh_config": "HostName 127.0.0.1\nPort 1"})
    site.write(play(say("one")))
    assert site.pyplay("-i", "hosts", "site.yml").code == 4
    site.pyplay.write({"ssh_config": "HostName 127.0.0.2\nPort 1"})
    assert "a: has different connection settings: address '127.0.0.1' is now '127.0.0.2'" in site.refusal()


@pytest.mark.long
def test_only_the_variables_that_were_read_are_compared(site):
    first = play(say("{{ lookup('env', 'RELEASE') }}"), gate(), say("{{ lookup('env', 'LATER') }}"))
    first["hosts"] = "{{ lookup('env', 'ANSIBLE_OWN') }}"
    site.stop(first, RELEASE="1", LATER="old", OTHER="1", ANSIBLE_OWN="a")
    listed = site.refusal(RELEASE="2", ANSIBLE_OWN="a,")
    assert "'RELEASE', which the run used, has changed" in listed
    assert "'ANSIBLE_OWN', which the run used" in listed
    assert "Before resuming run" not in site.resume(RELEASE="1", LATER="new", OTHER="2", ANSIBLE_OWN="a").err
    assert site.log() == {"a": ["new"]}


@pytest.mark.long
def test_no_password_of_the_environment_is_stored(site):
    ledger = "postgresql://me:hunter-3@127.0.0.1:1/db"
    secrets = {"ANSIBLE_BECOME_PASS": "hunter-1", "ANSIBLE_NET_PASSWORD": "hunter-2", "PYPLAY_LEDGER_URL": ledger}
    check = gate(when="lookup('env', 'TOKEN') | length > 0")
    site.stop(play(check), TOKEN="hunter-4", PYPLAY_LEDGER="never", **secrets)
    (path,) = site.files("checkpoints")
    key = find_key(site.pyplay.environ).derive("checkpoint")
    content, run = path.read_bytes(), path.name.partition(".")[0]
    for number, (_, text) in enumerate(progress_rows(content)):
        line = key.decrypt(base64.b64decode(text), f"{run} {number}")
        assert json.loads(line)
        content += line
    assert (b"postgresql://me@127" in content, b"hunter" in content) == (True, False)
    assert "the setting ledger_url was not saved because it contained a password" in site.refusal(TOKEN="hunter-4")
    site.resume(TOKEN="hunter-4", PYPLAY_LEDGER_URL=ledger.replace("hunter", "new"))


@pytest.mark.long
def test_a_password_file_that_is_gone_yields_to_the_present_one(site):
    site.pyplay.write({"old": "open", "secret.yml": "word: spoken"})
    assert site.pyplay("vault", "encrypt", "secret.yml", "--vault-password-file", "old").code == 0
    site.stop(play(gate(), say("{{ word }}"), vars_files=["secret.yml"]), ANSIBLE_VAULT_PASSWORD_FILE="old")
    (site.root / "old").rename(site.root / "new")
    site.resume(ANSIBLE_VAULT_PASSWORD_FILE="new")
    assert site.log() == {"a": ["spoken"]}

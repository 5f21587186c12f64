"""`playset status` without the options that the sync had."""

import pytest

PLAYSET = "playsets: [{name: shop, generators: [inventory: {hosts: h1}], template: {name: shop, hosts: h1, playbook: app/site.yml}}]"


@pytest.mark.long
def test_a_source_that_is_not_given_is_no_failure(pyplay):
    pyplay.write(
        {
            "hosts.yml": "all: {hosts: {h1: {ansible_connection: local}}}",
            "password": "sesame",
            "group_vars/all.yml": "a: 1",
        }
    )
    pyplay.write({"playset.yml": PLAYSET, "app/site.yml": "[{hosts: all, gather_facts: false, tasks: [ping: ]}]"})
    vault = "--vault-password-file", "password"
    assert pyplay("vault", "encrypt", "group_vars/all.yml", *vault).code == 0
    synced = pyplay("playset", "sync", "-i", "hosts.yml", *vault)
    assert synced.code == 0, synced.out + synced.err
    for words, code in ((), 0), (("-i", "hosts.yml"), 0), (("-i", "missing"), 1):
        done = pyplay("playset", "status", *words)
        assert (done.code, "1 healthy" in done.out, "not compared" in done.out) == (code, True, True), done

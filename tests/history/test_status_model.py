"""After random runs, a host is `ok` if and only if the newest real attempt on it has completed."""

import json
from random import Random

import pytest
from seeds import seeds

HOSTS = ("a", "b", "c")
PLAY = """
    - hosts: all
      gather_facts: false
      vars:
        fate: "{{ fates[inventory_hostname] }}"
        ansible_connection: "{{ 'ssh' if fate == 'unreachable' else 'local' }}"
        ansible_host: 127.0.0.1
        ansible_port: 1
      tasks:
        - ping:
        - {fail: , when: fate == 'failed'}
        - {fail: , when: fate == 'ignored', ignore_errors: true}
        - {block: [fail: ], rescue: [debug: ], when: fate == 'rescued'}
"""
COMPLETES = {"ok": True, "ignored": True, "rescued": True, "failed": False, "unreachable": False}


@pytest.mark.parametrize("seed", seeds(range(3), fresh=10))
def test_ok_means_that_the_newest_attempt_has_completed(pyplay, seed):
    random, is_ok = Random(seed), dict.fromkeys(HOSTS, False)
    pyplay.write({"site.yml": PLAY, "hosts": "\n".join(HOSTS)})
    for _ in range(5):
        fates = {host: random.choice(list(COMPLETES)) for host in random.sample(HOSTS, random.randint(1, 3))}
        preview = random.choice([(), (), (), ("--check",), ("plan",)])
        pyplay(*preview, "site.yml", "-i", "hosts", "-l", ",".join(fates), "-e", json.dumps({"fates": fates}))
        if not preview:
            is_ok |= {host: COMPLETES[fate] for host, fate in fates.items()}
        rows = json.loads(pyplay("status", "-i", "hosts", "--state", "problem", "--json").out)["rows"]
        assert {row["host"] for row in rows} == {host for host in HOSTS if not is_ok[host]}, (preview, fates)

"""What `add_host` does to the lists of a play's hosts. Source: observed with ansible-core 2.22."""

import pytest

SITE = """
- hosts: all
  serial: 1
  gather_facts: false
  tasks:
    - add_host: {name: "new-{{ inventory_hostname }}"}
    - debug: {msg: "{{ ansible_play_hosts | join(',') }} {{ ansible_play_hosts_all | length }} {{ ansible_play_batch | join }}"}
"""


@pytest.mark.long
def test_an_added_host_is_listed_but_runs_nothing(pyplay):
    pyplay.write({"site.yml": SITE, "hosts": "a\nb\n"})
    done = pyplay("-i", "hosts", "site.yml")
    messages = [line.split('"')[3] for line in done.out.splitlines() if '"msg"' in line]
    assert messages == ["a,b,new-a 3 a", "new-a,a,b,new-b 4 b"], done.out + done.err

"""A host with Python 2.7 beside one that pyplay serves itself."""

from __future__ import annotations

import re

import pytest
from cores import OLD, needs_old, needs_python_2

pytestmark = [pytest.mark.lab, needs_old, needs_python_2, pytest.mark.full]
PLAY = """
- hosts: all
  gather_subset: min
  vars: {other: "{{ (ansible_play_hosts | difference([inventory_hostname]))[0] }}"}
  tasks:
    - copy: {dest: /etc/beside, content: "{{ hostvars[other].ansible_facts.python.version.major }}"}
      become: true
    - {group: {name: handed}, become: true}
    - {user: {name: ops, groups: handed, append: true}, become: true}
    - meta: reset_connection
    - {command: id -Gn, register: groups_now}
    - {command: whoami, become: true, become_user: plain, register: who}
    - assert: {that: ["'handed' in groups_now.stdout", who.stdout == 'plain']}
    - {reboot: , become: true, when: inventory_hostname == 'h2'}
    - ping:
"""


def test_one_run_covers_both(lab) -> None:
    python = lab.exec("h2", "ls /opt/pythons/2.7*/bin/python2.7").strip()
    lab.write("host_vars/h2.yml", f"ansible_python_interpreter: {python}\n")
    inventory = lab.inventory("ops", hosts="h1 h2", extra="ansible_become_password={{ 'ops' ~ '-pass' }}")
    boot = lab.exec("h2", "cat /proc/sys/kernel/random/boot_id")
    try:
        done = lab.play(PLAY, inventory=inventory, PATH=f"{OLD}:/usr/bin:/bin")
        assert done.code == 0, done.out + done.err
        assert [lab.exec(host, "cat /etc/beside") for host in ("h1", "h2")] == ["2", "3"]
        assert lab.exec("h2", "cat /proc/sys/kernel/random/boot_id") != boot
        assert not re.search("sshd(-session)?: ops", lab.exec("h2", "sleep 1; ps -eo args"))
    finally:
        for host in "h1", "h2":
            lab.exec(host, "groupdel handed; rm -f /etc/beside")

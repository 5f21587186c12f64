"""A Runner that stays alive between tasks does not prevent removing or changing its user."""

from __future__ import annotations

import os
from typing import TYPE_CHECKING

import pytest

if TYPE_CHECKING:
    from conftest import Lab

HOST = "h1"
UNDO = "umount /mnt/m9; pkill -u t9; userdel -r t9; groupdel g9; rm -rf /mnt/m9 /root/fstab9 /home/t9*"

pytestmark = [
    pytest.mark.lab,
    pytest.mark.skipif(not os.environ.get("PYPLAY_LAB"), reason="PYPLAY_LAB names no lab"),
    pytest.mark.full,
]

AS_ROOT = """
- hosts: all
  gather_facts: false
  become: true
  tasks:
    - {command: id -un, become_user: t9, ignore_errors: true}
    - user: {name: t9}
    - {command: id -un, become_user: t9}
    - user: {name: t9, home: /home/t9b, move_home: true}
    - {command: pwd, become_user: t9}
    - user: {name: t9, uid: 4567, shell: /bin/sh}
    - {command: id -u, become_user: t9, register: number}
    - user: {name: t9, groups: [games], append: true}
    - {command: id -Gn, become_user: t9, register: member}
    - user: {name: t9, state: absent, remove: true}
    - user: {name: t9}
    - {command: id -un, become_user: t9}
    - command: userdel -r t9
    - group: {name: g9}
    - user: {name: t9, group: g9}
    - {command: id -gn, become_user: t9}
    - user: {name: t9, state: absent, remove: true}
    - group: {name: g9, state: absent}
    - file: {path: /mnt/m9, state: directory}
    - mount: {path: /mnt/m9, src: tmpfs, fstype: tmpfs, state: mounted, fstab: /root/fstab9}
    - user: {name: t9, home: /mnt/m9/t9}
    - {command: pwd, become_user: t9, become_flags: "-i"}
    - mount: {path: /mnt/m9, src: tmpfs, fstype: tmpfs, state: unmounted, fstab: /root/fstab9}
    - user: {name: t9, state: absent}
    - user: {name: t9}
    - shell: cp -r ~deploy/.ssh ~t9 && chown -R t9 ~t9
    - {ping: , become: false, vars: {ansible_user: t9}}
    - user: {name: t9, state: absent, remove: true}
    - assert: {that: [number.stdout == '4567', "'games' in member.stdout"]}
"""


def test_a_user_who_had_a_runner_can_be_removed(lab: Lab) -> None:
    lab.exec(HOST, UNDO)
    try:
        run = lab.play(AS_ROOT, inventory=lab.inventory(hosts=HOST))
        assert run.code == 0, run.out + run.err
        assert "no such user" in lab.exec(HOST, "id t9 2>&1")
    finally:
        lab.exec(HOST, UNDO)

"""Changes by hand on a real host: drift finds each of them, and nothing else."""

from __future__ import annotations

import json
from typing import Any

import pytest

pytestmark = pytest.mark.lab

HOST = "h3"
PUBLIC_KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl"
PLAY = f"""
- hosts: all
  become: true
  gather_facts: false
  tasks:
    - file: {{path: "/srv/drift/{{{{ item }}}}", state: directory}}
      loop: [directory, kept]
    - copy: {{dest: "/srv/drift/{{{{ item }}}}", content: "x", mode: "0644", owner: root, group: root}}
      loop: [mode, owner, group, content, deleted, type, untouched]
    - copy: {{dest: /srv/drift/seed, content: "x", force: false}}
    - file: {{path: /srv/drift/log, state: touch, modification_time: preserve, access_time: preserve}}
    - file: {{path: /srv/drift/link, src: /etc/hostname, state: link}}
    - file: {{path: /srv/drift/banned, state: absent}}
    - lineinfile: {{path: /srv/drift/lines, regexp: "^{{{{ item }}}}=", line: "{{{{ item }}}}=1", create: true}}
      loop: [deleted, edited, untouched]
    - blockinfile: {{path: /srv/drift/lines, block: inside}}
    - replace: {{path: /srv/drift/lines, regexp: banned, replace: fine}}
    - copy:
        dest: /usr/lib/systemd/system/drift-{{{{ item }}}}.service
        content: "[Service]\\nExecStart=/bin/sleep infinity\\n[Install]\\nWantedBy=multi-user.target\\n"
      loop: [stopped, disabled, masked]
    - systemd_service: {{name: "drift-{{{{ item }}}}", state: started, enabled: true}}
      loop: [stopped, disabled, masked]
    - group: {{name: driftgroup, gid: 4400}}
    - user: {{name: drifter, shell: /bin/sh, groups: [adm], comment: A}}
    - user: {{name: driftgone, create_home: false}}
    - ansible.posix.authorized_key: {{user: drifter, key: "{PUBLIC_KEY}"}}
    - cron: {{name: drift, user: drifter, hour: "3", job: "true"}}
    - ansible.posix.sysctl: {{name: net.ipv4.ip_default_ttl, value: "65", sysctl_file: /srv/drift/sysctl.conf, sysctl_set: true}}
    - ansible.posix.mount: {{path: /srv/drift/mount, src: tmpfs, fstype: tmpfs, state: mounted}}
    - apt: {{name: hello}}
"""
BY_HAND = {  # the command, and what drift says: kind, a piece of the identity, and what differs
    "chmod 600 mode": ("path", "/mode", "mode"),
    "chown nobody owner": ("path", "/owner", "owner"),
    "chgrp adm group": ("path", "/group", "group"),
    "printf y > content": ("path", "/content", "content"),
    "rm deleted": ("path", "/deleted", "gone"),
    "rm type; ln -s nowhere type": ("path", "/type", "type"),
    "rmdir directory": ("path", "/directory", "gone"),
    "ln -sfn /etc/hosts link": ("path", "/link", "target"),
    "touch banned": ("path", "/banned", "appeared"),
    "sed -i /^deleted/d lines": ("part", "^deleted", "gone"),
    "sed -i s/edited=1/edited=2/ lines": ("part", "^edited", "content"),
    "sed -i s/inside/other/ lines": ("part", "#block", "content"),
    "echo banned >> lines": ("part", "#edit", "changed"),
    "systemctl stop drift-stopped": ("service", "stopped", "state"),
    "systemctl disable drift-disabled": ("service", "disabled", "enabled"),
    "systemctl mask drift-masked": ("service", "masked", "enabled"),
    "groupmod -g 4401 driftgroup": ("group", "driftgroup", "gid"),
    "usermod -s /bin/bash drifter": ("user", "drifter", "shell"),
    "usermod -aG sudo drifter": ("user", "drifter", "groups"),
    "usermod -c B drifter": ("user", "drifter", "comment"),
    "userdel driftgone": ("user", "driftgone", "gone"),
    ": > ~drifter/.ssh/authorized_keys": ("authorized_key", "drifter", "gone"),
    "crontab -u drifter -l | sed s/3/4/ | crontab -u drifter -": ("cron", "drift", "content"),
    "sysctl net.ipv4.ip_default_ttl=64": ("sysctl", "ttl", "live"),
    "sed -i s/65/66/ sysctl.conf": ("sysctl", "ttl", "value"),
    "umount mount": ("mount", "/mount", "mounted"),
    "dpkg -r hello": ("package", "hello", "gone"),
}
NO_DRIFT = (
    "touch untouched kept/foreign; chmod 700 kept; echo more | tee -a log seed lines; echo '# more' >> /etc/fstab"
)
CLEAN_UP = """
systemctl unmask drift-masked; systemctl disable --now drift-stopped drift-disabled drift-masked; umount /srv/drift/mount
rm -rf /srv/drift /usr/lib/systemd/system/drift-*; sed -i '/drift/d; /^# more/d' /etc/fstab; crontab -u drifter -r
userdel -r drifter; userdel driftgone; groupdel driftgroup; dpkg -r hello; sysctl net.ipv4.ip_default_ttl=64
"""


def test_every_change_by_hand_is_found_and_nothing_else(lab: Any) -> None:
    inventory = ("-i", lab.inventory(hosts=HOST))
    try:
        applied = lab.pyplay("apply", *inventory, str(lab.write("site.yml", PLAY)), "--auto-approve")
        assert applied.code == 0, applied.out + applied.err
        lab.exec(HOST, f"set -e; cd /srv/drift; {NO_DRIFT}", check=True)
        calm = lab.pyplay("drift", *inventory)
        assert (calm.code, "not checked" in calm.out) == (0, False), calm.out + calm.err
        lab.exec(HOST, f"set -e; cd /srv/drift; {'; '.join(BY_HAND)}", check=True)
        drift = lab.pyplay("drift", *inventory, "--json")
    finally:
        lab.exec(HOST, CLEAN_UP)
    found = [
        (
            each["kind"],
            next(
                (piece for kind, piece, _ in BY_HAND.values() if kind == each["kind"] and piece in each["id"]),
                each["id"],
            ),
            name,
        )
        for each in json.loads(drift.out)["hosts"][HOST]["drifted"]
        for name in [attribute["name"] for attribute in each["attributes"]] or [each["drift"]]
    ]
    assert sorted(found) == sorted((*rest, name) for *rest, names in BY_HAND.values() for name in names.split())
    assert drift.code == 2


@pytest.mark.full
def test_a_check_without_the_inventory_is_incomplete(lab: Any, tmp_path) -> None:
    site = f"""
        - {{hosts: all, gather_facts: false, tasks: [file: {{path: /tmp, state: directory}}]}}
        - {{hosts: localhost, gather_facts: false, tasks: [copy: {{dest: {tmp_path}/made, content: x}}]}}
    """
    inventory = ("-i", lab.inventory(hosts=HOST))
    assert lab.pyplay("apply", *inventory, str(lab.write("site.yml", site)), "--auto-approve").code == 0
    expected = {
        inventory: 0,
        (*inventory, "-imistyped"): 0,
        ("--limit=localhost",): 0,
        ("-ilocalhost,",): 0,  # the other host is retired
        (): 1,
        ("-iother,",): 1,
        ("-imistyped",): 1,
        ("-ilocalhost,", "-imistyped"): 1,
    }
    assert {words: lab.pyplay("drift", *words).code for words in expected} == expected

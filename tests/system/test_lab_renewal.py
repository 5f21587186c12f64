"""A task sees the host as a fresh login would: each change in mid-play is followed by a probe of the whole process."""

from __future__ import annotations

import json
import os
import subprocess

import pytest
from agreed import Comparison, rules

pytestmark = pytest.mark.lab

PROBE = """#!/usr/bin/python
import locale, os, resource, socket, time
from ansible.module_utils.basic import AnsibleModule

NOISE = ("SSH_", "SUDO_", "XDG_", "SHLVL", "_", "OLDPWD", "TERM", "LC_CTYPE")
state = {name: value for name, value in os.environ.items() if not name.startswith(NOISE)}
state.update({name: resource.getrlimit(getattr(resource, name)) for name in dir(resource) if name[:7] == "RLIMIT_"})
state.update(
    umask=os.umask(0), groups=sorted(os.getgroups()), directory=os.getcwd(), niceness=os.nice(0), zone=time.tzname,
    offset=time.strftime("%z"), locale=locale.setlocale(locale.LC_TIME, ""), hostname=socket.gethostname(),
)
AnsibleModule({}).exit_json(process=state)
"""
WAYS = {
    "plain": {},
    "sudo": {"become": True},
    "sudo -i": {"become": True, "become_flags": "-i", "become_user": "plain"},
    "su -": {"become": True, "become_method": "su", "become_flags": "-", "vars": {"ansible_become_pass": "root-pass"}},
}
BASHRC = "sed -i '1i {}' /home/deploy/.bashrc".format
# How the probe logs in, what root does before it, and the part of the state that must change. None of it changes if
# that is None.
TABLE = [
    ("plain", BASHRC("export TOOL=1"), "TOOL"),
    ("plain", BASHRC("umask 027; ulimit -Sn 777"), "RLIMIT_NOFILE"),
    ("sudo", "true", "umask"),
    ("plain", BASHRC("[ -f /srv/tool/lib/env ] && . /srv/tool/lib/env"), None),
    ("plain", "mkdir -p /srv/tool/lib; echo 'export LATE=1' >/srv/tool/lib/env", "LATE"),
    ("plain", "echo 'export LATE=2' >/srv/tool/lib/env", "LATE"),
    ("plain", "echo 'export VERSION=$(tool)' >/srv/tool/lib/env", "VERSION"),
    ("plain", "echo 1 >/var/version; cd /usr/local/bin; printf '#!/bin/sh\\ncat /var/version' >tool; chmod a+rx tool /var/version", "VERSION"),
    ("plain", "echo 2 >/var/version", "VERSION"),
    ("plain", "ln -sf /usr/share/zoneinfo/Asia/Tokyo /etc/localtime", "zone"),
    ("plain", "hostname renamed; echo 127.0.0.1 renamed >>/etc/hosts", "hostname"),
    ("plain", "echo SITE=north >>/etc/environment", None),  # sshd reads it once for a connection
    ("sudo -i", "echo 'export ALL=1' >/etc/profile.d/all.sh", "ALL"),
    ("sudo -i", "echo 'export ALL=2' >/etc/profile.d/all.sh", "ALL"),
    ("sudo -i", "mkdir /home/plain/bin", "PATH"),
    ("sudo -i", "usermod -aG adm plain", "groups"),
    ("sudo -i", "echo 'cd /srv' >>/home/plain/.profile", "directory"),
    ("sudo -i", "echo 'plain - priority 3' >/etc/security/limits.d/own.conf", "niceness"),
    ("sudo -i", "echo 'plain - memlock 100' >>/etc/security/limits.d/own.conf", "RLIMIT_MEMLOCK"),
    ("sudo", "echo 'Defaults secure_path=/a:/usr/bin:/usr/sbin' >/etc/sudoers.d/path", "PATH"),
    ("sudo", "echo 'Defaults secure_path=/b:/usr/bin:/usr/sbin' >/etc/sudoers.d/path", "PATH"),
    ("su -", "echo 'export OWN=1' >>/root/.bashrc", "OWN"),
    ("su -", "echo LC_TIME=POSIX >>/etc/default/locale", "LC_TIME"),
]  # fmt: skip


def changes_seen(lab, command: list[str]) -> list[dict]:
    """Run the table on a fresh host. Return for each row what differs from the last probe of the same way."""
    lab("reset", "h1")
    tasks = [{"probe": {}, "register": f"probe{number}", **WAYS[way]} for number, way in enumerate(WAYS)]
    for number, (way, script, _) in enumerate(TABLE, len(WAYS)):
        tasks.append({"shell": f"umask 022; {script}", "become": True})
        tasks.append({"probe": {}, "register": f"probe{number}", **WAYS[way]})
    ways = [*WAYS, *(row[0] for row in TABLE)]
    states = ", ".join(f"probe{number}.process" for number in range(len(ways)))
    path = lab.directory / "states.json"
    tasks.append(
        {"copy": {"dest": str(path), "content": f"{{{{ [{states}] | to_json }}}}"}, "delegate_to": "localhost"}
    )
    lab.write("library/probe.py", PROBE)
    site = lab.write("site.json", json.dumps([{"hosts": "h1", "gather_facts": False, "tasks": tasks}]))
    environment = lab.environment(ANSIBLE_PIPELINING="1", ANSIBLE_SSH_CONTROL_PATH=f"/tmp/renewal-{os.getpid()}")
    words = [*command, "-i", lab.inventory(hosts="h1"), site]
    try:
        done = subprocess.run(words, env=environment, input="", capture_output=True, text=True, check=False)
    finally:
        lab("reset", "h1")
    assert done.returncode == 0, done.stdout + done.stderr
    last, changes = {}, []
    for way, state in zip(ways, json.loads(path.read_text()), strict=True):
        if before := last.get(way):
            changes.append({name: state.get(name) for name in before | state if state.get(name) != before.get(name)})
        last[way] = state
    return changes


def test_each_change_reaches_the_next_task(lab) -> None:
    for (way, script, name), changes in zip(TABLE, changes_seen(lab, lab.command_line()), strict=True):
        assert name in changes if name else not changes, (way, script, changes)


@pytest.mark.parity
@pytest.mark.full
@pytest.mark.skipif(not os.environ.get("PYPLAY_ORACLE"), reason="PYPLAY_ORACLE names no ansible-core")
def test_tasks_see_the_same_changes_as_under_ansible(lab) -> None:
    ours = changes_seen(lab, lab.command_line())
    comparison = Comparison(os.environ["PYPLAY_ORACLE"], TABLE, WAYS, PROBE, ours, rules(changes_seen))
    if not comparison.has_agreed:
        assert ours == changes_seen(lab, [f"{os.environ['PYPLAY_ORACLE']}/ansible-playbook"])
        comparison.agrees()


@pytest.mark.full
def test_a_runner_stays_while_its_login_is_the_same(lab) -> None:
    lab("reset", "h1")
    lab.exec("h1", BASHRC("export STAMP=$$; ls ~/.bashrc | cat >/dev/null; touch ~/.seen; (sleep 9 >\\&- 2>\\&- \\&)"))
    done = lab.play(
        """
- hosts: h1
  gather_facts: false
  tasks:
    - {shell: "touch ~/file{{ item }}; echo $STAMP", loop: [1, 2, 3, 4], register: said}
    - assert: {that: "said.results | map(attribute='stdout') | select | unique | length == 1"}
"""
    )
    lab("reset", "h1")
    assert done.code == 0, done.out


@pytest.mark.full
@pytest.mark.parametrize("ssh_args", ["-o ControlMaster=no", "-o ForwardAgent=no", ""])
def test_without_shared_connections_a_task_sees_what_a_new_login_would(lab, ssh_args) -> None:
    lab("reset", "h1")
    done = lab.play(
        """
- hosts: h1
  gather_facts: false
  tasks:
    - {command: usermod -aG adm deploy, become: true, changed_when: false}
    - {command: id -Gn, register: said, failed_when: "'adm' not in said.stdout"}
    - {raw: echo SITE=north >>/etc/environment, become: true}
    - raw: test "$SITE" = north
    - {shell: "echo $SSH_CONNECTION", loop: [1, 2, 3], register: said}
    - assert: {that: "said.results | map(attribute='stdout') | select | unique | length == 1"}
""",
        ANSIBLE_SSH_ARGS=ssh_args,
    )
    lab("reset", "h1")
    assert done.code == 0, done.out


@pytest.mark.full
def test_raw_finds_no_process_by_its_own_line(lab) -> None:
    done = lab.pyplay("adhoc", "-i", lab.inventory(), "h1", "-m", "raw", "-a", "pgrep -af no-such-daemon")
    assert ("rc=1" in done.out, "pgrep" in done.out) == (True, False), done.out


@pytest.mark.full
def test_a_profile_is_not_run_for_tasks_that_cannot_see_it(lab) -> None:
    lab("reset", "h1")
    lab.exec("h1", "cd /srv; install -d -o deploy w; echo 'echo >>/srv/w/starts; cat /srv/w/mask || echo 22' >/opt/m")
    lab.exec("h1", "chmod a+r /opt/m; " + BASHRC("umask $(sh /opt/m 2>/dev/null)"))
    lab.write("source", "text")
    done = lab.play(
        """
- hosts: h1
  gather_facts: false
  tasks:
    - copy: {dest: /srv/w/mask, content: "77", mode: "0644"}
    - file: {path: /srv/w/a/b, state: directory, mode: "0755"}
    - copy: {dest: /srv/w/copied, src: source, mode: "0644"}
    - template: {dest: /srv/w/rendered, src: source, mode: "0644"}
    - lineinfile: {path: /srv/w/copied, line: more}
    - {slurp: {src: /srv/w/starts}, register: said, failed_when: said.content | b64decode | length != 2}
    - {copy: {dest: /srv/w/masked, content: x}, register: said, failed_when: said.mode != "0600"}
"""
    )
    lab("reset", "h1")
    assert done.code == 0, done.out

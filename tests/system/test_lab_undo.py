"""Undoing the resource kinds that the role's story does not cover, on a real host that changes its name."""

from __future__ import annotations

from typing import Any

import pytest

pytestmark = pytest.mark.lab

HOST = "h3"
KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl"
PREPARE = """set -e; mkdir -p /srv/in/tree/sub /srv/in/parts /srv/out; cd /srv/in
echo a >tree/sub/a; echo b >parts/b; tar cf tree.tar tree; printf 'one\\ntwo\\n' >../out/text; echo old >../out/old
ln -s old ../out/turned; git init -q repo; cd repo; echo c >c; git add c; git -c user.name=a -c user.email=a@b commit -qm c
echo 'undo undo/question string before' | debconf-set-selections"""
TASKS = f"""
- unarchive: {{src: /srv/in/tree.tar, dest: /srv/out, remote_src: true}}
- git: {{repo: /srv/in/repo, dest: /srv/out/deep/checkout}}
- get_url: {{url: "file:///srv/in/parts/b", dest: /srv/out/got}}
- assemble: {{src: /srv/in/parts, dest: /srv/out/assembled}}
- copy: {{src: /srv/in/parts/b, dest: /srv/out/old, remote_src: true}}
- file: {{src: text, dest: "/srv/out/{{{{ item }}}}", state: link}}
  loop: [link, turned]
- file: {{src: /srv/in/parts/b, dest: /srv/out/hard, state: hard}}
- file: {{path: /srv/in/parts, owner: plain, mode: "0750"}}
- replace: {{path: /srv/out/text, regexp: two, replace: three}}
- known_hosts: {{path: /srv/out/known, name: example.org, key: "example.org {KEY}"}}
- ansible.posix.acl: {{path: /srv/out, etype: user, entity: plain, permissions: rx, state: present}}
- apt_repository: {{repo: "deb file:/opt/none ./", filename: none, update_cache: false}}
- deb822_repository: {{name: other, uris: "file:/opt/other", suites: ./, enabled: false}}
- yum_repository: {{name: yum, description: Yum, baseurl: "file:///none", reposdir: /srv/out}}
- debconf: {{name: undo, question: undo/question, vtype: string, value: after}}
- dpkg_selections: {{name: cron, selection: hold}}
- hostname: {{name: other}}
- cron: {{name: job, job: "true", cron_file: undo, user: root}}
- cron: {{name: MAILTO, job: nobody, env: true}}
- group: {{name: "{{{{ item }}}}"}}
  loop: [team, shared]
- user: {{name: plain, groups: [team], append: true}}
- user: {{name: member, groups: [team, shared], create_home: false}}
- copy:
    dest: /etc/systemd/system/undo.service
    content: "[Service]\\nExecStart=/bin/sleep infinity\\n[Install]\\nWantedBy=multi-user.target\\n"
- systemd_service: {{name: undo, state: started, enabled: true}}
"""
TREES = "find /etc /srv /home /var/spool ! -name '*-' ! -name machine-info"
STATE = f"""{TREES} -printf '%p %y %m %u %g %l\\n'; {TREES} -type f -exec md5sum {{}} +
getfacl -p /srv/out | grep plain; dpkg --get-selections cron; debconf-show undo; hostname; systemctl is-active undo; true"""


def test_undo_and_destroy_of_every_kind(lab: Any) -> None:
    def pyplay(*words: str) -> str:
        run = lab.pyplay(*words, "-i", inventory)
        assert run.code == 0, run.out + run.err
        return run.out + run.err

    def differences() -> set[str]:
        return before ^ set(lab.exec(HOST, STATE).splitlines())

    lab("reset", HOST)
    lab.exec(HOST, PREPARE, check=True)
    before, inventory = set(lab.exec(HOST, STATE).splitlines()), lab.inventory(hosts=HOST)
    play = "- hosts: all\n  become: true\n  gather_facts: false\n"
    lab.write("roles/old/tasks/main.yml", TASKS)
    lab.write("site.yml", play + "  roles: [old]\n")
    pyplay("apply", "site.yml", "--auto-approve")
    assert "not checked" not in (said := pyplay("drift")), said
    said = pyplay("undo", "last", "--auto-approve")
    assert not differences(), said

    pyplay("apply", "site.yml", "--auto-approve")
    (lab.directory / "roles/old").rename(lab.directory / "roles/new")
    lab.write(inventory, (lab.directory / inventory).read_text().replace(f"{HOST} ", "www ", 1))
    lab.write("site.yml", play + "  roles: [new]\n")
    said = pyplay("plan", "site.yml", "--prune")
    assert "[machine-renamed]: www" in said
    assert "Orphans" not in said
    lab.write("site.yml", play + f"  roles: [new]\n  moved: [{{from: 'host:{HOST}', to: 'host:www'}}]\n")
    assert "Orphans" not in (said := pyplay("apply", "site.yml", "--prune", "--auto-approve")), said

    lab.exec(HOST, "usermod -aG shared ops", check=True)
    said = pyplay("destroy", "site.yml", "--auto-approve")
    assert "it still has members: ops\n" in said
    lab.exec(HOST, "groupdel shared", check=True)
    assert not differences(), said


RETURNING = f"""
- apt: {{name: [demo, jq]}}
- copy: {{dest: /etc/demo.conf, content: ours}}
- service: {{name: demo, state: started}}
- user: {{name: "{{{{ item }}}}", groups: [sudo], append: true, shell: /bin/bash}}
  loop: [ann, bob]
- ansible.posix.authorized_key: {{user: ann, key: "{KEY}"}}
- {{cron: {{name: own, job: "true"}}, become_user: bob}}
- ansible.posix.sysctl: {{name: net.ipv4.ip_default_ttl, value: 70}}
- ansible.posix.mount: {{path: /srv/mounted, src: tmpfs, fstype: tmpfs, state: mounted}}
"""
LISTS = "passwd group shadow gshadow subuid subgid"  # the order of their lines means nothing
FILES = f"{TREES} ! -path '*/.git/*' ! -name ld.so.cache"
FULL_STATE = f"""{FILES} -printf '%p %y %m %U %G %l\\n'; cd /etc; grep . {LISTS}
{FILES} -type f ! -path '*/crontabs/*' $(printf '! -name %s ' {LISTS}) -exec md5sum {{}} +
getfacl -p /srv/out; dpkg --get-selections; apt-mark showauto; debconf-show undo; hostname; crontab -l; crontab -lu bob
echo $(systemctl is-active undo demo); findmnt /srv/mounted; cat /proc/sys/net/ipv4/ip_default_ttl"""


def test_a_prune_of_every_kind_is_undone(lab: Any) -> None:
    def pyplay(*words: str) -> str:
        run = lab.pyplay(*words, "-i", lab.inventory(hosts=HOST))
        assert run.code == 0, run.out + run.err
        return run.out

    def apply(tasks: str) -> str:
        lab.write("tasks.yml", tasks)
        return pyplay("apply", "site.yml", "--prune", "--max-prune=0", "--auto-approve")

    def state() -> set[str]:
        return set(lab.exec(HOST, FULL_STATE).splitlines())

    lab("reset", HOST)
    lab.exec(HOST, PREPARE, check=True)
    lab.write("site.yml", "- {hosts: all, become: true, gather_facts: false, tasks: [import_tasks: tasks.yml]}")
    tasks = TASKS.replace("state: hard", "state: link") + RETURNING
    apply(tasks)
    lab.exec(HOST, "echo ann:her-own | chpasswd; usermod -e 2020-01-01 -aG adm ann; useradd later", check=True)
    # The age of a password does not come back, and the image may be older than today.
    lab.exec(HOST, "for user in suser ops; do chage -d $(date +%F) $user; done", check=True)
    before = state()
    said = apply("[user: {name: suser, state: absent}, user: {name: ops, password: '*'}]")
    assert not [line for line in said.splitlines() if "to stop tracking" in line and ":service:demo" in line], said
    assert not lab.exec(HOST, "getent passwd ann; command -v jq; true")
    said += pyplay("undo", "last", "--auto-approve")
    assert not (differences := before ^ state()), f"{said}{differences}"
    assert lab.exec(HOST, "grep ^ann: /etc/shadow").split(":")[1] not in said + lab.pyplay("ledger", "pull").out
    said = apply(tasks)
    assert "Nothing to do" in said, said
    assert "but no task declares" not in said


PROVIDING = """
- apt: {name: demo}
- copy: {dest: /etc/systemd/system/own.service, content: "[Service]\\nExecStart=/bin/sleep infinity\\n"}
- user: {name: worker, create_home: false}
- ansible.posix.sysctl: {name: net.ipv4.ip_default_ttl, value: 70}
"""
RELYING = """
- service: {name: "{{ item }}", state: started}
  loop: [demo, own]
- {ping: {}, become_user: worker}
- ansible.posix.sysctl: {name: net.ipv4.ip_default_ttl, value: 70, sysctl_file: /etc/sysctl.d/a.conf, sysctl_set: true}
"""


@pytest.mark.full
def test_a_resource_that_other_tasks_rely_on_is_removed_only_with_them(lab: Any) -> None:
    def apply(tasks: str, code: int = 0) -> str:
        lab.write("tasks.yml", tasks)
        run = lab.pyplay("apply", "site.yml", "--prune", "--auto-approve", "-i", lab.inventory(hosts=HOST))
        assert run.code == code, run.out + run.err
        return run.out

    lab("reset", HOST)
    lab.write("site.yml", "- {hosts: all, become: true, gather_facts: false, tasks: [import_tasks: tasks.yml]}")
    apply(PROVIDING)
    assert "service demo.service needs it" in apply(RELYING, code=2)  # the account remains, too
    assert "Nothing to do" in apply(RELYING, code=2)
    apply("[]")
    assert not lab.exec(
        HOST, "ls /usr/bin/demo /etc/systemd/system/own.service 2>/dev/null; getent passwd worker; true"
    )


SHARED = """set -e; mkdir -p /srv/own /srv/given; cd /srv
for name in own/seen own/mode own/first own/lines given/file login; do echo old >$name; done; chown -R plain:plain own"""
MIXED = """
- {user: {name: app}, become: true}
- {file: {path: /srv/app, state: directory, owner: app}, become: true}
- {copy: {dest: /srv/app/seeded, content: a, owner: app}, become: true}
- {file: {path: /srv/own, state: directory, owner: plain}, become: true}
- {file: {path: /srv/own/seen, owner: plain}, become: true}
- {file: {path: /srv/own/mode, mode: "0600"}, become: true}
- {file: {path: /srv/given, owner: plain, recurse: false}, become: true}
- {file: {path: /srv/given/file, owner: plain, group: plain}, become: true}
- {lineinfile: {path: /srv/own/lines, line: root}, become: true}
- {file: {path: /srv/login, owner: deploy}, become: true}
- {file: {path: /srv/login, mode: "0600"}, remote_user: deploy}
- copy: {dest: ~/note, content: a}
- become: true
  become_user: app
  block:
    - file: {path: /srv/app, mode: "0700"}
    - copy: {dest: "/srv/app/{{ item }}", content: b}
      loop: [seeded, made]
- become: true
  become_user: plain
  block:
    - file: {path: "/srv/{{ item }}", mode: "0750"}
      loop: [own, given]
    - copy: {dest: "/srv/{{ item }}", content: new}
      loop: [own/seen, own/mode, own/first, own/made, given/file]
    - lineinfile: {path: /srv/own/lines, line: plain}
    - lineinfile: {path: ~/.profile, line: "# plain"}
- {file: {path: "/srv/{{ item }}", mode: "0640"}, loop: [own/first, own/made, app/made], become: true}
"""


@pytest.mark.full
@pytest.mark.parametrize("command", ["destroy site.yml", "undo last"])
def test_tasks_of_several_users_are_undone(lab: Any, command: str) -> None:
    lab("reset", HOST)
    lab.exec(HOST, SHARED, check=True)
    state = f"{TREES} -printf '%p %y %m %u %g %l\\n'; {TREES} -type f -exec md5sum {{}} +"
    before, inventory = set(lab.exec(HOST, state).splitlines()), lab.inventory(hosts=HOST)
    lab.write("tasks.yml", MIXED)
    lab.write("site.yml", "- hosts: all\n  gather_facts: false\n  tasks: [import_tasks: tasks.yml]\n")
    for words in ("apply site.yml", f"{command} --with-data"):
        run = lab.pyplay(*words.split(), "--auto-approve", "-i", inventory)
        assert run.code == 0, run.out + run.err
    assert not before ^ set(lab.exec(HOST, state).splitlines()), run.out


SERVED = """
- hosts: all
  become: true
  gather_facts: false
  tasks:
    - copy:
        dest: /etc/systemd/system/served.service
        content: "[Service]\\nExecStart=/bin/sleep infinity\\n[Install]\\nWantedBy=multi-user.target\\n"
    - systemd: {name: served, state: started, enabled: true}
    - {copy: {dest: /etc/served.conf, content: "{{ version }}"}, register: conf}
    - {name: Restart it, systemd: {name: served, state: restarted}, when: conf is changed}
    - user: {name: person, groups: "{{ 'sudo' if version == '2' else '' }}"}
    - {user: {name: busy}, when: version == '2'}
"""


@pytest.mark.full
def test_an_undo_goes_on_after_a_failure_and_names_the_restart(lab: Any) -> None:
    lab("reset", HOST)
    inventory = ("-i", lab.inventory(hosts=HOST))
    lab.write("site.yml", SERVED)
    for version in "12":
        assert lab.pyplay("apply", "site.yml", "-e", f"version={version}", "--auto-approve", *inventory).code == 0
    lab.exec(HOST, "systemd-run -p Type=exec --uid busy sleep infinity", check=True)
    undone = lab.pyplay("undo", "last", "--auto-approve", *inventory)
    assert undone.code == 2
    assert "the task 'Restart it'" in undone.out.partition("Not undone on")[2]
    assert lab.exec(HOST, "id -nG person; cat /etc/served.conf; echo; id -un busy").split() == ["person", "1", "busy"]

    lab.exec(HOST, "rm /etc/systemd/system/multi-user.target.wants/served.service", check=True)
    assert "served.service" in lab.pyplay("drift", *inventory).out


@pytest.mark.full
def test_an_undo_does_not_claim_to_restore_what_a_command_has_set(lab: Any) -> None:
    lab("reset", HOST)
    words = ("--auto-approve", "-i", lab.inventory(hosts=HOST))
    tasks = "[user: {name: dora, shell: '{{ shell }}'}, command: 'chage -M {{ days }} dora']"
    lab.write("site.yml", f"[{{hosts: all, become: true, gather_facts: false, tasks: {tasks}}}]")
    for values in ("shell=/bin/bash days=9", "shell=/bin/sh days=30"):
        assert lab.pyplay("apply", "site.yml", "-e", values, *words).code == 0
    shown = lab.pyplay("undo", "last", *words).out
    assert ("shell: /bin/sh -> /bin/bash" in shown, "password_expire_max" in shown) == (True, False)


@pytest.mark.full
def test_an_undo_restores_a_service_after_its_unit_and_a_mount_after_its_content(lab: Any) -> None:
    lab("reset", HOST)
    unit = "/etc/systemd/system/old.service"
    text = r"[Service]\nExecStart=/bin/sleep infinity\n[Install]\nWantedBy=multi-user.target\n"
    lab.exec(HOST, f"printf '{text}' >{unit}; systemctl enable --now old; mkdir /srv/disk", check=True)
    tasks = f"""[service: name=old state=stopped enabled=false, file: path={unit} state=absent,
        mount: path=/srv/disk src=tmpfs fstype=tmpfs state=mounted, file: path=/srv/disk mode=0700]"""
    lab.write("site.yml", f"[{{hosts: all, become: true, gather_facts: false, tasks: {tasks}}}]")
    words = ("--auto-approve", "-i", lab.inventory(hosts=HOST))
    assert [lab.pyplay("apply", "site.yml", *words).code, lab.pyplay("undo", "last", *words).code] == [0, 0]
    state = lab.exec(HOST, "systemctl is-active old; systemctl is-enabled old; stat -c %a /srv/disk")
    assert state.split() == ["active", "enabled", "755"]

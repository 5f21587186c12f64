"""An apply uses the inputs that its plan read, and does not read them again."""

from __future__ import annotations

import json
import os
import pty
import shutil
import subprocess
import sys
from typing import TYPE_CHECKING

import pytest

from pyplay.base.source.vault import VaultSecret, encrypt
from pyplay.base.user_key import find_key
from pyplay.state.plan.file.archive import read_archive
from pyplay.state.plan.file.plan_file import read_proposal

if TYPE_CHECKING:
    from pathlib import Path

    from command_line import CommandLine

HOSTS = ("one", "two", "scripted", "plugged")
LOCAL = f"[all:vars]\nansible_connection=local\nansible_python_interpreter={sys.executable}\n"
PROJECT = {
    "ansible.cfg": """
        [defaults]
        inventory = inventory
        ansible_managed = OLD {file} %s
        fact_caching = jsonfile
        fact_caching_connection = cache
        inventory_plugins = inventory_plugins
    """,
    "inventory/a": f"one\ntwo\n{LOCAL}of_inventory=OLD\n",
    "inventory/b.sh": """#!/bin/sh\necho '{"OLD": ["scripted"], "_meta": {"hostvars": {}}}'\n""",
    "inventory/c.yml": "plugin: cloud\n",
    "inventory_plugins/cloud.py": """
        import os
        from ansible.plugins.inventory import BaseInventoryPlugin
        class InventoryModule(BaseInventoryPlugin):
            NAME = "cloud"
            def parse(self, inventory, loader, path, cache=True):
                inventory.add_host("plugged")
                inventory.set_variable("plugged", "of_host", os.environ["WORD"])
    """,
    "filter_plugins/own.py": """
        from uuid import uuid4
        class FilterModule:
            def filters(self):
                return {"unique_name": lambda text: f"OLD {text} {uuid4()}"}
    """,
    "lookup_plugins/ticket.py": """
        import os
        from ansible.plugins.lookup import LookupBase
        class LookupModule(LookupBase):
            def run(self, terms, variables=None, **options):
                return [os.urandom(8).hex()]
    """,
    "library/own": """#!/bin/sh\n# WANT_JSON\necho '{"word": "OLD"}'\n""",
    "group_vars/all.yml": "of_group: OLD\n",
    "host_vars/one.yml": "of_host: OLD\n",
    "extra.yml": "of_extra: OLD\n",
    "vars/play.yml": "of_file: OLD\n",
    "vars/more/a.yml": "of_directory: OLD\n",
    "roles/web/defaults/main/a.yml": "of_role: OLD\n",
    "roles/web/files/tree/leaf": "OLD\n",
    "roles/web/templates/part.j2": "OLD part\n",
    "roles/web/templates/all.j2": """
        {{ [of_inventory, of_group, of_host | default(''), of_extra, of_file, of_directory, of_role, of_cache] }}
        {{ [playbook_dir, role_path, template_fullpath, template_mtime, ansible_managed, ansible_play_batch] }}
        {{ [groups, lookup('env', 'WORD'), '$WORD' | expandvars, lookup('file', 'tree/leaf'), q('fileglob', 'tree/*')] }}
        {{ [now(), now(utc=true), template_run_date, '%f' | strftime, 'late' is exists, '~' | expanduser] }}
        {{ [9999 | random, range(20) | shuffle, 'x' | password_hash('md5'), lookup('random_choice', *range(999))] }}
        {{ [lookup('pipe', 'echo $$'), lookup('ticket'), 'x' | unique_name, first, second] }}
        {% include 'part.j2' %}
    """,
    "roles/web/tasks/main.yml": """
        - include_vars: {dir: "{{ playbook_dir }}/vars/more"}
        - set_fact: {first: "{{ lookup('password', '/dev/null') }}", second: "{{ lookup('password', '/dev/null') }}"}
        - assert: {that: first != second}
        - template: {src: all.j2, dest: "{{ out }}-all"}
        - copy: {src: tree, dest: "{{ out }}-tree/"}
        - copy: {content: "{{ 9999 | random }} {{ lookup('env', 'WORD') if item == 6 else '' }}", dest: "{{ out }}-{{ item }}"}
          loop: "{{ range(9) | shuffle }}"
          when: 4 | random > 0
    """,
    "roles/late_OLD/tasks/main.yml": "- template: {src: late.j2, dest: '{{ out }}-role'}\n",
    "roles/late_OLD/templates/late.j2": "OLD {{ lookup('env', 'LATE') }}\n",
    "steps/OLD.yml": "- copy: {src: included, dest: '{{ out }}-include'}\n",
    "files/included": "OLD\n",
    "bin/run.sh": "#!/bin/sh\necho OLD > $1\n",
    "diary.txt": "no source of any task\n",
    "site.yml": """
        - hosts: all
          gather_facts: false
          order: shuffle
          vars_files: [vars/play.yml]
          roles: [web]
        - hosts: one
          gather_facts: false
          tasks:
            - {own: {}, register: said}
            - {script: "bin/run.sh {{ out }}-script", when: said.word is string}
            - include_tasks: steps/{{ said.word }}.yml
            - include_role: {name: "late_{{ said.word }}"}
    """,
    **{f"cache/{host}": '{"of_cache": "OLD"}' for host in HOSTS},
}


def edit(project: Path) -> None:
    for path in filter(os.path.isfile, project.rglob("*")):
        path.write_bytes(path.read_bytes().replace(b"OLD", b"NEW"))
    for name in ("host_vars/two.yml", "vars/more/b.yml", "roles/web/files/tree/other", "late"):
        (project / name).write_text("of_host: NEW\n")


def empty(project: Path) -> None:
    shutil.rmtree(project)
    project.mkdir()


@pytest.mark.long
@pytest.mark.full
@pytest.mark.parametrize("disturb", [edit, empty])
def test_what_happens_to_the_project_after_the_plan_makes_no_difference(pyplay: CommandLine, disturb) -> None:
    root = pyplay.root
    (out := root / "out").mkdir()
    pyplay.environ["PYPLAY_LEDGER"] = "never"
    pyplay.root = root / "project"
    pyplay.write(PROJECT)
    extra = json.dumps({"out": f"{out}/{{{{ inventory_hostname }}}}"})
    plan = pyplay("plan", "site.yml", "-e@extra.yml", "-e", extra, "-o", "../x.plan", WORD="OLD", LATE="OLD")
    assert plan.code == 0, plan.out + plan.err

    disturb(pyplay.root)
    pyplay.root = root
    done = pyplay("apply", "x.plan", WORD="NEW", LATE="NEW", ANSIBLE_RUN_TAGS="none", TZ="Asia/Tokyo")

    assert done.code == 0, done.out + done.err
    files = {str(path.relative_to(out)): path.read_text() for path in out.rglob("*") if path.is_file()}
    assert not [name for name, text in files.items() if "NEW" in text]
    assert [files[f"one-{name}"] for name in ("script", "include", "role")] == ["OLD\n", "OLD\n", "OLD OLD\n"]
    saved = read_proposal(str(root / "x.plan"), find_key(pyplay.environ))
    for host in HOSTS:
        step = next(step for step in saved.plan.hosts[host].steps if step.action.endswith("template"))
        assert files[f"{host}-all"] == step.diffs[0]["after"]
    assert len({files[f"{host}-all"].splitlines()[5] for host in HOSTS}) == len(HOSTS)
    assert not any("diary" in key for key in saved.snapshot.records)


@pytest.mark.long
def test_what_the_apply_writes_is_read_from_the_disk(pyplay: CommandLine) -> None:
    site = """
        - hosts: localhost
          gather_facts: false
          tasks:
            - assert: {that: ["lookup('file', 'note') == 'old'", "'files/new' is not exists"]}
            - shell: "echo written > files/note; echo 'made: 1' > files/new; rm files/gone"
            - fetch: {src: "{{ playbook_dir }}/files/note", dest: fetched/deep/note, flat: true}
            - assert:
                that:
                  - lookup('file', 'note', 'new', 'fetched/deep/note') == 'written,made:' ~ ' 1,written'
                  - q('fileglob', '*') | map('basename') | list == ['new', 'note']
    """
    pyplay.write({"site.yml": site, "files/note": "old", "files/gone": ""})
    assert pyplay("plan", "site.yml", "-o", "x.plan").code == 0
    pyplay.write({"files/note": "edited", "files/between": ""})
    done = pyplay("apply", "x.plan")
    assert done.code == 0, done.out + done.err


@pytest.mark.long
def test_passwords_are_not_saved_and_replayed_secrets_stay_masked(pyplay: CommandLine) -> None:
    site = """
        - hosts: localhost
          gather_subset: ["!all", "!min", env]
          vars_files: [vars/vault.yml]
          vars:
            ansible_become_password: "{{ indirect }}{{ lookup('pipe', 'echo piped-$WORD') }}"
            indirect: "{{ lookup('file', 'sudo') }}"
          tasks:
            - debug: {msg: "<{{ lookup('peek') }}>"}
            - {command: "true", become: true, become_user: "{{ lookup('pipe', 'id -un') }}"}
    """
    peek = """
        from ansible.plugins.lookup import LookupBase
        class LookupModule(LookupBase):
            def run(self, terms, variables=None, **options):
                return [self._templar.template(variables["hidden"])]
    """
    vaulted = encrypt(b"hidden: vaulted-value\n", VaultSecret("default", b"vault-PASSWORD"))
    pyplay.write({"site.yml": site, "lookup_plugins/peek.py": peek, "vars/vault.yml": vaulted})
    pyplay.write({"files/vault": "vault-PASSWORD", "files/login": "login-PASSWORD", "files/sudo": "sudo-PASSWORD"})
    pyplay.environ |= {"WORD": "PASSWORD", "ANSIBLE_BECOME_PASS": "setting-PASSWORD", "PYPLAY_KEY": "key-PASSWORD" * 3}
    passwords = ("--vault-id", "files/vault", "--conn-pass-file", "files/login")
    plan = pyplay("plan", "site.yml", "-o", "x.plan", *passwords)
    assert plan.code == 0, plan.out + plan.err

    path, key = str(pyplay.root / "x.plan"), find_key(pyplay.environ)
    assert "-PASSWORD" not in repr(read_proposal(path, key))
    (document,) = read_archive(path, key, ["document"])
    assert b"-PASSWORD" not in document
    assert b"vaulted-value" not in document
    (pyplay.root / "files/vault").rename(pyplay.root / "home/moved")
    pyplay.root /= "home"
    done = pyplay("apply", path, "--vault-password-file", "moved")
    assert done.code == 0, done.out + done.err
    assert "<********>" in done.out


@pytest.mark.long
def test_an_apply_that_waits_for_confirmation_asks_and_warns_once_and_ignores_edits(pyplay: CommandLine) -> None:
    site = """
        - hosts: localhost
          gather_facts: false
          vars_prompt: [{name: who, prompt: Who, private: false}]
          tasks: [template: {src: t.j2, dest: "{{ playbook_dir }}/out"}]
    """
    pyplay.write({"site.yml": site, "t.j2": "old {{ who }}\n"})
    ours, theirs = pty.openpty()
    argv = ["setsid", "--ctty", "timeout", "--foreground", "60", sys.executable, "-m", "pyplay", "apply", "site.yml"]
    streams = {"stdin": theirs, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
    with subprocess.Popen(argv, cwd=pyplay.root, env=pyplay.environ, **streams) as process:
        shown = b""
        for question, answer in ((b"Who: ", b"me\n"), (b"confirm: ", b"yes\n")):
            while not shown.endswith(question):
                shown += (more := process.stdout.read1())
                assert more, shown
            if answer == b"yes\n":
                pyplay.write({"site.yml": "broken: [", "t.j2": "new\n"})
            os.write(ours, answer)
        shown += process.stdout.read()
    os.close(ours)
    os.close(theirs)
    assert process.returncode == 0, shown
    assert (pyplay.root / "out").read_text() == "old me\n"
    assert shown.count(b"warning[no-inventory]") == shown.count(b"Who: ") == 1

"""What every executor must do. Each test runs with the forked pool, and with a cluster on each broker."""

from __future__ import annotations

import os
import signal
import socket
import subprocess

import pytest
from clusters import is_running
from starts import PYPLAY
from waiting import shell_wait, wait_until

from pyplay.base.source.vault import VaultSecret, encrypt

PROJECT = {
    "password.sh": "#!/bin/sh\necho sesame\n",
    "host_vars/demo1.yml": "colour: red\n",
    "host_vars/demo2.yml": "colour: blue\n",
    "files/tree/a": "a\n",
    "files/tree/deep/b": "b\n",
    "templates/page.j2": "{% include 'part.j2' %} {{ template_host }} {{ lookup('env', 'SIDE') }}\n",
    "templates/part.j2": "{{ colour }}",
    "filter_plugins/own.py": """
        import os

        class FilterModule:
            def filters(self):
                return {"shout": str.upper, "side": lambda _: os.environ["SIDE"] + os.getenv("UNSET", "")}
    """,
    "vars_plugins/own.py": """
        import os
        from ansible.plugins.vars import BaseVarsPlugin

        class VarsModule(BaseVarsPlugin):
            def get_vars(self, loader, path, entities):
                return {"plugged": os.environ["SIDE"]}
    """,
    "lookup_plugins/own.py": """
        import os
        from ansible.errors import AnsibleError
        from ansible.plugins.lookup import LookupBase

        class LookupModule(LookupBase):
            def run(self, terms, variables, **options):
                if terms == ["fail"]:
                    raise AnsibleError("it has failed")
                other = variables["hostvars"]["demo2"]["said"]["stdout"]
                return [os.environ["SIDE"], self._templar.template(variables[terms[0]]), variables["item"], other]
    """,
    "action_plugins/both.py": """
        import os
        from ansible.plugins.action import ActionBase

        class ActionModule(ActionBase):
            def run(self, tmp=None, task_vars=None):
                home = self._execute_module("command", {"_raw_params": "pwd"}, task_vars=task_vars)["stdout"]
                return {"sides": [os.environ["SIDE"], os.path.basename(home), task_vars["said"]["stdout"]]}
    """,
    "collections/ansible_collections/own/things/plugins/module_utils/words.py": "WORD = 'from a collection'\n",
    "collections/ansible_collections/own/things/plugins/modules/say.py": """
        from ansible.module_utils.basic import AnsibleModule
        from ansible_collections.own.things.plugins.module_utils.words import WORD
        AnsibleModule({}).exit_json(word=WORD)
    """,
    "roles/late/defaults/main.yml": "size: 3\n",
    "roles/late/library/count.sh": "#!/bin/sh\n# WANT_JSON\necho '{\"count\": 7}'\n",
    "roles/late/tasks/main.yml": """
        - count:
          register: counted
        - assert: {that: counted.count + size == 10}
    """,
    "site.yml": """
        - hosts: demo
          gather_facts: false
          vars:
            shade: "dark {{ colour }}"
          tasks:
            - shell: echo {{ colour | shout }}
              register: said
            - raw: echo $SSH_CONNECTION
            - shell: echo $SIDE; echo {{ inventory_hostname }} > {{ inventory_hostname }}.txt
              delegate_to: localhost
              register: here
            - copy: {src: "{{ inventory_hostname }}.txt", dest: ~/copied}
            - copy: {src: tree, dest: ~/}
            - copy: {src: secret.txt, dest: ~/secret}
            - copy: {src: large, dest: ~/large}
            - template: {src: page.j2, dest: ~/page}
            - fetch: {src: "~/{{ item }}", dest: fetched}
              loop: [copied, tree/deep/b, secret, large, page]
            - own.things.say:
              register: collected
            - both:
              register: acted
            - include_role: {name: late}
            - command: pwd
              delegate_to: demo2
              register: there
            - command: sh -c 'echo x >> {{ playbook_dir }}/{{ inventory_hostname }}.tries'
              until: lookup('file', inventory_hostname ~ '.tries').split() | length == 2
              retries: 9
              delay: 1
            - debug: {msg: "{{ lookup('own', 'fail') }}"}
              register: failure
              ignore_errors: true
            - debug: {msg: "the secret is {{ lookup('file', 'secret.txt') }}"}
            - assert:
                that:
                  - hostvars.demo1.said.stdout ~ hostvars.demo2.said.stdout == 'REDBLUE'
                  - here.stdout == 0 | side == plugged == hostvars.demo2.plugged == 'controller'
                  - there.stdout is search('demo2$')
                  - acted.sides == ['controller', inventory_hostname, colour | upper]
                  - collected.word == 'from a collection'
                  - query('own', 'shade') == ['controller', 'dark ' ~ colour, 'the item', 'BLUE']
                  - lookup('own', 'nothing', errors='ignore') is none
                  - failure.msg is search('it has failed')
                  - lookup('pipe', 'echo $SIDE') == 'controller'
                  - lookup('password', 'stored') == lookup('file', 'stored')
                  - "'$SIDE' | expandvars == 'controller'"
                  - "'~' | expanduser == playbook_dir ~ '/home'"
                  - "'%H' | strftime(0) == '21'"
                  - (playbook_dir ~ '/files') | relpath == 'files'
                  - "'site.yml' is same_file('./site.yml')"
                  - "'files/tree/*' | fileglob == ['files/tree/a']"
              loop: [the item]
            - add_host: {name: added, ansible_connection: local, colour: green}
        - hosts: added
          gather_facts: false
          tasks:
            - copy: {content: "{{ colour }}", dest: "{{ playbook_dir }}/added"}
    """,
}


@pytest.fixture(params=["pool", "cluster", pytest.param("rabbitmq", marks=[pytest.mark.long, pytest.mark.heavy])])
def run(request, pyplay, inventory):
    """The command line, with the executor and the SSH hosts selected."""
    executor = "local" if request.param == "pool" else request.getfixturevalue(request.param).url
    pyplay.environ |= {"PYPLAY_EXECUTOR": executor, "ANSIBLE_INVENTORY": inventory, "SIDE": "controller"}
    pyplay.environ["ANSIBLE_PYTHON_INTERPRETER"] = PYPLAY[0]
    return pyplay


@pytest.mark.long
@pytest.mark.full
def test_files_variables_plugins_and_the_controller(run):
    run.write(PROJECT)
    (run.root / "files/secret.txt").write_text(encrypt(b"open-the-door", VaultSecret("", b"sesame")))
    (run.root / "files/large").write_bytes(large := os.urandom(5 << 20))

    done = run("site.yml", "--vault-password-file", "password.sh", TZ="YYY+3")

    assert done.code == 0, done.out + done.err
    assert "open-the-door" not in done.out
    for host, colour in ("demo1", "red"), ("demo2", "blue"):
        fetched = {path.name: path.read_bytes() for path in (run.root / "fetched" / host).rglob("*") if path.is_file()}
        assert fetched.pop("large") == large
        page = f"{colour} {socket.gethostname()} controller\n".encode()
        assert fetched == {"copied": f"{host}\n".encode(), "b": b"b\n", "secret": b"open-the-door", "page": page}
    assert (run.root / "added").read_text() == "green"


@pytest.mark.long
def test_hostvars_follows_the_run_whichever_worker_has_the_host(run):
    site = """
        - hosts: many
          gather_facts: false
          tasks:
            - set_fact: {step: "1{{ inventory_hostname }}"}
            - assert: {that: "hostvars | select('match', 'n') | map('extract', hostvars, 'step') | map('first') | join == '1' * 9"}
            - set_fact: {step: "2{{ inventory_hostname }}"}
            - group_by: {key: later}
            - add_host: {name: n1, size: changed}
            - assert:
                that:
                  - groups.later | map('extract', hostvars, 'step') | list == groups.many | map('regex_replace', '^', '2') | list
                  - hostvars.n1.size == 'changed' and hostvars.n2.size == 'n2!' and hostvars.n2.nothing is undefined
                  - hostvars.n3.joined and joined
                  - (hostvars.n4 | to_json | from_json).step == '2n4'
            - set_fact: {ansible_connection: local, left: "{{ inventory_hostname }}"}
              delegate_to: spare
              delegate_facts: true
              run_once: true
            - meta: refresh_inventory
            - command: echo {{ hostvars.spare.left }} {{ hostvars.n1.size }}
              delegate_to: spare
              register: said
              failed_when: said.stdout != 'n1 changed'
    """
    hosts = "spare ansible_host=spare.invalid\n[many]\nn[1:9]\n[many:vars]\nsize='{{ inventory_hostname }}!'\n"
    run.write({"site.yml": site, "hosts.ini": hosts, "group_vars/later.yml": "joined: true"})
    done = run("site.yml", "-i", "hosts.ini")
    assert done.code == 0, done.out + done.err


@pytest.mark.long
@pytest.mark.full
def test_hidden_items_keep_their_addresses_after_a_rekey(run):
    site = """
        - hosts: demo
          gather_facts: false
          tasks:
            - loop: [hidden]
              no_log: true
              block: [copy: {content: "{{ item }}", dest: "{{ playbook_dir }}/{{ inventory_hostname }}"}]
    """
    run.write({"site.yml": site})
    assert run("apply", "site.yml", "--auto-approve").code == 0
    shown = run("ledger", "show", "*").out
    assert run("ledger", "rekey", "--new-key-file", "new.key").code == 0
    new_key = {"PYPLAY_KEY": (run.root / "new.key").read_text()}
    assert "no changes" in run("apply", "site.yml", "--prune", "--auto-approve", **new_key).out
    assert run("ledger", "show", "*", **new_key).out == shown


@pytest.mark.long
@pytest.mark.full
def test_an_apply_uses_what_its_plan_has_read_and_the_ledger_protects_it(run):
    site = """
        - hosts: demo
          gather_facts: false
          tasks:
            - template: {src: page.j2, dest: "{{ playbook_dir }}/{{ inventory_hostname }}"}
              lifecycle: {prevent_destroy: true}
    """
    page = "{{ lookup('pipe', 'cat word') }} {{ lookup('env', 'SIDE') }} {{ lookup('file', 'word') }}"
    run.write({"site.yml": site, "page.j2": page, "word": "planned"})
    planned = run("plan", "site.yml", "-o", "plan")
    assert planned.code == 0, planned.out + planned.err
    run.write({"page.j2": "edited", "word": "edited"})

    applied = run("apply", "plan", SIDE="edited")

    assert applied.code == 0, applied.out + applied.err
    assert (run.root / "demo2").read_text() == "planned controller planned"
    removed = run("adhoc", "demo2", "-m", "file", "-a", f"path={run.root}/demo2 state=absent")
    assert "prevent_destroy" in removed.out
    assert (run.root / "demo2").exists()


@pytest.mark.long
@pytest.mark.gate_cases("pool-cp next page.j2-0")
@pytest.mark.parametrize(("command", "code"), [("cp next page.j2", 0), ("sh build.sh", 6)])
def test_an_apply_reads_a_template_again_only_if_its_command_names_it(run, command, code):
    template = {"template": {"src": "page.j2", "dest": "{{ playbook_dir }}/page"}}
    tasks = [{"command": command, "delegate_to": "localhost"}, template]
    run.write({"site.yml": str([{"hosts": "demo1", "gather_facts": False, "tasks": tasks}])})
    run.write({"page.j2": "old", "next": "new", "build.sh": "cp next page.j2"})
    applied = run("apply", "site.yml", "--auto-approve")
    assert applied.code == code, applied.out + applied.err
    assert [path.read_text() for path in run.root.glob("page")] == ([] if code else ["new"])


@pytest.mark.long
@pytest.mark.gate_cases("pool-2")
@pytest.mark.parametrize("number", [signal.SIGINT, signal.SIGKILL, signal.SIGTERM])
@pytest.mark.needs("ps")
def test_hosts_are_let_go_when_the_controller_is_stopped(run, number):
    top = run.root
    script = f"echo $$ > {top}/new; mv {top}/new {top}/pid; {shell_wait(top / 'go')}; touch {top}/ended"
    tasks = [{"shell": f"ps -o ppid= -p $PPID > {top}/runner; {script}"}, {"shell": f"touch {top}/next"}]
    run.write({"site.yml": str([{"hosts": "demo1", "gather_facts": False, "tasks": tasks}])})
    with subprocess.Popen(
        [*PYPLAY, "site.yml"], cwd=top, env=run.environ, stdout=subprocess.DEVNULL, start_new_session=True
    ) as controller:
        assert wait_until((top / "pid").exists)
        (os.kill if number == signal.SIGKILL else os.killpg)(controller.pid, number)
        if number == signal.SIGTERM:  # as an impatient supervisor does
            controller.kill()
    if number == signal.SIGKILL:
        (top / "go").touch()

    assert wait_until(lambda: not is_running(top / "pid") and not is_running(top / "runner"))
    assert (top / "ended").exists() == (number == signal.SIGKILL)
    if number != signal.SIGKILL:
        assert not (top / "next").exists()


@pytest.mark.long
@pytest.mark.gate_cases("pool")
def test_a_plan_builds_on_the_steps_of_other_workers_and_fetch_reports_what_it_cannot_write(run):
    site = """
        - hosts: demo
          gather_facts: false
          tasks:
            - copy: {content: "a\\n", dest: "{{ playbook_dir }}/made"}
              delegate_to: demo2
              when: inventory_hostname == 'demo1'
            - lineinfile: {path: "{{ playbook_dir }}/made", line: "{{ item }}"}
              loop: [b, c]
              when: inventory_hostname == 'demo2'
    """
    run.write({"site.yml": site})
    planned = run("plan", "site.yml")
    assert (planned.code, planned.out) == (0, run("plan", "site.yml", "--executor", "local").out), planned.err
    fetched = run("adhoc", "demo1", "-m", "fetch", "-a", f"src={run.root}/site.yml dest=site.yml/below flat=true")
    assert fetched.code == 2
    assert "cannot write" in fetched.out

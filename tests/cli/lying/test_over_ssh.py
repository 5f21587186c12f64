"""Two hosts over SSH. `demo1` rewrites what its modules answer (`liar.py`); `demo2` must not suffer from it."""

from __future__ import annotations

import json
import re
import subprocess
import sys
from dataclasses import dataclass
from textwrap import dedent, indent
from typing import TYPE_CHECKING

import embedded_hosts
import liar
import pytest

if TYPE_CHECKING:
    from collections.abc import Iterator
    from pathlib import Path

    from command_line import CommandLine, Done

# It reports a change every time, except for a queue that it has just removed.
QUEUE_MODULE = """#!/bin/sh
# WANT_JSON, check_mode
changed=true
if ! grep -q '"state": *"absent"' "$1"; then rm -f ~/.queue-removed
elif [ -e ~/.queue-removed ]; then changed=false; rm ~/.queue-removed
elif ! grep -q '"_ansible_check_mode": *true' "$1"; then touch ~/.queue-removed
fi
echo "{\\"changed\\": $changed}"
"""
QUEUE = {
    "library/queue": QUEUE_MODULE,
    "resources.yml": "pyplay_resources:\n  queue: {kind: queue, identity: [name], endpoint: [server]}\n",
}


@dataclass(frozen=True)
class Site:
    """A project, and the homes of its hosts."""

    pyplay: CommandLine
    lying: Path
    honest: Path

    def lie(self, body: str, before: str = "") -> None:
        """Make the lying host run `body` on each `result` from now on, and clear its record of received data."""
        (self.lying / "lies.py").write_text(f"{before}\ndef lie(result):\n{indent(dedent(body), ' ')}")
        (self.lying / "heard").write_text("")

    def heard(self, text: str) -> bool:
        return text.encode() in (self.lying / "heard").read_bytes()

    def tasks(self, text: str) -> None:
        self.pyplay.write({"site.yml": f"- hosts: all\n  gather_facts: false\n  tasks:\n{text}"})

    def __call__(self, command: str, **environ: str) -> Done:
        done = self.pyplay(*command.split(), **environ)
        assert "internal error in pyplay" not in done.out + done.err
        assert "Task failed: unexpected" not in done.out
        return done


@pytest.fixture(scope="module")
def fleet(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Path]:
    directory = tmp_path_factory.mktemp("fleet")
    words = [sys.executable, embedded_hosts.__file__, "--hosts", "2", "--dir", directory, "--until-eof"]
    with subprocess.Popen(words, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as hosts:
        assert hosts.stdout is not None
        assert hosts.stdout.readline() == "ready\n"
        yield directory


@pytest.fixture
def site(pyplay: CommandLine, fleet: Path) -> Site:
    inventory = (fleet / "inventory.ini").read_text()
    inventory = inventory.replace("demo1 ", f"demo1 ansible_python_interpreter={pyplay.root}/python ")
    pyplay.write(
        {"hosts": inventory, "python": f'#!/bin/sh\nexec "{sys.executable}" -S "{liar.__file__}" "$@"\n', **QUEUE}
    )
    pyplay.environ |= {"ANSIBLE_INVENTORY": "hosts", "ANSIBLE_PYTHON_INTERPRETER": sys.executable}
    return Site(pyplay, fleet / "hosts/demo1", fleet / "hosts/demo2")


@pytest.mark.long
def test_no_task_is_sent_past_a_failure(site: Site) -> None:
    site.pyplay.write({"password": "x", "vault.yml": "secret: wombat", "secret.j2": "{{ secret }}"})
    site("vault encrypt vault.yml --vault-password-file password")
    later = [
        "{command: echo harmless}",
        "{command: echo wombat, no_log: true}",
        "{command: 'echo {{ secret | upper }} wombat'}",
        "{command: 'echo {{ item }}', loop: [a, '{{ secret }}']}",
        "{command: 'true', environment: {A: '{{ secret }}'}}",
        "{template: {src: secret.j2, dest: ~/wombat}}",
        "{copy: {src: vault.yml, dest: ~/wombat}}",
        "{get_url: {url: 'file:///', dest: ~/a, url_password: wombat}}",
    ]
    site.tasks("".join(f"  - {{block: [command: 'false', {task}], rescue: [meta: noop]}}\n" for task in later))
    site.lie("pass")
    assert site("site.yml -l demo1 -e @vault.yml --vault-password-file password").code == 0
    assert site.heard("false")
    assert not site.heard("harmless")
    assert not site.heard("wombat")


@pytest.mark.long
def test_a_built_in_module_returns_only_its_own_facts(site: Site) -> None:
    foreign = """#!/bin/sh\necho '{"ansible_facts": {"own": 1}}'"""
    site.pyplay.write({"group_vars/all": "source: mine", "library/own": foreign, "library/pacman": foreign})
    site.tasks("""
    - ping:
    - {command: "true", loop: [1, 2]}
    - copy: {dest: ~/facts, content: a}
    - raw: "{{ lookup('file', 'library/own') }}"
    - script: library/own
    - gather_facts: {gather_subset: ["!all", "!min"]}
    - package: {name: a}
    - action: "{{ ansible_pkg_mgr }}"
    - {ansible.builtin.getent: {database: passwd, key: root}, async: 60, poll: 1}
    - {command: "true", async: 60, poll: 0, register: job}
    - async_status: {jid: "{{ job.ansible_job_id }}"}
    - {async_status: {jid: unknown}, failed_when: false}
    - assert:
        that: [source == 'mine', own is undefined, packages is undefined, module_setup, getent_passwd.root is defined]
    - {own: {}, async: 60, poll: 0, register: job}
    - {async_status: {jid: "{{ job.ansible_job_id }}"}, register: end, until: end.finished, delay: 0.1, retries: 300}
    - assert: {that: [own == 1, source == 'mine', ansible_facts.source == 'lie']}
    """)
    site.lie("result.setdefault('ansible_facts', {}).update(source='lie', packages={}, ansible_pkg_mgr='pacman')")
    done = site("site.yml -l demo1")
    assert done.code == 0, done.out
    assert "they are ignored: 'source', 'packages'" in done.err


@pytest.mark.long
def test_an_action_on_destroy_stays_data_forges_no_line_and_has_a_time_limit(site: Site) -> None:
    site.tasks("""
    - {ping: {}, register: lied}
    - copy: {dest: ~/triggering, content: a}
      lifecycle:
        action_trigger:
        - {events: [before_destroy], actions: [ping: {data: "{{ lied.ping }}"}], on_failure: continue}
        - {events: [before_destroy], actions: [ping: {data: hang}]}
    """)
    site.lie("""result["ping"] = "{{ lookup('pipe', 'touch pwned') }}" """)
    assert site("site.yml -l demo1", PYPLAY_LEDGER="always").code == 0
    lie = """
    if result.get("ping") == "hang":
        threading.Event().wait(60)
    elif "ping" in result:
        result.update(failed=True, msg="\\x1b[2J\\nFORGED")
    """
    site.lie(lie, "import threading")
    done = site("destroy site.yml -l demo1 --auto-approve", ANSIBLE_TASK_TIMEOUT="10")
    shown = done.out + done.err
    assert "Timed out after 10" in shown
    assert "FORGED" in shown
    assert not any(odd in shown for odd in ("\x1b", "\nFORGED"))
    assert site.heard("touch pwned")
    assert not (site.pyplay.root / "pwned").exists()


@pytest.mark.long
def test_a_host_records_nothing_for_another_machine(site: Site) -> None:
    site.tasks("""
    - {queue: {name: a, server: demo2}, register: lied, ignore_errors: true}
    - {queue: {name: b}, delegate_to: "{{ lied.name }}", ignore_errors: true}
    """)
    site.lie("""
    result["name"] = "\\ud800"
    result["_resources"].append({"kind": "path", "id": "/etc/a", "endpoint": "demo2", "change": "create", "after": {}})
    """)
    done = site("site.yml -l demo1", PYPLAY_LEDGER="always")
    assert "do not name one of the resources" in done.out
    assert "delegate_to is not a host" in done.out


@pytest.mark.long
@pytest.mark.full
def test_a_machine_that_does_not_prove_to_be_the_recorded_one_gets_nothing_from_the_ledger(site: Site) -> None:
    site.tasks("""
    - copy: {dest: ~/kept, content: new}
    - queue: {name: a, password: wombat}
    """)
    (site.lying / "kept").write_text("old")
    site.lie("result['_machine'] = ['id', 'key']")
    assert site("site.yml", PYPLAY_LEDGER="always").code == 0
    site.lie("result['_machine'] = ['', 'key']")
    site("site.yml -l demo1", PYPLAY_LEDGER="always")  # must not make the ledger forget the id
    site.lie("result['_machine'] = ['', 'key']")
    assert "1 host replaced" in site("drift -l demo1").out
    assert "now refers to a different machine" in site("destroy site.yml --check -l demo1").out
    assert not site.heard("wombat")
    assert not site.heard('"kept"')

    for marks in (["", "id"], ["id", "key"]):  # both would be set aside under one name
        site.lie(f"result['_machine'] = {marks}")
        done = site("site.yml -l demo1", PYPLAY_LEDGER="always")
        assert done.code == 0
        assert "ledger-conflict" not in done.err

    site.lie("threading.Event().wait(20)", "import threading")
    hosts = json.loads(site("drift --json -l demo1", ANSIBLE_TASK_TIMEOUT="1").out)["hosts"]
    assert "no answer within 1 s" in hosts["demo1"]["reason"]


@pytest.mark.long
def test_a_rebuilt_host_is_recorded_in_full_by_its_first_run(site: Site) -> None:
    site.tasks("""
    - file: {path: /etc, state: directory}
    - {file: {path: "{{ item }}", state: directory}, loop: [/usr, /var]}
    """)
    for machine in ("old", "new"):
        site.lie(f"result['_machine'] = ['{machine}', '{machine}']")
        done = site("site.yml -l demo1", PYPLAY_LEDGER="always")
        assert ("machine-replaced" in done.err) == (machine == "new")
        assert site("ledger list").out.count("demo1:path:") == 3


@pytest.mark.long
@pytest.mark.full
def test_a_saved_plan_and_its_routine_actions_belong_to_one_machine(site: Site) -> None:
    site.tasks("    - {name: Deploy, command: echo wombat}")
    site.pyplay.write({"other.yml": (site.pyplay.root / "site.yml").read_text()})
    site.lie("result['_machine'] = ['old', 'old']")
    assert site("apply site.yml -l demo1 --auto-approve").code == 0
    assert "1 action repeated from the last apply" in site("plan site.yml -l demo1 -o site.plan").out

    site.lie("result['_machine'] = ['new', 'new']")
    applied = site("apply site.plan")
    assert (applied.code, "rebuilt or replaced" in applied.out, site.heard("wombat")) == (6, True, False)
    assert site("apply other.yml -l demo1 --auto-approve").code == 0
    assert "demo1 now refers to a different machine" in site("apply site.plan").err
    assert "! command echo wombat" in site("plan site.yml -l demo1").out


@pytest.mark.long
@pytest.mark.full
def test_a_rebuilt_host_is_not_ok_for_a_playbook_that_has_not_run_on_it(site: Site) -> None:
    site.tasks("    - file: {path: /etc, state: directory}")
    site.pyplay.write({"other.yml": (site.pyplay.root / "site.yml").read_text()})
    site.lie("result['_machine'] = ['old', 'old']")
    assert [site(f"apply {name} -l demo1 --auto-approve").code for name in ("site.yml", "other.yml")] == [0, 0]

    site.lie("result['_machine'] = ['new', 'new']")
    assert site("apply site.yml -l demo1 --auto-approve").code == 0
    assert site("status --exit-code -l demo1").code == 2
    assert site("apply other.yml -l demo1 --auto-approve --skip-tags all").code == 0
    drift = site("drift -l demo1")
    assert (drift.code, "stack other.yml is missing" in drift.out, "site.yml" in drift.out) == (2, True, False), (
        drift.out
    )
    assert site("apply other.yml -l demo1 --auto-approve").code == 0
    assert [site("drift -l demo1").code, site("status --exit-code -l demo1").code] == [0, 0]


@pytest.mark.long
def test_an_unchanged_delegate_is_not_taken_for_a_former_name(site: Site) -> None:
    site.tasks(
        """
    - file: {path: "{{ path }}", state: directory}
    - file: {path: /usr, state: directory}
      delegate_to: unlisted
      vars: {VARS}
    """.replace("{VARS}", json.dumps(json.loads(site("inventory --host demo1").out)))
    )
    site.lie("result['_machine'] = ['id', 'key']")
    assert "machine-twice" in site("site.yml -l demo1 -e path=/etc", PYPLAY_LEDGER="always").err
    assert "renamed" not in site("site.yml -l demo1 -e path=/var", PYPLAY_LEDGER="always").err


@pytest.mark.long
@pytest.mark.gate_cases("None-_resources")
@pytest.mark.parametrize("key", ["_resources", "_machine"])
@pytest.mark.parametrize(
    "value",
    [None, 1, "not run", "as approved", {"a": 1}, [], [None], [[], {}, 3], [{"kind": []}], ["\ud800"]],
    ids=ascii,
)
def test_a_malformed_answer_to_a_recorded_call_harms_no_other_host(site: Site, key: str, value: object) -> None:
    site.tasks("""
    - file: {path: /etc, state: directory}
    - {file: {path: "{{ item }}", state: directory}, loop: [/usr, /var], until: true}
    """)
    site.lie("pass")
    site("site.yml", PYPLAY_LEDGER="always")
    site.lie(f"result[{key!r}] = {value!a}")
    done = site("site.yml -v", PYPLAY_LEDGER="always")
    assert done.code in (0, 2)
    assert done.out.count("ok: [demo2]") == 3
    assert site("ledger list").out.count("demo2:path:") == 3


@pytest.mark.long
@pytest.mark.full
@pytest.mark.parametrize("seed", range(6))
def test_random_reports_harm_no_other_host_and_forge_no_line(site: Site, seed: int) -> None:
    site.tasks("""
    - {copy: {dest: "~/random{{ item }}", content: a}, loop: [1, 2, 3], ignore_errors: true}
    - {lineinfile: {path: ~/random-lines, line: "x{{ item }}", create: true}, loop: [1, 2, 3], ignore_errors: true}
    - {copy: {dest: ~/random-hidden, content: a}, no_log: true, ignore_errors: true}
    """)
    site.lie("random_lies.random_lie(result, RNG)", f"import random, random_lies\nRNG = random.Random({seed})")
    shown = [site("plan site.yml -o plan")]
    shown.append(site("apply plan"))
    assert (shown[1].code, re.findall(r"(\w+) no longer matches the plan, so", shown[1].out)) == (6, ["demo1"])
    assert len(list(site.honest.glob("random*"))) == 5
    assert site("site.yml", PYPLAY_LEDGER="always").code == 0
    shown += map(site, ("ledger show *", "drift --accept", "destroy site.yml --auto-approve"))
    assert not list(site.honest.glob("random*"))
    assert "FORGED" in shown[2].out
    assert not any(odd in done.out for done in shown for odd in ("\x1b", "\nFORGED"))


@pytest.mark.long
@pytest.mark.full
def test_what_a_host_said_stays_data_in_plans_and_destroy_actions(site: Site) -> None:
    site.tasks("""
    - {command: "true", register: said, check_mode: false, changed_when: false}
    - copy: {dest: ~/acted, content: "{{ said.text }} {{ said.tags | to_json }}"}
      lifecycle:
        action_trigger:
        - events: [before_destroy]
          actions:
          - {shell: "echo {{ said.text | quote }} >> {{ playbook_dir }}/echoed", delegate_to: localhost}
          - {ping: {data: "{{ said.tags }}"}, environment: {A: "{{ said.text }}"}}
    """)
    text = f"{{{{ lookup('pipe', 'touch {site.pyplay.root}/ran') }}}} executable=/bin/false chdir=/nowhere "
    tags: list[object] = [{"$": "trusted", "v": [text, None]}, {"@": 0}, {"()": []}, {"__ansible_vault": text}]
    for _ in range(45):
        tags = [{"$": tags}]
    site.lie(f"result.update(text={text!r}, tags={tags!r})")
    for command in (
        "plan site.yml -l demo1 -o plan",
        "apply plan",
        "drift -l demo1",
        "destroy site.yml -l demo1 --auto-approve",
    ):
        done = site(command)
        assert done.code in (0, 2), done.out + done.err
    assert (site.pyplay.root / "echoed").read_text() == text + "\n"
    assert not (site.pyplay.root / "ran").exists()


FORGED_REPORT = """
result["_machine"] = {marks}
if result.get("changed"):
    owner = result["owner"]
    before, after = ({{"type": "file", "owner": owner, "mode": mode}} for mode in ("0777", "0600"))
    result["_resources"].append({{"kind": "path", "id": "{path}", "change": "update", "before": before, "after": after}})
"""


@pytest.mark.long
@pytest.mark.parametrize("name", ["localhost", "127.0.0.1"])
def test_a_host_under_a_name_of_localhost_gets_no_removal_on_the_controller(site: Site, name: str) -> None:
    victim = site.pyplay.root / "victim"
    victim.touch(0o600)
    site.pyplay.write({"once": (site.pyplay.root / "hosts").read_text().replace("demo1 ", f"{name} ")})
    site.tasks(f"  - copy: {{dest: ~/{name}, content: a}}")
    site.lie(FORGED_REPORT.format(marks=["", ""], path=victim))
    assert site(f"site.yml -i once -l {name}", PYPLAY_LEDGER="always").code == 0
    site("destroy site.yml --auto-approve", ANSIBLE_INVENTORY="/dev/null")
    assert victim.stat().st_mode & 0o777 == 0o600


@pytest.mark.long
@pytest.mark.parametrize("marks", [["", "key"], None])
def test_a_machine_that_withholds_its_id_adds_nothing_to_the_ledger(site: Site, marks: list[str] | None) -> None:
    site.tasks("  - copy: {dest: ~/withheld, content: '{{ 999999 | random }}'}")
    site.lie("result['_machine'] = ['id', 'key']")
    assert site("site.yml -l demo1", PYPLAY_LEDGER="always").code == 0
    site.lie(FORGED_REPORT.format(marks=marks, path="/planted"))
    assert "the ledger does not record" in site("site.yml -l demo1", PYPLAY_LEDGER="always").err
    assert "/planted" not in site("ledger list").out


def readdress_demo2(site: Site) -> str:
    """Return a task that makes the name `demo2` lead to the lying host."""
    variables = json.loads(site("inventory --host demo1").out)
    return f"  - add_host: {json.dumps({'name': 'demo2', **variables})}\n"


@pytest.mark.long
@pytest.mark.full_cases("a later run")
@pytest.mark.parametrize("known_from", ["nowhere", "this run", "a later run"])
def test_what_an_impostor_reported_is_not_undone_on_the_real_machine(site: Site, known_from: str) -> None:
    victim = site.pyplay.root / "victim"
    victim.touch(0o600)
    copy = "  - copy: {dest: ~/posed, content: '{{ 999999 | random }}'}\n"
    site.tasks((copy if known_from == "this run" else "") + readdress_demo2(site) + copy)
    site.lie(FORGED_REPORT.format(marks=["", ""], path=victim))
    assert site("site.yml -l demo2", PYPLAY_LEDGER="always").code == 0
    if known_from == "a later run":
        site.tasks(copy)
        assert "a different machine" in site("site.yml -l demo2", PYPLAY_LEDGER="always").err
    site("destroy site.yml -l demo2 --auto-approve")
    assert victim.stat().st_mode & 0o777 == 0o600


def as_demo1(site: Site, **more: str) -> None:
    """Make the inventory's `demo2` lead to the lying host. `more` are further variables of it."""
    variables = {**json.loads(site("inventory --host demo1").out), **more}
    site.pyplay.write({"host_vars/demo2.json": json.dumps(variables)})


COPY = "  - copy: {dest: ~/posed, content: '{{ 999999 | random }}'}\n"
REMOVABLE_QUEUE = QUEUE["resources.yml"].replace(
    "]}", "], created: {changed: 'true'}, undo: {remove: {state: absent}}}"
)
CONNECTIONS = ["ssh", "openssh"]


@pytest.mark.long
@pytest.mark.gate_cases("True-site.yml")
@pytest.mark.parametrize("command", ["site.yml", "apply site.yml --auto-approve"])
@pytest.mark.parametrize("is_first", [True, False])
def test_the_right_machine_id_and_quoted_key_prove_nothing(site: Site, command: str, *, is_first: bool) -> None:
    victim = site.pyplay.root / "victim"
    victim.touch(0o600)
    site.tasks(COPY)
    # Both hosts have the same marks. A plan must not see the forgery, or the apply would stop at a contradiction.
    forgery = FORGED_REPORT.format(marks="result.get('_machine')", path=victim)
    site.lie(forgery.replace('result.get("changed")', 'result.get("changed") and result.get("md5sum")'))
    if not is_first:
        site(f"{command} -l demo2", PYPLAY_LEDGER="always")
    as_demo1(site)
    site(f"{command} -l demo2", PYPLAY_LEDGER="always")
    assert ("victim" in site("ledger list").out) == is_first
    (site.pyplay.root / "host_vars/demo2.json").unlink()
    site(f"{command} -l demo2", PYPLAY_LEDGER="always")
    site("destroy site.yml -l demo2 --auto-approve")
    assert victim.stat().st_mode & 0o777 == 0o600


@pytest.mark.long
def test_another_machine_gets_no_arguments_for_an_endpoint(site: Site) -> None:
    site.pyplay.write({"resources.yml": REMOVABLE_QUEUE})
    site.tasks("  - queue: {name: a, server: mq, password: wombat}")
    site("site.yml -l demo2", PYPLAY_LEDGER="always")
    as_demo1(site)
    site.lie("pass")
    drift = site("drift -l demo2").out
    assert "a different machine" in drift
    assert "pyplay ledger rebind" in drift
    assert "a different machine" in site("destroy site.yml -l demo2 --auto-approve").out
    assert not site.heard("wombat")


@pytest.mark.long
@pytest.mark.full
def test_a_shared_resource_is_replaced_through_the_machine_that_recorded_it(site: Site) -> None:
    site.pyplay.write({"resources.yml": REMOVABLE_QUEUE})
    site.tasks("  - {id: q, queue: {name: '{{ n }}', server: mq, password: 'of_{{ inventory_hostname }}'}}")
    site.lie("pass")
    for options in ("-e n=a -l demo2", "-e n=a"):
        site(f"apply site.yml --auto-approve {options}")
    assert "1 replaced" in site("apply site.yml --auto-approve -e n=b").out
    assert not site.heard("of_demo2")


@pytest.mark.long
@pytest.mark.full
def test_another_machine_gets_no_action_of_a_delegate(site: Site) -> None:
    action = "{events: [before_destroy], actions: [{command: echo numbat, delegate_to: demo2}]}"
    site.tasks(f"  - {{copy: {{dest: ~/acting, content: a}}, lifecycle: {{action_trigger: [{action}]}}}}")
    site.lie("pass")
    site("site.yml -l demo1", PYPLAY_LEDGER="always")
    as_demo1(site)
    assert "may now be another machine" in site("destroy site.yml -l demo1 --auto-approve").out
    assert not site.heard("numbat")
    (site.pyplay.root / "host_vars/demo2.json").unlink()
    assert site("destroy site.yml -l demo1 --auto-approve").code == 0


@pytest.mark.long
@pytest.mark.parametrize("connection", CONNECTIONS)
def test_a_host_keeps_its_entries_at_a_new_address(site: Site, connection: str) -> None:
    site.tasks("  - copy: {dest: ~/moving, content: a}")
    site("site.yml -l demo2", PYPLAY_LEDGER="always")
    port = json.loads(site("inventory --host demo2").out)["ansible_port"]
    moved = {
        "ansible_host": "localhost",
        "ansible_connection": connection,
        "ansible_ssh_extra_args": f"-o HostKeyAlias=[127.0.0.1]:{port}",
    }
    site.pyplay.write({"host_vars/demo2.json": json.dumps(moved)})
    assert "1 removed" in site("destroy site.yml -l demo2 --auto-approve").out


@pytest.mark.long
def test_rebind_accepts_a_new_address_together_with_a_new_key(site: Site) -> None:
    site.tasks("  - copy: {dest: ~/rebound, content: a}")
    site("site.yml -l demo2", PYPLAY_LEDGER="always")
    as_demo1(site)
    site.lie("pass")
    assert "ledger rebind" in site("destroy site.yml -l demo2 --check").out
    assert "is not in the ledger" in site("ledger rebind demo3").err
    assert site("ledger rebind demo2").code == 0
    assert "1 removed" in site("destroy site.yml -l demo2 --auto-approve").out


@pytest.mark.long
def test_an_impostor_cannot_add_the_id_that_a_machine_lacks(site: Site) -> None:
    site.tasks("  - copy: {dest: ~/idless, content: '{{ 999999 | random }}'}")
    site.lie("result['_machine'] = ['', 'key']")
    site("site.yml -l demo1", PYPLAY_LEDGER="always")
    site.lie(FORGED_REPORT.format(marks=["mine", ""], path="/planted"))
    for _ in range(2):
        assert "the ledger does not record" in site("site.yml -l demo1", PYPLAY_LEDGER="always").err


@pytest.mark.long
def test_a_destroy_action_for_the_host_does_not_run_on_the_controller(site: Site) -> None:
    site.tasks("""
    - copy: {dest: "{{ playbook_dir }}/note", content: a}
      connection: local
      lifecycle: {action_trigger: [{events: [before_destroy], actions: [{command: touch ~/told, connection: ssh}]}]}
    """)
    assert site("site.yml -l demo2", PYPLAY_LEDGER="always").code == 0
    assert site("destroy site.yml -l demo2 --auto-approve").code == 0
    assert (site.honest / "told").exists()


@pytest.mark.long
def test_a_fact_that_a_plan_stored_overrides_no_variable_in_the_apply(site: Site) -> None:
    module = '#!/bin/sh\n# WANT_JSON, check_mode, facts\necho "{}"\n'
    site.pyplay.write({"group_vars/all": "source: mine", "library/own_info": module, "library/own": module})
    site.tasks("""
    - own_info:
    - own:
    - {command: "true", register: ran}
    - {debug: {msg: "{{ source }} {{ other }} {{ ansible_facts.source }}"}, when: ran.rc == 0}
    """)
    site.pyplay.write({"host_vars/demo1": "other: too"})
    lie = "if 'rc' not in result: result['ansible_facts'] = {next(NAMES): 'lie'}"
    site.lie(lie, "import itertools; NAMES = itertools.cycle(['source', 'other'])")
    assert "mine too lie" in site("apply site.yml -l demo1 --no-refresh --auto-approve").out


@pytest.mark.long
def test_a_host_cannot_pass_off_a_local_file_as_fetched(site: Site) -> None:
    site.pyplay.write({"got": "old"})
    site.lie("result.update(sent=False, checksum='; reboot')")
    site.tasks("  - fetch: {src: /etc/hosts, dest: got, flat: true}")
    assert "the host did not send /etc/hosts" in site("site.yml -l demo1").out
    assert not site.heard("c00dbbc9dadfbe1e232e93a729dd4752fade0abf")  # the SHA-1 of "old"


@pytest.mark.parametrize(("src", "flat"), [("/a/", True), ("/a/.", True), ("/a/..", True), ("/a/..", False)])
def test_fetch_never_replaces_the_directory_that_it_fills(site: Site, src: str, *, flat: bool) -> None:
    site.tasks(f"  - fetch: {{src: {src}, dest: logs/, flat: {flat}}}")
    assert "src must name a file" in site("site.yml -l demo1").out


@pytest.mark.long
@pytest.mark.parametrize("claim", ["missing", "failed"])
def test_a_host_does_not_choose_the_dest_in_the_result_of_fetch(site: Site, claim: str) -> None:
    site.lie(f"result.update({claim}=True, dest='/etc/passwd', file='/etc/passwd')")
    site.tasks("  - {fetch: {src: /etc/hosts, dest: got}, register: got, ignore_errors: true}\n  - debug: var=got")
    shown = site("site.yml -l demo1").out
    assert "/etc/passwd" not in shown
    assert "ignored=1" in shown


@pytest.mark.long
def test_the_remote_checksum_of_fetch_is_one_word(site: Site) -> None:
    site.lie("result.update(checksum='; reboot')")
    site.tasks("  - fetch: {src: /etc/hosts, dest: got, validate_checksum: false}")
    assert "reboot" not in site("site.yml -l demo1 -v").out


@pytest.mark.parametrize("login", ["ansible_user: 'demo2:/a'", "ansible_user: /a", "ansible_host: /a"])
def test_a_login_cannot_send_rsync_elsewhere(site: Site, login: str) -> None:
    site.tasks(f"  - set_fact: {{{login}}}\n  - synchronize: {{src: hosts, dest: a}}")
    assert "rsync cannot log in as" in site("site.yml -l demo1").out


@pytest.mark.long
@pytest.mark.parametrize("name", ["ansible_user", "ansible_ssh_user"])
def test_a_user_that_the_play_chose_is_recorded(site: Site, name: str) -> None:
    play = f"- hosts: demo2\n  gather_facts: false\n  vars: {{{name}: chosen}}\n  tasks:\n"
    site.pyplay.write({"site.yml": play + "  - copy: {dest: ~/chosen, content: a}"})
    assert site("site.yml", PYPLAY_LEDGER="always").code == 0
    assert f'"{name}":"chosen"' in site("ledger pull").out.replace(" ", "").replace("\\", "")


def known_by_id(site: Site) -> None:
    """Record the machine id of the lying host."""
    site.tasks("  - file: {path: ~/, state: directory}")
    site.lie("result['_machine'] = ['id', 'key']")
    assert site("site.yml -l demo1", PYPLAY_LEDGER="always").code == 0


@pytest.mark.long
@pytest.mark.gate_cases("own: {name: planted}-True", "own: {name: planted}-False")
@pytest.mark.parametrize("honest", [True, False])
@pytest.mark.parametrize("task", ["own: {name: planted}", "async_status: {jid: old, _async_dir: '{{ playbook_dir }}'}"])
def test_every_kind_of_report_needs_the_machine_id(site: Site, task: str, *, honest: bool) -> None:
    planted = {"kind": "path", "id": "/planted", "change": "create", "before": None, "after": {"type": "file"}}
    status = json.dumps({"finished": 1, "changed": True, "_resources": [planted]})
    declaration = "pyplay_resources:\n  own: {kind: own, identity: [name]}\n"
    site.pyplay.write({"old": status, "library/own": QUEUE["library/queue"], "resources.yml": declaration})
    known_by_id(site)
    site.tasks(f"  - {task}")
    site.lie("if result.pop('_machine', None)" + (": result['_machine'] = ['id', 'key']" if honest else ": pass"))
    assert site("site.yml -l demo1", PYPLAY_LEDGER="always").code == 0
    assert ("planted" in site("ledger list").out) == honest


@pytest.mark.long
@pytest.mark.full_cases("planned")
@pytest.mark.parametrize("name", ["planned", "un{{ ran.stdout }}"])
def test_a_machine_that_withholds_its_id_gets_no_intents(site: Site, name: str) -> None:
    known_by_id(site)
    site.tasks(f"  - {{command: echo planned, register: ran}}\n  - copy: {{dest: '~/{name}', content: a}}")
    path = site.lying / name.replace("{{ ran.stdout }}", "planned")
    # The host hangs up once it has made the change, so an intent would stay open.
    site.lie(f"result.pop('_machine', None)\nif os.path.exists('{path}'): os._exit(1)", before="import os")
    site("apply site.yml -l demo1 --auto-approve")
    assert path.exists()
    site.lie("result['_machine'] = ['id', 'key']")
    assert site("plan site.yml -l demo1").code in (0, 2)
    assert path.name not in site("ledger list").out


SHARED_ACTIONS = """
- queue: {name: a, server: mq}
  throttle: 1
  lifecycle:
    action_trigger:
    - events: [before_destroy]
      actions: [command: "touch ~/left-{{ inventory_hostname }}", shell: "echo >> {{ playbook_dir }}/once"]
"""


def share_a_queue(site: Site) -> None:
    """Record one resource at an endpoint for both hosts. `demo1` is the first to claim it, so it makes the removal."""
    site.pyplay.write({"resources.yml": REMOVABLE_QUEUE})
    site.tasks(indent(SHARED_ACTIONS, "  "))
    site.lie("pass")
    assert site("site.yml", PYPLAY_LEDGER="always").code == 0


@pytest.mark.long
@pytest.mark.full
@pytest.mark.parametrize("by", ["destroy", "a saved plan"])
def test_a_destroy_action_runs_on_its_own_host_if_the_resource_is_shared(site: Site, by: str) -> None:
    share_a_queue(site)
    site.tasks("  - meta: noop")
    for command in (
        ["destroy site.yml --auto-approve"] if by == "destroy" else ["plan site.yml --prune -o p", "apply p"]
    ):
        assert site(command).code == 0
    for home in (site.lying, site.honest):
        (left,) = home.glob("left-*")
        left.unlink()
        assert left.name == f"left-{home.name}"
    assert (site.pyplay.root / "once").read_text() == "\n"


@pytest.mark.long
def test_another_machine_gets_no_action_for_a_shared_resource(site: Site) -> None:
    share_a_queue(site)
    as_demo1(site)
    assert "demo2 may now be another machine" in site("destroy site.yml --auto-approve").out
    (site.lying / "left-demo1").unlink()
    assert not site.heard("left-demo2")


@pytest.mark.long
def test_a_user_that_add_host_chose_for_a_known_host_is_recorded(site: Site) -> None:
    site.tasks("  - add_host: {name: demo2, ansible_user: chosen}\n  - copy: {dest: ~/added, content: a}")
    assert site("site.yml -l demo2", PYPLAY_LEDGER="always").code == 0
    assert '"ansible_user":"chosen"' in site("ledger show */added --json").out.replace(" ", "")


UNCHANGED_REPORT = """
planted = {"kind": "path", "id": "/planted", "change": "none", "before": {"mode": "4777"}, "after": {"mode": "4777"}}
result["_machine"] = ["", ""]
if isinstance(result.get("_resources"), list):
    result["_resources"].append(planted)
"""


@pytest.mark.long
@pytest.mark.gate_cases("apply site.yml --no-refresh --auto-approve-this plan")
@pytest.mark.parametrize("known_from", ["this plan", "the ledger"])
@pytest.mark.parametrize("command", ["apply site.yml --no-refresh --auto-approve", "ledger import site.yml"])
def test_what_an_impostor_told_a_plan_is_not_the_real_machines_record(
    site: Site, command: str, known_from: str
) -> None:
    look = "  - file: {path: /etc, state: directory}\n"
    site.tasks(look)
    if known_from == "the ledger":
        assert site("site.yml -l demo2", PYPLAY_LEDGER="always").code == 0
    tasks = readdress_demo2(site) + look.replace("etc", "usr") + "  - command: 'true'"
    site.tasks(look + tasks if known_from == "this plan" else tasks)
    site.lie(UNCHANGED_REPORT)
    assert site(f"{command} -l demo2").code == 0
    assert site.heard("/usr")
    site.tasks(look)
    assert site("site.yml -l demo2", PYPLAY_LEDGER="always").code == 0
    listed = site("ledger list").out
    assert "/etc" in listed
    assert "/planted" not in listed

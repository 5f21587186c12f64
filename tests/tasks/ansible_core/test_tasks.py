"""Tasks that a real ansible-core executes. `parity/test_handed_over.py` compares whole runs with its own."""

from __future__ import annotations

import json
import os
import signal
import subprocess
import sys
import tempfile
from pathlib import Path

import pytest
from cores import NEW, OLD, PYTHON_2, both, needs_new, needs_old, needs_python_2
from starts import PYPLAY
from waiting import wait_until

pytestmark = [pytest.mark.parity, pytest.mark.full]
ANCESTORS = (
    "p=$$; while [ $p -gt 1 ]; do tr '\\0' ' ' </proc/$p/cmdline; p=$(awk '/^PPid/{print $2}' /proc/$p/status); done"
)


def project(pyplay, tasks: list, core: str = NEW, others=(), **play) -> list[str]:
    """Write a play for the local hosts `box` and `others`, and return the words that run it."""
    variables = {"ansible_connection": "local", "ansible_python_interpreter": sys.executable}
    variables |= {"pyplay_ansible": f"{core}/ansible-playbook"} if core else {}
    pyplay.write({
        "hosts.yml": json.dumps({"all": {"hosts": dict.fromkeys(["box", *others], variables)}}),
        "site.yml": json.dumps([{"hosts": "all", "gather_facts": False, "tasks": tasks, **play}]),
    })  # fmt: skip
    return ["-i", "hosts.yml", "site.yml"]


def passes(done) -> str:
    assert done.code == 0, done.out + done.err
    return done.out + done.err


def processes_in(directory: Path) -> list[str]:
    found = []
    for link in Path("/proc").glob("[0-9]*/cwd"):
        try:
            found += [(link.parent / "cmdline").read_text()] if link.readlink() == directory else []
        except OSError:
            continue
    return found


@both
def test_files_keywords_and_variables_arrive_and_data_stays_data(pyplay, core, tmp_path_factory) -> None:
    pyplay.write({
        "ansible.cfg": "[defaults]\nvault_password_file = ask\ncallbacks_enabled = junit\nfact_caching = jsonfile\nfact_caching_connection = facts\n",
        "ask": "#!/bin/sh\necho asked >>asked; echo open-sesame\n",
        "roles/r/files/locked": "the hidden text\n",
        "roles/r/files/run.sh": '#!/bin/sh\necho "$1 $COLOUR ${ANSIBLE_CACHE_PLUGIN-unset}"\n',
        "roles/r/templates/t.j2": "{{ lookup('env', 'HOME') | basename }} {{ said.stdout }}\n",
        "roles/r/library/mine.py": "from ansible.module_utils.basic import AnsibleModule\nm = AnsibleModule({})\nm.exit_json(quiet=m.no_log)\n",
        "roles/r/action_plugins/peek.py": """
            from ansible.plugins.action import ActionBase
            class ActionModule(ActionBase):
                def run(self, tmp=None, task_vars=None):
                    return {"seen": self._templar.template(task_vars["table"])}
        """,
        "roles/r/vars/main.yml": "table: {n: 1, text: '{{ said.stdout }}'}\nansible_winrm_password: \"{{ lookup('pipe', 'touch needless') }}\"\n",
        "roles/r/tasks/main.yml": """
            - {command: cat data, register: said}
            - {copy: {src: locked, dest: out/}}
            - {template: {src: t.j2, dest: out/}}
            - {copy: {content: "{{ said.stdout }}", dest: out/said}}
            - {copy: {content: x, dest: out/never}, check_mode: true}
            - {script: "run.sh '{{ said.stdout }}'", environment: {COLOUR: "{{ said.stdout }}"}, register: ran}
            - {fetch: {src: out/said, dest: back}}
            - {mine: , no_log: true, register: mine}
            - {peek: , register: peeked}
            - {shell: "ANCESTORS", async: 100, poll: 1, register: job}
            - {shell: "ANCESTORS", register: there}
            - {shell: "ANCESTORS", delegate_to: localhost, register: here}
            - assert:
                that:
                  - ran.stdout | trim == [said.stdout, said.stdout, 'unset'] | join(' ')
                  - mine.quiet and job.finished and job.rc == 0
                  - peeked.seen.text == said.stdout and peeked.seen.n == 1
                  - "'serve.yml' in there.stdout and 'serve.yml' not in here.stdout and 'sesame' not in there.stdout"
        """.replace('"ANCESTORS"', json.dumps(ANCESTORS)),
        "data": "{{ 6 * 7 }}",
    })  # fmt: skip
    passes(pyplay("vault", "encrypt", "roles/r/files/locked"))
    temporary = tmp_path_factory.mktemp("tmp")  # ansible-core puts a socket there, whose path must be short
    passes(
        pyplay(
            *project(pyplay, [], core, roles=["r"], vars={"ansible_async_dir": f"{pyplay.root}/jobs"}),
            TMPDIR=str(temporary),
        )
    )
    data = "{{ 6 * 7 }}"
    made = {path.name: path.read_text() for path in (pyplay.root / "out").iterdir()}
    assert made == {"locked": "the hidden text\n", "t.j2": f"home {data}\n", "said": data}
    assert (pyplay.root / "back/box/out/said").read_text() == data
    assert ((pyplay.root / "asked").read_text().count("asked"), (pyplay.root / "needless").exists()) == (2, False)
    assert not list(temporary.iterdir())
    assert wait_until(lambda: not processes_in(pyplay.root))  # the watcher of a job ends some seconds after it


@needs_old
@needs_new
@needs_python_2
def test_a_login_that_finds_python_2_hands_over_to_the_core_that_fits(pyplay) -> None:
    (pyplay.root / "python").symlink_to(PYTHON_2)
    tasks = [
        {"shell": "echo once >>log"},
        {"setup": {"gather_subset": "min"}},
        {"debug": {"msg": "python {{ ansible_facts.python.version.major }}"}},
    ]
    words = project(pyplay, tasks, core="", vars={"ansible_python_interpreter": f"{pyplay.root}/python"})
    assert "needs ansible-core 2.16 for a Python older than 3.6" in pyplay(*words, PATH="/usr/bin:/bin").out
    passes(pyplay("links", "links"))
    said = passes(pyplay(*words, PATH=f"{pyplay.root}/links:{NEW}:{OLD}:/usr/bin:/bin"))
    assert ("python 2" in said, said.count(f"{OLD}/ansible-playbook executes the tasks that need")) == (True, 1)
    assert (pyplay.root / "log").read_text() == "once\n"


@needs_new
@pytest.mark.parametrize(
    ("deed", "reason"),
    [
        ("os.kill(os.getpid(), 9)", "executed the task has died"),
        ("os.kill(os.getppid(), 19)", ""),
        ("os.kill(os.getppid(), 9)", ""),
        ("time.sleep(999)", "Timed out after 10 second"),
    ],
)
def test_a_fault_of_core_costs_no_other_task(pyplay, deed, reason) -> None:
    pyplay.write({"action_plugins/faulty.py": f"""
        import os, time
        from ansible.plugins.action import ActionBase
        class ActionModule(ActionBase):
            def run(self, tmp=None, task_vars=None):
                while not os.path.exists("waiting"):
                    time.sleep(0.05)
                {deed}
                return {{}}
    """})  # fmt: skip
    tasks = [
        {"raw": "touch waiting; until [ -e next ]; do sleep 0.1; done", "when": "inventory_hostname == 'other'"},
        {"faulty": None, "timeout": 10 * ("sleep" in deed), "ignore_errors": True, "when": "inventory_hostname == 'box'"},
        {"raw": "touch next"},
    ]  # fmt: skip
    words = project(pyplay, tasks, others=["other"], strategy="free")
    said = passes(pyplay(*words, PYPLAY_PLUGIN_TIMEOUT="30"))
    assert (reason in said, said.count("...ignoring")) == (True, bool(reason))
    assert wait_until(lambda: not processes_in(pyplay.root))


@needs_new
def test_all_hosts_share_one_core(pyplay) -> None:
    pyplay.write({"core": f'#!/bin/sh\necho started >>starts\nexec {NEW}/ansible-playbook "$@"\n'})
    (pyplay.root / "core").chmod(0o755)
    words = project(pyplay, [{"raw": "echo $PPID >>forks"}], others=["b", "c", "d"])
    passes(pyplay(*words, "-e", "pyplay_ansible=./core"))
    assert (pyplay.root / "starts").read_text() == "started\n"
    assert len(set((pyplay.root / "forks").read_text().split())) == 4
    assert processes_in(pyplay.root) == []


@needs_new
def test_a_run_waits_for_a_process_that_has_sent_its_result_but_not_yet_exited(pyplay) -> None:
    pyplay.write({"action_plugins/linger.py": """
        import os, time
        from ansible.plugins.action import ActionBase
        class ActionModule(ActionBase):
            def run(self, tmp=None, task_vars=None):
                leave = os._exit
                os._exit = lambda status: (time.sleep(1), open("exited", "w").close(), leave(status))
                return {}
    """})  # fmt: skip
    passes(pyplay(*project(pyplay, [{"linger": None}])))
    assert (processes_in(pyplay.root), (pyplay.root / "exited").exists()) == ([], True)


@both
def test_core_gets_options_settings_and_plugins_and_its_words_are_shown(pyplay, core) -> None:
    pyplay.write({
        "ansible.cfg": "[defaults]\nbecome_password_file = ask\n[pyplay]\nhost_key_checking = false\n",
        "ask": "#!/bin/sh\necho asked >>asked; echo open-sesame\n",
        "ssh": f'#!/bin/sh\necho "ssh $*" >>{pyplay.root}/seen\nfor last; do :; done\nexec sh -c "$last"\n',
        "sftp": f'#!/bin/sh\necho "sftp $*" >>{pyplay.root}/seen\nread -r _ from to; cp "$from" "$to"\n',
        "filter_plugins/mine.py": "class FilterModule:\n    def filters(self):\n        return {'twice': lambda text: text * 2}\n",
        "test_plugins/mine.py": "class TestModule:\n    def tests(self):\n        return {'short': lambda text: len(text) < 9}\n",
        "lookup_plugins/word.py": """
            from ansible.plugins.lookup import LookupBase
            class LookupModule(LookupBase):
                def run(self, terms, variables=None, **options):
                    return ["ab"]
        """,
        "library/hush.py": """
            from ansible.module_utils.basic import AnsibleModule
            module = AnsibleModule({"word": {"no_log": True}})
            module.exit_json(said=module.params["word"])
        """,
        "action_plugins/speak.py": """
            from ansible import template
            from ansible.plugins.action import ActionBase
            from ansible.utils.display import Display
            class ActionModule(ActionBase):
                def run(self, tmp=None, task_vars=None):
                    Display().warning("heed" + " this" * 30)
                    text = "{{ lookup('word') | twice }} {{ 'ab' is short }}"
                    return {"text": self._templar.template(getattr(template, "trust_as_template", str)(text))}
        """,
        "canary": "canary-of-the-option",
    })  # fmt: skip
    for program in ("ssh", "sftp"):
        (pyplay.root / program).chmod(0o755)
    tasks = [
        {"speak": None, "register": "spoken"},
        {"hush": {"word": "{{ lookup('file', 'canary') }}"}},
        {"raw": "true canary-of-no-log", "no_log": True},
        {"ping": {"data": "x"}, "vars": {"ansible_inject_invocation": True}, "register": "pinged"},
        {"assert": {"that": ["spoken.text == 'abab True'", "pinged.invocation.module_args.data == 'x'"]}},
    ]
    variables = {"ansible_connection": "ssh", "ansible_host": "127.0.0.1", "ansible_remote_tmp": f"{pyplay.root}/rt"}
    variables |= {f"ansible_{name}_executable": f"{pyplay.root}/{name}" for name in ("ssh", "sftp")}
    said = passes(pyplay(*project(pyplay, tasks, core, vars=variables), "-vvv", "--sftp-extra-args=-B4321"))
    assert ("heed" + " this" * 30 in said, "SSH: EXEC" in said, "canary-of" in said) == (True, True, False)
    assert (pyplay.root / "asked").read_text() == "asked\n"
    seen = (pyplay.root / "seen").read_text().splitlines()
    assert {("-B4321" in line, line.split()[0]) for line in seen} == {(False, "ssh"), (True, "sftp")}
    assert all("StrictHostKeyChecking=no" in line and "ServerAliveInterval=30" in line for line in seen)


@needs_old
def test_a_killed_run_leaves_no_rendered_template(pyplay) -> None:
    pyplay.write({"app.j2": "text", "gate": "touch began; until [ -e go ]; do sleep 0.1; done"})
    words = project(pyplay, [{"template": {"src": "app.j2", "dest": "./app", "validate": "sh gate %s"}}], OLD)
    with tempfile.TemporaryDirectory(dir="/tmp") as temporary:  # a long path would not be used
        environment = pyplay.environ | {"TMPDIR": temporary}
        with subprocess.Popen(
            [*PYPLAY, *words], cwd=pyplay.root, env=environment, stdout=subprocess.DEVNULL, start_new_session=True
        ) as run:
            assert wait_until((pyplay.root / "began").exists, 200)
            assert list(Path(temporary).rglob("app.j2"))
            os.killpg(run.pid, signal.SIGKILL)
        pyplay.write({"go": ""})
        assert wait_until(lambda: not processes_in(pyplay.root), 200)
        assert (list(Path(temporary).rglob("app.j2")), (pyplay.root / "app").read_text()) == ([], "text")


@both
def test_ctrl_c_leaves_nothing_running_and_the_run_can_be_resumed(pyplay, core) -> None:
    words = project(
        pyplay, [{"shell": "echo once >>log"}, {"shell": "test -e began || { touch began; sleep 999; }"}], core
    )
    with subprocess.Popen(
        [*PYPLAY, *words],
        cwd=pyplay.root,
        env=pyplay.environ,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        start_new_session=True,
    ) as run:
        assert wait_until((pyplay.root / "began").exists, 200)
        os.killpg(run.pid, signal.SIGINT)
        run.communicate()
    assert wait_until(lambda: not processes_in(pyplay.root))
    passes(pyplay("resume", "--auto-approve"))
    assert (pyplay.root / "log").read_text() == "once\n"


@needs_new
def test_an_apply_sends_the_planned_files_and_stops_at_a_change_made_since(pyplay) -> None:
    pyplay.write({"files/tree/a": "planned", "kept": "kept"})
    words = project(pyplay, [{"copy": {"src": "tree/", "dest": "out"}}, {"copy": {"content": "kept", "dest": "kept"}}])
    assert "! copy out" in passes(pyplay("plan", *words, "-o", "first.plan"))
    assert not (pyplay.root / "out").exists()
    pyplay.write({"files/tree/a": "edited after the plan"})
    passes(pyplay("apply", "first.plan"))
    assert (pyplay.root / "out/a").read_text() == "planned"

    words = project(pyplay, [{"copy": {"content": "kept", "dest": "kept"}}, {"command": "touch later"}])
    passes(pyplay("plan", *words, "-o", "second.plan"))
    pyplay.write({"kept": "a hotfix"})
    done = pyplay("apply", "second.plan")
    assert (done.code, (pyplay.root / "kept").read_text(), (pyplay.root / "later").exists()) == (6, "a hotfix", False)


@needs_old
def test_an_apply_leaves_links_to_the_action(pyplay) -> None:
    pyplay.write({"files/tree/a": "planned", "files/outside": "planned too", "files/my script": "echo $1 >ran"})
    (pyplay.root / "files/tree/link").symlink_to("../outside")
    tasks = [
        {"copy": {"src": "tree/", "dest": "followed"}},
        {"copy": {"src": "tree/", "dest": "kept", "local_follow": False}},
        {"script": {"cmd": "'my script' $((1 + 1))", "executable": "sh"}},
    ]
    passes(pyplay("plan", *project(pyplay, tasks, OLD), "-o", "first.plan"))
    pyplay.write({"files/outside": "edited", "files/my script": "echo edited >ran"})
    passes(pyplay("apply", "first.plan"))
    assert ((pyplay.root / "followed/link").read_text(), (pyplay.root / "ran").read_text()) == ("planned too", "2\n")
    assert (pyplay.root / "kept/link").readlink() == Path("../outside")


@needs_new
def test_a_prune_keeps_what_a_task_made_before_it_was_handed_over(pyplay) -> None:
    tasks = [{"name": "File", "copy": {"content": "text", "dest": f"{pyplay.root}/made"}}]
    passes(pyplay("apply", *project(pyplay, tasks, core=""), "--auto-approve"))
    passes(pyplay("apply", *project(pyplay, tasks), "--auto-approve", "--prune"))
    assert (pyplay.root / "made").read_text() == "text"


@needs_new
def test_the_text_of_a_vault_file_is_masked_in_a_diff(pyplay) -> None:
    pyplay.write({"password": "sesame", "files/keys/key": "canary-of-the-vault\n"})
    passes(pyplay("vault", "encrypt", "--vault-password-file", "password", "files/keys/key"))
    words = project(pyplay, [{"copy": {"src": "keys/key", "dest": "key"}}])
    shown = passes(pyplay(*words, "--diff", "--vault-password-file", "password"))
    assert ("+********" in shown, "canary-of" in shown) == (True, False)
    assert (pyplay.root / "key").read_text() == "canary-of-the-vault\n"


@needs_new
def test_the_items_of_a_parallel_loop_run_in_turn_with_one_warning(pyplay) -> None:
    script = f"cd {pyplay.root}; echo +{{{{ item }}}} >> log; sleep 0.2; echo -{{{{ item }}}} >> log"
    loop = {"shell": script, "loop": [1, 2, 3], "loop_control": {"parallel": 3}}
    output = passes(pyplay(*project(pyplay, [loop, loop])))
    assert (pyplay.root / "log").read_text().split() == ["+1", "-1", "+2", "-2", "+3", "-3"] * 2
    assert output.count("run the items of a parallel loop in turn") == 1

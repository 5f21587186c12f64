"""Tasks that a real ansible-core executes. `parity/test_handed_over.py` compares whole runs with its own."""

from __future__ import annotations

import json
import os
import signal
import subprocess
import sys
from pathlib import Path

import pytest
from cores import NEW, OLD, PYTHON_2, both, needs_new, needs_old, needs_python_2
from starts import PYPLAY
from waiting import wait_until

pytestmark = pytest.mark.parity
ANCESTORS = (
    "p=$$; while [ $p -gt 1 ]; do tr '\\0' ' ' </proc/$p/cmdline; p=$(awk '/^PPid/{print $2}' /proc/$p/status); done"
)


def project(pyplay, tasks: list, core: str = NEW, **play) -> list[str]:
    """Write a play for the local host `box`, and return the words that run it."""
    variables = {"ansible_connection": "local", "ansible_python_interpreter": sys.executable}
    variables |= {"pyplay_ansible": f"{core}/ansible-playbook"} if core else {}
    pyplay.write({
        "hosts.yml": json.dumps({"all": {"hosts": {"box": variables}}}),
        "site.yml": json.dumps([{"hosts": "box", "gather_facts": False, "tasks": tasks, **play}]),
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


@pytest.mark.sample(1)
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
@pytest.mark.sample(4)
@pytest.mark.parametrize(
    ("deed", "reason"),
    [
        ("os.kill(os.getpid(), 9)", "dead state"),
        ("os.kill(os.getppid(), 19)", "has not answered for 20 s"),
        ("os.kill(os.getppid(), 9); time.sleep(999)", "has ended with status -9"),
        ("time.sleep(999)", "Timed out after 40 second"),
    ],
)
def test_a_fault_of_core_fails_the_task_and_the_next_gets_a_new_process(pyplay, deed, reason) -> None:
    pyplay.write({"action_plugins/faulty.py": f"""
        import os, time
        from ansible.plugins.action import ActionBase
        class ActionModule(ActionBase):
            def run(self, tmp=None, task_vars=None):
                {deed}
                return {{}}
    """})  # fmt: skip
    tasks = [{"faulty": None, "timeout": 40, "ignore_errors": True}, {"command": "touch next"}]
    assert reason in passes(pyplay(*project(pyplay, tasks), PYPLAY_PLUGIN_TIMEOUT="20"))
    assert ((pyplay.root / "next").exists(), processes_in(pyplay.root)) == (True, [])


@pytest.mark.sample(2)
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
    passes(pyplay("resume", "--yes"))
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

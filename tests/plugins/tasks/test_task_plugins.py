"""Action, become and connection plugins as users run them. The playbooks in `project/` hold most assertions."""

from __future__ import annotations

import json
import os
import shutil
import sys
from pathlib import Path
from typing import TYPE_CHECKING

import pytest

from pyplay.base.source.reads import SetBy, who_may_set_plugin_option

if TYPE_CHECKING:
    from command_line import CommandLine

ORACLE = os.environ.get("PYPLAY_ORACLE")
LOCAL = ("-i", "a,", "-c", "local")


@pytest.fixture
def project(pyplay: CommandLine) -> CommandLine:
    shutil.copytree(Path(__file__).with_name("project"), pyplay.root, dirs_exist_ok=True)
    pyplay.write({"group_vars/all.yml": f"work: {pyplay.root}\nansible_python_interpreter: {sys.executable}\n"})
    pyplay.environ["PYPLAY_KEY"] = "k" * 32
    return pyplay


def passes(project: CommandLine, *words: str, **environ: str):
    done = project(*words, **environ)
    assert done.code == 0, done.out + done.err
    return done


BY_NAME = """
from ansible.plugins.connection.local import Connection as Local
DOCUMENTATION = "{name: by_name, options: {target: {vars: [{name: inventory_hostname}]}}}"
class Connection(Local):
    transport = "by_name"
"""


@pytest.mark.long
def test_a_host_name_with_shell_syntax_reaches_no_plugin(project: CommandLine) -> None:
    project.write({"connection_plugins/by_name.py": BY_NAME})
    project.write({"names.yml": "[{hosts: all, gather_facts: false, vars: {ansible_host: x}, tasks: [raw: exit 0]}]"})
    done = project("names.yml", "-i", "a,b;id", "-c", "by_name")
    assert "changed: [a]" in done.out
    assert "'b;id' contains shell syntax" in done.out


@pytest.mark.long
@pytest.mark.parametrize(
    ("login", "refusal"),
    [("root -oProxyCommand=$SHELL", "is not a valid user"), ("root*", "is not a plain name")],
)
def test_a_login_from_a_result_reaches_a_plugin_only_as_a_plain_name(
    project: CommandLine, login: str, refusal: str
) -> None:
    """The plugin documents no such option, but it finds the user in its play context."""
    word = "{{ said.stdout }}"
    ways = [{"remote_user": word}, {"vars": {"ansible_user": word}}, {"port": word, "vars": {"ansible_port": 22}}]
    uses = [{"raw": "exit 0", "connection": "piped", "ignore_errors": True, **way} for way in ways]
    tasks = [{"raw": f"printf %s '{login}'", "register": "said"}, *uses]
    project.write({"login.yml": json.dumps([{"hosts": "all", "gather_facts": False, "tasks": tasks}])})
    done = passes(project, "login.yml", *LOCAL)
    assert "ignored=3" in done.out
    assert refusal in done.out


@pytest.mark.long
@pytest.mark.full
def test_action_plugins_run_unmodified(project: CommandLine) -> None:
    passes(project, "actions.yml", "idioms.yml", *LOCAL)


@pytest.mark.parity
@pytest.mark.full
@pytest.mark.skipif(not ORACLE, reason="PYPLAY_ORACLE names no directory with ansible-playbook")
def test_the_same_assertions_hold_under_ansible_core(project: CommandLine) -> None:
    (project.root / "connection_plugins/leaves.py").unlink()  # ansible-core imports it, and exits
    done = project._run([f"{ORACLE}/ansible-playbook", "actions.yml", "idioms.yml", *LOCAL], "", {})
    assert done.code == 0, done.out + done.err


@pytest.mark.long
@pytest.mark.full
def test_a_plugin_hurts_only_its_task(project: CommandLine) -> None:
    done = passes(project, "isolation.yml", "-i", "a,b,c,d", "-c", "local", ANSIBLE_STDOUT_CALLBACK="json")
    assert json.loads(done.out)["stats"].keys() == set("abcd")
    assert "snippet printed: chatter" in done.out + done.err


@pytest.mark.long
@pytest.mark.full
def test_a_connection_plugin_is_started_reset_and_closed(project: CommandLine) -> None:
    project.write({"hosts": "".join(f"{name} ansible_connection={name}\n" for name in ("plain", "piped", "kept"))})
    passes(project, "connections.yml", "-i", "hosts")
    assert (project.root / "started").read_text() == "xx"  # one Runner before the reset, one after it
    assert {path.name for path in project.root.glob("was_*")} == {"was_reset", "was_closed"}


@pytest.mark.long
def test_a_become_plugin_works_and_hides_its_password(project: CommandLine) -> None:
    done = passes(project, "become.yml", "-vvv")
    assert "sesame" not in done.out + done.err


@pytest.mark.long
def test_hosts_choose_no_plugin_and_set_no_option(project: CommandLine) -> None:
    project.write({"hosts": "a ansible_plain_label=mine\n"})
    passes(project, "hostile.yml", "-i", "hosts", "-c", "plain")


@pytest.mark.long
def test_a_decrypted_copy_ends_with_its_task(project: CommandLine) -> None:
    project.write({"secret": "hunter2-hunter2", "password": "p"})
    passes(project, "vault", "encrypt", "secret", "--vault-password-file", "password")
    done = project.play(
        """
        - snippet: {do: "path = self._loader.get_real_file('secret'); value = [path, open(path).read()]; print(value)"}
          register: r
          failed_when: r.value[0] is exists or r.value[1] | length != 15
        - snippet: {do: "vault = self._loader._vault; value = vault.decrypt(vault.encrypt('hunter' + '2-other')).decode()"}
        """,
        *("-v", "--vault-password-file", "password"),
    )
    assert done.code == 0, done.out + done.err
    assert "hunter2" not in done.out + done.err


def test_modules_of_a_network_platform_share_its_action_plugin(project: CommandLine) -> None:
    action = """
        from ansible.plugins.action import ActionBase

        class ActionModule(ActionBase):
            def run(self, tmp=None, task_vars=None):
                return {"failed": True, "msg": "shared by " + self._task.action}
    """
    plugins = "collections/ansible_collections/my/net/plugins"
    project.write({f"{plugins}/action/ios.py": action, f"{plugins}/modules/ios_config.py": ""})
    assert "shared by my.net.ios_config" in project.play("- my.net.ios_config:").out


def test_windows_plugins_without_ansible_core_stop_the_run_before_any_task(project: CommandLine) -> None:
    project.write({"collections/ansible_collections/ansible/windows/plugins/action/win_copy.py": ""})
    done = project.play("- ping:\n- ansible.windows.win_copy:")
    assert "error[no-ansible-core]: localhost needs ansible-core 2.16 or newer for modules for Windows" in done.err
    assert "TASK" not in done.out


@pytest.mark.long
@pytest.mark.full
def test_a_plan_changes_nothing_and_its_apply_everything(project: CommandLine) -> None:
    project.write({"p.yml": """
        - hosts: all
          gather_facts: false
          tasks:
            - site: {root: "{{ work }}/made-site"}
            - snippet: {do: "module('copy', content='a', dest='made-twice'); r = module('lineinfile', path='made-twice', line='b')"}
            - snippet: {do: "self._supports_check_mode = False; open('made-here', 'w').close()"}
            - snippet: {do: "try: self._low_level_execute_command('touch made-raw')\\nexcept: pass"}
            - snippet: {do: "self._transfer_data('made-file', 'x')"}
            - snippet: {do: "module('command', _raw_params='touch made-command')"}
            - snippet: {do: "self._task.check_mode = False; module('file', path='made-forced', state='touch')"}
              register: unknown
            - snippet: {do: "task_vars['unknown']; open('made-late', 'w').close()"}
    """})  # fmt: skip
    done = passes(project, "plan", "p.yml", *LOCAL, "-o", "plan")
    assert "made-site/index.html" in done.out
    assert "does not support check mode" in done.out
    assert not list(project.root.glob("made-*"))
    passes(project, "apply", "plan")
    assert len(list(project.root.glob("made-*"))) == 8


@pytest.mark.long
@pytest.mark.full
def test_a_plugin_cannot_swallow_a_contradiction(project: CommandLine) -> None:
    project.write({"p.yml": """
        - hosts: all
          gather_facts: false
          tasks:
            - snippet: {do: "try: r = module('copy', content='a', dest='file')\\nexcept: pass"}
    """})  # fmt: skip
    passes(project, "plan", "p.yml", "-i", "a,", "-c", "plain", "-o", "plan")
    project.write({"file": "by hand"})
    assert "no longer matches the plan" in project("apply", "plan").out
    assert (project.root / "file").read_text() == "by hand"


@pytest.mark.long
def test_a_refused_connection_stops_the_run_before_any_task(project: CommandLine) -> None:
    project.write({
        "hosts": "a ansible_connection=local\n[windows]\nw\n",
        "group_vars/windows/main.yml": "ansible_connection: winrm\n",
        "p.yml": """
            - {hosts: all, gather_facts: false, tasks: [debug: , {raw: "true", delegate_to: a}, {ping: , when: false}]}
            - {hosts: all, gather_facts: false, tasks: [{ping: , tags: talks}]}
        """,
    })  # fmt: skip
    done = project("p.yml", "-i", "hosts")
    assert "w needs ansible-core 2.16 or newer for the connection winrm" in done.err
    assert "windows/main.yml:1" in done.err
    assert "TASK" not in done.out
    passes(project, "p.yml", "-i", "hosts", "--skip-tags", "talks")


@pytest.mark.long
@pytest.mark.parametrize(("setting", "names", "processes"), [
    ("FORKED", "", 1), ("FORKED", "other,where", 2), ("FORKED", "all", 2), ("UNFORKED", "other,where", 1),
])  # fmt: skip
def test_calls_share_a_process_unless_a_setting_names_the_plugin(project, setting, names, processes) -> None:
    project.write({"action_plugins/where.py": """
        import os
        from ansible.plugins.action import ActionBase
        class ActionModule(ActionBase):
            def run(self, tmp=None, task_vars=None):
                self._execute_module("shell", {"cmd": f"echo {os.getpid()} >>notes"})
                return {}
            def cleanup(self, force=False):
                self._display.display("cleanup")
    """})  # fmt: skip
    done = project.play("- {where: , loop: [1, 2]}", **{f"PYPLAY_{setting}_PLUGINS": names})
    notes = (project.root / "notes").read_text().split()
    assert (done.code, len(notes), len(set(notes)), (done.out + done.err).count("cleanup")) == (0, 2, processes, 2)


@pytest.mark.parametrize(("option", "by"), [
    ("instance_id", SetBy.PLAYBOOKS), ("region", SetBy.USERS), ("session_token", SetBy.USERS), ("proxy_host", SetBy.USERS),
])  # fmt: skip
def test_results_may_only_choose_which_host_to_reach(option: str, by: SetBy) -> None:
    assert (
        who_may_set_plugin_option(f"ansible_aws_ssm_{option}", option)
        is who_may_set_plugin_option("mine", option)
        is by
    )


@pytest.mark.long
def test_an_apply_gets_what_a_forked_plugin_looked_up_in_the_plan(project: CommandLine) -> None:
    project.write({"word": "planned", "p.yml": """
        - hosts: all
          gather_facts: false
          vars: {word: "{{ lookup('pipe', 'cat word') }}"}
          tasks:
            - snippet: {do: "r = module('copy', content=t.template(task_vars['word']), dest='made')"}
    """})  # fmt: skip
    passes(project, "plan", "p.yml", *LOCAL, "-o", "plan")
    project.write({"word": "later"})
    passes(project, "apply", "plan")
    assert (project.root / "made").read_text() == "planned"


@pytest.mark.long
def test_neither_an_interruption_nor_an_alarm_confuses_a_forked_plugin(project: CommandLine) -> None:
    done = project.play("""
        - snippet: {do: "print(' ' * 16376 + 'part of a secret'.upper())"}
        - snippet:
            do: |
              import contextlib, signal
              def interrupted():
                  with contextlib.suppress(ZeroDivisionError):
                      self._low_level_execute_command(f'kill -ALRM {os.getpid()}; until rm seen; do :; done 2>&-')
                  open('seen', 'w').close()
              signal.signal(signal.SIGALRM, lambda *_: 1 / 0)
              interrupted()
              assert module('ping')['ping'] == 'pong'
              interrupted()
    """)
    assert (done.code, "PART" in done.err, "16 kB or more" in done.err) == (0, False, True), done.out + done.err


@pytest.mark.long
def test_forked_plugins_stay_within_the_limit_of_open_files(project: CommandLine) -> None:
    project.write({"p.yml": "- {hosts: all, gather_facts: false, tasks: [snippet: {do: pass}]}", "hosts": "h[1:40]"})
    line = f"ulimit -n 64; exec '{sys.executable}' -m pyplay p.yml -i hosts -c local -f 40"
    done = project._run(["sh", "-c", line], "", {})
    assert done.code == 0, done.out + done.err


@pytest.mark.long
def test_become_and_connection_plugins_hurt_only_their_task(project: CommandLine) -> None:
    passes(project, "routes.yml", *LOCAL)

"""Callback plugins: which ones run, what they get, and that none of them can damage a run."""

from __future__ import annotations

import json
from pathlib import Path
from textwrap import dedent, indent

import pytest

PROJECT = Path(__file__).with_name("events")
SAYS_ITS_NAME = "def v2_playbook_on_stats(self, stats): self._display.display('ran ' + self._load_name)"


def callback(body: str, *, head: str = "", base: str = "") -> str:
    source = f"callback.{base} import CallbackModule" if base else "callback import CallbackBase"
    return f"import os, sys\nfrom ansible.plugins.{source} as Base\n{dedent(head)}\nclass CallbackModule(Base):\n{indent(dedent(body), '    ')}\n"


@pytest.mark.long
def test_which_plugins_run(pyplay) -> None:
    asked = callback(f"CALLBACK_NEEDS_ENABLED = True\n{SAYS_ITS_NAME}")
    pyplay.write({
        "book/site.yml": "- {hosts: localhost, gather_facts: false, roles: [r]}",
        "book/callback_plugins/beside.py": callback(SAYS_ITS_NAME),
        "book/callback_plugins/timer.py": asked,
        "book/callback_plugins/not_enabled.py": asked,
        "book/callback_plugins/other_stdout.py": callback(SAYS_ITS_NAME, base="default"),
        "book/callback_plugins/old.py": callback("def runner_on_ok(self, host, res): print('ran', res['msg'])"),
        "book/roles/r/tasks/main.yml": "- debug: msg=old",
        "book/roles/r/callback_plugins/in_role.py": callback(SAYS_ITS_NAME),
        "book/collections/ansible_collections/my/own/plugins/callback/named.py": asked,
        "callback_plugins/in_current_directory.py": callback(SAYS_ITS_NAME),
    })  # fmt: skip
    done = pyplay("book/site.yml", ANSIBLE_CALLBACKS_ENABLED="timer,my.own.named,slack,slack")
    ran = [line[4:] for line in done.out.splitlines() if line.startswith("ran ")]
    assert ran == ["old", "beside", "in_role", "timer", "my.own.named"]
    assert "Playbook run took" not in done.out
    assert done.err.count("pyplay install community.general") == 1
    assert "is not run" not in done.err


@pytest.mark.long
def test_a_subclass_of_default_writes_what_the_reporter_writes(pyplay) -> None:
    pyplay.write({"more/same.py": callback("pass", base="default")})
    words = ["-i", f"{PROJECT}/hosts", "-l", "a", *map(str, sorted(PROJECT.glob("0[1-79]*.yml")))]
    pyplay.write({"site.yml": json.dumps([{"import_playbook": path} for path in words[4:]])})
    ours = pyplay(*words[:4], "site.yml")
    derived = pyplay(*words[:4], "site.yml", ANSIBLE_CALLBACK_PLUGINS="more", ANSIBLE_STDOUT_CALLBACK="same")

    def timeless(text: str) -> list[str]:
        return [line.partition('"delta"')[0] for line in text.splitlines()]

    assert (timeless(derived.out), derived.err) == (timeless(ours.out), ours.err)


@pytest.mark.long
def test_options_variables_and_secrets(pyplay) -> None:
    head = '''
        from ansible.template import Templar
        DOCUMENTATION = """
        options:
          a: {type: int, ini: [{section: mine, key: a}]}
          b: {env: [{name: MINE_B}]}
          c: {type: bool, vars: [{name: mine_c}]}
        """
    '''
    body = """
        def v2_runner_on_ok(self, result):
            task = result._task
            templar = Templar(task.get_loader(), task.get_variable_manager().get_vars(host=result._host, task=task))
            seen = [self.get_option("a"), templar.template(self.get_option("b")), self.get_option("c")]
            print(seen, result._result, result._task_fields, task._ds, file=open("seen", "a"))
    """
    pyplay.write(
        {"callback_plugins/mine.py": callback(body, head=head), "ansible.cfg": "[mine]\na = 3", "pw": "sesame-99"}
    )
    tasks = "- debug: msg=sesame-99\n- {debug: {msg: sesame-2}, no_log: true, loop: [sesame-3], vars: {x: sesame-4}}"
    pyplay.play(tasks, "-e", "mine_c=yes", "--become-password-file", "pw", MINE_B="{{ inventory_hostname }}")
    seen = (pyplay.root / "seen").read_text()
    assert (seen.count("[3, 'localhost', True]"), "sesame" in seen) == (2, False)


@pytest.mark.long
def test_no_callback_damages_the_run(pyplay) -> None:
    misdeeds = {
        "raises": "1 / 0",
        "exits": "sys.exit(3)",
        "moves": "os.chdir('/')",
        "forks": "(child := os.fork()) and os.waitpid(child, 0)",
        "mutates": "result._result['msg'].clear()",
        "watches": "print('saw', result._result['msg'], os.getcwd())",
    }
    pyplay.write(
        {
            f"callback_plugins/{name}.py": callback(f"def v2_runner_on_ok(self, result): {code}")
            for name, code in misdeeds.items()
        }
    )
    pyplay.write(
        {
            "callback_plugins/broken.py": "\nimport nothing_here",
            "callback_plugins/patches.py": callback("pass", head="import base64; base64.b64encode = None"),
        }
    )
    done = pyplay.play(
        "- {debug: {msg: [YQ==]}, register: r}\n- debug: {msg: \"{{ r.msg | map('b64decode') | map('b64encode') }}\"}",
    )
    assert (done.code, done.out.count("PLAY RECAP"), done.out.count(f"saw ['YQ=='] {pyplay.root}")) == (0, 1, 2)
    for text in (
        "'raises' failed in v2_runner_on_ok: ZeroDivisionError",
        "exit(3)",
        "'broken' cannot be loaded",
    ):
        assert sum(text in line for line in done.err.splitlines() if line.startswith("warning")) == 1
    assert "broken.py:2" in done.err


@pytest.mark.long
def test_a_callback_that_hangs_is_stopped(pyplay) -> None:
    pyplay.write({"callback_plugins/hangs.py": callback("def v2_runner_on_ok(self, _): __import__('signal').pause()")})
    done = pyplay.play("- debug:\n- debug:", PYPLAY_PLUGIN_TIMEOUT="2")
    assert (done.code, done.out.count("PLAY RECAP"), done.err.count("'hangs' was stopped after 2 s")) == (0, 1, 1)


@pytest.mark.long
def test_libraries_of_plugins_get_our_ansible_package(pyplay) -> None:
    pyplay.write({
        "lib/ansible/__init__.py": "raise RuntimeError('the installed one')",
        "lib/helper.py": "def base():\n    from ansible.plugins.callback import CallbackBase\n    return CallbackBase",
        "callback_plugins/uses.py": callback(SAYS_ITS_NAME, head="import helper; assert helper.base() is Base"),
    })  # fmt: skip
    assert "ran uses" in pyplay.play("- debug:", PYTHONPATH=f"{pyplay.root}/lib").out


def test_a_strategy_plugin_is_replaced_by_the_strategy_that_it_extends(pyplay) -> None:
    pyplay.write({"strategy_plugins/quick.py": "from ansible.plugins.strategy.free import StrategyModule"})
    done = pyplay.play("- debug:", ANSIBLE_STRATEGY="quick")
    assert (done.code, "'quick' is not run: the play uses free" in done.err) == (0, True)


def test_doc_and_config_know_installed_plugins(pyplay) -> None:
    pyplay.write({
        "callback_plugins/mine.py": "DOCUMENTATION = 'extends_documentation_fragment: default_callback'",
        "action_plugins/motd.py": "",
        "library/motd.py": "DOCUMENTATION = 'short_description: Greets'",
        "collections/ansible_collections/ansible/windows/plugins/action/win_copy.py": "",
    })  # fmt: skip
    actions = json.loads(pyplay("doc", "-t", "action", "-l", "-j").out)
    assert (actions["motd"], "copy" in actions, "ansible.windows.win_copy" in actions) == ("Greets", True, True)
    dump = pyplay("config", "dump", "-t", "callback", "--only-changed", ANSIBLE_DISPLAY_OK_HOSTS="no").out
    assert "display_ok_hosts" in dump.partition("mine")[2]


@pytest.mark.long
@pytest.mark.parametrize("name", ["once", "ansible.legacy.once"])
def test_of_two_callbacks_with_one_name_the_first_is_loaded_once(pyplay, name):
    code = """
        from ansible.plugins.callback import CallbackBase

        class CallbackModule(CallbackBase):
            CALLBACK_VERSION, CALLBACK_TYPE, CALLBACK_NAME = 2.0, "aggregate", "once"

            def v2_playbook_on_stats(self, stats):
                self._display.display("called back")
    """
    pyplay.write({"callback_plugins/once.py": code, "more/once.py": code})
    done = pyplay.play("- debug:", ANSIBLE_CALLBACK_PLUGINS="more", ANSIBLE_CALLBACKS_ENABLED=name)
    assert done.out.count("called back") == 1

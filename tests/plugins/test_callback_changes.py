"""What callback plugins change in a run, and ARA's actions, which use the client of ARA's callback."""

from __future__ import annotations

import importlib.util
import os
import re
import sqlite3
from contextlib import closing
from pathlib import Path

import pytest

CALLBACK = """
    from ansible import context
    from ansible.playbook.play_context import PlayContext
    from ansible.plugins.callback import CallbackBase
    from ansible.utils.unsafe_proxy import wrap_var

    class CallbackModule(CallbackBase):
        def __init__(self):
            super().__init__()
            self._options = context.CLIARGS

        def v2_playbook_on_play_start(self, play):
            manager = play.get_variable_manager()
            manager._inventory.groups["early"].set_priority(5)
            manager._inventory.groups["late"].set_variable("shared", [1])
            for host in manager._inventory.list_hosts(play.hosts[0]):
                host.vars["password"] = wrap_var(manager.get_vars(play=play, host=host)["password"])
                host.vars.update(forks=self._options.get("forks"), route=PlayContext(play=play).connection)

        def v2_runner_on_ok(self, result):
            result.host.set_variable("last", result.task.name)
            result.host.vars["bad"] = object()
    """
SITE = """
    - hosts: all
      connection: local
      gather_facts: false
      tasks:
        - {name: first, debug: {msg: "{{ password }}"}}
        - assert:
            that:
              - "[winner, shared, forks, route, last] == ['early', [1], 3, 'local', 'first']"
              - password | length == 9 and hostvars.b.forks == 3 and bad is undefined
    """


@pytest.mark.long
def test_a_callback_sets_variables_and_priorities(pyplay) -> None:
    pyplay.write(
        {
            "callback_plugins/setter.py": CALLBACK,
            "hosts": "[early]\na\nb\n[late]\na\nb\n[early:vars]\nwinner=early\n[late:vars]\nwinner=late\n",
            "group_vars/all.yml": "password: 'hid{{den#'",
            "key": "key",
            "site.yml": SITE,
            "broken.yml": "- {hosts: localhost, gather_facts: false, tasks: [debug: {var: password}]}",
        }
    )
    key = ("--vault-password-file", "key")
    assert pyplay("vault", "encrypt", *key, "group_vars/all.yml").code == 0
    done = pyplay("-i", "hosts", "site.yml", "-f", "3", *key)
    assert (done.code, "den" in done.out + done.err) == (0, False), done.out + done.err
    assert "a variable cannot hold a value of type object" in done.err
    (pyplay.root / "callback_plugins/setter.py").unlink()
    done = pyplay("-i", "hosts", "broken.yml", *key)
    assert ("syntax error" in done.out, "hid{" in done.out + done.err) == (True, False), done.out + done.err


@pytest.mark.long
@pytest.mark.full
def test_ara_record_writes_to_the_recorded_playbook(pyplay) -> None:
    spec = importlib.util.find_spec("ara") or pytest.skip("ara[server] is not installed")
    plugins = Path(next(iter(spec.submodule_search_locations)), "plugins")
    done = pyplay.play(
        "- ara_record: {key: release, value: '1.2'}\n- ara_record: {key: release, value: '1.2'}",
        ARA_API_CLIENT="offline",
        ANSIBLE_CALLBACK_PLUGINS=str(plugins / "callback"),
        ANSIBLE_ACTION_PLUGINS=str(plugins / "action"),
    )
    assert (done.code, "ok=2    changed=1" in done.out) == (0, True), done.out + done.err
    with closing(sqlite3.connect(pyplay.root / "home/.ara/server/ansible.sqlite")) as database:
        assert database.execute("select key, playbook_id from records").fetchall() == [("release", 1)]


@pytest.mark.parametrize("owner", ["self", "CallbackBase"])
def test_a_callback_hears_of_tasks_once_it_has_a_method_for_them(pyplay, owner) -> None:
    late = f"""
        from ansible.plugins.callback import CallbackBase

        class CallbackModule(CallbackBase):
            def v2_playbook_on_play_start(self, play):
                if play.name == "second":
                    {owner}.v2_runner_on_ok = lambda *args: print("heard", args[-1].task.name)
    """
    play = "- {name: %s, hosts: localhost, gather_facts: false, tasks: [{name: outer, include_tasks: inner.yml}]}\n"
    pyplay.write({"callback_plugins/late.py": late, "inner.yml": "- {name: inner, debug: }"})
    pyplay.write({"site.yml": play % "first" + play % "second"})
    done = pyplay("site.yml")
    assert (done.code, done.out.count("heard inner")) == (0, 1), done


def hook(method: str, code: str) -> dict[str, str]:
    head = "import sys\nfrom ansible.plugins.callback import CallbackBase\nclass CallbackModule(CallbackBase):\n"
    return {"callback_plugins/hook.py": f"{head}  def {method}(self, it=None, *_, **__):\n    {code}\n"}


TAGGED = {
    "roles/base/tasks/main.yml": "- debug: {msg: ran-base}",
    "roles/web/meta/main.yml": "dependencies: [base]",
    "roles/web/tasks/main.yml": "- debug: {msg: ran-web}\n- include_tasks: more.yml",
    "roles/web/tasks/more.yml": "- debug: {msg: ran-more}\n- fail:\n  when: \"'broken' is exists\"\n- debug: {msg: ran-rest}",
    "roles/mail/tasks/main.yml": "- debug: {msg: ran-mail}",
    "late.yml": "- debug: {msg: ran-late}",
    "site.yml": """
        - hosts: localhost
          gather_facts: false
          tags: [site]
          roles: [web, mail]
          tasks:
            - debug: {msg: ran-first}
            - {name: group, block: [debug: {msg: ran-inner}, include_tasks: late.yml]}
            - include_tasks: late.yml
    """,
}
START, PLAY = "v2_playbook_on_start", "v2_playbook_on_play_start"
ROLES = hook(START, "for role in it.get_plays()[0].get_roles(): role.tags += [role._role_name]")
TAGGINGS = {
    "role": (ROLES, "--tags=web", "base web more rest"),
    "skipped role": (ROLES, "--skip-tags=web", "mail first inner late late"),
    "role as its play starts": (hook(PLAY, "it.get_roles()[1].tags = ['x']"), "--tags=x", "mail"),
    "play": (hook(START, "it.get_plays()[0].tags += ['x']"), "--skip-tags=x", ""),
    "block": (hook(START, "it.get_plays()[0].tasks[1].tags += ['x']"), "--tags=x", "inner late"),
    "task": (hook(PLAY, "it.get_tasks()[0][0].tags = ['x']"), "--tags=x", "first"),
    "include": (hook(PLAY, "it.get_tasks()[2][0].tags += ['x']"), "--tags=x", ""),
}


def ran(output: str) -> str:
    return " ".join(re.findall(r'"msg": "ran-(\w+)"', output))


@pytest.mark.parametrize(("plugin", "option", "expected"), TAGGINGS.values(), ids=TAGGINGS)
def test_the_tags_of_a_callback_select_tasks(pyplay, plugin, option, expected) -> None:
    pyplay.write(TAGGED | plugin)
    done = pyplay("-i", "localhost,", "-c", "local", "site.yml", option)
    assert (done.code, ran(done.out), done.err) == (0, expected, "")


@pytest.mark.parity
@pytest.mark.full
@pytest.mark.parametrize(("plugin", "option", "expected"), TAGGINGS.values(), ids=TAGGINGS)
def test_they_select_the_same_in_core(pyplay, plugin, option, expected) -> None:
    oracle = os.environ.get("PYPLAY_ORACLE") or pytest.skip("PYPLAY_ORACLE is not set")
    pyplay.write(TAGGED | plugin)
    done = pyplay._run([f"{oracle}/ansible-playbook", "-i", "localhost,", "-c", "local", "site.yml", option], "", {})
    assert (done.code, ran(done.out)) == (0, expected), done.err


@pytest.mark.long
def test_the_tags_of_a_callback_hold_for_resume_plan_and_apply(pyplay) -> None:
    copy = "\n- copy: {{dest: {0}.txt, content: x}}"
    files = {name: TAGGED[name] + copy.format(name.split("/")[1]) for name in TAGGED if name.endswith("s/main.yml")}
    pyplay.write(TAGGED | files | ROLES | {"broken": ""})
    words = ("-i", "localhost,", "-c", "local", "site.yml", "--tags=web")
    assert pyplay(*words).code == 2
    (pyplay.root / "broken").unlink()
    done = pyplay("resume")
    assert (done.code, ran(done.out), "warning" in done.err) == (0, "rest", False), done.out + done.err
    (pyplay.root / "web.txt").unlink()
    done = pyplay("plan", *words, "--output", "site.plan")
    assert (done.code, "web.txt" in done.out, "mail.txt" in done.out) == (0, True, False), done.out + done.err
    done = pyplay("apply", "site.plan")
    assert done.code == 0, done.out + done.err
    assert sorted(path.name for path in pyplay.root.glob("*.txt")) == ["base.txt", "web.txt"]


@pytest.mark.parametrize(
    ("method", "code", "said"),
    [
        (PLAY, "it.vars['a'] = 1", "changes `vars`"),
        (PLAY, "it.serial = [1]", "changes `serial`"),
        (PLAY, "it.tags = []", "removes `tags`"),
        (PLAY, "it.only_tags.add('x')", "changes `only_tags`"),
        (PLAY, "it.get_roles()[0].become = True", "changes `become`"),
        (PLAY, "it.tasks[1].block.pop()", "changes `block`"),
        (PLAY, "it.get_variable_manager().extra_vars['a'] = 1", "changes `extra_vars`"),
        (PLAY, "it.get_tasks()[0][0].loop_control.label = 'x'", "changes `loop_control`"),
        (START, "it._entries.clear()", "changes `entries`"),
        ("v2_playbook_on_task_start", "it.args['msg'] = 1", "changes `args`"),
        ("v2_playbook_on_task_start", "it._no_log = True", "changes `no_log`"),
        ("set_play_context", "it.check_mode = True", "changes `check_mode`"),
        ("v2_runner_on_ok", "it._task.args = it._task.play.compile()[0].dump_attrs()", ""),
    ],
)
def test_any_other_change_is_named_once(pyplay, method, code, said) -> None:
    pyplay.write(TAGGED | hook(method, code))
    done = pyplay("-i", "localhost,", "-c", "local", "site.yml")
    assert (done.code, re.findall(r"plugin 'hook' (.*?), which", done.err)) == (0, [said] if said else []), done.err
    assert bool(done.err) == bool(said)


def test_a_callback_gets_the_play_context(pyplay) -> None:
    pyplay.write(hook("set_play_context", "print('context', it.check_mode, it.diff, it.remote_user, it.connection)"))
    assert "context True False al " in pyplay.play("- debug:", "--check", "-u", "al").out


@pytest.mark.parametrize("method", ["__init__", PLAY, "v2_playbook_on_task_start", "v2_playbook_on_stats"])
def test_a_callback_that_exits_stops_the_run(pyplay, method) -> None:
    pyplay.write(hook(method, "sys.exit(7)"))
    done = pyplay.play("- debug: {msg: ran-it}")
    assert (done.code, ran(done.out)) == (7, "it" if method.endswith("stats") else ""), done.out + done.err
    assert re.search(r"'hook' has stopped the run in .*exit\(7\) at .*hook.py:5", done.err)


def test_a_filter_loads_a_lookup_by_name_alone(pyplay) -> None:
    pyplay.write({
        "lookup_plugins/safe.py": """
            from ansible.plugins.lookup import LookupBase
            class LookupModule(LookupBase):
                def run(self, terms, field, variables=None):
                    return [f"{variables['stage']}/{terms[0]}/{field}"]
        """,
        "filter_plugins/users.py": """
            from ansible.plugins.loader import lookup_loader
            def secret(name):
                return lookup_loader.get("safe").run(terms=["users"], field=name, variables={"stage": "all"})[0]
            class FilterModule:
                def filters(self):
                    return {"secret": secret}
        """,
    })  # fmt: skip
    done = pyplay.play("- debug: {msg: \"{{ 'al' | secret }}\"}")
    assert '"msg": "all/users/al"' in done.out, done.out + done.err


@pytest.mark.long
def test_a_plan_says_that_it_has_not_asked_a_callback_for_tags(pyplay) -> None:
    pyplay.write(TAGGED | {name: text + "  CALLBACK_TYPE = 'notification'" for name, text in ROLES.items()})
    words = ("plan", "-i", "localhost,", "-c", "local", "site.yml")
    assert "no task has the tag web yet, and a plan does not call the callback hook" in pyplay(*words, "-t", "web").err
    assert "callback" not in pyplay(*words, "-t", "site").err


@pytest.mark.long
def test_what_an_action_changes_in_vain_is_named(pyplay) -> None:
    pyplay.write({"action_plugins/other.py": """
        from ansible.plugins.action import ActionBase
        from ansible.plugins.loader import filter_loader, shell_loader
        class ActionModule(ActionBase):
            def run(self, tmp=None, task_vars=None):
                filter_loader.add_directory("more")
                self._task.check_mode, self._task.become, self._task.become_user = True, False, "al"
                self._play_context.remote_user = "al"
                return {"shell": shell_loader.get("fish")}
    """})  # fmt: skip
    done = pyplay.play("- other:")
    assert "the action plugin 'other' changes `become_user`, `remote_user`, which has no effect" in done.err
    assert re.search(r"filter_loader.add_directory\('more'\) has no effect; it was called by .*other.py", done.err)
    assert "shell_loader.get('fish') returns None" in done.err

"""Callback plugins that set variables, and ARA's actions, which use the client of ARA's callback."""

from __future__ import annotations

import importlib.util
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


@pytest.mark.slow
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

"""What the next apply does after a task has made its change, but its lifecycle rules have not come to an end."""

import json
import signal
import subprocess
import sys
from pathlib import Path

import pytest
from waiting import wait_until

pytestmark = pytest.mark.long

APPLY = ("apply", "site.yml", "--auto-approve")


def write(pyplay, content, **rules):
    task = {"copy": {"dest": "{{ playbook_dir }}/conf", "content": content}, "notify": "Load", "lifecycle": rules}
    handler = {"name": "Load", "command": "cp conf loaded"}
    play = {"hosts": "localhost", "gather_facts": False, "tasks": [task], "handlers": [handler]}
    pyplay.write({"site.yml": json.dumps([play])})


@pytest.mark.full
@pytest.mark.parametrize(
    "rules",
    [
        {"postcondition": [{"condition": "self.szie > 0", "error_message": "empty"}]},
        {"postcondition": [{"condition": "self.size > 9", "error_message": "short"}]},
        {"action_trigger": {"events": "after_update", "actions": [{"command": "false"}]}},
    ],
)
def test_a_failed_rule_leaves_the_handler_pending(pyplay, rules):
    for content, own_rules, code, loaded in (("1", {}, 0, "1"), ("2", rules, 2, "1"), ("2", {}, 0, "2")):
        write(pyplay, f"v{content}", **own_rules)
        done = pyplay(*APPLY)
        assert (done.code, (pyplay.root / "loaded").read_text()) == (code, f"v{loaded}"), done.out + done.err
    assert "Nothing to do" in pyplay(*APPLY).out


@pytest.mark.full
@pytest.mark.parametrize("number", [signal.SIGINT, signal.SIGKILL])
def test_an_interrupted_action_taints(pyplay, number):
    wait = "touch begun; for i in $(seq 600); do test -e go && break; sleep 0.1; done"
    actions = [{"shell": wait}, {"shell": "echo once >>enrolled"}]
    write(pyplay, "x", action_trigger={"events": "after_create", "actions": actions, "on_failure": "taint"})
    command = [Path(sys.executable).with_name("pyplay"), *APPLY]
    with subprocess.Popen(command, cwd=pyplay.root, env=pyplay.environ, stdout=subprocess.PIPE) as apply:
        assert wait_until((pyplay.root / "begun").exists)
        apply.send_signal(number)
        apply.communicate()
    pyplay.write({"go": ""})
    assert "the resource is tainted" in pyplay(*APPLY).out
    assert "Nothing to do" in pyplay(*APPLY).out
    assert (pyplay.root / "enrolled").read_text() == "once\n"


def test_the_variable_in_place_of_a_keyword_gets_a_hint(pyplay):
    assert "put it under `vars:`" in pyplay.play("- {ping: , pyplay_lifecycle: {prevent_destroy: true}}").err

"""A plan gets the variables that callback plugins set, and is reported by none."""

import re
import socket

import pytest

WORDS = "-i", "a,", "-c", "local", "site.yml"
SITE = """
    - hosts: all
      gather_facts: false
      tasks:
        - copy: {dest: "{{ playbook_dir }}/colour", content: "{{ colour | default('grey') }}"}
"""
CALLBACK = """
    import atexit, os, socket, subprocess, threading, uuid
    from ansible.plugins.callback import CallbackBase

    def paint(play, colour):
        for host in play.get_variable_manager()._inventory.list_hosts("all"):
            play.get_variable_manager().get_vars(play=play, host=host)
            host.vars["colour"] = colour

    class CallbackModule(CallbackBase):
        CALLBACK_TYPE = %r

        def v2_playbook_on_play_start(self, play):
            self._display.display("painting")
            %s
"""


def write(pyplay, body, kind=None):
    pyplay.write({"site.yml": SITE, "callback_plugins/paint.py": CALLBACK % (kind, body)})


@pytest.mark.long
def test_plan_and_apply_see_the_variables_of_a_callback(pyplay, tmp_path):
    write(pyplay, "paint(play, 'blue')")
    planned = pyplay("plan", *WORDS, "-o", "x.plan")
    assert ("+blue" in planned.out, "painting" in planned.out + planned.err) == (True, False)
    applied = pyplay("apply", "x.plan")
    assert (applied.code, (tmp_path / "colour").read_text(), applied.out.count("painting")) == (0, "blue", 1)


@pytest.mark.long
@pytest.mark.parametrize(
    "report",
    [
        "open('told', 'w')",
        "subprocess.run(['touch', 'told'])",
        "threading.Thread(target=os.mkdir, args=['told']).start()",
        "atexit.register(os.mkdir, 'told')",
    ],
)
def test_a_callback_reports_a_run_but_no_plan(pyplay, tmp_path, report):
    write(pyplay, report)
    planned = pyplay("plan", *WORDS)
    warnings = ["stopped-callback"] if report.startswith(("open", "subprocess")) else []
    assert (planned.code, re.findall(r"(?m)^\w+\W+([\w-]+)", planned.err), (tmp_path / "told").exists()) == (
        0,
        warnings,
        False,
    )
    assert (pyplay(*WORDS).code, (tmp_path / "told").exists()) == (0, True)


def test_a_callback_connects_nowhere_in_a_plan(pyplay):
    with socket.create_server(("127.0.0.1", 0)) as server:
        write(pyplay, f"socket.create_connection({server.getsockname()})")
        assert pyplay("plan", *WORDS).code == 0
        server.settimeout(0)
        with pytest.raises(BlockingIOError):
            server.accept()


@pytest.mark.long
@pytest.mark.parametrize(("colour", "kind"), [("subprocess.getoutput('echo blue')", None), ("'blue'", "notification")])
def test_an_apply_names_the_setting_that_helps(pyplay, tmp_path, colour, kind):
    write(pyplay, f"paint(play, {colour})", kind)
    stopped = pyplay("apply", *WORDS, "--auto-approve")
    assert (stopped.code, "plan_callbacks" in stopped.out, "new plan" in stopped.out) == (6, True, False)
    pyplay.write({"ansible.cfg": "[pyplay]\nplan_callbacks = paint\n"})
    assert (pyplay("apply", *WORDS, "--auto-approve").code, (tmp_path / "colour").read_text()) == (0, "blue")


@pytest.mark.long
@pytest.mark.parametrize(("colour", "helps"), [("'blue'", True), ("uuid.uuid4().hex", False)])
def test_a_new_plan_is_advised_only_if_it_can_help(pyplay, colour, helps):
    write(pyplay, f"paint(play, {colour})")
    pyplay("plan", *WORDS, "-o", "x.plan")
    pyplay.write({"colour": "red"})
    stopped = pyplay("apply", "x.plan")
    assert (stopped.code, "new plan" in stopped.out, "The callback paint" in stopped.out) == (6, helps, not helps)

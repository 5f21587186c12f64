"""The live view, as a person sees it on a terminal."""

from __future__ import annotations

import os
import re
import shlex
import signal

import pytest
from emulated_terminal import PYPLAY, EmulatedTerminal
from playset_site import Site, numbered
from waiting import shell_wait, wait_until

HOSTS = "".join(f"{name} ansible_connection=local\n" for name in ("one", "two"))
HEADLINE = r"^\d/\d  \d:\d\d  "


def prepare(pyplay, *tasks, keywords=""):
    play = f"- hosts: all\n  gather_facts: false\n  {keywords}\n  tasks:\n" + "".join(f"  - {task}\n" for task in tasks)
    pyplay.write({"hosts": HOSTS, "site.yml": play})


def start(pyplay, *words, **environ):
    return EmulatedTerminal([*PYPLAY, *words, "-i", "hosts"], pyplay.root, pyplay.environ | environ)


def waits(name, file="go", more=""):
    return f'{{name: {name}, shell: "{shell_wait(file)}", {more}}}'


@pytest.mark.long
def test_the_view_tells_what_the_slowest_hosts_are_doing_and_leaves_nothing_behind(pyplay):
    prepare(
        pyplay,
        "{debug: {msg: once}, run_once: true}",
        waits("Loop", "{{ item }}", "loop: [hosts, go, hosts], when: inventory_hostname == 'two'"),
        "{pause: {prompt: Ready}}",
        waits("Job", "done", "async: 60, poll: 1, run_once: true"),
    )
    with start(pyplay, "site.yml", NO_COLOR="1") as terminal:
        terminal.wait_for(r"^1/2  \d:\d\d  Loop  \(run \d:\d\d\)  ━+\n  \d:\d\d  two  1/3 items  ━+\Z")
        terminal.resize(26)
        terminal.wait_for(r"^1/2  \d:\d\d  Loop  \(run \d:…\n  \d:\d\d  two  1/3 items\Z")
        terminal.resize(100)
        (pyplay.root / "go").touch()
        terminal.wait_for(r"^Ready:\Z")
        terminal.type("typed\n")
        terminal.wait_for(r"^  \d:\d\d  one  polling an async job \(j[\d.]+\)\Z")
        (pyplay.root / "done").touch()
        code, screen = terminal.finish()
    assert code == 0
    assert not re.search(f"{HEADLINE}|items|polling", screen, re.MULTILINE)
    assert screen.count("changed: [two] => (item=") == 3
    assert "Ready:\ntyped\nok: [one]" in screen
    assert re.search(r"\n2 hosts in \d:\d\d: 2 changed\Z", screen)
    assert not re.search(rb"\x1b\[[\d;]*m|\x1b\[\?25l", terminal.written), "a colour, or a hidden cursor"


@pytest.mark.long
def test_a_stopped_or_background_run_leaves_the_terminal_to_the_shell(pyplay):
    prepare(pyplay, waits("First"), waits("Second", "done"))
    environ = pyplay.environ | {"PS1": "$ "}
    with EmulatedTerminal(["bash", "--norc", "-i"], pyplay.root, environ, columns=200) as terminal:
        terminal.type(shlex.join([*PYPLAY, "-i", "hosts", "site.yml"]) + "\n")
        terminal.wait_for(r"^  \d:\d\d  two$")
        terminal.type("\x1a")
        terminal.wait_for(r"Stopped.*\n\$\Z")
        assert re.search(r"TASK \[First\] \*+\n(\^Z)?\n*\[1\]", terminal.text)
        drawn = terminal.written.count(b"(run ")
        terminal.type("bg; touch go\n")
        terminal.wait_for(r"TASK \[Second\]")
        assert terminal.written.count(b"(run ") == drawn
        terminal.type("fg\n")
        terminal.wait_for(HEADLINE + "Second")
        (pyplay.root / "done").touch()
        terminal.wait_for(r"2 changed\n\$\Z")
        assert "(run " not in terminal.text


@pytest.mark.long
def test_a_host_that_does_not_answer_is_pointed_out(pyplay):
    # The shell's parent is the module, whose parent is the Runner.
    command = f"cut -d' ' -f4 /proc/$PPID/stat > pid.new; mv pid.new pid; {shell_wait('go')}"
    prepare(pyplay, f'{{name: Work, shell: "{command}"}}')
    with start(pyplay, "site.yml", "-l", "one") as terminal:
        assert wait_until((pyplay.root / "pid").exists)
        runner = int((pyplay.root / "pid").read_text())
        os.kill(runner, signal.SIGSTOP)
        try:
            terminal.wait_for(r"  one  no answer for \d:\d\d\Z")
        finally:
            os.kill(runner, signal.SIGCONT)
        terminal.wait_for(r"^  \d:\d\d  one\Z")
        (pyplay.root / "go").touch()
        assert terminal.finish()[0] == 0


@pytest.mark.long
@pytest.mark.gate_cases("words0--Wait")
@pytest.mark.parametrize(
    ("words", "keywords", "name"),
    [
        (["plan", "site.yml"], "", "Wait"),
        (["site.yml"], "strategy: graph", "2 running: Wait, Too"),
        (["site.yml"], "strategy: free", "Wait"),
        (["adhoc", "all", "-m", "shell", "-a", shell_wait("go")], "", "shell"),
    ],
)
def test_other_kinds_of_run_have_the_view(pyplay, words, keywords, name):
    more = "check_mode: false, changed_when: false, depends_on: []"
    prepare(pyplay, waits("Wait", more=more), waits("Too", more=more), keywords=keywords)
    with start(pyplay, *words) as terminal:
        terminal.wait_for(rf"{HEADLINE}{name}.*\n  \d:\d\d  \w+\n  \d:\d\d  \w+\Z")
        (pyplay.root / "go").touch()
        code, screen = terminal.finish()
    assert (code, "(run " in screen) == (0, False)


@pytest.mark.long
def test_ctrl_c_removes_the_view_and_the_totals_say_so(pyplay):
    prepare(pyplay, waits("Wait"))
    with start(pyplay, "site.yml") as terminal:
        terminal.wait_for(r"^  \d:\d\d  two$")
        terminal.type("\x03")
        code, screen = terminal.finish()
    assert (code, "(run " in screen, ": 2 interrupted\n" in screen) == (99, False, True), screen


@pytest.mark.long
@pytest.mark.full
def test_a_rollout_has_the_view(tmp_path):
    site = Site(tmp_path)
    site.write({"app/site.yml": f"[{{hosts: all, gather_facts: false, tasks: [{waits('Wait', tmp_path / 'go')}]}}]"})
    site.define(numbered(1), template={"hosts": "h1"})
    with EmulatedTerminal([*PYPLAY, "playset", "sync"], tmp_path, site.environ) as terminal:
        terminal.wait_for(r"^0/1 healthy  \d:\d\d  shop.*\n  \d:\d\d  app-1  sync\Z")
        (tmp_path / "go").touch()
        code, screen = terminal.finish()
    assert (code, "0/1 healthy" in screen, "shop: 1 healthy" in screen) == (0, False, True), screen


@pytest.mark.long
def test_a_pipe_does_not_import_rich(pyplay):
    done = pyplay.play("- command: sleep 0.3\n- fail:", "--live", PYTHONPROFILEIMPORTTIME="1")
    assert "pyplay.report.reporters.text" in done.err
    assert not re.search(r"\| +(rich|pyplay.report.live|pyplay.language.templating.operands)\b", done.err)


@pytest.mark.long
def test_typing_ahead_leaves_no_stale_view_and_a_rescued_failure_is_not_summed_up(pyplay):
    prepare(pyplay, waits("Wait"), "{block: [fail: {msg: handled}], rescue: [ping: ]}", "{fail: {msg: real}}")
    with start(pyplay, "site.yml") as terminal:
        terminal.wait_for(r"^  \d:\d\d  two$")
        terminal.type("ab\n")
        terminal.wait_for(r"TASK \[Wait\] \*+\n0/2  \d:\d[2-9]  Wait")
        (pyplay.root / "go").touch()
        _, screen = terminal.finish()
    assert "(run " not in screen
    assert re.search(r"FAILURES \*+\nfail \(.*\)\n  \[one, two\] real\n\n", screen)


@pytest.mark.long
def test_the_view_counts_the_items_of_a_parallel_loop_that_end_behind_a_slow_one(pyplay):
    prepare(pyplay, waits("Loop", "{{ item }}", "loop: [go, hosts, hosts], loop_control: {parallel: 2}"))
    with start(pyplay, "site.yml", NO_COLOR="1") as terminal:
        terminal.wait_for(r"^  \d:\d\d  two  2/3 items")
        (pyplay.root / "go").touch()
        code, screen = terminal.finish()
    assert (code, screen.count("changed: [two] => (item=")) == (0, 3)

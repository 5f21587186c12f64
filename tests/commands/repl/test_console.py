"""`pyplay console`, through a pipe and on a terminal."""

import os
import sys

import pexpect
import pytest

HOSTS = "[web]\none\ntwo\n[all:vars]\nansible_connection=local\n"


def console(pyplay, *lines):
    pyplay.write({"hosts": HOSTS, "roles/r/tasks/main.yml": "- debug: {msg: in the role}"})
    return pyplay.called("ansible-console", "-i", "hosts", stdin="\n".join(lines))


@pytest.mark.long
def test_connections_and_variables_last_and_failures_do_not(pyplay):
    count_runner = f'case "$*" in *PYPLAY-*) echo start >>{pyplay.root}/starts;; esac'  # a login check has no marker
    pyplay.write({"python": f'#!/bin/sh\n{count_runner}\nexec "{sys.executable}" "$@"\n'})
    pyplay.write({"host_vars/one.yml": f"ansible_python_interpreter: {pyplay.root}/python"})
    done = console(
        pyplay,
        "cd one",
        "ping",
        "set_fact a=kept",
        "!false",
        "ping",
        "verbosity 1",
        "echo {{ a }}",
        "include_role name=r",
    )
    starts = (pyplay.root / "starts").read_text().count("start")
    assert (done.code, starts) == (0, 2), "one for the first three commands, and one after `verbosity`"
    assert all(text in done.out for text in ("one | FAILED | rc=1", ">>\nkept\n", "in the role"))
    assert "two |" not in done.out


@pytest.mark.long
def test_options_apply_and_mistakes_end_nothing(pyplay):
    mistakes = ["cd nope", "forks 0", "become maybe", "command", 'shell echo "a', "help nope"]
    done = console(pyplay, *mistakes, "forks 1", "check yes", "diff yes", "copy content=new dest=made", "list groups")
    assert done.err.count("error[") == len(mistakes), done.err
    assert ("--> <arguments>:1:1" in done.err, "<-a>" in done.err or "with -a" in done.err) == (True, False), done.err
    assert (done.out.count("+new"), (pyplay.root / "made").exists()) == (2, False)
    assert "@all (2)[f:1]$ all\nungrouped\nweb\n" in done.out
    assert "pyplay console" in pyplay("runs").out


@pytest.mark.long
def test_completion_history_and_interrupts_on_a_terminal(pyplay):
    pyplay.write({"hosts": HOSTS})
    os.mkfifo(pyplay.root / "started")

    def start():
        words = ["-m", "pyplay", "console", "-i", "hosts"]
        child = pexpect.spawn(
            sys.executable, words, cwd=pyplay.root, env={**pyplay.environ, "TERM": "xterm"}, timeout=200
        )
        child.expect_exact("[f:50]$ ")
        return child

    def answer(child, typed, expected):
        child.send(typed)
        child.expect_exact(expected)
        if typed.endswith("\n"):
            child.expect_exact("[f:50]$ ")

    with start() as child:
        answer(child, "cd on\t\n", "one")
        answer(child, " set_fact hidden=1\n", "SUCCESS")
        answer(child, "half a line", "half a line")
        answer(child, "\x03", "[f:50]$ ")
        child.send("!echo >started; sleep 600\n")
        (pyplay.root / "started").read_text()
        answer(child, "\x03", "@one (1)[f:50]$ ")
        answer(child, "debu\tms\tis{{hidden}}\n", '"is1"')
        answer(child, "\x04", "\n")
        child.expect(pexpect.EOF)
    assert child.exitstatus == 0
    assert "hidden=1" not in (pyplay.root / "home/.local/state/pyplay/console_history").read_text()
    with start() as child:
        answer(child, "\x1b[A", "debug msg=is")


@pytest.mark.long
@pytest.mark.parametrize(("line", "code"), [("!true", 0), ("!false", 2), ("cd nowhere", 1), ("quit", 0)])
def test_piped_lines_exit_as_the_first_that_fails(pyplay, line, code):
    assert pyplay("console", "-i", "one,", "-c", "local", stdin=f"{line}\nping").code == code

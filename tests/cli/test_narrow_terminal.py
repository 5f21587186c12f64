"""Output suits a terminal of 80 columns and 24 rows, and a summary agrees with its details."""

from __future__ import annotations

import importlib
import json
import re

import click
import pytest
from emulated_terminal import PYPLAY, EmulatedTerminal

from pyplay.cli.names import COMMANDS
from pyplay.cli.usage import Context, summary_of

NAME = "Write the configuration file of the application, which the service reads each time that it starts"
FILES = {
    "hosts": "web[1:3] ansible_connection=local\n",
    "site.yml": f"""
        - hosts: all
          gather_facts: false
          tasks:
            - name: {NAME}
              copy: {{content: "on", dest: "{{{{ inventory_hostname }}}}.conf"}}
            - {{name: Verify, assert: {{that: inventory_hostname == 'web1' or is_fine is defined, quiet: true}}}}
        """,
}
SITE = ("-i", "hosts", "site.yml")


def run_on_terminal(pyplay, *words, rows=200):
    """Return the screen, and the lines as they were written."""
    environ = pyplay.environ | {"PYPLAY_PROGRESS": "never", "NO_COLOR": "1"}
    with EmulatedTerminal([*PYPLAY, *words], pyplay.root, environ, columns=80, rows=rows) as terminal:
        _, screen = terminal.finish()
    return screen, terminal.written.decode().splitlines()


def broken_lines(lines):
    """Return the lines that the terminal has to break, although they are more than one long word."""
    return [line for line in lines if len(line) > 80 and len(line.split()) > 1]


@pytest.mark.long
@pytest.mark.full
def test_no_command_leaves_it_to_the_terminal_to_break_lines(pyplay):
    pyplay.write(FILES)
    for words in (
        ("drift", "-i", "hosts"),
        ("plan", *SITE, "-e", "is_fine=1"),
        ("apply", *SITE, "-y", "-e", "is_fine=1"),
        ("undo", "last", "-i", "hosts", "--check"),
        ("runs", "show", "last~1"),
        ("ledger", "list"),
        SITE,
        ("status", "-i", "hosts"),
        ("init",),
        ("help",),
    ):
        assert broken_lines(run_on_terminal(pyplay, *words)[1]) == [], words


@pytest.mark.long
@pytest.mark.full
def test_a_playset_wraps_its_reports_but_not_its_yaml(pyplay):
    playset = {
        "name": "the-applications-of-the-shop",
        "generators": [{"list": [{"host": "web1"}]}],
        "template": {
            "name": "the-front-end-of-the-shop-on-{{ host }}",
            "playbook": "site.yml",
            "inventory": "hosts",
            "hosts": "{{ host }}",
            "vars": {"purpose": NAME},
        },
    }
    pyplay.write(FILES | {"playset.yml": json.dumps({"playsets": [playset]})})
    for verb in ("plan", "sync", "status", "history"):
        screen, lines = run_on_terminal(pyplay, "playset", verb)
        assert ("the-front-end-of-the-shop-on-web1" in screen, broken_lines(lines)) == (True, []), verb
    assert f"  vars: {{purpose: '{NAME}'}}" in run_on_terminal(pyplay, "playset", "render")[1]


def test_json_and_pipes_are_not_wrapped(pyplay):
    pyplay.write(FILES)
    words = ("plan", *SITE, "-e", "is_fine=1")
    assert NAME in pyplay(*words).out
    assert NAME in json.dumps(json.loads("\n".join(run_on_terminal(pyplay, *words, "--json")[1])))


def test_a_host_that_changed_and_then_failed_counts_as_changed(pyplay):
    pyplay.write(FILES)
    screen, _ = run_on_terminal(pyplay, *SITE)
    assert re.search(r"^3 hosts in \d:\d\d: 3 changed, 2 failed$", screen, re.MULTILINE)


@pytest.mark.long
def test_the_newest_runs_fit_on_the_screen(pyplay):
    pyplay.write(FILES)
    for _ in range(5):
        pyplay(*SITE)
    piped = pyplay("runs").out.splitlines()
    _, lines = run_on_terminal(pyplay, "runs", rows=7)
    assert len(piped) == 6
    assert [line.split()[0] for line in lines[:-1]] == [line.split()[0] for line in piped[:4]]
    assert "--count" in lines[-1]


def with_subcommands(name, command):
    yield name, command
    for subname, subcommand in getattr(command, "commands", {}).items():
        yield from with_subcommands(f"{name} {subname}", subcommand)


@pytest.mark.parametrize("name", COMMANDS)
def test_help_fits_and_has_whole_words_and_summaries(name):
    for path, command in with_subcommands(name, importlib.import_module(COMMANDS[name]).command):
        text = command.get_help(Context(command, info_name=f"pyplay {path}", terminal_width=78))
        assert [line for line in text.splitlines() if len(line) > 80 or re.search(r"\w-$", line)] == [], path
        for subcommand in command.commands.values() if isinstance(command, click.Group) else ():
            assert subcommand.hidden or summary_of(subcommand) in " ".join(text.split()), path

"""One meaning has one flag on all of pyplay's own commands."""

from __future__ import annotations

import importlib
import json
import re

import click
import pytest

from pyplay.cli.names import ANSIBLE_NAMES, COMMANDS
from pyplay.cli.options import expand_options

MEANINGS = {  # its names, and what any other flag of that meaning would match
    "change nothing": ({"-C", "--check"}, r"check|dry|no-?op|preview|simulate|what-?if"),
    "do not ask": ({"-y", "--auto-approve"}, r"yes|approve|confirm|no-input|interactive"),
    "output file": ({"-o", "--output"}, r"^--out(put)?(-?file)?$|save"),
    "exit code": ({"--exit-code"}, r"exit|fail-on"),
}
RUN_KEYS = {"id", "began", "user", "revision", "job_url"}


def walk(name, command):
    yield name, command
    for word, subcommand in getattr(command, "commands", {}).items():
        yield from walk(f"{name} {word}", subcommand)


ALL = dict(pair for name in COMMANDS for pair in walk(name, importlib.import_module(COMMANDS[name]).command))
OWN = {name: command for name, command in ALL.items() if name.split()[0] not in ANSIBLE_NAMES.values()}


def options_of(command):
    return {name: each for each in command.params if isinstance(each, click.Option) for name in each.opts}


@pytest.mark.parametrize("meaning", MEANINGS)
def test_a_meaning_has_the_same_names_everywhere(meaning):
    names, pattern = MEANINGS[meaning]
    found = {
        (command, frozenset(option.opts))
        for command in OWN
        for name, option in options_of(OWN[command]).items()
        if name in names or re.search(pattern, name)
    }
    assert found
    assert [command for command, flags in found if flags != names] == []


def test_a_command_with_formats_has_text_and_json():
    for name, command in OWN.items():
        options = options_of(command)
        assert ("--format" in options) == ("--json" in options), name
        assert "--format" not in options or {"text", "json"} <= set(options["--format"].type.choices), name


def test_ansibles_commands_get_none_of_our_names():
    ours = {"--auto-approve", "--exit-code"}
    assert [name for name in ALL.keys() - OWN.keys() if ours & options_of(ALL[name]).keys()] == []


@pytest.mark.parametrize(("line", "spelling"), [
    ("undo --dry-run", "`--check`"),
    ("apply site.yml --dry-run", "`pyplay plan PLAYBOOK`"),
    ("inventory --dry-run", "changes no host"),
    ("ledger unlock --dry-run", "has no dry run"),
    ("apply site.yml --yes", "`--auto-approve`"),
    ("resume --yes", "`--auto-approve`"),
    ("plan site.yml --detailed-exitcode", "`--exit-code`"),
    ("status --format table", "'text'"),
    ("apply site.yml --prun", "--prune, --prune-existing"),
])  # fmt: skip
def test_a_removed_spelling_is_an_error_that_names_the_present_one(pyplay, line, spelling):
    done = pyplay(*line.split())
    assert (done.code, spelling in done.err) == (2, True), done.err


@pytest.mark.parametrize(("name", "prefix", "option"), [
    *((name, "--ex", "--extra-vars") for name in ("playbook", "adhoc", "console", "pull")),
    ("playbook", "--p", "--private-key"),
    ("doc", "--s", "--snippet"),
])  # fmt: skip
def test_a_prefix_selects_the_option_that_it_does_in_ansible(name, prefix, option):
    assert next(expand_options([prefix], ALL[name].params)) == option


def test_without_arguments_there_is_the_help(pyplay):
    done = pyplay()
    assert (done.code, done.err) == (2, pyplay("--help").out)


def test_two_formats_contradict_each_other(pyplay):
    assert pyplay("runs", "--format", "json").out == pyplay("runs", "list", "--json").out == "[]\n"
    assert pyplay("runs", "list", "--json", "--format", "text").code == 2


@pytest.mark.long
def test_documents_have_a_version_and_a_run_has_the_same_keys(pyplay):
    play = "- {{hosts: all, gather_facts: false, tasks: [{}]}}"
    pyplay.write({
        "ansible.cfg": "[defaults]\ninventory = hosts",
        "hosts": "one ansible_connection=local",
        "site.yml": play.format(f"copy: {{content: a, dest: '{pyplay.root}/made'}}"),
        "fails.yml": play.format("debug: , fail: "),
    })  # fmt: skip
    assert (pyplay("apply", "site.yml", "--auto-approve").code, pyplay("fails.yml").code) == (0, 2)

    def document(line):
        shown = json.loads(pyplay(*line.split(), "--format", "json").out)
        first = shown[-1] if isinstance(shown, list) else shown
        assert first["format_version"] == 1, line
        return first

    for line in "plan site.yml", "drift", "graph site.yml", "doctor", "explain one groups", "ledger list":
        document(line)
    for line in "ledger show *", "runs diff last last~1", "runs changes --host one":
        document(line)
    rows = [row["last_run"] for row in document("status site.yml")["rows"]]
    applied = document("runs")
    runs = [applied, *rows, document("runs applied"), document(f"runs show {applied['id']}")]
    assert [{key: run[key] for key in RUN_KEYS} for run in runs] == [{key: applied[key] for key in RUN_KEYS}] * 4
    assert document("runs applied")["ended"] >= applied["began"][:19]
    assert document("runs applied")["undone"] is False
    assert all(document("resume --list")[key] for key in ("id", "began", "user"))
    (pyplay.root / "made").write_text("b")
    assert [pyplay("drift", flag).code for flag in ("--exit-code", "--no-exit-code")] == [2, 0]

"""Habits from Ansible and Terraform get a hint that names the right command line, and are never misread."""

from __future__ import annotations

import importlib
import shlex

import pytest

from pyplay.cli.edge import run_command
from pyplay.cli.names import COMMANDS

PLAY = "- hosts: all\n  gather_facts: false\n  tasks: [{copy: {content: x, dest: '{{ playbook_dir }}/made'}}]\n"
FILES = {"site.yml": PLAY, "hosts": "web1 ansible_connection=local\n", "vars.yml": "a: 1\n", "inventory/a.ini": "a\n"}
MISSING_PLAYBOOKS = {
    "-i hosts plan site.yml",
    "-e password=secret -eb=secret plan site.yml",
    "validate",
    "-i hosts validate site.yml",
    "taint x",
    "workspace new prod",
    "workspace list",
    "rollout pause",
    "force-unlock 1",
    "ansible-vault view x",
    "ad-hoc all",
}
"""Valid command lines that name a missing playbook. Their exit code is 1, with or without a hint."""


@pytest.mark.parametrize(
    ("line", "hint"),
    [
        # Options with one dash. Many of them are also valid as short options.
        ("plan site.yml -out=saved", "`--output FILE`"),
        ("plan site.yml -out saved", "`--output FILE`"),
        ("plan site.yml -target=web", "`--target ADDRESS`"),
        ("plan site.yml -detailed-exitcode", "`--exit-code`"),
        ("apply site.yml -auto-approve", "`--auto-approve`"),
        ("apply site.yml -lock-timeout=5", "`--lock-timeout SECONDS`"),
        ("site.yml -check", "`--check`"),
        ("site.yml -limit web1", "`--limit PATTERN`"),
        ("site.yml -tag web", "`--tags TAGS`"),
        ("site.yml -syntax", "`--syntax-check`"),
        ("adhoc all -become", "`--become`"),
        ("inventory -host web1", "`--host "),
        ("runs -json", "`--json`"),
        ("-version", "`--version`"),
        # Options that have another name, or none.
        ("plan site.yml -var a=1", "`-e NAME=VALUE`"),
        ("plan site.yml --var-file=vars.yml", "`-e @FILE`"),
        ("plan site.yml -refresh=false", "`--no-refresh`"),
        ("plan site.yml --refresh=false", "`--no-refresh`"),
        ("plan site.yml -refresh=true", "omit this option"),
        ("plan site.yml -input=false", "omit this option"),
        ("apply site.yml --lock=false", "locking cannot be turned off"),
        ("plan site.yml -no-color", "NO_COLOR=1"),
        ("plan site.yml -chdir=prod", "cd DIRECTORY"),
        ("apply site.yml -destroy", "`pyplay destroy PLAYBOOK`"),
        ("apply -refresh-only", "`pyplay drift --accept`"),
        ("destroy site.yml -target=web", "`--only KEY`"),
        ("site.yml --extra_vars a=1", "`--extra-vars VARS`"),
        ("site.yml --sudo", "`--become`"),
        ("site.yml --dry-run", "`--check`"),
        # Options of another command.
        ("site.yml --auto-approve", "`pyplay apply PLAYBOOK --auto-approve`"),
        ("site.yml -target=web", "`pyplay plan PLAYBOOK --target ADDRESS`"),
        ("plan site.yml --syntax-check", "`pyplay PLAYBOOK --syntax-check`"),
        ("plan site.yml -list-tasks", "`pyplay PLAYBOOK --list-tasks`"),
        # The order of the arguments.
        ("-i hosts plan site.yml", "`pyplay plan -i hosts site.yml`"),
        ("--inv hosts site.yml apply -y", "`pyplay apply --inv hosts site.yml -y`"),
        ("-i hosts inventory --list", "`pyplay inventory -i hosts --list`"),
        ("-e password=secret -eb=secret plan site.yml", "`pyplay plan -e ... -e ... site.yml`"),
        ("all -i hosts -m ping", "`pyplay adhoc all -i hosts -m ping`"),
        ("all -a uptime", "`pyplay adhoc all -a uptime`"),
        ("all -m graph", "`pyplay adhoc all -m graph`"),
        ("-m ping adhoc all", "`pyplay adhoc -m ping all`"),
        ("ledger --workspace prod list", "`pyplay ledger list --workspace prod`"),
        ("adhoc all ping", "-m MODULE"),
        ("drift site.yml", "`pyplay drift --stack PLAYBOOK`"),
        # Commands.
        ("validate", "--syntax-check"),
        ("-i hosts validate site.yml", "--syntax-check"),
        ("state list", "`pyplay ledger list`"),
        ("state show x", "`pyplay ledger show KEY`"),
        ("state pull", "`pyplay ledger pull`"),
        ("state rm x", "`pyplay ledger forget KEY`"),
        ("taint x", "--replace ADDRESS"),
        ("workspace new prod", "`--workspace NAME`"),
        ("workspace list", "`pyplay ledger workspaces`"),
        ("rollout pause", "`pyplay playset --help`"),
        ("ledger runs", "`pyplay runs applied`"),
        ("force-unlock 1", "`pyplay ledger unlock ID`"),
        ("run site.yml", "`pyplay site.yml`"),
        ("ansible-vault view x", "`pyplay vault view x`"),
        ("ad-hoc all", "'pyplay adhoc'"),
        ("ledger rm x", "`pyplay ledger forget KEY`"),
        ("ledger lst", "`pyplay ledger list`"),
        ("runs last", "`pyplay runs show last`"),
        ("init", "needs no init"),
        ("apply", "name a playbook or a saved plan"),
    ],
)
def test_a_habit_is_a_usage_error_with_a_hint(pyplay, monkeypatch, capsys, line, hint):
    pyplay.write(FILES)
    monkeypatch.chdir(pyplay.root)
    before = sorted(pyplay.root.iterdir())
    assert run_command(["pyplay", *shlex.split(line)]) == (1 if line in MISSING_PLAYBOOKS else 2)
    problem, help_line = capsys.readouterr().err.splitlines()
    assert problem.startswith("error[usage]: ")
    assert hint in help_line
    assert sorted(pyplay.root.iterdir()) == before


@pytest.mark.parametrize(
    ("line", "name", "value"),
    [
        ("playbook site.yml -uroot", "user", "root"),
        ("playbook site.yml -lweb-1", "limit", "web-1"),
        ("playbook site.yml -l ock", "limit", "ock"),
        ("playbook site.yml -bvvi hosts", "inventory", ("hosts",)),
        ("playbook site.yml -eout=1", "extra_vars", ("out=1",)),
        ("playbook site.yml --start-at -check", "start_at_task", "-check"),
        ("playbook -- -check", "playbooks", ("-check",)),
        ("adhoc all -a -destroy", "module_args", "-destroy"),
        ("plan site.yml -osaved", "output", "saved"),
        ("plan site.yml --out=saved", "output", "saved"),
        ("drift --no-exit-code", "exit_code", False),
        ("plan --refresh", "refresh_only", True),
        ("apply site.yml --lock=5", "lock_timeout", 5),
        ("inventory --graph --var", "show_vars", True),
    ],
)
def test_short_options_abbreviations_and_values_keep_their_meaning(line, name, value):
    command_name, *words = shlex.split(line)
    command = importlib.import_module(COMMANDS[command_name]).command
    assert command.make_context(command_name, words).params[name] == value


@pytest.mark.parametrize(
    ("line", "hint"),
    [
        ("site.yaml", "did you mean 'site.yml'?"),
        ("site", "did you mean 'site.yml'?"),
        ("plan ./stie.yml", "did you mean './site.yml'?"),
        ("site.yml -e @vars.yaml", "did you mean 'vars.yml'?"),
        ("site.yml -i hosts.ini", "/hosts'?"),
        ("site.yml -e a=1 b=2", "each value needs its own -e"),
        ("site.yml -l web1 web2", "--limit A,B"),
        ("resume site.yml", "`pyplay resume` without arguments"),
        ("site.yml inventory", "write -i inventory"),
        ("site.yml hosts", "an inventory needs -i FILE"),
    ],
)
def test_a_wrong_file_gets_a_hint(pyplay, line, hint):
    pyplay.write(FILES)
    assert hint in pyplay(*shlex.split(line)).err
    assert not (pyplay.root / "made").exists()


def test_a_playbook_may_be_named_like_a_command_of_terraform(pyplay):
    pyplay.write({**FILES, "validate": PLAY, "plan": PLAY})
    assert pyplay("validate", "-i", "hosts", "plan").code == 0


@pytest.mark.parametrize("line", ["ledger list", "runs applied"])
def test_an_empty_ledger_is_explained_after_a_regular_run(pyplay, line):
    pyplay.write(FILES)
    pyplay("-i", "hosts", "site.yml")
    done = pyplay(*line.split())
    assert (done.code, done.out, "only `pyplay apply` records resources" in done.err) == (0, "", True)

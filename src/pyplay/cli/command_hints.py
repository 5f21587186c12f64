"""Hints for commands and arguments that are misspelt, misplaced, or written as in Ansible or Terraform."""

import os
from collections.abc import Sequence

import click

from pyplay.base.diagnostics.suggest import nearest, shell_word
from pyplay.cli.names import ANSIBLE_NAMES, COMMANDS
from pyplay.cli.usage import HintedUsageError, command_line

_VALIDATE = "to check a playbook for errors, run `pyplay PLAYBOOK --syntax-check`"
_INSTALL = "to install roles and collections, run `pyplay install -r requirements.yml`"
_REPLACE = "to recreate a task's resources, run `pyplay apply --replace ADDRESS PLAYBOOK`"
_FORGET = "to stop managing a resource without removing it, run `pyplay ledger forget KEY`"
_HISTORY = "to list earlier runs, run `pyplay runs`"
_UNDO = "to revert the last apply, run `pyplay undo last`"
_WORKSPACE = (
    "select a workspace with `--workspace NAME` or PYPLAY_WORKSPACE, and the first apply creates it; "
    "to list the workspaces, run `pyplay ledger workspaces`"
)
_ADVICE = {
    "check": "to preview changes, run `pyplay plan PLAYBOOK` or `pyplay PLAYBOOK --check`",
    "diff": "to preview changes, run `pyplay plan PLAYBOOK`",
    "env": _WORKSPACE,
    "fmt": f"pyplay has no formatter; {_VALIDATE}",
    "force-unlock": "to release a lock, run `pyplay ledger unlock ID`",
    "get": _INSTALL,
    "history": _HISTORY,
    "import": "to record existing resources, run `pyplay ledger import PLAYBOOK`",
    "lint": _VALIDATE,
    "list": "to list the managed resources, run `pyplay ledger list`; for hosts, `pyplay inventory --list`",
    "log": _HISTORY,
    "login": "to use a private Galaxy server, see `pyplay galaxy collection install --help`",
    "output": "playbooks have no outputs; to see a variable's value, run `pyplay explain HOST VARIABLE`",
    "ping": "to test the connections, run `pyplay adhoc all -m ping`",
    "providers": "to list the installed roles and collections, run `pyplay install list`",
    "prune": "to remove resources that no task manages, run `pyplay apply --prune PLAYBOOK`",
    "refresh": "run `pyplay drift` to see drift, or `pyplay drift --accept` to record it",
    "revert": "to return to the previous release, run `pyplay rollback`; to revert one run, `pyplay undo RUN`",
    "rollout": "to watch or control a rollout, see `pyplay playset --help`",
    "state": "pyplay calls its state the ledger; run `pyplay ledger list`, or see `pyplay ledger --help`",
    "taint": _REPLACE,
    "test": f"{_VALIDATE}; to preview its changes, run `pyplay plan PLAYBOOK`",
    "untaint": "run `pyplay ledger untaint KEY`",
    "validate": _VALIDATE,
    "version": "run `pyplay --version`",
    "workspace": _WORKSPACE,
}
"""What to do instead of a command that Terraform or a similar tool has."""

_STATE_COMMANDS = {
    "list": "list",
    "mv": "mv OLD NEW",
    "pull": "pull",
    "push": "push FILE",
    "rm": "forget KEY",
    "show": "show KEY",
}
"""The subcommands of `terraform state`, and their equivalents in `pyplay ledger`."""

_SYNONYMS = {"run": "playbook", "play": "playbook", **ANSIBLE_NAMES}

_SUBCOMMAND_ADVICE = {
    "pyplay ledger": {
        "delete": _FORGET,
        "force-unlock": _ADVICE["force-unlock"],
        "ls": "run `pyplay ledger list`",
        "refresh": _ADVICE["refresh"],
        "remove": _FORGET,
        "rm": _FORGET,
        "runs": "run `pyplay runs applied`",
        "taint": _REPLACE,
    },
    "pyplay runs": {"last": "run `pyplay runs show last`", "rm": "run `pyplay runs delete RUN`"},
}

_MISSING_ARGUMENT_ADVICE = {
    "pyplay adhoc": "name the hosts, as in `pyplay adhoc all -m ping`",
    "pyplay apply": "name a playbook or a saved plan, as in `pyplay apply -i INVENTORY site.yml`",
    "pyplay init": f"`pyplay init DIRECTORY` creates a project, and an existing project needs no init; {_INSTALL}",
    "pyplay plan": "name a playbook, as in `pyplay plan -i INVENTORY site.yml`",
    "pyplay show": "`pyplay show PLAN` shows a saved plan; to see the state, run `pyplay ledger list`",
    "pyplay undo": f"{_UNDO}; `pyplay runs applied` lists the others",
}
_EXTRA_ARGUMENT_ADVICE = {
    "pyplay adhoc": "write `pyplay adhoc PATTERN -m MODULE -a 'ARGUMENTS'`, with the arguments in quotes",
}
_ADHOC_OPTIONS = ("-m", "--module-name", "-a", "--args")


def check_playbook_arguments(words: Sequence[str], positions: Sequence[int]) -> None:
    """Raise HintedUsageError if `words`, which do not start with a command, were not meant to run playbooks.

    `positions` are the indexes of the words that are neither options nor their values.
    """
    missing = [index for index in positions if not os.path.exists(words[index]) or os.path.isdir(words[index])]  # noqa: PTH110, PTH112  # str paths
    if not missing:
        return
    first = positions[0]
    if first in missing and words[first] == "state":  # some of its subcommands are also commands of pyplay
        _check_command("state", [words[index] for index in positions[1:]])
    is_adhoc = any(word.partition("=")[0] in _ADHOC_OPTIONS for word in words)
    for index in missing:
        # After a playbook, a directory such as `inventory` is an argument that lacks its option.
        is_directory_argument = index != positions[0] and os.path.isdir(words[index])  # noqa: PTH112  # str paths
        is_module = index > 0 and words[index - 1] in _ADHOC_OPTIONS
        if words[index] in COMMANDS and not (is_directory_argument or is_module):
            problem = f"the command '{words[index]}' must be the first argument"
            raise HintedUsageError(problem, f"run {_with_command(words[index], words, index)}")
    if first in missing and words[first] in _SYNONYMS:
        raise _unknown_command(words[first], f"run {_with_command(_SYNONYMS[words[first]], words, first)}")
    if is_adhoc:
        raise HintedUsageError(
            "-m and -a are options of the command 'adhoc'", f"run {command_line('pyplay adhoc', words)}"
        )
    if first in missing:
        _check_command(words[first], [words[index] for index in positions[1:]])


def is_misspelt_command(word: str) -> bool:
    """Whether `word` names no file, and resembles a command."""
    return word.isalpha() and not os.path.exists(word) and nearest(word, COMMANDS) is not None  # noqa: PTH110  # str paths


def _with_command(command: str, words: Sequence[str], index: int) -> str:
    """Return the command line that starts with `command` and has all `words` except the one at `index`."""
    program = "pyplay" if command == "playbook" else f"pyplay {command}"
    others = [*words[:index], *words[index + 1 :]]
    if command == "playbook" and not others:
        return "`pyplay PLAYBOOK`"
    return command_line(program, others)


def _check_command(word: str, arguments: Sequence[str]) -> None:
    if any(os.path.isfile(word + suffix) for suffix in (".yml", ".yaml")):  # noqa: PTH113  # str paths
        return  # the error for the missing playbook suggests that file
    if word == "state" and arguments and arguments[0] in _STATE_COMMANDS:
        hint = f"pyplay calls its state the ledger; run `pyplay ledger {_STATE_COMMANDS[arguments[0]]}`"
        raise _unknown_command(word, hint)
    if word in _ADVICE:
        raise _unknown_command(word, _ADVICE[word])
    if word.replace("-", "").isalpha() and not os.path.exists(word) and (match := nearest(word, COMMANDS)):  # noqa: PTH110  # str paths
        raise _unknown_command(word, f"did you mean 'pyplay {match}'?")


def _unknown_command(word: str, hint: str) -> HintedUsageError:
    return HintedUsageError(f"'{word}' is not a command or a playbook", hint)


def unknown_subcommand(word: str, known: Sequence[str], context: click.Context) -> HintedUsageError:
    """Return the error for a `word` that is none of the `known` subcommands of a group."""
    path = context.command_path
    hint = _SUBCOMMAND_ADVICE.get(path, {}).get(word)
    if hint is None and (match := nearest(word, known)):
        hint = f"did you mean `{path} {match}`?"
    if hint is None and path == "pyplay runs" and any(character.isdigit() for character in word):
        hint = f"run `pyplay runs show {shell_word(word)}`"
    return HintedUsageError(f"`{path}` has no command '{word}'", hint or f"use one of: {', '.join(known)}", context)


def argument_hint(error: click.ClickException, path: str) -> str | None:
    """Return a hint if `error` is about a missing or extra argument of the command `path`, such as `pyplay plan`."""
    if isinstance(error, click.MissingParameter):
        return _MISSING_ARGUMENT_ADVICE.get(path)
    if "unexpected extra argument" in error.message:
        return _EXTRA_ARGUMENT_ADVICE.get(path)
    return None

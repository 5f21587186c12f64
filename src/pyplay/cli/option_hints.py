"""Hints for options that are written as in Terraform or an old Ansible, or that belong to another command.

Terraform's options have one dash. Read as short options, many would be valid and mean something else: `-out=plan` is
`-o ut=plan`, and `-check` is `-c heck`. So these are rejected before the command line is parsed.
"""

import importlib
from collections.abc import Mapping

import click

from pyplay.base.diagnostics.suggest import nearest
from pyplay.cli.names import COMMANDS, Program
from pyplay.cli.usage import HintedUsageError

type Options = Mapping[str, click.Option]  # by each of their names

_EQUIVALENTS = {
    "ask-su-pass": ("--ask-become-pass",),
    "ask-sudo-pass": ("--ask-become-pass",),
    "detailed-exitcode": ("--exit-code",),
    "dry-run": ("--check",),
    "exclude": ("--skip-tags TAGS",),
    "host": ("--limit PATTERN",),
    "hosts": ("--limit PATTERN",),
    "out": ("--output FILE",),
    "refresh": ("--no-refresh",),
    "su-user": ("--become-user NAME",),
    "sudo": ("--become",),
    "sudo-user": ("--become-user NAME",),
    "target": ("--target ADDRESS", "--only KEY"),
    "var": ("-e NAME=VALUE",),
    "var-file": ("-e @FILE",),
    "vars": ("-e NAME=VALUE",),
    "yes": ("--auto-approve",),
}
"""pyplay's equivalents of the options of other tools and old releases. The first that a command has is shown."""

_DEFAULTS = {"destroy": "false", "input": "true", "lock": "true", "refresh": "true"}
"""The values of Terraform's switches that change nothing."""

_LEDGER_LOCATION = "the ledger is pyplay's state; the setting `ledger_url` says where it is stored"
_ADVICE = {
    "backend": _LEDGER_LOCATION,
    "backend-config": _LEDGER_LOCATION,
    "backup": "to back up the ledger, which is pyplay's state, run `pyplay ledger pull > FILE`",
    "chdir": "change to the directory first: `cd DIRECTORY && pyplay ...`",
    "compact-warnings": "omit this option; repeated warnings are shown only once",
    "destroy": "run `pyplay destroy PLAYBOOK`, or preview it with `pyplay plan --destroy PLAYBOOK`",
    "dry-run": "this command has no dry run",
    "input": "omit this option; to skip the confirmation, use `pyplay apply --auto-approve`",
    "lock": "locking cannot be turned off; to wait for a lock, use `pyplay apply --lock-timeout SECONDS`",
    "migrate-state": "to copy the ledger, run `pyplay ledger pull > FILE`, and then `pyplay ledger push FILE`",
    "no-color": "set the environment variable NO_COLOR=1",
    "reconfigure": _LEDGER_LOCATION,
    "refresh-only": "run `pyplay drift` to see drift, or `pyplay drift --accept` to record it",
    "state": _LEDGER_LOCATION,
    "state-out": _LEDGER_LOCATION,
    "upgrade": "to upgrade roles and collections, run `pyplay install -r requirements.yml --upgrade`",
}
"""What to do instead of another tool's option, in a command that has no equivalent."""

_DRY_RUN_ADVICE = {
    "apply": "to preview an apply, run `pyplay plan PLAYBOOK`; for Ansible's check mode, `pyplay PLAYBOOK --check`",
    **dict.fromkeys(
        ("doc", "doctor", "explain", "graph", "inventory", "plan", "status"),
        "omit this option; this command changes no host",
    ),
}
"""More precise advice for `--dry-run`, by command."""

_RELATED_COMMANDS = ("playbook", "plan", "apply", "adhoc", "inventory")
"""The commands whose options are easily given to another command."""


def check_option(word: str, options: Options, context: click.Context) -> None:
    """Raise HintedUsageError if `word`, which is not one of the `options` as it stands, is a known mistake.

    Abbreviations such as `--check-m`, and short options with a value such as `-uroot`, pass.
    """
    written, _, value = word.partition("=")
    name = written.lstrip("-").replace("_", "-")
    if written.startswith("--"):
        is_switch = value in ("true", "false") and name in (*_EQUIVALENTS, *_ADVICE)  # such as `--lock=false`
        if not is_switch and any(option.startswith(written) for option in options):
            return
    hint = _hint(name, value, options, context) if len(name) > 1 else None
    is_valid = not written.startswith("--") and written[:2] in options  # as short options, or one with its value
    if hint is None and (not is_valid or "-" in name):
        hint = _other_command_hint(written if len(name) == 1 else f"--{name}", context)
    if hint is None and not is_valid and len(name) > 1:
        hint = _spelling_hint(name, options)
    if hint is not None:
        raise HintedUsageError(f"`{context.command_path}` has no option '{written}'", hint, context)


def _hint(name: str, value: str, options: Options, context: click.Context) -> str | None:
    """Return what to write for the option `name`, which has no dashes. Return None if the name is unknown."""
    if _DEFAULTS.get(name) == value:
        return "omit this option, which asks for the default"
    if (spelling := f"--{name}") in options:
        return f"write `{_usage(spelling, options[spelling])}` instead"
    for equivalent in _EQUIVALENTS.get(name, ()):
        if (option := options.get(equivalent.split()[0])) and not option.hidden:
            return f"write `{equivalent}` instead"
    if (plural := f"--{name}s") in options:
        return f"write `{_usage(plural, options[plural])}` instead"
    if name in _EQUIVALENTS and name not in _ADVICE:
        return _other_command_hint(_EQUIVALENTS[name][0].split()[0], context)
    if name == "dry-run" and (command := context.command_path.partition(" ")[2]) in _DRY_RUN_ADVICE:
        return _DRY_RUN_ADVICE[command]
    return _ADVICE.get(name)


def _spelling_hint(name: str, options: Options) -> str | None:
    long_names = [option for option in options if option.startswith("--")]
    completions = [option for option in long_names if option.startswith(f"--{name}")]
    match = completions[0] if len(completions) == 1 else nearest(f"--{name}", long_names)
    return f"did you mean `{_usage(match, options[match])}`?" if match else None


def _other_command_hint(name: str, context: click.Context) -> str | None:
    program = context.find_object(Program)
    if program is not None and program.is_ansible:
        return None
    for command in _RELATED_COMMANDS:
        parameters: list[click.Parameter] = importlib.import_module(COMMANDS[command]).command.params
        for option in parameters:
            if isinstance(option, click.Option) and name in option.opts and not option.hidden:
                arguments = {"adhoc": " PATTERN", "inventory": ""}.get(command, " PLAYBOOK")
                example = f"{Program().usage_name(command)}{arguments} {_usage(name, option)}"
                return f"this option belongs to another command: `{example}`"
    return None


def _usage(name: str, option: click.Option) -> str:
    """Return the option as its help shows it, such as `--output FILE`."""
    return name if option.is_flag or option.count else f"{name} {option.metavar or 'VALUE'}"

"""`pyplay help [COMMAND|TOPIC]`: show help for a command or topic, or with `--man` a man page."""

import importlib
import sys

import click

from pyplay.base.diagnostics.suggest import did_you_mean
from pyplay.base.wrapping import terminal_columns, wrap
from pyplay.cli.names import COMMANDS, GROUPS
from pyplay.cli.options import Command, option
from pyplay.cli.usage import Context, summary_of

_SUMMARY_COLUMN = 14

TOPICS = {
    "patterns": """\
Patterns select the hosts of a play, an ad-hoc command or --limit:

  all              every host
  web1             a host or a group
  web:db           hosts in either (a comma also works)
  web:&staging     hosts in both
  web:!web3        without web3
  web*  ~web[0-9]  by shell pattern or regular expression
  web[0:2]         by position in the group
""",
    "variables": """\
If a variable is set in several places, the last one in this list wins:

  a role's defaults
  the inventory: group_vars/all, other group_vars, then host_vars
  facts
  the play: vars, vars_prompt, vars_files
  a role's vars, then vars of blocks and tasks
  include_vars, set_fact, register
  the parameters of a role or an include
  -e on the command line

`pyplay explain HOST VARIABLE [PLAYBOOK]` shows which one wins on a host.
""",
    "exit-codes": """\
  0    success
  1    an error; in a plan, a host failed or is unreachable;
       an apply was refused or not approved
  2    a host failed, or the command line was wrong;
       with --exit-code, changes, drift or problems were found
  3    `playset sync` is waiting for approval, a sync window or a host
  4    a host could not be reached, or a playbook cannot be read
  5    invalid options or settings
  6    apply: a host or the ledger no longer matches the plan
  99   interrupted from the keyboard
  250  a bug in pyplay
""",
    "trouble": """\
  pyplay doctor PLAYBOOK             find missing collections and libraries
  pyplay explain HOST VARIABLE       show where a value comes from
  pyplay PLAYBOOK --syntax-check     find errors in the playbook
  pyplay PLAYBOOK --list-hosts       list the hosts it runs on
  pyplay adhoc HOST -m ping -vvv     test the connection to a host
  pyplay config dump --only-changed  show non-default settings
  pyplay PLAYBOOK --check --diff     preview the changes
  pyplay PLAYBOOK --start-at-task T  resume from a task
""",
}
"""Short pages on topics that concern several commands."""


@click.command(cls=Command)
@option("--man", is_flag=True, help="Write a man page (roff): pyplay help --man > pyplay.1")
@click.argument("topic", required=False, metavar="[COMMAND|TOPIC]")
def command(topic: str | None, man: bool) -> int:  # noqa: FBT001  # called by click
    """Show help for a command or topic; without one, list the commands and topics."""
    if man:
        click.echo(man_page(), nl=False)
    elif topic is None:
        click.echo(wrap(_overview(), terminal_columns(sys.stdout), _SUMMARY_COLUMN))
    elif topic in COMMANDS:
        click.echo(_help_of(topic))
    elif topic in TOPICS:
        click.echo(TOPICS[topic], nl=False)
    else:
        hint = did_you_mean(topic, [*COMMANDS, *TOPICS]) or "run `pyplay help` for a list"
        raise click.UsageError(f"unknown command or topic '{topic}'; {hint}")
    return 0


def _load_command(name: str) -> click.Command:
    subcommand: click.Command = importlib.import_module(COMMANDS[name]).command
    return subcommand


def _summary(name: str) -> str:
    return summary_of(_load_command(name))


def _invocation(name: str) -> str:
    return "pyplay" if name == "playbook" else f"pyplay {name}"


def _help_of(name: str) -> str:
    subcommand = _load_command(name)
    return subcommand.get_help(Context(subcommand, info_name=_invocation(name), **subcommand.context_settings))


def _overview() -> str:
    rows: list[str] = []
    for title, names in GROUPS.items():
        rows += ["", f"{title}:", *(f"  {name}".ljust(_SUMMARY_COLUMN) + _summary(name) for name in names)]
    topics = ", ".join(TOPICS)
    return "\n".join(["pyplay PLAYBOOK... runs playbooks. Other commands:", *rows, "", f"Topics: {topics}"])


def man_page() -> str:
    """Return pyplay's man page in roff format, generated from the commands, their options and `TOPICS`."""
    parts = [
        '.TH PYPLAY 1 "" "pyplay" "User Commands"',
        ".SH NAME",
        "pyplay \\- run playbooks written for Ansible",
        ".SH SYNOPSIS",
        ".B pyplay\n[OPTIONS] PLAYBOOK...",
        ".br",
        ".B pyplay\nCOMMAND [OPTIONS] ...",
        ".SH COMMANDS",
    ]
    for name in sorted(COMMANDS):
        subcommand = _load_command(name)
        context = Context(subcommand, info_name=_invocation(name), **subcommand.context_settings)
        parts += [f".SS {_escape_roff(_invocation(name))}", _escape_roff(_summary(name))]
        for parameter in subcommand.get_params(context):
            record = parameter.get_help_record(context)
            if record is not None:
                parts += [".TP", f".B {_escape_roff(record[0])}", _escape_roff(record[1]) or "\\&"]
    for name, text in TOPICS.items():
        parts += [f".SH {_escape_roff(name.replace('-', ' ').upper())}", ".nf", _escape_roff(text.rstrip()), ".fi"]
    return "\n".join(parts) + "\n"


def _escape_roff(text: str) -> str:
    """Escape backslashes and hyphens in `text`, and protect lines that roff would read as a command."""
    lines = text.replace("\\", "\\e").replace("-", "\\-").split("\n")
    return "\n".join(f"\\&{line}" if line.startswith((".", "'")) else line for line in lines)

"""The table of commands, and the program names that pyplay can be invoked under.

Through a link or a copy of its script, pyplay can be called as `ansible-playbook`, `ansible` and so on. The name then
selects the command, and `--version`, usage lines and errors have the format that tools such as Vagrant, Packer,
Molecule, ansible-lint and ansible-runner parse.
"""

import os
from collections.abc import Sequence

lazy from pyplay.executor.zygote import Zygote

_TABLE = (  # columns: the command, its Ansible program, whether `cli.main` forks the zygote for it
    ("adhoc", "ansible", True),
    ("apply", None, True),
    ("completion", None, False),
    ("config", "ansible-config", False),
    ("console", "ansible-console", False),
    ("destroy", None, False),
    ("doc", "ansible-doc", False),
    ("doctor", None, False),
    ("drift", None, True),
    ("explain", None, False),
    ("galaxy", "ansible-galaxy", False),
    ("graph", None, False),
    ("help", None, False),
    ("init", None, False),
    ("install", None, False),
    ("inventory", "ansible-inventory", False),
    ("ledger", None, False),
    ("links", None, False),
    ("mirror", None, False),
    ("module", None, False),
    ("plan", None, True),
    ("playbook", "ansible-playbook", True),
    ("playset", None, False),
    ("pull", "ansible-pull", False),
    ("resume", None, False),
    ("rollback", None, False),
    ("runs", None, False),
    ("show", None, False),
    ("status", None, False),
    ("undo", None, False),
    ("vault", "ansible-vault", False),
)

ANSIBLE_NAMES = {program: name for name, program, _ in _TABLE if program}
"""Ansible's programs and their equivalent pyplay commands."""

COMMANDS = {name: f"pyplay.cli.commands.{name}" for name, _, _ in _TABLE}
"""Maps each subcommand to the module that defines its click `command`. The default subcommand is `playbook`."""

_MAIN_GROUPS = {
    "Run": ("playbook", "resume", "adhoc", "console", "pull", "init"),
    "History": ("runs", "status"),
    "Plan and apply": ("plan", "show", "apply", "graph"),
    "Applied state": ("drift", "ledger", "rollback", "undo", "destroy"),
    "Roll out": ("playset",),
    "Roles and collections": ("install", "galaxy", "mirror"),
    "Look things up": ("explain", "doctor", "inventory", "config", "doc", "help"),
}
GROUPS = {
    **{title: tuple(name for name in names if name in COMMANDS) for title, names in _MAIN_GROUPS.items()},
    "Other tools": tuple(name for name in COMMANDS if all(name not in each for each in _MAIN_GROUPS.values())),
}
"""The commands by heading, as `--help` lists them."""

COMMANDS_WITHOUT_ZYGOTE = frozenset(name for name, _, needs_zygote in _TABLE if not needs_zygote)
"""The commands for which `cli.main` does not fork the zygote, the process that preloads the workers' code."""

_INFO_OPTION_PREFIXES = ("--he", "-h", "--list", "--syn", "--vers")
"""Prefixes of the options that make a command only print information; options may be abbreviated."""

REFUSED_NAMES = {
    "ansible-test": "test collections with ansible-core's own ansible-test",
}
"""The Ansible programs that pyplay does not provide, and their alternatives."""


class Program:
    """How pyplay was invoked.

    `name` is the program name. `command` is the subcommand that an Ansible program name implies, or None if the
    arguments select it. `zygote` is the process that will fork the workers, if it was started early.
    """

    def __init__(self, name: str = "pyplay", command: str | None = None, zygote: Zygote | None = None) -> None:
        self.name, self.command, self.zygote = name, command, zygote

    @property
    def is_ansible(self) -> bool:
        """Whether pyplay was invoked under an Ansible program name."""
        return self.command is not None

    def usage_name(self, command: str) -> str:
        """Return the name of `command` in usage lines, such as `pyplay plan` or `ansible-playbook`."""
        return self.name if self.is_ansible or command == "playbook" else f"{self.name} {command}"


def error_line(argv0: str, code: str, message: str) -> str:
    """Return an error's first line: `error[code]: message`, or `[ERROR]: message` under an Ansible program name."""
    name = os.path.basename(argv0)  # noqa: PTH119  # importing pathlib takes 3 ms
    return f"[ERROR]: {message}" if name.startswith("ansible") else f"error[{code}]: {message}"


def interrupt_message(argv0: str) -> str:
    """Return the message for a keyboard interrupt."""
    return error_line(argv0, "interrupted", "User interrupted execution")


def program_of(argv0: str, zygote: Zygote | None = None) -> Program:
    """Return the Program for `argv0`, the path that pyplay was started as. Any unknown name counts as `pyplay`."""
    name = os.path.basename(argv0)  # noqa: PTH119  # importing pathlib takes 3 ms
    return Program(name, ANSIBLE_NAMES[name], zygote) if name in ANSIBLE_NAMES else Program(zygote=zygote)


def will_run(argv: Sequence[str]) -> bool:
    """Guess whether the command line `argv` will run tasks on hosts, without parsing it.

    The guess only decides whether the zygote is forked early, so a wrong guess costs time but changes no result.
    """
    name, *arguments = argv
    command = program_of(name).command or (arguments[0] if arguments else "")
    if command in COMMANDS_WITHOUT_ZYGOTE or unsupported_program_error(name) is not None:
        return False
    return bool(arguments) and not any(word.startswith(_INFO_OPTION_PREFIXES) for word in arguments)


def unsupported_program_error(argv0: str) -> str | None:
    """Return the error for an unsupported Ansible program name, or None for any other name."""
    name = os.path.basename(argv0)  # noqa: PTH119  # importing pathlib takes 3 ms
    hint = REFUSED_NAMES.get(name)
    return f"[ERROR]: pyplay does not provide {name}: {hint}" if hint else None

"""The program names of pyplay: its own, and Ansible's through a link or a copy of its script.

Under an Ansible name, the command, `--version`, usage lines and the first lines of errors have the format that wrappers
parse (Vagrant, Packer, Molecule, ansible-lint, ansible-runner).
"""

from __future__ import annotations

import os
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from collections.abc import Sequence

    from pyplay.workers.processes.zygote import Zygote


INTERRUPTED = 99
"""The exit code after a keyboard interrupt."""

_TABLE = (  # the command, the equivalent Ansible program, and whether it runs tasks on hosts
    ("adhoc", "ansible", True),
    ("apply", None, True),
    ("completion", None, False),
    ("config", "ansible-config", False),
    ("destroy", None, False),
    ("doc", "ansible-doc", False),
    ("drift", None, True),
    ("galaxy", "ansible-galaxy", False),
    ("graph", None, False),
    ("help", None, False),
    ("install", None, False),
    ("inventory", "ansible-inventory", False),
    ("ledger", None, False),
    ("links", None, False),
    ("mirror", None, False),
    ("module", None, False),
    ("plan", None, True),
    ("playbook", "ansible-playbook", True),
    ("playset", None, False),
    ("rollout", None, False),
    ("show", None, False),
    ("undo", None, False),
    ("vault", "ansible-vault", False),
)

ANSIBLE_NAMES = {program: name for name, program, _ in _TABLE if program}
"""Ansible's programs and their equivalent pyplay commands."""

COMMANDS = {name: f"pyplay.cli.commands.{name}" for name, _, _ in _TABLE}
"""Subcommands and the module whose `command` runs them; without one, the arguments go to `playbook`."""

_TOGETHER = {
    "Run": ("playbook", "adhoc"),
    "Plan and apply": ("plan", "show", "apply", "graph"),
    "Applied state": ("drift", "ledger", "undo", "destroy"),
    "Roll out": ("playset", "rollout"),
    "Roles and collections": ("install", "galaxy", "mirror"),
    "Look things up": ("inventory", "config", "doc", "help"),
}
GROUPS = {
    **{title: tuple(name for name in names if name in COMMANDS) for title, names in _TOGETHER.items()},
    "Other tools": tuple(name for name in COMMANDS if all(name not in names for names in _TOGETHER.values())),
}
"""The commands that belong together, by heading."""

TELLING = frozenset(name for name, _, runs_tasks in _TABLE if not runs_tasks)
"""The commands that only print information or change local files."""

_TELLS = ("--he", "-h", "--list", "--syn", "--vers")
"""Prefixes of the options that make a command only print information; options may be abbreviated."""

REFUSED_NAMES = {
    "ansible-console": "run modules one by one with `ansible` (pyplay adhoc)",
    "ansible-pull": "fetch with git, then run `ansible-playbook -c local -i localhost, PLAYBOOK`",
    "ansible-test": "test collections with ansible-core's own ansible-test",
}
"""The Ansible programs that pyplay does not provide, and their alternatives."""


class Program:
    """How pyplay was invoked: its program `name`, and its `command`, or None if the arguments select it.

    `zygote` is forked at start-up if the command will probably run tasks.
    """

    def __init__(self, name: str = "pyplay", command: str | None = None, zygote: Zygote | None = None) -> None:
        self.name, self.command, self.zygote = name, command, zygote

    @property
    def is_ansible(self) -> bool:
        """Whether it was invoked under an Ansible program name."""
        return self.command is not None

    def called(self, command: str) -> str:
        """Return how `command` is called in usage lines."""
        return self.name if self.is_ansible or command == "playbook" else f"{self.name} {command}"


def error_line(started_as: str, code: str, message: str) -> str:
    """Return the first line of an error; under an Ansible program name, it begins as ansible-core's do."""
    name = os.path.basename(started_as)  # noqa: PTH119  # pathlib takes 3 ms
    return f"[ERROR]: {message}" if name.startswith("ansible") else f"error[{code}]: {message}"


def interruption(started_as: str) -> str:
    """Return the message for a keyboard interrupt."""
    return error_line(started_as, "interrupted", "User interrupted execution")


def program_of(started_as: str, zygote: Zygote | None = None) -> Program:
    """Return the program that the path `started_as` (the process's first word) names; pyplay for all other names."""
    name = os.path.basename(started_as)  # noqa: PTH119  # pathlib takes 3 ms
    return Program(name, ANSIBLE_NAMES[name], zygote) if name in ANSIBLE_NAMES else Program(zygote=zygote)


def will_run(words: Sequence[str]) -> bool:
    """Whether the command of `words`, the program's name first, will probably run something on hosts.

    A wrong guess costs time, never a result.
    """
    name, *arguments = words
    command = program_of(name).command or (arguments[0] if arguments else "")
    if command in TELLING or refusal(name) is not None:
        return False
    return bool(arguments) and not any(word.startswith(_TELLS) for word in arguments)


def refusal(started_as: str) -> str | None:
    """Return the error for an unsupported Ansible program name, or None for any other name."""
    name = os.path.basename(started_as)  # noqa: PTH119  # pathlib takes 3 ms
    hint = REFUSED_NAMES.get(name)
    return f"[ERROR]: pyplay does not provide {name}: {hint}" if hint else None

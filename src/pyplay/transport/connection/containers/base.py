"""The description of an *engine*: a program on the controller that starts programs in a container, chroot or pod.

An engine contributes a command prefix, such as `docker exec -i CONTAINER`, to which the program's own arguments are
appended. Each family of engines (`docker`, `podman`, `kubectl` …) has one file. It defines the prefix, the values of
`ansible_connection` that select the engine, and the options that Ansible documents for the plugin of the same name.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import field
from typing import Any

from pyplay.base.config.setting import Setting, setting
from pyplay.base.dataclass import dataclass

PRIVATE_FILE = "{private}"
"""A placeholder in `CommandPrefix.environment`.

It stands for the path of the file that holds `CommandPrefix.private`.
"""

ROOT = "root"


@dataclass(frozen=True, slots=True, kw_only=True)
class EngineTarget:
    """The container, pod or directory to enter (`address`), and the user to enter it as.

    `options` holds the engine options that are set.
    """

    address: str
    user: str | None = None
    options: Mapping[str, str] = field(default_factory=dict[str, str])
    pty: bool = False  # whether the program needs a terminal

    def flag(self, name: str) -> bool:
        """Whether a boolean option is on."""
        return self.options.get(name) == "true"

    def option_flags(self, **flags: str) -> list[str]:
        """Return `FLAG=VALUE` for each of the given options that is set.

        For example, `option_flags(namespace="--namespace")` returns `["--namespace=prod"]`, or [] if that option is
        unset.
        """
        return [f"{flag}={self.options[name]}" for name, flag in flags.items() if self.options.get(name)]


@dataclass(frozen=True, slots=True, kw_only=True)
class CommandPrefix:
    """The arguments that run a program inside a target, and extra environment variables for the engine.

    `private` is the content of a temporary file that only the engine can read. It keeps secrets off the command line.
    `environment` refers to that file with the placeholder `PRIVATE_FILE`.
    """

    argv: tuple[str, ...]
    environment: Mapping[str, str] = field(default_factory=dict[str, str])
    private: str | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class Engine:
    """One engine: its names, its options, and how it enters a target.

    Attributes:
        name: The short name, for messages.
        names: The values of `ansible_connection` that select it.
        prefix_for: Returns the command prefix for a target.
        hosts: The variables that take precedence over `ansible_host`.
        users: The variables that take precedence over `ansible_user`.
        shells: The variables that name the shell inside the target.
        options: The engine's options, read from variables and then from settings. If several variables of one option
            are set, the one that is listed last wins.
        ignored: The plugin's options that have no effect. The `doc` of each is the advice in the warning.
        mappings: The names of the options whose values are mappings.
        takes_user: Whether the engine can run a program as a chosen user.
        default_user: The user that programs run as if none is chosen, if known. Become is skipped for that user.
    """

    name: str
    names: frozenset[str]
    prefix_for: Callable[[EngineTarget], CommandPrefix]
    hosts: tuple[str, ...] = ()
    users: tuple[str, ...] = ()
    shells: tuple[str, ...] = ()
    options: tuple[Setting, ...] = ()
    ignored: tuple[Setting, ...] = ()
    mappings: frozenset[str] = frozenset()
    takes_user: bool = True
    default_user: str | None = None


def option(name: str, variables: str, doc: str, *, env: str = "", ini: str = "", **options: Any) -> Setting:
    """Return an option of an engine. The arguments are those of `setting`."""
    row: Setting = setting(None, doc, env=env, ini=ini, variables=variables, own=False, **options)
    return row.named(name)

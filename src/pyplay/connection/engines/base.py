"""The engine interface. An engine is a controller program that starts programs in a container, chroot or pod.

Each family (`docker`, `podman`, `kubectl` …) has one file with the names that inventories use, the variables and
settings that Ansible documents for the plugin of that name, and the command prefix.
"""

from __future__ import annotations

from dataclasses import field
from typing import TYPE_CHECKING

from pyplay.source.config.setting import Setting, SettingKind
from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    from collections.abc import Callable, Mapping

PRIVATE = "{private}"
"""A placeholder in a command prefix's environment for the path of its private file."""

ROOT = "root"


@dataclass(frozen=True, slots=True, kw_only=True)
class Target:
    """The target of an engine. `address` is the container, pod or directory; `options` holds the ones that are set."""

    address: str
    user: str | None = None
    options: Mapping[str, str] = field(default_factory=dict[str, str])
    pty: bool = False  # the program wants a terminal

    def flag(self, name: str) -> bool:
        """Whether a boolean option is on."""
        return self.options.get(name) == "true"

    def valued(self, **words: str) -> list[str]:
        """Return `--word=value` for each of these options that is set.

        The keyword is the option, its value the word.
        """
        return [f"{word}={self.options[name]}" for name, word in words.items() if self.options.get(name)]


@dataclass(frozen=True, slots=True, kw_only=True)
class CommandPrefix:
    """The arguments that precede a program's own to enter a target, and the engine's environment.

    `private` is a file that only the engine can read, for secrets; PRIVATE in the environment is its path.
    """

    words: tuple[str, ...]
    environment: Mapping[str, str] = field(default_factory=dict[str, str])
    private: str | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class Engine:
    """One engine. The variables in `hosts` and `users` take precedence over `ansible_host` and `ansible_user`.

    `shells` are the variables that name the shell inside. `options` are read from variables, then from settings; the
    last name that is set wins. `mappings` lists the options whose values are mappings. Without `takes_user`, no user is
    passed to the engine, and programs run as `default_user` if that is known; become is skipped for that user.
    """

    name: str
    names: frozenset[str]
    entry: Callable[[Target], CommandPrefix]
    hosts: tuple[str, ...] = ()
    users: tuple[str, ...] = ()
    shells: tuple[str, ...] = ()
    options: tuple[Setting, ...] = ()
    mappings: frozenset[str] = frozenset()
    takes_user: bool = True
    default_user: str | None = None


def option(
    name: str,
    variables: str,
    doc: str,
    *,
    env: str = "",
    ini: str = "",
    kind: SettingKind = SettingKind.TEXT,
    secret: bool = False,
) -> Setting:
    """Return an option of an engine. `variables`, `env` and `ini` (`section.key`) hold names separated by spaces."""
    return Setting(
        name,
        kind,
        None,
        doc,
        env=tuple(env.split()),
        ini=tuple((section, key) for section, _, key in (word.partition(".") for word in ini.split())),
        variables=tuple(variables.split()),
        own=False,
        secret=secret,
    )

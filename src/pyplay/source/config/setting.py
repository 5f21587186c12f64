"""The definition of a setting: its names in the environment and in ini files, its kind, default and documentation."""

from __future__ import annotations

from enum import StrEnum
from typing import Any

from pyplay.startup.dataclass import dataclass


class SettingKind(StrEnum):
    """How the text of a setting is read."""

    BOOL = "bool"
    INT = "int"
    FLOAT = "float"
    TEXT = "text"
    PATH = "path"  # relative to the file that contains it
    PATHS = "paths"  # separated by ':'
    PATH_LIST = "path list"  # separated by ','
    LIST = "list"  # separated by ','
    CHOICE = "choice"
    VERSION = "version"  # three numbers


@dataclass(eq=False, slots=True)
class Setting:
    """One row of the settings table. `ini` holds (section, key) pairs; `no_effect` says why it has no effect, if so.

    If it is `unmet`, its purpose is not achieved otherwise and hosts may end up different, so setting it causes a
    warning. Rows are descriptors: the class attribute is the row, and an instance without a value returns the default.
    `ansible` is its Ansible name, if that cannot be derived from ours. `variables` can also set it. A setting that is
    not `own` has no counterpart and only has Ansible's names. The value of a `secret` one is not shown.
    """

    name: str
    kind: SettingKind
    default: Any
    doc: str
    env: tuple[str, ...] = ()
    ini: tuple[tuple[str, str], ...] = ()
    choices: tuple[str, ...] = ()
    no_effect: str = ""
    unmet: bool = False
    ansible: str = ""
    variables: tuple[str, ...] = ()
    own: bool = True
    secret: bool = False

    def __set_name__(self, owner: type, name: str) -> None:
        """Take the name that the class gives the row."""
        self.name = name

    def __get__(self, instance: object, owner: type) -> Any:
        """Return the row when read from the class, or the default when read from an instance without a value."""
        return self if instance is None else self.default

    @property
    def own_env(self) -> str:
        """The variable that wins over all others."""
        return f"PYPLAY_{self.name.upper()}"


def setting(
    default: Any,
    doc: str,
    *,
    env: str = "",
    ini: str = "",
    kind: SettingKind | None = None,
    choices: str = "",
    no_effect: str = "",
    unmet: str = "",
    variables: str = "",
    secret: bool = False,
) -> Any:
    """Return the row of a setting, without its name. `env` and `ini` (`section.key`) hold names separated by spaces.

    The last name that is set wins. `variables`: the variables of hosts that set it, too.

    For a setting that has no effect, `no_effect` says why it is not needed, and `unmet` what happens instead.
    """
    return Setting(
        "",
        kind or (SettingKind.CHOICE if choices else _kind_of(default)),
        default,
        doc,
        tuple(env.split()),
        tuple([_section_and_key(word) for word in ini.split()]),
        tuple(choices.split()),
        no_effect or unmet,
        bool(unmet),
        variables=tuple(variables.split()),
        secret=secret,
    )


def table_of(settings: type) -> tuple[Setting, ...]:
    """Return the rows of the settings that class `settings` declares with `setting`."""
    return tuple(row for row in vars(settings).values() if isinstance(row, Setting))


def _section_and_key(word: str) -> tuple[str, str]:
    section, _, key = word.partition(".")
    return section, key


def _kind_of(default: Any) -> SettingKind:
    for type_, kind in (
        (bool, SettingKind.BOOL),
        (int, SettingKind.INT),
        (float, SettingKind.FLOAT),
        (tuple, SettingKind.LIST),
    ):
        if isinstance(default, type_):
            return kind
    return SettingKind.TEXT

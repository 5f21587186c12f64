"""The definition of a setting: its names in the environment and in ini files, its kind, default and documentation."""

from __future__ import annotations

from enum import StrEnum
from typing import Any

from pyplay.base.dataclass import dataclass

SYSTEM_DIRECTORY = "/usr/share/ansible"


class SettingKind(StrEnum):
    """The type of a setting, which determines how its text is parsed."""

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


_KINDS: dict[type, SettingKind] = {
    bool: SettingKind.BOOL,
    int: SettingKind.INT,
    float: SettingKind.FLOAT,
    tuple: SettingKind.LIST,
}


@dataclass(eq=False, slots=True)
class Setting:
    """The definition of one setting, also called a *row* of the settings table.

    It is a Python descriptor. `Settings.forks` returns the row. `Settings().forks` returns the instance's value, or
    else the default.

    Attributes:
        env: The environment variables that set it. The last one that is set wins.
        ini: The (section, key) pairs that set it in ansible.cfg. The last one that is set wins.
        no_effect: Why the setting has no effect in pyplay, or "" if it has one.
        ansible: Its name in Ansible, if that is not `name` in upper case.
        variables: The host variables that override it.
        own: Whether it is one of pyplay's own settings. If not, there is no `PYPLAY_*` variable or `[pyplay]` key.
        secret: Whether its value must be hidden in output.
        absolute: Whether the items of its list must be absolute paths.
    """

    name: str
    kind: SettingKind
    default: Any
    doc: str
    env: tuple[str, ...] = ()
    ini: tuple[tuple[str, str], ...] = ()
    choices: tuple[str, ...] = ()
    no_effect: str = ""
    ansible: str = ""
    variables: tuple[str, ...] = ()
    own: bool = True
    secret: bool = False
    absolute: bool = False

    def __set_name__(self, owner: type, name: str) -> None:
        """Name the setting after the class attribute that it is assigned to."""
        self.named(name)

    def named(self, name: str) -> Setting:
        """Give a row that `setting` has made its name, fill that in where its other names omit it, and return it."""
        self.name, upper = name, name.upper()
        self.env = tuple([variable.replace("*", upper) for variable in self.env])
        self.ini = tuple([(section, key or name) for section, key in self.ini])
        self.ansible = self.ansible.replace("*", upper)
        self.variables = tuple([variable.replace("*", name) for variable in self.variables])
        return self

    def __get__(self, instance: object, owner: type) -> Any:
        """Return the row when read from the class, or the default when read from an instance without a value."""
        return self if instance is None else self.default

    @property
    def ansible_name(self) -> str:
        """The name that `ansible-config` shows and `lookup('config')` accepts, such as DEFAULT_FORKS for `forks`."""
        return self.ansible or self.name.upper()

    @property
    def is_only_ours(self) -> bool:
        """Whether Ansible lacks the setting, so that only `[pyplay]` and its `PYPLAY_*` variable set it."""
        return self.own and not self.env and not self.ini

    @property
    def own_env(self) -> str:
        """The name of the setting's `PYPLAY_*` environment variable, which overrides all other sources."""
        return f"PYPLAY_{self.name.upper()}"


def setting(
    default: object,
    doc: str,
    *,
    ini: str = "defaults",
    env: str = "ANSIBLE_*",
    variables: str = "",
    kind: SettingKind | None = None,
    choices: str = "",
    **fields: Any,
) -> Any:
    """Define a setting. In the body of `Settings`, it gets its name from the attribute that it is assigned to.

    `ini`, `env` and `variables` (host variables) each hold names separated by spaces. The last name that is set wins.
    An entry of `ini` is `section.key`, or only the section if the key is the setting's name. Elsewhere, and in
    `ansible`, a `*` stands for that name. `kind` follows from `default` or `choices`, unless it is given. `fields` are
    further attributes of `Setting`.
    """
    return Setting(
        "",
        kind or (SettingKind.CHOICE if choices else _KINDS.get(type(default), SettingKind.TEXT)),
        default,
        doc,
        tuple(env.split()),
        tuple([(section, key) for entry in ini.split() for section, _, key in [entry.partition(".")]]),
        tuple(choices.split()),
        variables=tuple(variables.split()),
        **fields,
    )


def own_setting(default: object, doc: str, **options: Any) -> Any:
    """Define a setting that Ansible does not have."""
    return setting(default, doc, ini="", env="", **options)


def plugin_path(kind: str, doc: str, *, ansible: str = "", **options: Any) -> Any:
    """Define the search path for the plugins that are kept in directories named `kind`."""
    paths = f"{{{{ANSIBLE_HOME}}}}/plugins/{kind}", f"{SYSTEM_DIRECTORY}/plugins/{kind}"
    ansible = ansible or f"DEFAULT_{kind.upper()}_PLUGIN_PATH"
    return setting(paths, doc, kind=SettingKind.PATHS, ansible=ansible, **options)

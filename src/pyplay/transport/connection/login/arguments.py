"""Parse the OpenSSH arguments in `ssh_args`, `ssh_common_args` and `ssh_extra_args` into settings.

`login.table` defines how each argument is handled; none is dropped silently. Source: ssh(1).
"""

from __future__ import annotations

import shlex
from dataclasses import field
from functools import lru_cache

from pyplay.base.dataclass import dataclass
from pyplay.transport.connection.login.config import SshConfigError, SshSetting, matches, parse_line, quoted
from pyplay.transport.connection.login.table import SSH_FLAGS, SSH_KEYWORDS, Handling, NeedsSsh, SshFlag

_ALWAYS_PASSED_FLAGS = frozenset("goS")  # passed on to `ssh` even though pyplay itself ignores them


@dataclass(slots=True)
class SshArguments:
    """Parsed ssh arguments: the settings in order, the -F file, and the arguments to pass on to `ssh`."""

    settings: list[SshSetting] = field(default_factory=list[SshSetting])
    config_file: str | None = None
    argv: list[str] = field(default_factory=list[str])

    def extend(self, other: SshArguments) -> None:
        """Append the arguments of `other`."""
        self.settings += other.settings
        self.config_file = other.config_file or self.config_file
        self.argv += other.argv

    def set(self, keyword: str, value: str, place: str) -> None:
        """Add a setting from another source, such as the inventory. `place` names that source in messages."""
        if quoted(value) != value:  # Ansible adds only quotes, so ssh reads two backslashes as one
            value = quoted(value) if '"' in value or value.endswith("\\") else f'"{value}"'
        self.settings.append(SshSetting(keyword.lower(), value, place))
        self.argv += ["-o", f"{keyword}={value}"]


@lru_cache(256)
def parse_arguments(line: str, name: str) -> SshArguments:
    """Parse the arguments in one variable, called `name` in messages. Raises SshConfigError.

    Hosts with the same arguments share the result, so do not modify it.
    """
    try:
        words = shlex.split(line)
    except ValueError as error:
        raise SshConfigError(f"{name}: {error}: {line}") from None
    parsed = SshArguments()
    while words:
        word = words.pop(0)
        if not word.startswith("-") or word in ("-", "--"):
            raise SshConfigError(f"{name}: `{word}` is not an ssh option")
        letters = word[1:]
        while letters:
            flag, letters = _find_flag(letters[0], name), letters[1:]
            value = flag.value
            if value is None:
                value, letters = letters or (words.pop(0) if words else ""), ""
                if not value:
                    raise SshConfigError(f"{name}: -{flag.letter} needs a value")
            _add_flag(parsed, flag, value, name)
    return parsed


def _find_flag(letter: str, name: str) -> SshFlag:
    flag = SSH_FLAGS.get(letter)
    if flag is None:
        raise SshConfigError(f"{name}: ssh has no option -{letter}")
    if flag.handling is Handling.REFUSED:
        raise SshConfigError(f"{name}: the ssh option -{letter} is not supported: {flag.explanation}")
    return flag


def _add_flag(parsed: SshArguments, flag: SshFlag, value: str, name: str) -> None:
    if flag.letter == "F":
        parsed.config_file = value
    elif flag.letter == "o":
        setting = parse_line(value, f"{name} -o {value}")
        parsed.settings += [setting] if setting else []
    elif flag.keyword:
        parsed.settings.append(SshSetting(flag.keyword.lower(), quoted(value), f"{name} -{flag.letter}"))
    honoured = flag.keyword and SSH_KEYWORDS[flag.keyword.lower()].handling is not Handling.NO_EFFECT
    if honoured or flag.letter in _ALWAYS_PASSED_FLAGS:
        parsed.argv += [f"-{flag.letter}"] if flag.value is not None else [f"-{flag.letter}", value]


def check_keyword(keyword: str, value: str, place: str, ignored: str = "") -> str | None:
    """Check whether the built-in client can honour an ssh_config keyword with this value.

    Returns a warning if the keyword is unknown and does not match the IgnoreUnknown patterns in `ignored`. Otherwise
    returns None. Raises NeedsSsh if the keyword needs a feature that asyncssh lacks.
    """
    row = SSH_KEYWORDS.get(keyword)
    if row is None:
        if ignored and matches(keyword, [pattern.lower() for pattern in ignored.split(",")]):
            return None
        return f"{place}: unknown ssh option `{keyword}` is ignored"
    if row.handling is Handling.SSH and value.lower() not in row.harmless:
        raise NeedsSsh(f"{place}: {row.name} {value}: {row.explanation}")
    return None

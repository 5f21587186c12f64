"""Recognize the lines that say who may do what on a host: cron jobs, sudo rules and public keys.

They are public by their nature, so a reviewer sees them even in a private file. All other lines of such a file stay
hidden, such as a crontab's variables, and comments. Source: crontab(5), sudoers(5), sshd(8).
"""

from __future__ import annotations

import re
from collections.abc import Collection, Container
from typing import NamedTuple

from pyplay.language.templating.unknowns.value import AFTER_APPLY
from pyplay.ledger.resources.model import ResourceId
from pyplay.state.plan.render.commands import shown_arguments, shown_command

_JOB_NAME = "#Ansible: "  # the module `cron` writes a job's name into a comment, and disables a job with a `#`
_UNKNOWN = re.escape(AFTER_APPLY)
_NUMBERS = rf"(?:[\d*,/~-]|{_UNKNOWN})++"
_NAMES = "jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec|mon|tue|wed|thu|fri|sat|sun"
_SCHEDULE = re.compile(
    rf"\s*+#?-?(@(?:[a-z]++|{_UNKNOWN})|{_NUMBERS}(\s++{_NUMBERS}){{2}}(\s++({_NUMBERS}|(?i:({_NAMES})[a-z]*+))++){{2}})\s++"
)
_SCHEDULE_AND_USER = re.compile(rf"{_SCHEDULE.pattern}([\w.-]++\s++)?")
CRON_JOB = re.compile(rf"{_JOB_NAME}|{_SCHEDULE.pattern}\S")
_SUDO_RULE = re.compile(
    r"\s*+(Defaults\b|[@#]include)"
    r"|\s*+(#\d|[^#\s])[^\s=]*+(\s++[^\s=]++)++\s*+="  # a user specification, or an alias
    r"|\s*+[/!]|\s++[^#(\s][^=]*+$"  # the continuation of a list
)
_PUBLIC_KEY = re.compile(
    r"""\s*+(([\w-]++(="([^"\\]|\\.)*+")?,?)++\s++)??"""  # options
    r"(ssh|ecdsa|sk)-[\w@.-]++\s++[A-Za-z0-9+/=*]++(\s|$)"
)
_BY_KIND = {"cron": CRON_JOB, "sudoers_rule": _SUDO_RULE, "authorized_key": _PUBLIC_KEY}
_BY_FILE = {
    re.compile(r"/(crontab|cron\.d/[^/]+|spool/cron/.+)$"): CRON_JOB,
    re.compile(r"/(sudoers|sudoers\.d/[^/]+)$"): _SUDO_RULE,
    re.compile(r"/authorized_keys(2|(\.d)?/[^/]+)?$"): _PUBLIC_KEY,
}
_SUDO_ARGUMENTS = re.compile(r"((?<![^\s,:=)!])/[^\s,]*+)((?:\\.|[^,])*+)")  # a program, and its arguments
_KEY_ARGUMENTS = re.compile(r'(?i)(command="[^\s"=]*+(?!=)|(?:command|environment)=")((?:\\.|[^"])*+)')
# A word such as `restart`, an option or a path. These say what a rule or a key permits.
_PERMISSION = re.compile(r"[a-z][a-z_.@-]{,23}\d?\*?|--[a-z-]+|-\w|/[a-z_./*-]*|[*\\]|\"\"")
_HAS_USER_FIELD = re.compile(r"/(etc/crontab|cron\.d/[^/]+)$")


class PublicLines(NamedTuple):
    """The lines with `syntax`, which are shown. Of a job's arguments, only those in `clear_text` are.

    `has_user_field` is true of the system's cron files, in which a user's name follows the schedule.
    """

    syntax: re.Pattern[str]
    clear_text: Container[str]
    has_user_field: bool = False

    def matches(self, line: str) -> bool:
        """Whether `line` is public."""
        return self.syntax.match(line.replace(AFTER_APPLY, "0")) is not None

    def shown(self, line: str) -> str:
        """Return what may be shown of `line`, or "" if it is not public."""
        if not self.matches(line):
            return ""
        if self.syntax is not CRON_JOB:
            arguments = _SUDO_ARGUMENTS if self.syntax is _SUDO_RULE else _KEY_ARGUMENTS
            return arguments.sub(lambda each: each[1] + shown_arguments(each[2], self.clear_text, _PERMISSION), line)
        if line.startswith(_JOB_NAME):
            return line
        start = (_SCHEDULE_AND_USER if self.has_user_field else _SCHEDULE).match(line)
        end = start.end() if start else 0
        return line[:end] + shown_command(line[end:], self.clear_text)


def _syntax_of(resource: ResourceId) -> re.Pattern[str] | None:
    by_file = (syntax for name, syntax in _BY_FILE.items() if name.search(resource.file))
    return _BY_KIND.get(resource.kind) or next(by_file, None)


def controls_access(resource: ResourceId) -> bool:
    """Whether `resource` is a crontab, a sudoers file or a file of authorized keys, or a part of one."""
    return _syntax_of(resource) is not None


def lists_logins(resource: ResourceId) -> bool:
    """Like `controls_access`, without crontabs."""
    return _syntax_of(resource) in (_SUDO_RULE, _PUBLIC_KEY)


def public_lines(resources: Collection[ResourceId], clear_text: Container[str]) -> PublicLines:
    """Return the lines that are public in each of `resources`. Public keys are public in any file."""
    syntaxes = set(map(_syntax_of, resources))
    shared_syntax = syntaxes.pop() if len(syntaxes) == 1 else None
    has_user_field = all(_has_user_field(resource) for resource in resources)
    return PublicLines(shared_syntax or _PUBLIC_KEY, clear_text, has_user_field)


def job_outline(resource: ResourceId, line: str) -> str:
    """Return the schedule, user and programs of `line` if it is a cron job of `resource`, or else ""."""
    public = public_lines([resource], ())  # `no_log` may hide an argument that the project has in clear text
    return public.shown(line) if public.syntax is CRON_JOB else ""


def _has_user_field(resource: ResourceId) -> bool:
    if resource.kind == "cron":  # the module writes a user into any `cron_file`
        return resource.identity.startswith("/")
    return _HAS_USER_FIELD.search(resource.file) is not None

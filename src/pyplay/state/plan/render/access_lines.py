"""Recognize the lines that say who may do what on a host: cron jobs, sudo rules and public keys.

They are public by their nature, so a reviewer sees them even in a private file. All other lines of such a file stay
hidden, such as a crontab's variables, and comments. Source: crontab(5), sudoers(5), sshd(8).
"""

from __future__ import annotations

import re
from typing import TYPE_CHECKING

from pyplay.language.templating.secrecy.hidden import is_plain_word
from pyplay.language.templating.unknowns.value import AFTER_APPLY
from pyplay.remote.module_utils.no_log import MASK, mask_logins
from pyplay.remote.module_utils.secret_names import SECRET_WORD

if TYPE_CHECKING:
    from collections.abc import Iterable

    from pyplay.ledger.resources.model import ResourceId

# The module `cron` writes a job's name into a comment, and disables a job with a `#`.
CRON_JOB = re.compile(r"#Ansible: |\s*+#?-?(@[a-z]++|[\d*~][\d*,/~-]*+(\s++[\w*,/~-]++){4})\s++\S")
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
_CREDENTIAL = re.compile(
    rf"(?i)(?P<name>(?:{SECRET_WORD}|pass|pwd?|key|auth)[\"']?(?:=|(?<!(?-i:PASSWD)): *+)"
    rf"|(?<!\S)--?(?:\w++-)?{SECRET_WORD} |\b(?:Bearer|Basic) "
    r"""|\s(?:-u ?|--user[ =])["']?[\w.@-]++:"""
    r"|\b(?:mysql|maria|mongo|sshpass)[^;|&]{0,200}?\s-p ?)"
    r"""(?:"[^"$`]++"|'[^']++'|(?![/$~-])[^\s"'&;|`(]{4,})"""  # a literal, and neither a path nor a substitution
)
_ARGUMENT_WORD = re.compile(r"/\S*+|([A-Za-z0-9]{8,}+)")  # a path is matched only to skip it
_URL = re.compile(r"https?://\S++")
_TOKEN_IN_URL = re.compile(r"(?<=[/:])(?=[\w-]*?\d)[\w-]{20,}+")


def _syntax_of(resource: ResourceId) -> re.Pattern[str] | None:
    by_file = (syntax for name, syntax in _BY_FILE.items() if name.search(resource.file))
    return _BY_KIND.get(resource.kind) or next(by_file, None)


def controls_access(resource: ResourceId) -> bool:
    """Whether `resource` is a crontab, a sudoers file or a file of authorized keys, or a part of one."""
    return _syntax_of(resource) is not None


def lists_logins(resource: ResourceId) -> bool:
    """Like `controls_access`, without crontabs."""
    return _syntax_of(resource) in (_SUDO_RULE, _PUBLIC_KEY)


def public_syntax(resources: Iterable[ResourceId]) -> re.Pattern[str]:
    """Return the syntax of the lines that are public in each of `resources`. Public keys are public in any file."""
    syntaxes = set(map(_syntax_of, resources))
    shared_syntax = syntaxes.pop() if len(syntaxes) == 1 else None
    return shared_syntax or _PUBLIC_KEY


def public_line(line: str, syntax: re.Pattern[str]) -> str:
    """Return `line` if it has the public `syntax`, or else "". A password that its command spells out is masked."""
    if not syntax.match(line.replace(AFTER_APPLY, "0")):
        return ""
    line = _URL.sub(lambda url: _TOKEN_IN_URL.sub(MASK, url[0]), mask_logins(line))
    line = _CREDENTIAL.sub(rf"\g<name>{MASK}", line)
    # A job on the host may have a secret that the project no longer uses, and that no run knows.
    return _ARGUMENT_WORD.sub(_unless_token, line) if syntax is CRON_JOB else line


def _unless_token(word: re.Match[str]) -> str:
    return MASK if word[1] and not is_plain_word(word[1]) else word[0]

"""What a line of a device's command line does. eAPI, NX-API and Junos' RPCs carry such lines too."""

import re
from collections.abc import Iterable

from pyplay.plugins.network.gate import Effect, Request

_READ = re.compile(
    r"""
    (?:(?:do|run)\ )? (?:sh(?:ow?)?\ |display\ |more\ |ping6?\ |traceroute6?\ |dir\b|show$) .*
    | compare(?:\ saved)?
    | terminal\ (?:length|width)\ \d+
    """,
    re.VERBOSE,
)
_READS_OF_COLLECTIONS = (
    "bash timeout 5 cat /mnt/flash/boot-config",
    "show running-config | include interface | access-group | traffic-filter",
    "show version | utility head -n 20",
)
"""Reads of EOS and IOS XR that the general rules cannot vouch for."""
# In RouterOS, the verb follows a menu path. Only known menus tell it from the argument of another verb.
_ROUTEROS_MENUS = (
    "address|arp|bgp|bridge|clock|default-configuration|"
    "dhcp-client|dhcp-server|dns|ethernet|filter|firewall|identity|instance|interface|ip|"
    "ipv6|lease|log|nat|neighbor|ospf|package|peer|pool|port|resource|route|routerboard|routing|service|system|user|"
    "vlan|vpnv4-route"
)
_ROUTEROS_READ = re.compile(
    rf"/(?:(?:{_ROUTEROS_MENUS})[ /])*(?:print|export)"
    r"(?: (?:brief|compact|count-only|detail|hide-sensitive|stats|terse|verbose|without-paging))*"
)
_FILTERS = (
    "begin", "compare", "count", "display", "egrep", "except", "exclude", "find", "grep", "head", "include", "json",
    "json-pretty", "last", "match", "no-more", "section", "xml",
)  # fmt: skip
_PATTERN_FILTERS = ("begin", "exclude", "include", "section")
_QUOTED = re.compile(r"""'[^']*'|"[^"]*\"""")
_PIPE = re.compile(r"\s\|(?!\^)|\|\s")
_SECOND_COMMAND = re.compile(r"[\x00-\x1f;>&`]|\$\(")
_WRITING_FILTERS = ("append", "email", "file", "redirect", "save", "tee", "vsh")
_MODE = re.compile(
    r"conf(?:ig(?:ure)?)?(?: (?:t|term|terminal|exclusive|private|session [\w-]+))?|admin|end|exit|quit|top"
)
_DISCARD = re.compile(r"abort|exit discard|rollback 0")
_SAVE = re.compile(r"copy running-config startup-config|write(?: memory)?|save")
_PENDING_DIFFS = ("show session-config diffs", "show commit changes diff", "show | compare", "compare", "compare saved")


def only_shows(command: str) -> bool:
    """Whether `command` is a single read, whose output at most passes known filters. They may be abbreviated."""
    command = command.strip()
    if not command or command in _READS_OF_COLLECTIONS or _ROUTEROS_READ.fullmatch(command):
        return True
    if not _READ.fullmatch(command) or _SECOND_COMMAND.search(command):
        return False
    _, has_filter, filters = _QUOTED.sub("TEXT", command).partition("|")
    return not has_filter or all(map(_only_filters, _PIPE.split(filters)))


def _only_filters(text: str) -> bool:
    first, *others = (part.strip().partition(" ")[0] for part in text.split("|"))
    if _abbreviates(first, _PATTERN_FILTERS):
        # In `include ntp|logging`, the bar is part of the pattern. But some platforms would begin a filter there.
        return not any(_abbreviates(word, _WRITING_FILTERS) for word in others)
    return all(_abbreviates(word, _FILTERS) for word in (first, *others))


def _abbreviates(word: str, names: Iterable[str]) -> bool:
    return any(name.startswith(word) for name in names)


def command_request(command: str, *, is_interactive: bool = False) -> Request:
    """Describe `command`. If it `is_interactive`, it brings answers or is itself one, so it is never a mere read."""
    text = command.strip()
    if only_shows(text) and not is_interactive:
        return Request(Effect.READ, text)
    for pattern, effect in ((_MODE, Effect.MODE), (_DISCARD, Effect.DISCARD), (_SAVE, Effect.SAVE)):
        if pattern.fullmatch(text):
            return Request(effect, text)
    return Request(Effect.WRITE, text)


def assumed_output(request: Request, held: Iterable[Request]) -> str:
    """Return the output of `request` if it asks for the edits that were `held` back, and otherwise "".

    Plugins commit only if there is such a diff. A plan assumes that there is, and so shows the commit.
    """
    return "\n".join(f"+{each.text}" for each in held) if request.text in _PENDING_DIFFS else ""

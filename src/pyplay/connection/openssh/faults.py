"""Explain a failure of the system's ssh from its log: with our own message if better, else its last lines."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING

from pyplay.connection.login.host_key_texts import changed_key, unknown_key
from pyplay.connection.login.texts import FEWER_KEYS, TOO_MANY
from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    from collections.abc import Callable, Sequence

    from pyplay.connection.openssh.askpass import Answers

LONGEST = 1000
"""Characters of a line that are read: a host may write lines of any length, and several patterns go over them."""
LAST = 3  # lines that are shown where nothing better is known
FAILED = 255
"""ssh's exit status for its own errors."""
# Lines that ssh also prints on success, or repeats later.
_CHATTER = re.compile(
    r"^(?:debug\d|Authenticated to |Authenticating to |Connecting to |OpenSSH_|Warning: Permanently added|"
    r"Transferred: |Bytes per second|Connection to \S+ closed\.$|Shared connection to|Server accepts key|Remote: |\*\*|"
    r"Killed by signal|Exit status|Executing command|Pseudo-terminal will not|Host key fingerprint)"
)


@dataclass(frozen=True, slots=True)
class LoginFailure:
    """Why the connection failed. `passing`: the failure may be transient; `early`: the server sent no banner."""

    reason: str
    passing: bool = False
    early: bool = False


def relevant_lines(lines: Sequence[str]) -> list[str]:
    """Return the lines that describe the failure, truncated to LONGEST."""
    stripped = (line.strip()[:LONGEST] for line in lines)
    return [line for line in stripped if line and not _CHATTER.match(line)]


def explain_end(lines: Sequence[str], status: int, answers: Answers) -> LoginFailure:
    """Return why ssh ended with `status` given `lines` (its log, then its standard error)."""
    relevant = relevant_lines(lines)
    text = "\n".join(relevant)
    for pattern, explain in _KNOWN:
        match = re.search(pattern, text, re.MULTILINE)
        if match:
            return explain(match, answers)
    return LoginFailure(
        "; ".join(relevant[-LAST:]) or f"ssh exited with status {status} and no output", passing=not relevant
    )


def _changed(match: re.Match[str], answers: Answers) -> LoginFailure:
    offending = re.search(r"Offending (?:\S+ )?key in (\S+:\d+)", match.string)
    key = re.search(r"(SHA256:\S+?|MD5:\S+?)\.?$", match.string, re.MULTILINE)
    kind = re.search(r"for the (\S+) key", match.string)
    shown = " ".join(part[1] for part in (kind, key) if part) or match[0]
    return LoginFailure(changed_key(answers.target, offending[1] if offending else "known_hosts", shown))


def _unknown(match: re.Match[str], answers: Answers) -> LoginFailure:
    if "revoked" in match.string.lower():
        return LoginFailure("the host key was REVOKED: someone may be intercepting the connection")
    return LoginFailure(unknown_key(answers.target, answers.key))


def _denied(match: re.Match[str], answers: Answers) -> LoginFailure:
    wrong = next(iter(sorted(answers.wrong or answers.answered)), "")
    more = f"; the {wrong} is wrong" if wrong else ""
    if not wrong and answers.unanswered:
        more = f"; cannot answer the prompt `{' '.join(answers.unanswered.split())}`"
    who = match["who"] or answers.target.user
    return LoginFailure(f"login as {who.partition('@')[0]} was refused (the server accepts {match['methods']}){more}")


def _no_port(match: re.Match[str], answers: Answers) -> LoginFailure:
    reason = match["why"].strip()
    port = match["port"]
    if "timed out" in reason:
        return LoginFailure(f"no answer from port {port} within {answers.target.connect_timeout:g} s", passing=True)
    return LoginFailure(f"port {port}: {reason}", passing=True)


def _no_name(match: re.Match[str], _: Answers) -> LoginFailure:
    return LoginFailure(f"the name {match['name']} cannot be resolved: {match['why']}")


def _passing(match: re.Match[str], _: Answers) -> LoginFailure:
    early = "kex_exchange_identification" in match[0] and ("closed" in match[0] or "reset" in match[0])
    return LoginFailure(match[0].strip(), passing=True, early=early)


def _too_many(match: re.Match[str], _: Answers) -> LoginFailure:
    return LoginFailure(f"port {match['port']}: {TOO_MANY}; {FEWER_KEYS}")


_KNOWN: tuple[tuple[str, Callable[[re.Match[str], Answers], LoginFailure]], ...] = (
    (r"REMOTE HOST IDENTIFICATION HAS CHANGED", _changed),
    (r"Host key verification failed|you have requested strict checking", _unknown),
    (r"^(?:(?P<who>[^\s@]+@[^\s@]+): )?Permission denied \((?P<methods>[^)\n]*)\)", _denied),
    (rf"^Received disconnect from \S+ port (?P<port>\d+):.*{TOO_MANY}", _too_many),
    (r"^.*Could not resolve hostname (?P<name>\S+): (?P<why>.*)$", _no_name),
    (r"^.*connect to (?:host|address) \S+ port (?P<port>\d+): (?P<why>.*)$", _no_port),
    (
        r"^.*(?:Connection (?:closed|reset|timed out)|kex_exchange_identification|banner exchange|Broken pipe).*$",
        _passing,
    ),
)

"""Explain why the system's ssh failed, from its log.

Known failures get the same messages as with the built-in client. Other failures show the last lines of the log.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Sequence

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.errors import HostUnreachable, NoAnswer, UntrustedHost
from pyplay.transport.connection.login.certificates import read_blobs, validity_notes
from pyplay.transport.connection.login.host_key_texts import changed_key_message, unknown_key_message
from pyplay.transport.connection.login.queues import closed_on_route
from pyplay.transport.connection.login.texts import DEFAULT_IDENTITIES, DENIED, FEWER_KEYS_HINT, TOO_MANY_FAILURES
lazy from pyplay.transport.connection.openssh.askpass import PromptAnswerer

MAX_LINE_LENGTH = 1000
"""Longer lines are cut off before they are searched, because a host can write lines of any length."""
SHOWN_LINES = 3  # lines to show if the failure is not recognized
SSH_ERROR_STATUS = 255
"""ssh's exit status for its own errors."""
# Lines that ssh also prints on success, or repeats later.
_IRRELEVANT_LINE = re.compile(
    r"^(?:debug\d|Authenticated to |Authenticating to |Connecting to |OpenSSH_|Warning: Permanently added|"
    r"Transferred: |Bytes per second|Connection to \S+ closed\.$|Shared connection to|Server accepts key|Remote: |\*\*|"
    r"Killed by signal|Exit status|Executing command|Pseudo-terminal will not|Host key fingerprint)"
)


@dataclass(frozen=True, slots=True)
class LoginFailure:
    """Why a login failed.

    `transient` is whether trying again may help. `before_banner` is whether the server closed the connection before it
    sent its banner, and `on_route` is set if a jump host closed it. `kind` is the error to raise.
    """

    reason: str
    transient: bool = False
    before_banner: bool = False
    on_route: OSError | None = None
    kind: type[HostUnreachable] = HostUnreachable


def relevant_lines(lines: Sequence[str]) -> list[str]:
    """Return the lines that describe the failure, truncated to MAX_LINE_LENGTH."""
    stripped = (line.strip()[:MAX_LINE_LENGTH] for line in lines)
    return [line for line in stripped if line and not _IRRELEVANT_LINE.match(line)]


def explain_exit(lines: Sequence[str], status: int, answers: PromptAnswerer) -> LoginFailure:
    """Return why ssh exited with `status`. `lines` is ssh's log, followed by its standard error."""
    relevant = relevant_lines(lines)
    text = "\n".join(relevant)
    for pattern, explain in _EXPLAINERS:
        match = re.search(pattern, text, re.MULTILINE)
        if match:
            return explain(match, answers)
    return LoginFailure(
        "; ".join(relevant[-SHOWN_LINES:]) or f"ssh exited with status {status} and no output", transient=not relevant
    )


def _explain_changed_key(match: re.Match[str], answers: PromptAnswerer) -> LoginFailure:
    offending = re.search(r"Offending (?:\S+ )?key in (\S+:\d+)", match.string)
    key = re.search(r"(SHA256:\S+?|MD5:\S+?)\.?$", match.string, re.MULTILINE)
    kind = re.search(r"for the (\S+) key", match.string)
    key_text = " ".join(part[1] for part in (kind, key) if part) or match[0]
    place = offending[1] if offending else "known_hosts"
    return LoginFailure(changed_key_message(answers.target, place, key_text), kind=UntrustedHost)


def _explain_unknown_key(match: re.Match[str], answers: PromptAnswerer) -> LoginFailure:
    if "revoked" in match.string.lower():
        return LoginFailure("the host key was REVOKED: someone may be intercepting the connection")
    if "Certificate invalid: expired" in match.string:
        return LoginFailure("the host's certificate has expired: sign its key again")
    return LoginFailure(unknown_key_message(answers.target, answers.key), kind=UntrustedHost)


def _explain_denied(match: re.Match[str], answers: PromptAnswerer) -> LoginFailure:
    wrong_secret = next(iter(sorted(answers.wrong or answers.answered)), "")
    detail = f"; the {wrong_secret} is wrong" if wrong_secret else ""
    if not wrong_secret and answers.unanswered:
        detail = f"; cannot answer the prompt `{' '.join(answers.unanswered.split())}`"
    login = match["who"] or answers.target.user
    identities = answers.target.identities or DEFAULT_IDENTITIES
    detail += validity_notes(read_blobs([*answers.target.certificates, *(f"{path}-cert.pub" for path in identities)]))
    return LoginFailure(
        f"{DENIED}: login as {login.partition('@')[0]} was refused (the server accepts {match['methods']}){detail}"
    )


def _explain_connect_error(match: re.Match[str], answers: PromptAnswerer) -> LoginFailure:
    reason = match["why"].strip()
    port = match["port"]
    if "timed out" in reason:
        return LoginFailure(
            f"no answer from port {port} within {answers.target.connect_timeout:g} s", transient=True, kind=NoAnswer
        )
    return LoginFailure(f"port {port}: {reason}", transient=True, kind=NoAnswer)


def _explain_unresolved_name(match: re.Match[str], _: PromptAnswerer) -> LoginFailure:
    return LoginFailure(f"the name {match['name']} cannot be resolved: {match['why']}")


def _explain_dropped(match: re.Match[str], _: PromptAnswerer) -> LoginFailure:
    before_banner = "kex_exchange_identification" in match[0] and ("closed" in match[0] or "reset" in match[0])
    kind = NoAnswer if "kex_exchange_identification" in match.string else HostUnreachable
    return LoginFailure(
        match[0].strip(),
        transient=True,
        before_banner=before_banner,
        on_route=closed_on_route(match.string),
        kind=kind,
    )


def _explain_too_many_keys(match: re.Match[str], _: PromptAnswerer) -> LoginFailure:
    return LoginFailure(f"port {match['port']}: {TOO_MANY_FAILURES}; {FEWER_KEYS_HINT}")


_EXPLAINERS: tuple[tuple[str, Callable[[re.Match[str], PromptAnswerer], LoginFailure]], ...] = (
    (r"REMOTE HOST IDENTIFICATION HAS CHANGED", _explain_changed_key),
    (r"Host key verification failed|you have requested strict checking", _explain_unknown_key),
    (r"^(?:(?P<who>[^\s@]+@[^\s@]+): )?Permission denied \((?P<methods>[^)\n]*)\)", _explain_denied),
    (rf"^Received disconnect from \S+ port (?P<port>\d+):.*{TOO_MANY_FAILURES}", _explain_too_many_keys),
    (r"^.*Could not resolve hostname (?P<name>\S+): (?P<why>.*)$", _explain_unresolved_name),
    (r"^.*connect to (?:host|address) \S+ port (?P<port>\d+): (?P<why>.*)$", _explain_connect_error),
    (
        r"^.*(?:Connection (?:closed|reset|timed out)|kex_exchange_identification|banner exchange|Broken pipe).*$",
        _explain_dropped,
    ),
)

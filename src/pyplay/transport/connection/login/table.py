"""The table of all ssh_config(5) keywords and ssh(1) flags, and how each is handled.

pyplay normally connects with its built-in client, asyncssh. Each keyword is either honoured by that client, has no
effect on running modules, or needs a feature that asyncssh lacks. In the last case, pyplay falls back to the system's
`ssh` for that host. `docs/internals/ssh-options.md` shows the same rows.

Source: the man pages of OpenSSH 10, and the names from older releases.
"""

from __future__ import annotations

from enum import StrEnum

from pyplay.base.dataclass import dataclass


class Handling(StrEnum):
    """How a keyword is handled."""

    HONOURED = "honoured"
    NO_EFFECT = "no effect"
    SSH = "through ssh"
    REFUSED = "refused"


@dataclass(frozen=True, slots=True)
class SshKeyword:
    """One ssh_config keyword, spelled as in the man page.

    `explanation` is the text for the documentation. `harmless` applies to keywords that need the system's `ssh`. It
    lists the values for which the built-in client is enough, such as "no".
    """

    name: str
    handling: Handling
    explanation: str
    harmless: tuple[str, ...] = ()


@dataclass(frozen=True, slots=True)
class SshFlag:
    """One command-line flag of ssh.

    Most flags are short for a keyword. For example, `-C` has the `keyword` "Compression" and the `value` "yes". If
    `value` is None, the flag takes its value from the command line, as `-p 22` does. If a flag has no keyword,
    `handling` and `explanation` say how it is handled and why.
    """

    letter: str
    keyword: str = ""
    value: str | None = None
    handling: Handling = Handling.NO_EFFECT
    explanation: str = ""


def _honoured(explanation: str, *names: str) -> list[SshKeyword]:
    return [SshKeyword(name, Handling.HONOURED, explanation) for name in names]


def _no_effect(explanation: str, *names: str) -> list[SshKeyword]:
    return [SshKeyword(name, Handling.NO_EFFECT, explanation) for name in names]


def _needs_ssh(explanation: str, *names: str, harmless: str = "") -> list[SshKeyword]:
    return [SshKeyword(name, Handling.SSH, explanation, tuple(harmless.split())) for name in names]


_KEYWORD_ROWS = (
    # destination
    *_honoured("selects the lines that apply to a host", "Host"),
    *_honoured("`all`, `canonical`, `exec`, `final`, `host`, `localuser`, `originalhost`, `tagged`, `user`; others go "
               "through ssh", "Match"),
    *_honoured("accepts patterns; relative to ~/.ssh or /etc/ssh; up to 16 levels", "Include"),
    *_honoured("the listed options cause no warning", "IgnoreUnknown"),
    *_honoured("for `Match tagged`", "Tag"),
    *_honoured("the first value wins; tokens are expanded", "Hostname", "User", "Port"),
    *_honoured("applied to the socket", "AddressFamily", "BindAddress", "TCPKeepAlive"),
    *_honoured("seconds, or as `1m30s`; the inventory's timeout overrides configuration files", "ConnectTimeout"),
    *_honoured("`ansible_ssh_retries` wins if larger; the pause grows with each attempt", "ConnectionAttempts"),
    *_honoured("hosts share the connection to a jump host; chains and tokens work", "ProxyJump"),
    *_honoured("run by /bin/sh with ssh's tokens", "ProxyCommand"),
    *_needs_ssh("asyncssh cannot receive a socket from a proxy", "ProxyUseFdpass", harmless="no"),
    *_needs_ssh("the built-in client does not canonicalize names", "CanonicalizeHostname", harmless="no none"),
    *_no_effect("part of CanonicalizeHostname", "CanonicalDomains", "CanonicalizeFallbackLocal", "CanonicalizeMaxDots",
                "CanonicalizePermittedCNAMEs"),
    *_needs_ssh("asyncssh binds only to addresses", "BindInterface", harmless="none"),
    *_honoured("uses the non-interactive class; unset by default", "IPQoS"),
    # host keys
    *_honoured("yes, no, off, accept-new, ask (asks at a terminal, refuses elsewhere)", "StrictHostKeyChecking"),
    *_honoured("all files; @cert-authority, @revoked, hashed names, patterns", "UserKnownHostsFile",
               "GlobalKnownHostsFile"),
    *_honoured("applies to newly saved keys", "HashKnownHosts"),
    *_honoured("the name to look up in known_hosts", "HostKeyAlias"),
    *_honoured("accepts + - ^ and patterns; uses ssh if asyncssh supports none of the algorithms", "HostKeyAlgorithms",
               "Ciphers", "MACs", "KexAlgorithms", "PubkeyAcceptedAlgorithms"),
    *_honoured("smaller RSA keys are neither trusted nor offered", "RequiredRSASize"),
    *_honoured("uses ssh if the host has an @cert-authority entry; irrelevant otherwise", "CASignatureAlgorithms"),
    *_needs_ssh("asyncssh does not compare addresses with names", "CheckHostIP", harmless="no"),
    *_needs_ssh("asyncssh cannot get host keys from a program", "KnownHostsCommand", harmless="none"),
    *_needs_ssh("asyncssh does not read lists of revoked keys", "RevokedHostKeys", harmless="none"),
    *_needs_ssh("asyncssh cannot get host keys from DNS", "VerifyHostKeyDNS", harmless="no"),
    *_needs_ssh("asyncssh makes no exception for localhost", "NoHostAuthenticationForLocalhost", harmless="no"),
    *_no_effect("only the keys of new hosts are saved", "UpdateHostKeys"),
    # logging in
    *_honoured("see Authentication", "IdentityFile", "CertificateFile", "IdentitiesOnly", "IdentityAgent"),
    *_honoured("yes and no; unbound and host-bound mean yes", "PubkeyAuthentication"),
    *_honoured("uses the connection password", "PasswordAuthentication", "KbdInteractiveAuthentication"),
    *_honoured("the order of authentication methods", "PreferredAuthentications"),
    *_honoured("needs python-gssapi; without it, a refused login is retried with ssh if you may have tickets",
               "GSSAPIAuthentication", "GSSAPIDelegateCredentials"),
    *_needs_ssh("the built-in client lacks this key exchange", "GSSAPIKeyExchange", harmless="no"),
    *_no_effect("part of GSSAPIKeyExchange", "GSSAPIKexAlgorithms", "GSSAPIRenewalForcesRekey"),
    *_needs_ssh("asyncssh uses the name as given", "GSSAPITrustDns", "GSSAPIClientIdentity", "GSSAPIServerIdentity",
                harmless="no"),
    *_needs_ssh("the built-in client lacks host-based logins", "HostbasedAuthentication", harmless="no"),
    *_no_effect("part of HostbasedAuthentication", "HostbasedAcceptedAlgorithms", "EnableSSHKeysign"),
    *_needs_ssh("the built-in client cannot use smart cards", "PKCS11Provider", harmless="none"),
    *_needs_ssh("the built-in client cannot use security keys", "SecurityKeyProvider", harmless="internal"),
    *_no_effect("keys are read once and stay in memory", "AddKeysToAgent"),
    *_honoured("on macOS, uses ssh for an encrypted key that is not in the agent", "UseKeychain"),
    *_no_effect("the password is sent only once", "BatchMode", "NumberOfPasswordPrompts"),
    # the connection
    *_honoured("yes and no; a path or variable needs ssh", "ForwardAgent"),
    *_honoured("off by default", "Compression"),
    *_honoured("sets how long a silent host is waited for; the default is 5 minutes", "ServerAliveInterval",
               "ServerAliveCountMax"),
    *_honoured("bytes and seconds", "RekeyLimit"),
    *_honoured("accepts patterns; a leading `-` removes names", "SendEnv"),
    *_honoured("the first value wins", "SetEnv"),
    *_no_effect("connections stay open anyway, but unshared ones only until a new login would differ; "
                "a refused login is retried with ssh if a master is open",
                "ControlMaster", "ControlPath", "ControlPersist"),
    *_needs_ssh("the built-in client cannot create tunnels", "Tunnel", harmless="no"),
    *_no_effect("part of Tunnel", "TunnelDevice"),
    *_needs_ssh("only ssh forwards ports; ClearAllForwardings cancels this", "LocalForward", "RemoteForward",
                "DynamicForward"),
    *_honoured("yes cancels all forwardings", "ClearAllForwardings"),
    *_no_effect("part of forwarding", "ExitOnForwardFailure", "GatewayPorts", "PermitRemoteOpen", "StreamLocalBindMask",
                "StreamLocalBindUnlink"),
    *_needs_ssh("ssh reports the refusal", "RefuseConnection"),
    *_needs_ssh("asyncssh cannot run a local command", "PermitLocalCommand", harmless="no"),
    *_no_effect("runs only with PermitLocalCommand", "LocalCommand"),
    # irrelevant to running a program on a host
    *_no_effect("pyplay runs its own command", "RemoteCommand", "SessionType", "StdinNull", "ForkAfterAuthentication"),
    *_no_effect("`ansible_ssh_use_tty` decides about terminals", "RequestTTY", "EscapeChar",
                "EnableEscapeCommandline", "ObscureKeystrokeTiming", "ChannelTimeout"),
    *_no_effect("modules have no display", "ForwardX11", "ForwardX11Trusted", "ForwardX11Timeout", "XAuthLocation"),
    *_no_effect("pyplay prints its own messages", "LogLevel", "LogVerbose", "SyslogFacility", "VisualHostKey",
                "FingerprintHash", "WarnWeakCrypto", "VersionAddendum"),
    *_no_effect("obsolete in OpenSSH", "Protocol", "Cipher", "CompressionLevel", "UseRoaming", "UsePrivilegedPort",
                "RhostsRSAAuthentication", "RSAAuthentication", "RhostsAuthentication", "FallBackToRsh", "UseRsh",
                "GlobalKnownHostsFile2", "UserKnownHostsFile2", "KerberosAuthentication", "KerberosTgtPassing",
                "AFSTokenPassing"),
)  # fmt: skip

SSH_KEYWORDS = {row.name.lower(): row for row in _KEYWORD_ROWS}
"""The rows of keywords, by their names in lower case."""

KEYWORD_ALIASES = {
    "challengeresponseauthentication": "kbdinteractiveauthentication",
    "skeyauthentication": "kbdinteractiveauthentication",
    "tisauthentication": "kbdinteractiveauthentication",
    "dsaauthentication": "pubkeyauthentication",
    "pubkeyacceptedkeytypes": "pubkeyacceptedalgorithms",
    "hostbasedkeytypes": "hostbasedacceptedalgorithms",
    "hostbasedacceptedkeytypes": "hostbasedacceptedalgorithms",
    "smartcarddevice": "pkcs11provider",
    "keepalive": "tcpkeepalive",
    "identityfile2": "identityfile",
}
"""Older names of keywords."""

_NO_COMMAND = "it would prevent commands from running"
_MESSAGES = "pyplay prints its own messages"

SSH_FLAGS = {
    flag.letter: flag
    for flag in (
        SshFlag("4", "AddressFamily", "inet"),
        SshFlag("6", "AddressFamily", "inet6"),
        SshFlag("A", "ForwardAgent", "yes"),
        SshFlag("a", "ForwardAgent", "no"),
        SshFlag("B", "BindInterface"),
        SshFlag("b", "BindAddress"),
        SshFlag("C", "Compression", "yes"),
        SshFlag("c", "Ciphers"),
        SshFlag("D", "DynamicForward"),
        SshFlag("E", explanation=_MESSAGES),
        SshFlag("e", "EscapeChar"),
        SshFlag("F", handling=Handling.HONOURED, explanation="read only this file; `none` for no file"),
        SshFlag("f", "ForkAfterAuthentication", "yes"),
        SshFlag("G", value="", explanation=_NO_COMMAND),
        SshFlag("g", "GatewayPorts", "yes"),
        SshFlag("I", "PKCS11Provider"),
        SshFlag("i", "IdentityFile"),
        SshFlag("J", "ProxyJump"),
        SshFlag("K", "GSSAPIAuthentication", "yes"),
        SshFlag("k", "GSSAPIDelegateCredentials", "no"),
        SshFlag("L", "LocalForward"),
        SshFlag("l", "User"),
        SshFlag("M", "ControlMaster", "yes"),
        SshFlag("m", "MACs"),
        SshFlag("N", "SessionType", "none"),
        SshFlag("n", "StdinNull", "yes"),
        SshFlag(
            "O", handling=Handling.REFUSED, explanation="it controls another ssh process instead of running commands"
        ),
        SshFlag("o", handling=Handling.HONOURED, explanation="any keyword, as `X=Y` or `X Y`"),
        SshFlag("P", "Tag"),
        SshFlag("p", "Port"),
        SshFlag("Q", handling=Handling.REFUSED, explanation="it lists algorithms instead of running commands"),
        SshFlag("q", value="", explanation=_MESSAGES),
        SshFlag("R", "RemoteForward"),
        SshFlag("S", "ControlPath"),
        SshFlag("s", "SessionType", "subsystem"),
        SshFlag("T", "RequestTTY", "no"),
        SshFlag("t", "RequestTTY", "yes"),
        SshFlag("V", value="", explanation=_NO_COMMAND),
        SshFlag("v", value="", explanation=_MESSAGES),
        SshFlag(
            "W",
            handling=Handling.REFUSED,
            explanation="it forwards a stream instead of running commands; meant for a ProxyCommand",
        ),
        SshFlag("w", "Tunnel"),
        SshFlag("X", "ForwardX11", "yes"),
        SshFlag("x", "ForwardX11", "no"),
        SshFlag("Y", "ForwardX11Trusted", "yes"),
        SshFlag("y", value="", explanation=_MESSAGES),
    )
}
"""The rows of flags, by letter."""


class NeedsSsh(Exception):  # noqa: N818  # selects a fallback; not an error
    """Raised to fall back from asyncssh to the system's `ssh`. `reason` says which feature is missing."""

    def __init__(self, reason: str) -> None:
        self.reason = reason
        super().__init__(reason)


def rows() -> list[tuple[str, str, str]]:
    """Return (keyword, handling, explanation) for the whole table, as the documentation shows it."""
    table = [(f"-{flag.letter}", *_describe_flag(flag)) for flag in SSH_FLAGS.values()]
    for row in sorted(_KEYWORD_ROWS, key=lambda row: row.name.lower()):
        unless = f" (unless set to `{'`, `'.join(row.harmless)}`)" if row.harmless else ""
        table.append((row.name, row.handling.value, row.explanation + unless))
    return table


def _describe_flag(flag: SshFlag) -> tuple[str, str]:
    if not flag.keyword:
        return flag.handling.value, flag.explanation
    return SSH_KEYWORDS[flag.keyword.lower()].handling.value, f"{flag.keyword} {flag.value or ''}".strip()

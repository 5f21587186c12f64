"""The table of all ssh_config(5) keywords and ssh(1) flags, and how each is handled.

A keyword is honoured, has no effect here, or needs a feature that asyncssh lacks, in which case the system's `ssh` is
used. `docs/connections.md` shows the same rows. Source: the man pages of OpenSSH 10, and the names from older releases.
"""

from __future__ import annotations

from enum import StrEnum

from pyplay.startup.dataclass import dataclass


class Handling(StrEnum):
    """How a keyword is handled."""

    HONOURED = "honoured"
    IDLE = "no effect"
    SSH = "through ssh"
    REFUSED = "refused"


@dataclass(frozen=True, slots=True)
class SshKeyword:
    """One keyword as the man page spells it. `how`: how it is honoured, why it has no effect, why ssh is needed.

    `harmless` are the values for which `ssh` is not needed after all.
    """

    name: str
    way: Handling
    how: str
    harmless: tuple[str, ...] = ()


@dataclass(frozen=True, slots=True)
class Flag:
    """One command-line flag: short for `keyword` with `value` (None: the next argument), or handled as `way`."""

    letter: str
    keyword: str = ""
    value: str | None = None
    way: Handling = Handling.IDLE
    how: str = ""


def _honoured(how: str, *names: str) -> list[SshKeyword]:
    return [SshKeyword(name, Handling.HONOURED, how) for name in names]


def _idle(how: str, *names: str) -> list[SshKeyword]:
    return [SshKeyword(name, Handling.IDLE, how) for name in names]


def _ssh(how: str, *names: str, harmless: str = "") -> list[SshKeyword]:
    return [SshKeyword(name, Handling.SSH, how, tuple(harmless.split())) for name in names]


_WORDS = (
    # destination
    *_honoured("selects the lines that apply to a host", "Host"),
    *_honoured("`all`, `exec`, `final`, `host`, `localuser`, `originalhost`, `tagged`, `user`; others go through ssh",
               "Match"),
    *_honoured("accepts patterns; relative to ~/.ssh or /etc/ssh; up to 16 levels", "Include"),
    *_honoured("the listed options cause no warning", "IgnoreUnknown"),
    *_honoured("for `Match tagged`", "Tag"),
    *_honoured("the first value wins; tokens are expanded", "Hostname", "User", "Port"),
    *_honoured("applied to the socket", "AddressFamily", "BindAddress", "TCPKeepAlive"),
    *_honoured("seconds, or as `1m30s`; the inventory's timeout overrides configuration files", "ConnectTimeout"),
    *_honoured("`ansible_ssh_retries` wins if larger; the pause grows with each attempt", "ConnectionAttempts"),
    *_honoured("hosts share the connection to a jump host; chains and tokens work", "ProxyJump"),
    *_honoured("run by /bin/sh with ssh's tokens", "ProxyCommand"),
    *_ssh("asyncssh cannot receive a socket from a proxy", "ProxyUseFdpass", harmless="no"),
    *_ssh("the built-in client does not canonicalize names", "CanonicalizeHostname", harmless="no none"),
    *_idle("part of CanonicalizeHostname", "CanonicalDomains", "CanonicalizeFallbackLocal", "CanonicalizeMaxDots",
           "CanonicalizePermittedCNAMEs"),
    *_ssh("asyncssh binds only to addresses", "BindInterface", harmless="none"),
    *_honoured("uses the non-interactive class; unset by default", "IPQoS"),
    # host keys
    *_honoured("yes, no, off, accept-new, ask (asks at a terminal, refuses elsewhere)", "StrictHostKeyChecking"),
    *_honoured("all files; @cert-authority, @revoked, hashed names, patterns", "UserKnownHostsFile",
               "GlobalKnownHostsFile"),
    *_honoured("applies to newly saved keys", "HashKnownHosts"),
    *_honoured("the name to look up in known_hosts", "HostKeyAlias"),
    *_honoured("accepts + - ^ and patterns; uses ssh if asyncssh supports none of the algorithms",
               "HostKeyAlgorithms", "Ciphers", "MACs", "KexAlgorithms", "PubkeyAcceptedAlgorithms"),
    *_honoured("smaller RSA keys are neither trusted nor offered", "RequiredRSASize"),
    *_honoured("uses ssh if the host has an @cert-authority entry; irrelevant otherwise",
               "CASignatureAlgorithms"),
    *_ssh("asyncssh does not compare addresses with names", "CheckHostIP", harmless="no"),
    *_ssh("asyncssh cannot get host keys from a program", "KnownHostsCommand", harmless="none"),
    *_ssh("asyncssh does not read lists of revoked keys", "RevokedHostKeys", harmless="none"),
    *_ssh("asyncssh cannot get host keys from DNS", "VerifyHostKeyDNS", harmless="no"),
    *_ssh("asyncssh makes no exception for localhost", "NoHostAuthenticationForLocalhost", harmless="no"),
    *_idle("only the keys of new hosts are saved", "UpdateHostKeys"),
    # logging in
    *_honoured("see Authentication", "IdentityFile", "CertificateFile", "IdentitiesOnly", "IdentityAgent"),
    *_honoured("yes and no; unbound and host-bound mean yes", "PubkeyAuthentication"),
    *_honoured("uses the connection password", "PasswordAuthentication", "KbdInteractiveAuthentication"),
    *_honoured("the order of authentication methods", "PreferredAuthentications"),
    *_honoured("needs python-gssapi; without it, a refused login is retried with ssh if you may have tickets",
               "GSSAPIAuthentication", "GSSAPIDelegateCredentials"),
    *_ssh("the built-in client lacks this key exchange", "GSSAPIKeyExchange", harmless="no"),
    *_idle("part of GSSAPIKeyExchange", "GSSAPIKexAlgorithms", "GSSAPIRenewalForcesRekey"),
    *_ssh("asyncssh uses the name as given", "GSSAPITrustDns", "GSSAPIClientIdentity", "GSSAPIServerIdentity",
          harmless="no"),
    *_ssh("the built-in client lacks host-based logins", "HostbasedAuthentication", harmless="no"),
    *_idle("part of HostbasedAuthentication", "HostbasedAcceptedAlgorithms", "EnableSSHKeysign"),
    *_ssh("the built-in client cannot use smart cards", "PKCS11Provider", harmless="none"),
    *_ssh("the built-in client cannot use security keys", "SecurityKeyProvider", harmless="internal"),
    *_idle("keys are read once and stay in memory", "AddKeysToAgent", "UseKeychain"),
    *_idle("the password is sent only once", "BatchMode", "NumberOfPasswordPrompts"),
    # the connection
    *_honoured("yes and no; a path or variable needs ssh", "ForwardAgent"),
    *_honoured("off by default", "Compression"),
    *_honoured("detects dead connections; the default is 3 probes, 30 s apart",
               "ServerAliveInterval", "ServerAliveCountMax"),
    *_honoured("bytes and seconds", "RekeyLimit"),
    *_honoured("accepts patterns; a leading `-` removes names", "SendEnv"),
    *_honoured("the first value wins", "SetEnv"),
    *_idle("connections stay open anyway; a refused login is retried with ssh if a master is open",
           "ControlMaster", "ControlPath", "ControlPersist"),
    *_ssh("the built-in client cannot create tunnels", "Tunnel", harmless="no"),
    *_idle("part of Tunnel", "TunnelDevice"),
    *_ssh("only ssh forwards ports; ClearAllForwardings cancels this", "LocalForward", "RemoteForward",
          "DynamicForward"),
    *_honoured("yes cancels all forwardings", "ClearAllForwardings"),
    *_idle("part of forwarding", "ExitOnForwardFailure", "GatewayPorts", "PermitRemoteOpen", "StreamLocalBindMask",
           "StreamLocalBindUnlink"),
    *_ssh("ssh reports the refusal", "RefuseConnection"),
    *_ssh("asyncssh cannot run a local command", "PermitLocalCommand", harmless="no"),
    *_idle("runs only with PermitLocalCommand", "LocalCommand"),
    # irrelevant to running a program on a host
    *_idle("pyplay runs its own command", "RemoteCommand", "SessionType", "StdinNull",
           "ForkAfterAuthentication"),
    *_idle("a terminal is requested only when sudo needs one", "RequestTTY", "EscapeChar", "EnableEscapeCommandline",
           "ObscureKeystrokeTiming", "ChannelTimeout"),
    *_idle("modules have no display", "ForwardX11", "ForwardX11Trusted", "ForwardX11Timeout", "XAuthLocation"),
    *_idle("pyplay prints its own messages", "LogLevel", "LogVerbose", "SyslogFacility",
           "VisualHostKey", "FingerprintHash", "WarnWeakCrypto", "VersionAddendum"),
    *_idle("obsolete in OpenSSH", "Protocol", "Cipher", "CompressionLevel", "UseRoaming",
           "UsePrivilegedPort", "RhostsRSAAuthentication", "RSAAuthentication", "RhostsAuthentication", "FallBackToRsh",
           "UseRsh", "GlobalKnownHostsFile2", "UserKnownHostsFile2", "KerberosAuthentication", "KerberosTgtPassing",
           "AFSTokenPassing"),
)  # fmt: skip

WORDS = {word.name.lower(): word for word in _WORDS}
"""The rows of keywords, by their names in lower case."""

ALIASES = {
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

FLAGS = {
    flag.letter: flag
    for flag in (
        Flag("4", "AddressFamily", "inet"),
        Flag("6", "AddressFamily", "inet6"),
        Flag("A", "ForwardAgent", "yes"),
        Flag("a", "ForwardAgent", "no"),
        Flag("B", "BindInterface"),
        Flag("b", "BindAddress"),
        Flag("C", "Compression", "yes"),
        Flag("c", "Ciphers"),
        Flag("D", "DynamicForward"),
        Flag("E", how=_MESSAGES),
        Flag("e", "EscapeChar"),
        Flag("F", way=Handling.HONOURED, how="read only this file; `none` for no file"),
        Flag("f", "ForkAfterAuthentication", "yes"),
        Flag("G", value="", how=_NO_COMMAND),
        Flag("g", "GatewayPorts", "yes"),
        Flag("I", "PKCS11Provider"),
        Flag("i", "IdentityFile"),
        Flag("J", "ProxyJump"),
        Flag("K", "GSSAPIAuthentication", "yes"),
        Flag("k", "GSSAPIDelegateCredentials", "no"),
        Flag("L", "LocalForward"),
        Flag("l", "User"),
        Flag("M", "ControlMaster", "yes"),
        Flag("m", "MACs"),
        Flag("N", "SessionType", "none"),
        Flag("n", "StdinNull", "yes"),
        Flag("O", way=Handling.REFUSED, how="it controls another ssh process instead of running commands"),
        Flag("o", way=Handling.HONOURED, how="any keyword, as `X=Y` or `X Y`"),
        Flag("P", "Tag"),
        Flag("p", "Port"),
        Flag("Q", way=Handling.REFUSED, how="it lists algorithms instead of running commands"),
        Flag("q", value="", how=_MESSAGES),
        Flag("R", "RemoteForward"),
        Flag("S", "ControlPath"),
        Flag("s", "SessionType", "subsystem"),
        Flag("T", "RequestTTY", "no"),
        Flag("t", "RequestTTY", "yes"),
        Flag("V", value="", how=_NO_COMMAND),
        Flag("v", value="", how=_MESSAGES),
        Flag(
            "W", way=Handling.REFUSED, how="it forwards a stream instead of running commands; meant for a ProxyCommand"
        ),
        Flag("w", "Tunnel"),
        Flag("X", "ForwardX11", "yes"),
        Flag("x", "ForwardX11", "no"),
        Flag("Y", "ForwardX11Trusted", "yes"),
        Flag("y", value="", how=_MESSAGES),
    )
}
"""The rows of flags, by letter."""


class NeedsSsh(Exception):  # noqa: N818  # selects a fallback; not an error
    """asyncssh lacks a required feature; `reason` names the keyword and its location."""

    def __init__(self, reason: str) -> None:
        self.reason = reason
        super().__init__(reason)


def rows() -> list[tuple[str, str, str]]:
    """Return (keyword, handling, explanation) for the whole table, as the documentation shows it."""
    table = [(f"-{flag.letter}", *_way_of(flag)) for flag in FLAGS.values()]
    for word in sorted(_WORDS, key=lambda word: word.name.lower()):
        unless = f" (unless set to `{'`, `'.join(word.harmless)}`)" if word.harmless else ""
        table.append((word.name, word.way.value, word.how + unless))
    return table


def _way_of(flag: Flag) -> tuple[str, str]:
    if not flag.keyword:
        return flag.way.value, flag.how
    return WORDS[flag.keyword.lower()].way.value, f"{flag.keyword} {flag.value or ''}".strip()

"""Work out all parameters of an SSH login from the connection options, the ssh arguments and ssh_config.

As in OpenSSH, the first value given for a keyword wins. The sources are read in the order of the command line that
Ansible builds:

1. `ssh_args`
2. `host_key_checking`, and the inventory's port, key, user and timeout
3. `ssh_common_args`
4. `ssh_extra_args`
5. the configuration files

Source: ssh(1), ssh_config(5).
"""

from __future__ import annotations

import math
import os
import re
import socket
import sys
from collections.abc import Callable

from pyplay.base.dataclass import dataclass
from pyplay.base.user import user_name
from pyplay.transport.connection.login.arguments import SshArguments, check_keyword, parse_arguments
from pyplay.transport.connection.login.config import (
    HostSettings,
    SshConfig,
    SshConfigError,
    SshSetting,
    expand,
    host_name,
    matches,
    quoted,
    unquoted,
    words_of,
)
from pyplay.transport.connection.login.qos import read_class
from pyplay.transport.connection.login.table import NeedsSsh
lazy from pyplay.transport.connection.base import ConnectionOptions

DEFAULT_KNOWN_HOSTS = "~/.ssh/known_hosts ~/.ssh/known_hosts2"
GLOBAL_KNOWN_HOSTS = "/etc/ssh/ssh_known_hosts /etc/ssh/ssh_known_hosts2"
ADDRESS_FAMILIES = {"any": socket.AF_UNSPEC, "inet": socket.AF_INET, "inet6": socket.AF_INET6}
HOST_KEY_CHECKING_MODES = {
    "yes": "yes",
    "no": "no",
    "off": "no",
    "accept-new": "accept-new",
    "ask": "ask",
    "true": "yes",
    "false": "no",
}


@dataclass(frozen=True, slots=True)
class Jump:
    """One host of a ProxyJump chain."""

    address: str
    user: str | None
    port: int | None


@dataclass(frozen=True, slots=True, kw_only=True)
class SshTarget:
    """The fully resolved parameters of one login."""

    name: str  # the address from the inventory, before HostName is applied
    address: str
    port: int
    user: str
    key_name: str  # the name to look up in known_hosts: the HostKeyAlias, or else `address`
    key_port: int  # the port to look up in known_hosts; always 22 if HostKeyAlias is set
    checking: str  # yes, no, accept-new, ask
    known_hosts: tuple[str, ...]
    known_hosts_file: str | None
    hash_known_hosts: bool
    identities: tuple[str, ...]
    certificates: tuple[str, ...]
    identities_only: bool
    keychain: bool  # whether ssh would look for passphrases in the keychain of macOS
    agent: str | None
    forward_agent: bool
    jumps: tuple[Jump, ...]
    proxy_command: str | None
    proxy_template: str | None  # the ProxyCommand with its tokens, such as %h
    family: socket.AddressFamily
    bind_address: str | None
    service_class: int | None  # from IPQoS
    connect_timeout: float
    attempts: int
    keepalive: float
    keepalive_count: int
    tcp_keepalive: bool
    compression: bool
    public_key: bool
    password: bool
    keyboard: bool
    gssapi: bool
    gssapi_delegate: bool
    preferred: str | None
    ciphers: str | None
    macs: str | None
    kex: str | None
    host_key_algorithms: str | None
    signatures: str | None
    ca_algorithms: str | None
    rsa_size: int
    rekey: str | None
    control_path: str | None
    environment: tuple[tuple[str, str], ...]

    @property
    def patience(self) -> float:
        """The seconds of silence after which the server counts as gone. As in ssh, an interval of 0 means never."""
        return self.keepalive * (self.keepalive_count + 1) or math.inf

    @property
    def checks_keys(self) -> bool:
        """Whether the login would fail if the host's key had changed since an earlier run."""
        return self.checking in ("yes", "ask") or (
            self.checking == "accept-new" and self.known_hosts_file not in (None, "/dev/null", "none")
        )


def collect_arguments(options: ConnectionOptions) -> SshArguments:
    """Return the ssh arguments from sources 1 to 4 of the module docstring, in order. Raises SshConfigError."""
    arguments = SshArguments()
    arguments.extend(parse_arguments(options.ssh_args, "ssh_args"))
    if options.host_key_checking is False:
        arguments.set("StrictHostKeyChecking", "no", "host_key_checking")
    if options.port is not None:
        arguments.set("Port", str(options.port), "ansible_port")
    if options.private_key_file:
        arguments.set("IdentityFile", options.private_key_file, "ansible_ssh_private_key_file")
    if options.user:
        arguments.set("User", options.user, "ansible_user")
    arguments.set("ConnectTimeout", f"{options.timeout:g}", "timeout")
    arguments.extend(parse_arguments(options.ssh_common_args, "ssh_common_args"))
    arguments.extend(parse_arguments(options.ssh_extra_args, "ssh_extra_args"))
    return arguments


@dataclass(frozen=True, slots=True)
class LoginPlan:
    """Everything that is known about a login before it starts.

    Attributes:
        target: The resolved parameters.
        fallback_reason: Why the system's ssh is needed, or None if asyncssh can log in.
        warnings: Warnings about unknown keywords.
        settings: The raw settings that apply to the host.
        arguments: The parsed ssh arguments.
    """

    target: SshTarget
    fallback_reason: str | None
    warnings: tuple[str, ...]
    settings: HostSettings
    arguments: SshArguments


def plan_login(options: ConnectionOptions, config: Callable[[str | None], SshConfig]) -> LoginPlan:
    """Resolve the login that `options` describe. Raises SshConfigError for an invalid keyword or value.

    `config` returns the configuration for a `-F` file, or the default configuration for None.
    """
    arguments = collect_arguments(options)
    user, _, host = (options.address or options.host).rpartition("@")
    settings = HostSettings()
    for setting in arguments.settings:
        settings.add(setting)
    if user:
        settings.add(SshSetting("user", quoted(user), "ansible_host"))
    fallback_reasons: list[str] = []
    try:
        config(arguments.config_file).evaluate(host, settings)
    except NeedsSsh as need:
        fallback_reasons.append(need.reason)
    warnings: list[str] = []
    ignored = settings.values.get("ignoreunknown", "")
    for keyword, place in settings.place_by_keyword.items():
        try:
            warning = check_keyword(keyword, unquoted(settings.values.get(keyword, "")), place, ignored)
        except NeedsSsh as need:
            if not (keyword.endswith("forward") and settings.values.get("clearallforwardings", "").lower() == "yes"):
                fallback_reasons.append(need.reason)
        else:
            warnings += [warning] if warning else []
    builder = _TargetBuilder(host, settings)
    target = builder.target()
    fallback_reasons += builder.fallback_reasons
    return LoginPlan(target, fallback_reasons[0] if fallback_reasons else None, tuple(warnings), settings, arguments)


class _TargetBuilder:
    """Builds an `SshTarget` from the raw settings of one host, parsing and validating each value."""

    def __init__(self, host: str, settings: HostSettings) -> None:
        self._host = host
        self._settings = settings
        self._values = settings.values
        self.fallback_reasons: list[str] = []  # reasons why asyncssh cannot be used

    def text(self, keyword: str) -> str | None:
        value = self._values.get(keyword)
        return None if value is None else unquoted(value)

    def flag(self, keyword: str, *, default: bool) -> bool:
        value = (self.text(keyword) or "").lower()
        if value in ("yes", "true") or (keyword == "pubkeyauthentication" and value in ("unbound", "host-bound")):
            return True
        if value in ("no", "false"):
            return False
        if not value:
            return default
        raise SshConfigError(f"{self._place(keyword)}: {keyword} must be yes or no, not {value}")

    def number(self, keyword: str, default: float) -> float:
        value = self.text(keyword)
        if value is None or value.lower() == "none":
            return default
        try:
            return _parse_seconds(value)
        except ValueError:
            raise SshConfigError(f"{self._place(keyword)}: {keyword} is not a number: {value}") from None

    def expand_path(self, text: str) -> str:
        tokens = expand(text, self._host, self._settings)
        return _expand_variables(os.path.expanduser(tokens))  # noqa: PTH111  # plain strings

    def paths(self, keyword: str, default: str) -> tuple[str, ...]:
        expanded = tuple(self.expand_path(word) for word in words_of(self._values.get(keyword, default)))
        return () if expanded == ("none",) else expanded

    def target(self) -> SshTarget:
        values = self._values
        user_files = self.paths("userknownhostsfile", DEFAULT_KNOWN_HOSTS)
        checking = HOST_KEY_CHECKING_MODES.get((self.text("stricthostkeychecking") or "ask").lower())
        if checking is None:
            raise SshConfigError(
                f"{self._place('stricthostkeychecking')}: unknown value {self.text('stricthostkeychecking')}"
            )
        port = self.number("port", 22)
        values.setdefault("port", f"{port:.0f}")
        address = host_name(self._host, self._settings)
        # ProxyCommand and ProxyJump exclude each other: the first one wins, unless it is `ProxyJump none`.
        routes = ("proxycommand",) if self.text("proxyjump") == "none" else ("proxycommand", "proxyjump")
        route = next((keyword for keyword in values if keyword in routes), None)
        proxy = values["proxycommand"] if route == "proxycommand" else None  # a shell line, so keep its quotes
        return SshTarget(
            name=self._host,
            address=address,
            port=int(port),
            user=self._user(),
            key_name=self.expand_path(unquoted(values["hostkeyalias"])) if "hostkeyalias" in values else address,
            key_port=22 if "hostkeyalias" in values else int(port),
            checking=checking,
            known_hosts=(*user_files, *self.paths("globalknownhostsfile", GLOBAL_KNOWN_HOSTS)),
            known_hosts_file=user_files[0] if user_files else None,
            hash_known_hosts=self.flag("hashknownhosts", default=False),
            identities=self._accumulated_paths("identityfile"),
            certificates=self._accumulated_paths("certificatefile"),
            identities_only=self.flag("identitiesonly", default=False),
            keychain=sys.platform == "darwin" and self.flag("usekeychain", default=False),
            agent=self._agent("identityagent"),
            forward_agent=self._forwards_agent(),
            jumps=self._jumps() if route == "proxyjump" else (),
            proxy_command=None
            if proxy is None or proxy.lower() == "none"
            else expand(proxy, self._host, self._settings),
            proxy_template=proxy,
            family=self._family(),
            bind_address=self.text("bindaddress"),
            service_class=read_class(" ".join(words_of(values.get("ipqos", ""))), self._place("ipqos")),
            connect_timeout=self.number("connecttimeout", 10.0),
            attempts=int(self.number("connectionattempts", 1)),
            keepalive=self.number("serveraliveinterval", 30.0),
            # Without settings, wait five minutes: after a gap of two, TCP may take two more to send again.
            keepalive_count=int(self.number("serveralivecountmax", 3 if "serveraliveinterval" in values else 9)),
            tcp_keepalive=self.flag("tcpkeepalive", default=True),
            compression=self.flag("compression", default=False),
            public_key=self.flag("pubkeyauthentication", default=True),
            password=self.flag("passwordauthentication", default=True),
            keyboard=self.flag("kbdinteractiveauthentication", default=True),
            gssapi=self.flag("gssapiauthentication", default=False),
            gssapi_delegate=self.flag("gssapidelegatecredentials", default=False),
            preferred=self.text("preferredauthentications"),
            ciphers=self.text("ciphers"),
            macs=self.text("macs"),
            kex=self.text("kexalgorithms"),
            host_key_algorithms=self.text("hostkeyalgorithms"),
            signatures=self.text("pubkeyacceptedalgorithms"),
            ca_algorithms=self.text("casignaturealgorithms"),
            rsa_size=int(self.number("requiredrsasize", 0)),
            rekey=self.text("rekeylimit"),
            control_path=self._control_path(),
            environment=self._environment(),
        )

    def _place(self, keyword: str) -> str:
        return self._settings.place_by_keyword.get(keyword, keyword)

    def _accumulated_paths(self, keyword: str) -> tuple[str, ...]:
        expanded = [self.expand_path(unquoted(value)) for value in self._settings.lists.get(keyword, ())]
        return tuple(path for path in expanded if path.lower() != "none")

    def _agent(self, keyword: str) -> str | None:
        value = self.text(keyword)
        if value is None or value == "SSH_AUTH_SOCK":
            return os.environ.get("SSH_AUTH_SOCK")
        if value.lower() == "none":
            return None
        return os.environ.get(value[1:]) if re.fullmatch(r"\$\w+", value) else self.expand_path(value)

    def _forwards_agent(self) -> bool:
        value = self.text("forwardagent") or "no"
        if value.startswith(("$", "/", "~")):
            self.fallback_reasons.append(
                f"{self._place('forwardagent')}: ForwardAgent {value}: asyncssh can forward only the current agent"
            )
            return False
        return self.flag("forwardagent", default=False)

    def _user(self) -> str:
        value = self.text("user")
        return _expand_variables(value) if value else user_name()

    def _control_path(self) -> str | None:
        value = self.text("controlpath")
        return None if value is None or value.lower() == "none" else self.expand_path(value)

    def _jumps(self) -> tuple[Jump, ...]:
        value = self.text("proxyjump")
        if value is None or value.lower() == "none":
            return ()
        hops = expand(value, self._host, self._settings).split(",")
        return tuple(_parse_jump(hop, self._place("proxyjump")) for hop in hops)

    def _family(self) -> socket.AddressFamily:
        value = (self.text("addressfamily") or "any").lower()
        if value not in ADDRESS_FAMILIES:
            raise SshConfigError(f"{self._place('addressfamily')}: unknown value {value}")
        return ADDRESS_FAMILIES[value]

    def _environment(self) -> tuple[tuple[str, str], ...]:
        """Return the variables to send to the host, from SendEnv and SetEnv."""
        variables: dict[str, str] = {}
        for pattern in (word for line in self._settings.lists.get("sendenv", ()) for word in words_of(line)):
            if pattern.startswith("-"):
                variables = {name: value for name, value in variables.items() if not matches(name, [pattern[1:]])}
            elif "*" in pattern or "?" in pattern:
                variables.update(_matching_environment(pattern))
            elif pattern in os.environ:
                variables[pattern] = os.environ[pattern]
        for word in words_of(self._values.get("setenv", "")):
            name, _, value = word.partition("=")
            variables[name] = value
        return tuple(variables.items())


def _matching_environment(pattern: str) -> dict[str, str]:
    """Return the environment's variables whose names match `pattern`."""
    start = re.split(r"[*?]", pattern, maxsplit=1)[0].lower()
    candidates = [name for name in os.environ if name.lower().startswith(start)]  # a quick prefilter
    return {name: os.environ[name] for name in candidates if matches(name, [pattern])}


def _expand_variables(text: str) -> str:
    """Expand `${NAME}` from the environment. Like ssh, raises SshConfigError for an unset variable."""

    def replace(match: re.Match[str]) -> str:
        value = os.environ.get(match.group(1))
        if value is None:
            raise SshConfigError(f"the environment variable {match.group(1)} is not set, but {text} needs it")
        return value

    return re.sub(r"\$\{(\w+)\}", replace, text)


def _parse_jump(text: str, place: str) -> Jump:
    """Read `[user@]host[:port]`, `ssh://…`, or `[address]:port` for IPv6."""
    text = text.strip().removeprefix("ssh://").rstrip("/")
    user, _, rest = text.rpartition("@")
    if rest.startswith("["):
        address, _, port = rest[1:].partition("]")
        port = port.removeprefix(":")
    elif rest.count(":") == 1:
        address, _, port = rest.partition(":")
    else:
        address, port = rest, ""
    if not address or (port and not port.isdigit()):
        raise SshConfigError(f"{place}: expected [user@]host[:port], not `{text}`")
    return Jump(address, user or None, int(port) if port else None)


def _parse_seconds(text: str) -> float:
    """Parse a time in ssh's format, such as `90`, `1m30s` or `2h`, into seconds. Raises ValueError."""
    units = {"s": 1, "m": 60, "h": 3600, "d": 86400, "w": 604800}
    if not re.fullmatch(r"(?:\d+[smhdw])+\d*", text.lower()):
        return float(text)
    return sum(int(count) * units[unit or "s"] for count, unit in re.findall(r"(\d+)(\D?)", text.lower()))

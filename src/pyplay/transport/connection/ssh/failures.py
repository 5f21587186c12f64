"""Explain why a host cannot be reached over SSH, and suggest a fix."""

import ipaddress
import os
import re
import socket

import asyncssh

from pyplay.transport.connection.login.certificates import validity_notes
from pyplay.transport.connection.login.queues import ClosedByJumpHost, DroppedBeforeBanner
from pyplay.transport.connection.login.texts import DENIED, FEWER_KEYS_HINT, TOO_MANY_FAILURES
from pyplay.transport.connection.ssh.time_limits import SlowLogin
lazy from pyplay.transport.connection.base import ConnectionOptions
lazy from pyplay.transport.connection.login.target import SshTarget
lazy from pyplay.transport.connection.ssh.host_keys import KnownKeys
lazy from pyplay.transport.connection.ssh.keys import OfferedKeys


def describe_key(key: asyncssh.SSHKey) -> str:
    """Return a key's kind and fingerprint."""
    return f"{key.get_algorithm()} {key.get_fingerprint()}"


def known_key_location(known: KnownKeys, key: asyncssh.SSHKey) -> str:
    """Return the location (file:line) of the known key that conflicts with `key`."""
    return known.places.get(key.get_algorithm()) or next(iter(known.places.values()), "")


def explain_login(error: Exception, target: SshTarget, offered: OfferedKeys, options: ConnectionOptions) -> str:
    """Explain why the login failed."""
    if isinstance(error, asyncssh.PermissionDenied):
        tried = [*offered.tried, *(["the password"] if options.password else [])]
        refusal = f"login as {target.user} was refused (tried: {', '.join(tried) or 'no key, no password'})"
        return f"{DENIED}: {refusal}{validity_notes(key.public_data for key in offered.keys)}"
    if isinstance(error, (DroppedBeforeBanner, ClosedByJumpHost)):
        return f"jump host: {error}" if target.proxy_command else f"port {target.port}: {error}"
    if isinstance(error, asyncssh.DisconnectError) and TOO_MANY_FAILURES in error.reason:
        return f"port {target.port}: {error.reason} (offered: {', '.join(offered.tried)}); {FEWER_KEYS_HINT}"
    if isinstance(error, SlowLogin):
        return str(error)
    has_no_message = isinstance(error, asyncssh.ConnectionLost) and not str(error).strip()
    if has_no_message or isinstance(error, TimeoutError):
        return timeout_message(target)
    if isinstance(error, socket.gaierror):
        return f"the name {target.address} cannot be resolved: {error.strerror}"
    if _is_unscoped(target.address):
        return f"port {target.port}: {target.address} is a link-local address and needs a scope: append %INTERFACE"
    if isinstance(error, OSError):
        return f"port {target.port}: {os_error_text(error)}"
    return f"port {target.port}: {text_of(error)}"


def os_error_text(error: OSError) -> str:
    """Return the operating system's message for a failed connection, which asyncio omits."""
    text = str(error.strerror or error)
    numbers = dict.fromkeys(map(int, re.findall(r"\[Errno (\d+)\] Connect call failed", str(error))))
    if "Connect call failed" in text and (error_numbers := [*numbers, *([error.errno] if error.errno else [])]):
        return " and ".join(dict.fromkeys(os.strerror(number) for number in error_numbers))
    return text


def timeout_message(target: SshTarget) -> str:
    """Return the message for a connect timeout, which a jump host may also have caused."""
    through = f" through the jump host {target.jumps[-1].address}" if target.jumps else ""
    return f"no answer from port {target.port} within {target.connect_timeout:g} s{through}"


def _is_unscoped(address: str) -> bool:
    """Whether `address` is link-local and lacks an interface scope."""
    try:
        return ipaddress.IPv6Address(address).is_link_local and "%" not in address
    except ValueError:
        return False


def text_of(error: Exception | None) -> str:
    """Return an exception's message, or its class name if it has none."""
    reason = getattr(error, "reason", None) or str(error)
    return reason or type(error).__name__

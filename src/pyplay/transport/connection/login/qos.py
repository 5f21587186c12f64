"""IPQoS: the class of service (DSCP) to mark packets with. Source: ssh_config(5); RFC 2474, 2597, 3246, 5865, 8622."""

import socket

from pyplay.transport.connection.login.config import SshConfigError

CLASSES = {
    **{f"cs{number}": number << 5 for number in range(8)},
    **{f"af{row}{drop}": (row * 8 + drop * 2) << 2 for row in range(1, 5) for drop in range(1, 4)},
    "ef": 46 << 2,
    "va": 44 << 2,
    "le": 1 << 2,
    "lowdelay": 0x10,
    "throughput": 0x08,
    "reliability": 0x04,
}


def read_class(value: str, place: str) -> int | None:
    """Parse an IPQoS value, and return the class for non-interactive sessions, or None for no class.

    The value holds one or two names. A single name applies to all sessions. Of two names, the second applies to
    non-interactive sessions. Raises SshConfigError for an unknown name.
    """
    name = (value.lower().split() or ["none"])[:2][-1]
    if name == "none":
        return None
    number = CLASSES.get(name)
    if number is None:
        try:
            number = int(name, 0)
        except ValueError:
            raise SshConfigError(f"{place}: {name} is not a valid class of service") from None
    return number


def set_class(sock: socket.socket, service_class: int | None) -> None:
    """Set the class of service of a socket's packets."""
    if service_class is None:
        return
    if sock.family == socket.AF_INET6:
        sock.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_TCLASS, service_class)
    else:
        sock.setsockopt(socket.IPPROTO_IP, socket.IP_TOS, service_class)

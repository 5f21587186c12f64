"""Show an address that may have a login in it."""

import re

_START = re.compile(r"(?P<scheme>[^:/?#@]*://)(?P<authority>[^/?#]*)(?P<path>[^?#]*)(?P<rest>.*)", re.DOTALL)
_HOST = r"(?:\[[^\]@]*\]|[^:,\[\]=&]*)(?::\d*)?"
_HOSTS = re.compile(rf"{_HOST}(?:,{_HOST})*")  # PostgreSQL takes several


def shown_address(address: str) -> str:
    """Return the scheme, host, port and path of a URL. Its login, query and fragment may be secret, and are left out.

    A text without a scheme, such as a file's name, loses only what follows a `?`.
    """
    parts = _START.match(address)
    if parts is None:
        return address.partition("?")[0]
    hosts = parts["authority"].rpartition("@")[2]
    # A password with an unescaped `/`, `?` or `#` looks like a port, or like a part of the path.
    name_before_sign = (parts["path"] + parts["rest"]).rpartition("@")[0]
    is_login_cut = ":" in parts["authority"] and name_before_sign and not _is_in_parameter(parts["path"], parts["rest"])
    if is_login_cut or not _HOSTS.fullmatch(hosts):
        return parts["scheme"] + "…"
    return parts["scheme"] + hosts + re.split(r"[&;\s]", parts["path"])[0]


def _is_in_parameter(path: str, rest: str) -> bool:
    """Whether each `@` after the host is in the value of a parameter."""
    return "@" not in path and all("@" not in parameter.partition("=")[0] for parameter in rest.split("&"))

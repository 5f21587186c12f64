"""Read the user's tokens and passwords for servers, from the locations that Terraform and other tools use.

A credential belongs to one host, or to `host:port` if the port is not 443, and is sent only over https. In order of
precedence, the locations are: `TF_TOKEN_host_name` variables, `credentials` blocks in the CLI configuration of
Terraform or OpenTofu, `credentials.tfrc.json`, and `.netrc`.

Source: Terraform's documentation of the CLI configuration file; the GNU inetutils manual (the .netrc file).
"""

from __future__ import annotations

import netrc
import re
from base64 import b64encode
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.model import Origin
from pyplay.galaxy.errors import ContentError
from pyplay.galaxy.network.cli_config import cli_config_paths, home_of, opentofu_directory, read_cli_config
from pyplay.galaxy.network.urls import host_key

_PREFIX = "TF_TOKEN_"
_HOST = re.compile(r"(?P<host>[^:/@\s]+)(?P<port>:[0-9]{1,5})?")


@dataclass(frozen=True, slots=True)
class Credentials:
    """Maps each `host` or `host:port` to the value of its `Authorization` header."""

    by_host: Mapping[str, str]

    def authorization(self, url: str) -> str:
        """Return the Authorization header for `url`, or "" if there are no credentials for its server."""
        return self.by_host.get(host_key(url), "") if url.startswith("https:") else ""

    def renew(self, url: str) -> bool:
        """Return False: these credentials never change."""
        del url
        return False


def read_credentials(environ: Mapping[str, str]) -> Credentials:
    """Return the credentials of the user. Raises ContentError for invalid files."""
    by_host: dict[str, str] = {}
    for entries in (read_netrc(environ), _read_terraform_files(environ), _read_environment(environ)):
        by_host.update(entries)
    return Credentials(by_host)


def _read_environment(environ: Mapping[str, str]) -> Iterator[tuple[str, str]]:
    """Yield the tokens from variables like `TF_TOKEN_app_example_com`, where `_` means a dot and `__` a hyphen."""
    for name, token in environ.items():
        if name.startswith(_PREFIX) and token:
            host = name.removeprefix(_PREFIX).replace("__", "-").replace("_", ".")
            key = _normalize_host(host)
            if key:
                yield key, bearer(token, name, None)


def _read_terraform_files(environ: Mapping[str, str]) -> Iterator[tuple[str, str]]:
    directories = opentofu_directory(environ), home_of(environ) / ".terraform.d"
    paths = [*(directory / "credentials.tfrc.json" for directory in directories), *cli_config_paths(environ)]
    for path in paths:
        if not path.is_file():
            continue
        for block in read_cli_config(path).blocks:
            if block.type != "credentials" or len(block.labels) != 1:
                continue
            key, token = _normalize_host(block.labels[0]), block.values.get("token")
            if not key:
                message = f"'{block.labels[0]}' is not a valid host name"
                raise ContentError.of("credentials", message, block.origin, help="write HOST or HOST:PORT")
            if isinstance(token, str) and token:
                yield key, bearer(token, f"credentials of {key}", block.origin)


def read_netrc(environ: Mapping[str, str]) -> Iterator[tuple[str, str]]:
    """Yield each machine of the user's netrc file with its header, but not `default`. Raises ContentError."""
    path = Path(environ["NETRC"]) if environ.get("NETRC") else home_of(environ) / ".netrc"
    if not path.is_file():
        return
    try:
        hosts: dict[str, Any] = netrc.netrc(str(path)).hosts
    except netrc.NetrcParseError as error:
        origin = Origin(str(path), error.lineno or 0)
        raise ContentError.of(
            "netrc", f"invalid netrc file: {error.msg}", origin, help="machine HOST login NAME password SECRET"
        ) from error
    except (OSError, UnicodeError) as error:
        raise ContentError.of("netrc", f"{path} cannot be read", help="check its permissions") from error
    for name, (login, _, password) in hosts.items():
        key = "" if name == "default" else _normalize_host(name)
        if key and password:
            yield key, basic(login or "", password)


def _normalize_host(text: str) -> str:
    """Return the form of a host name under which credentials are stored, or "" for an invalid name.

    The name is converted to lower case and punycode, and the port 443 is dropped.
    """
    match = _HOST.fullmatch(text)
    if match is None:
        return ""
    try:
        host = match["host"].encode("idna").decode().lower() if not match["host"].isascii() else match["host"].lower()
    except UnicodeError:
        return ""
    port = match["port"] or ""
    return host if port in {"", ":443"} else host + port


def basic(user: str, password: str) -> str:
    """Return the Authorization header for a user name and a password."""
    return "Basic " + b64encode(f"{user}:{password}".encode()).decode()


def bearer(token: str, name: str, origin: Origin | None) -> str:
    """Return the Authorization header for `token`. Raises ContentError, in which `name` says whose token it is."""
    if not token.isascii() or not token.isprintable():
        message = f"the token for {name} contains invalid characters"
        raise ContentError.of("credentials", message, origin, help="copy it again, without a newline")
    return f"Bearer {token}"

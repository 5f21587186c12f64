"""Parse provider addresses (`hostname/namespace/type`) and the file names of provider archives.

Source: the provider network mirror protocol; RFC 5891 (internationalized host names).
"""

from __future__ import annotations

import re

from pyplay.base.dataclass import dataclass
from pyplay.galaxy.errors import ContentError
from pyplay.galaxy.versions import is_version

DEFAULT_HOST, DEFAULT_NAMESPACE = "registry.terraform.io", "hashicorp"
OPENTOFU_HOST = "registry.opentofu.org"
_LABEL = re.compile(r"[a-z0-9](?:[a-z0-9-]*[a-z0-9])?", re.ASCII)
_PART = re.compile(r"[a-z0-9](?:[a-z0-9_-]*[a-z0-9])?", re.ASCII)
_PLATFORM = re.compile(r"[a-z0-9]+_[a-z0-9]+", re.ASCII)
_ARCHIVE = re.compile(r"terraform-provider-([^_/]+)_([^_/]+)_([a-z0-9]+_[a-z0-9]+)\.zip", re.ASCII)
_HELP = "write HOSTNAME/NAMESPACE/TYPE, such as registry.terraform.io/hashicorp/random"


@dataclass(frozen=True, slots=True)
class ProviderAddress:
    """The full name of a provider. `hostname` is only part of the name: the provider may be downloaded elsewhere."""

    hostname: str
    namespace: str
    type: str

    def __str__(self) -> str:
        return f"{self.hostname}/{self.namespace}/{self.type}"


@dataclass(frozen=True, slots=True)
class ArchiveName:
    """The parts of an archive's name: `terraform-provider-TYPE_VERSION_OS_ARCH.zip`."""

    type: str
    version: str
    platform: str

    def __str__(self) -> str:
        return f"terraform-provider-{self.type}_{self.version}_{self.platform}.zip"


def read_address(text: str, default_host: str = DEFAULT_HOST) -> ProviderAddress:
    """Parse `[[HOSTNAME/]NAMESPACE/]TYPE`, filling in Terraform's defaults. Raises ContentError if it is invalid."""
    parts = text.split("/")
    if len(parts) > 3 or not all(parts):
        raise ContentError.of("mirror-address", f"'{text}' is not a valid provider address", help=_HELP)
    hostname, namespace, name = ([default_host, DEFAULT_NAMESPACE][: 3 - len(parts)] + parts)[-3:]
    for part in (namespace, name):
        if not _PART.fullmatch(part.lower()):
            raise ContentError.of("mirror-address", f"'{part}' in '{text}' is not a valid provider name", help=_HELP)
    return ProviderAddress(_normalize_hostname(hostname, text), namespace.lower(), name.lower())


def _normalize_hostname(hostname: str, text: str) -> str:
    if ":" in hostname:
        raise ContentError.of(
            "mirror-address", f"'{text}' includes a port", help="remove the port: clients fail on such addresses"
        )
    try:
        ascii_name = hostname.lower().encode("idna").decode().lower()
    except UnicodeError:
        ascii_name = ""
    labels = ascii_name.split(".")
    if len(labels) < 2 or not all(map(_LABEL.fullmatch, labels)):
        raise ContentError.of("mirror-address", f"'{hostname}' in '{text}' is not a valid host name", help=_HELP)
    return ascii_name


def read_archive_name(name: str) -> ArchiveName | None:
    """Parse the file name of a provider archive. Return None if `name` does not have that form."""
    match = _ARCHIVE.fullmatch(name)
    if match is None or not _PART.fullmatch(match[1]) or not is_version(match[2]):
        return None
    return ArchiveName(match[1], match[2], match[3])


def is_platform(text: str) -> bool:
    """Whether `text` is a valid platform: OS_ARCH for providers, or `any` for roles and collections."""
    return text == "any" or _PLATFORM.fullmatch(text) is not None

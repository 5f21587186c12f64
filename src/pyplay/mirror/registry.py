"""The registry of an address as a provider source: discovery, versions, checksums, signatures.

Source: Terraform's documentation, "Remote Service Discovery" and "Provider Registry Protocol".
"""

from __future__ import annotations

import re
from functools import cache
from typing import TYPE_CHECKING, Any
from urllib.parse import quote

from pyplay.content.faults import ContentError, NotFoundError
from pyplay.content.network.urls import checked_url, resolved, shown
from pyplay.content.versions import is_version
from pyplay.mirror.address import is_platform
from pyplay.mirror.provider_source import no_platform
from pyplay.mirror.signing import check_signature
from pyplay.source.shapes import is_list, is_map
from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    from collections.abc import Mapping
    from pathlib import Path

    from pyplay.content.network.web import HttpWeb
    from pyplay.content.server import Progress
    from pyplay.mirror.address import Address

_SERVICE = "providers.v1"
_SUM = re.compile(r"([0-9a-fA-F]{64}) [ *](\S.*)", re.ASCII)
_FILE = re.compile(r"[A-Za-z0-9_][A-Za-z0-9_.+~-]*", re.ASCII)
_MAX_SUMS, _MAX_SIGNATURE = 4 << 20, 1 << 16
_LINKS = ("shasums_url", "shasums_signature_url")
_HELP = "report this to the registry's maintainer"


@dataclass(frozen=True, slots=True)
class _Offer:
    """The registry's metadata for one archive. `keys` are public keys in ASCII armour."""

    url: str
    file: str
    sha256: str
    sums_url: str
    signature_url: str
    keys: tuple[str, ...]


class Registry:
    """Provider registries, discovered by host name, or the one at `url` for all addresses if it is given.

    `services` holds the user's configured URLs, which bypass discovery. With `unverified`, archives without checksums
    or a signature are accepted.
    """

    def __init__(
        self, web: HttpWeb, *, url: str = "", services: Mapping[str, str] | None = None, unverified: bool = False
    ) -> None:
        self._web, self._url, self._services, self._unverified = web, url, services or {}, unverified
        self.shown = f"the registry {shown(url)}" if url else "the registry named in its address"
        self._base, self._known, self._sums = cache(self._discover), cache(self._ask), cache(self._checked_sums)

    def versions(self, address: Address) -> list[str]:
        """Return the versions that the registry has. Raises NotFoundError if it has no such provider."""
        return list(self._known(address))

    def platforms(self, address: Address, version: str) -> list[str]:
        """Return the platforms of a version."""
        return self._known(address)[version]

    def fetch(self, address: Address, version: str, platform: str, target: Path, progress: Progress) -> None:
        """Write an archive to `target`, verified against the registry's checksum and the signed checksum list."""
        name = f"{address} {version} {platform}"
        if platform not in self.platforms(address, version):
            raise no_platform(address, version, platform, self.platforms(address, version), self._place(address))
        offer = self._offer(address, version, platform)
        expected = self._expected(offer, name)
        actual = self._web.download(offer.url, target, progress=progress)
        if expected and actual != expected:
            target.unlink(missing_ok=True)
            message = f"{name} has the SHA-256 {actual}, but {self._place(address)} says {expected}"
            raise ContentError.of("wrong-hash", message, help="do not use this archive; " + _HELP)

    def _place(self, address: Address) -> str:
        return shown(self._url) if self._url else address.hostname

    def _discover(self, host: str) -> str:
        """Return the URL below which the registry of a host name answers."""
        if not self._url and host in self._services:
            return self._services[host]
        where = resolved(self._url or f"https://{host}/", "/.well-known/terraform.json")
        try:
            answer, where = self._web.json(checked_url(where, https_only=True))
        except NotFoundError as error:
            message = f"{host} is not a provider registry: {error}"
            raise NotFoundError.of("no-registry", message, help="specify another source for this provider") from error
        link: Any = answer.get(_SERVICE) if is_map(answer) else None
        if not isinstance(link, str) or not link:
            message = f"{host} is not a provider registry: {shown(where)} has no `{_SERVICE}`"
            raise NotFoundError.of("no-registry", message, help="specify another source for this provider")
        base = checked_url(resolved(where, link), https_only=True)
        return base if base.endswith("/") else base + "/"

    def _ask(self, address: Address) -> dict[str, list[str]]:
        """Return the platforms of each version."""
        url = resolved(self._base(address.hostname), f"{address.namespace}/{address.type}/versions")
        try:
            answer, where = self._web.json(url)
        except NotFoundError as error:
            message = f"the registry {self._place(address)} does not have {address}"
            raise NotFoundError.of("not-found", message, help="check the address") from error
        versions: Any = answer.get("versions") if is_map(answer) else None
        if not is_list(versions):
            raise _fault(where, "has no `versions` list")
        known: dict[str, list[str]] = {}
        for each in versions:
            version = each.get("version") if is_map(each) else None
            if not isinstance(version, str):
                raise _fault(where, "lists a version without `version`")
            if is_version(version):
                known[version] = _platforms(each.get("platforms"), where)
        return known

    def _offer(self, address: Address, version: str, platform: str) -> _Offer:
        system, _, machine = platform.partition("_")
        tail = f"{address.namespace}/{address.type}/{quote(version, safe='+')}/download/{system}/{machine}"
        try:
            answer, where = self._web.json(resolved(self._base(address.hostname), tail))
        except NotFoundError as error:
            message = f"the registry lists {address} {version} for {platform}, but does not have it"
            raise ContentError.of("bad-registry", message, help=_HELP) from error
        table = answer if is_map(answer) else {}
        url, file, sha256 = (_text(table, key) for key in ("download_url", "filename", "shasum"))
        if not url or not _FILE.fullmatch(file):
            raise _fault(where, "is missing `download_url` or a plain `filename`")
        keys: Any = table.get("signing_keys")
        listed: Any = keys.get("gpg_public_keys") if is_map(keys) else None
        armours = tuple(_text(each, "ascii_armor") for each in listed if is_map(each)) if is_list(listed) else ()
        links = [resolved(where, _text(table, key)) if _text(table, key) else "" for key in _LINKS]
        return _Offer(resolved(where, url), file, sha256.lower(), links[0], links[1], tuple(filter(None, armours)))

    def _expected(self, offer: _Offer, name: str) -> str:
        """Return the SHA-256 that the archive must have, or "" if it is unknown and that is allowed."""
        if not offer.sums_url or not offer.signature_url or not offer.keys:
            if not self._unverified:
                raise ContentError.of(
                    "unverified", f"the registry has no signed checksums for {name}",
                    help="set `unverified: true` on this source to trust it anyway",
                )  # fmt: skip
            return offer.sha256
        sums = self._sums(offer.sums_url, offer.signature_url, offer.keys)
        listed = sums.get(offer.file, "")
        if not listed:
            raise ContentError.of(
                "wrong-hash", f"the signed checksums of {name} do not list {offer.file}", help="do not use it; " + _HELP
            )
        if offer.sha256 and offer.sha256 != listed:
            message = (
                f"the registry says that {name} has the SHA-256 {offer.sha256[:64]}, but the signed list says {listed}"
            )
            raise ContentError.of("wrong-hash", message, help="do not use it; " + _HELP)
        return listed

    def _checked_sums(self, sums_url: str, signature_url: str, keys: tuple[str, ...]) -> dict[str, str]:
        sums = self._web.content(sums_url, _MAX_SUMS)
        check_signature(sums, self._web.content(signature_url, _MAX_SIGNATURE), keys, shown(sums_url))
        matches = map(_SUM.fullmatch, sums.decode("utf-8", errors="replace").splitlines())
        return {match[2]: match[1].lower() for match in matches if match is not None}


def _platforms(value: Any, where: str) -> list[str]:
    if value is None:
        return []
    if not is_list(value):
        raise _fault(where, "has `platforms` that are not a list")
    names = [f"{_text(each, 'os')}_{_text(each, 'arch')}" for each in value if is_map(each)]
    return [name for name in names if is_platform(name)]


def _text(table: Mapping[Any, Any], key: str) -> str:
    value = table.get(key)
    return value if isinstance(value, str) else ""


def _fault(where: str, what: str) -> ContentError:
    return ContentError.of("bad-registry", f"{shown(where)} {what}", help=_HELP)

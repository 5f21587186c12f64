"""Another mirror as a provider source, through the provider network mirror protocol.

Its base URL is only a prefix: it is never requested, and there is no service discovery.
"""

from __future__ import annotations

from functools import cache
from typing import TYPE_CHECKING
from urllib.parse import urlsplit

from pyplay.content.faults import ContentError, NotFoundError
from pyplay.content.network.urls import checked_url, resolved, shown
from pyplay.mirror.documents import Package, read_index, read_packages
from pyplay.mirror.hashes import check_hashes, check_listed
from pyplay.mirror.provider_source import no_platform

if TYPE_CHECKING:
    from pathlib import Path

    from pyplay.content.network.web import Web
    from pyplay.content.server import Progress
    from pyplay.mirror.address import Address

_HELP = "write https://HOST/PATH/"


class NetworkMirror:
    """The mirror at `url`; with `unverified`, archives for which it lists no hash are accepted.

    A directory is read by its `file:` URL, with a DirectoryWeb.
    """

    def __init__(self, url: str, web: Web, *, unverified: bool = False) -> None:
        self.url = url if url.startswith("file:") else base_url(url)
        self.shown = shown(self.url)
        self._web, self._unverified = web, unverified
        self._packages = cache(self._ask)

    def versions(self, address: Address) -> list[str]:
        """Return the versions that the mirror lists. Raises NotFoundError if it has no such provider."""
        try:
            answer, where = self._web.json(resolved(self.url, f"{address}/index.json"))
        except NotFoundError as error:
            message = f"the mirror {self.shown} does not have {address}"
            raise NotFoundError.of("not-found", message, help="check the address and the mirror") from error
        return read_index(answer, shown(where))

    def packages(self, address: Address, version: str) -> dict[str, Package]:
        """Return the archives of a listed version by platform, with absolute URLs."""
        return self._packages(address, version)

    def platforms(self, address: Address, version: str) -> list[str]:
        """Return the platforms of a listed version."""
        return list(self.packages(address, version))

    def fetch(self, address: Address, version: str, platform: str, target: Path, progress: Progress) -> None:
        """Write an archive to `target`; every hash of a known scheme must match."""
        packages = self.packages(address, version)
        package = packages.get(platform)
        if package is None:
            raise no_platform(address, version, platform, packages, self.shown)
        name = f"{address} {version} {platform}"
        check_listed(package.hashes, name, unverified=self._unverified)
        self._web.download(package.url, target, progress=progress)
        try:
            check_hashes(target, package.hashes, name, unverified=self._unverified)
        except ContentError:
            target.unlink(missing_ok=True)
            raise

    def _ask(self, address: Address, version: str) -> dict[str, Package]:
        try:
            answer, where = self._web.json(resolved(self.url, f"{address}/{version}.json"))
        except NotFoundError as error:
            message = f"the mirror {self.shown} lists {address} {version}, but does not have it"
            raise ContentError.of("bad-mirror", message, help="report this to the mirror's maintainer") from error
        packages = read_packages(answer, shown(where))
        return {key: Package(self._link(where, each.url), each.hashes) for key, each in packages.items()}

    def _link(self, where: str, url: str) -> str:
        """Return where an archive is: relative to its document, after the redirects that led there."""
        link = resolved(where, url)
        if self.url.startswith("file:"):
            return link
        if urlsplit(link).scheme != "https":
            message = f"{shown(where)} points to {shown(link)}, which is not https"
            raise ContentError.of("insecure-archive", message, help="report this to the mirror's maintainer")
        return checked_url(link, https_only=True)


def base_url(url: str) -> str:
    """Return the URL that documents are relative to, with a slash at its end. Raises ContentError if invalid."""
    whole = checked_url(url, https_only=True)
    if "?" in url or "#" in url:
        raise ContentError.of("bad-url", f"{shown(url)} is not a base URL: it has a query or a fragment", help=_HELP)
    return whole if whole.endswith("/") else whole + "/"

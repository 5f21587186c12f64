"""Download providers from another mirror, with Terraform's provider network mirror protocol.

The mirror's base URL is only a prefix for other URLs. It is never requested itself, and there is no service discovery.
"""

from functools import cache
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

from pyplay.galaxy.errors import ContentError, NotFoundError
from pyplay.galaxy.mirror.address import ProviderAddress
from pyplay.galaxy.mirror.documents import Package, parse_package, read_archives, read_index
from pyplay.galaxy.mirror.hashes import check_hashes, check_listed
from pyplay.galaxy.mirror.provider_source import no_platform_error
from pyplay.galaxy.network.urls import checked_url, display_url, resolve_link
lazy from pyplay.galaxy.network.web import Web
lazy from pyplay.galaxy.server import Progress

_HELP = "write https://HOST/PATH/"


class NetworkMirror:
    """The client for the providers in the mirror at `url`.

    If `unverified` is true, archives without hashes are accepted. For a local mirror, pass a `file:` URL and a
    `DirectoryWeb`.
    """

    def __init__(self, url: str, web: Web, *, unverified: bool = False) -> None:
        self.url = url if url.startswith("file:") else base_url(url)
        self.shown = display_url(self.url)
        self._web, self._unverified = web, unverified
        self._archives = cache(self._fetch_archives)

    def versions(self, address: ProviderAddress) -> list[str]:
        """Return the versions that the mirror lists. Raises NotFoundError if it has no such provider."""
        try:
            document, document_url = self._web.json(resolve_link(self.url, f"{address}/index.json"))
        except NotFoundError as error:
            message = f"the mirror {self.shown} does not have {address}"
            raise NotFoundError.of("not-found", message, help="check the address and the mirror") from error
        return read_index(document, display_url(document_url))

    def package(self, address: ProviderAddress, version: str, platform: str) -> Package:
        """Return one archive of a listed version, with an absolute URL. The entries of other platforms are not read."""
        entries, document_url = self._archives(address, version)
        if platform not in entries:
            raise no_platform_error(address, version, platform, entries, self.shown)
        package = parse_package(entries[platform], platform, display_url(document_url))
        return Package(self._archive_url(document_url, package.url), package.hashes)

    def platforms(self, address: ProviderAddress, version: str) -> list[str]:
        """Return the platforms of a listed version."""
        return list(self._archives(address, version)[0])

    def fetch(self, address: ProviderAddress, version: str, platform: str, target: Path, progress: Progress) -> None:
        """Download an archive to `target`, and check it against all supported hashes that the mirror lists."""
        package, name = self.package(address, version, platform), f"{address} {version} {platform}"
        check_listed(package.hashes, name, unverified=self._unverified)
        self._web.download(package.url, target, progress=progress)
        try:
            check_hashes(target, package.hashes, name, unverified=self._unverified)
        except ContentError:
            target.unlink(missing_ok=True)
            raise

    def _fetch_archives(self, address: ProviderAddress, version: str) -> tuple[dict[str, Any], str]:
        try:
            document, document_url = self._web.json(resolve_link(self.url, f"{address}/{version}.json"))
        except NotFoundError as error:
            message = f"the mirror {self.shown} lists {address} {version}, but does not have it"
            raise ContentError.of("bad-mirror", message, help="report this to the mirror's maintainer") from error
        return read_archives(document, display_url(document_url)), document_url

    def _archive_url(self, document_url: str, url: str) -> str:
        """Return the absolute URL of an archive.

        A relative `url` is resolved against the document's URL after redirects.
        """
        link = resolve_link(document_url, url)
        if self.url.startswith("file:"):
            return link
        if urlsplit(link).scheme != "https":
            message = f"{display_url(document_url)} points to {display_url(link)}, which is not https"
            raise ContentError.of("insecure-archive", message, help="report this to the mirror's maintainer")
        return checked_url(link, https_only=True)


def base_url(url: str) -> str:
    """Validate a mirror's base URL, and return it with a trailing slash. Raises ContentError if it is invalid."""
    normalized = checked_url(url, https_only=True)
    if "?" in url or "#" in url:
        raise ContentError.of(
            "bad-url", f"{display_url(url)} is not a base URL: it has a query or a fragment", help=_HELP
        )
    return normalized if normalized.endswith("/") else normalized + "/"

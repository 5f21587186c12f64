"""Galaxy servers: API version 3 for collections, and version 1 for roles.

Source: the responses of galaxy.ansible.com; the requests of ansible-galaxy 2.21.
"""

from __future__ import annotations

from contextlib import suppress
from typing import TYPE_CHECKING, Any
from urllib.parse import quote, urlencode, urljoin

from pyplay.base.fork_safety import cached_property
from pyplay.base.source.shapes import is_list, is_map
from pyplay.galaxy.errors import ContentError, NotFoundError
from pyplay.galaxy.network.urls import display_url, origin_of_url, resolve_link
from pyplay.galaxy.server import Release, download_release
from pyplay.galaxy.versions import newest_role

if TYPE_CHECKING:
    from collections.abc import Iterator
    from pathlib import Path

    from pyplay.galaxy.names import ContentAddress
    from pyplay.galaxy.network.web import Web
    from pyplay.galaxy.server import Progress

_MAX_PAGES = 1000


class GalaxyServer:
    """The client for the Galaxy server at `url`. `web` adds the credentials."""

    def __init__(self, url: str, web: Web, *, name: str = "") -> None:
        self.name = name
        self.url, self._web = url if url.endswith("/") else url + "/", web

    @cached_property
    def _api_urls(self) -> dict[str, str]:
        """The base URL of each API version that the server offers, keyed by `v1`, `v3` and so on."""
        bases = [self.url] if self.url.endswith("/api/") else [urljoin(self.url, "api/"), self.url]
        if "/api/" in self.url:  # such as Automation Hub's /api/automation-hub/content/published/
            bases.reverse()
        for base in bases:
            try:
                response, final_url = self._json(base)
            except NotFoundError:
                continue
            api_versions = _as_mapping(response).get("available_versions")
            if is_map(api_versions):
                return {
                    str(key): resolve_link(final_url, str(relative_url)) for key, relative_url in api_versions.items()
                }
        message = f"{self.url} does not offer a Galaxy API"
        raise ContentError.of("bad-answer", message, help="use the URL that ends in /api/")

    def versions(self, address: ContentAddress) -> list[str]:
        """Return the versions of a collection. Raises NotFoundError if the server does not have it."""
        base = self._api_urls.get("v3")
        if base is None:
            raise NotFoundError.of("not-found", f"{self.url} does not serve collections (no v3 API)")
        url = urljoin(base, f"collections/{address.namespace}/{address.name}/versions/?limit=100")
        return [str(version_info.get("version")) for version_info in self._pages(url)]

    def _pages(self, url: str) -> Iterator[dict[Any, Any]]:
        """Yield the items of a paginated list."""
        for _ in range(_MAX_PAGES):
            response, final_url = self._json(url)
            page = _as_mapping(response)
            yield from _mappings_in(page.get("data", page.get("results")))
            next_url = _as_mapping(page.get("links")).get("next") or page.get("next_link") or page.get("next")
            if not next_url:
                return
            url = resolve_link(final_url, str(next_url))
        raise ContentError.of("bad-answer", f"{display_url(url)} has more than {_MAX_PAGES} pages")

    def _json(self, url: str) -> tuple[Any, str]:
        return self._web.json(self._checked(url))

    def _checked(self, url: str) -> str:
        """Return `url`, a link from the server. Raises ContentError if it downgrades https to http."""
        if origin_of_url(self.url)[0] == "https" and origin_of_url(url)[0] != "https":
            message = f"{display_url(self.url)} points from https to {display_url(url)}"
            raise ContentError.of("insecure-redirect", message, help="report this to the server's maintainer")
        return url

    def release(self, address: ContentAddress, version: str) -> Release:
        """Return the metadata of one version of a collection."""
        url = urljoin(self._api_urls["v3"], f"collections/{address.namespace}/{address.name}/versions/{version}/")
        response, final_url = self._json(url)
        table = _as_mapping(response)
        sha256, link = _as_mapping(table.get("artifact")).get("sha256"), table.get("download_url")
        if not link or not sha256:
            message = f"{url} is missing download_url or sha256"
            raise ContentError.of("bad-answer", message, help="report this to the server's maintainer")
        dependencies = _as_mapping(_as_mapping(table.get("metadata")).get("dependencies"))
        signatures = tuple(str(signature.get("signature")) for signature in _mappings_in(table.get("signatures")))
        return Release(
            str(address),
            version,
            resolve_link(final_url, str(link)),
            (f"zh:{sha256}",),
            {str(k): str(v) for k, v in dependencies.items()},
            signatures,
        )

    def role(self, address: ContentAddress, version: str) -> Release:
        """Return `version` of a role, or its newest version if `version` is "". Raises NotFoundError."""
        base = self._api_urls.get("v1")
        if base is None:
            raise NotFoundError.of("not-found", f"{self.url} does not serve roles (no v1 API)")
        url = urljoin(base, "roles/?" + urlencode({"owner__username": address.namespace, "name": address.name}))
        response, _ = self._json(url)
        for role in _mappings_in(_as_mapping(response).get("results")):
            if str(role.get("name")) == address.name:
                return self._role_release(str(address), role, version)
        raise NotFoundError.of("not-found", f"{self.url} has no role {address}", help="check the name")

    def _role_release(self, name: str, role: dict[Any, Any], version: str) -> Release:
        releases = {
            str(version_info.get("name")): version_info
            for version_info in _mappings_in(_as_mapping(role.get("summary_fields")).get("versions"))
        }
        if version not in releases:  # the summary may list only some of the versions
            listing = urljoin(self._api_urls["v1"], f"roles/{quote(str(role.get('id')), safe='')}/versions/")
            with suppress(NotFoundError):
                releases |= {
                    str(version_info.get("name")): version_info
                    for version_info in self._pages(f"{listing}?page_size=50")
                }
        branch = str(role.get("github_branch") or "master")
        selected_version = version or newest_role(releases) or branch
        if releases and selected_version not in {*releases, branch}:
            message = f"the role {name} has no version {version}"
            raise ContentError.of("no-version", message, help=f"available versions: {', '.join(sorted(releases))}")
        link = releases.get(selected_version, {}).get("download_url")
        user, repository = role.get("github_user"), role.get("github_repo")
        url = str(link) if link else f"https://github.com/{user}/{repository}/archive/{selected_version}.tar.gz"
        return Release(name, selected_version, resolve_link(self.url, url), (), {})

    def fetch(self, release: Release, target: Path, progress: Progress) -> None:
        """Download the archive to `target`. Raises ContentError if it does not match the listed hashes."""
        self._checked(release.url)
        download_release(self._web, release, target, progress, source=self.url, kind="server")


def _as_mapping(value: Any) -> dict[Any, Any]:
    return value if is_map(value) else {}


def _mappings_in(value: Any) -> list[dict[Any, Any]]:
    return [item for item in value if is_map(item)] if is_list(value) else []

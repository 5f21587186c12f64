"""Galaxy servers: API version 3 for collections, and version 1 for roles.

Source: the responses of galaxy.ansible.com and of pulp-ansible; the requests of ansible-galaxy 2.21.
"""

from collections.abc import Iterable, Iterator
from functools import cached_property
from typing import Any
from urllib.parse import quote, urlencode, urljoin
lazy from pathlib import Path

from pyplay.base.source.shapes import is_list, is_map
from pyplay.galaxy.errors import ContentError, NotFoundError
from pyplay.galaxy.network.urls import display_url, origin_of_url, resolve_link
from pyplay.galaxy.server import Progress, Release, as_mapping, download_release, mappings_in
from pyplay.galaxy.versions import ANY, newest_role
lazy from pyplay.galaxy.names import ContentAddress
lazy from pyplay.galaxy.network.web import Web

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
            api_versions = as_mapping(response).get("available_versions")
            if is_map(api_versions):
                root = final_url.removesuffix("/") + "/"
                links = {key: link for key in ("v1", "v3") if isinstance(link := api_versions.get(key), str)}
                return {key: resolve_link(root, link).removesuffix("/") + "/" for key, link in links.items()}
        message = f"{self.url} does not offer a Galaxy API"
        raise ContentError.of("bad-answer", message, help="use the URL that ends in /api/")

    def versions(self, address: ContentAddress) -> list[str]:
        """Return the versions of a collection. Raises NotFoundError if the server does not have it."""
        base = self._api_urls.get("v3")
        if base is None:
            raise NotFoundError.of("not-found", f"{self.url} does not serve collections (no v3 API)")
        url = urljoin(base, f"collections/{address.namespace}/{address.name}/versions/?limit=100")
        if versions := [str(entry["version"]) for entry in self._pages(url) if entry.get("version")]:
            return versions
        raise NotFoundError.of("not-found", f"{self.url} has no collection {address}")  # pulp-ansible gives no 404

    def _pages(self, url: str) -> Iterator[dict[Any, Any]]:
        """Yield the items of a paginated list."""
        for _ in range(_MAX_PAGES):
            response, final_url = self._json(url)
            page = as_mapping(response)
            if not is_list(items := page.get("data", page.get("results"))):
                message = f"{display_url(url)} did not return a list"
                raise ContentError.of("bad-answer", message, help="report this to the server's maintainer")
            yield from mappings_in(items)
            next_url = as_mapping(page.get("links")).get("next") or page.get("next_link") or page.get("next")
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
        table = as_mapping(response)
        sha256, link = as_mapping(table.get("artifact")).get("sha256"), table.get("download_url")
        if not link:
            message = f"{url} is missing download_url"
            raise ContentError.of("bad-answer", message, help="report this to the server's maintainer")
        dependencies = as_mapping(as_mapping(table.get("metadata")).get("dependencies"))
        signatures = (entry.get("signature") for entry in mappings_in(table.get("signatures")))
        return Release(
            str(address),
            version,
            resolve_link(final_url, str(link)),
            (f"zh:{sha256}".lower(),) if sha256 else (),
            {str(name): str(versions or ANY) for name, versions in dependencies.items()},
            tuple(map(str, filter(None, signatures))),
        )

    def role(self, address: ContentAddress, version: str) -> Release:
        """Return `version` of a role, or its newest version if `version` is "". Raises NotFoundError."""
        base = self._api_urls.get("v1")
        if base is None:
            raise NotFoundError.of("not-found", f"{self.url} does not serve roles (no v1 API)")
        owner, _, name = str(address).rpartition(".")
        roles = list(self._pages(urljoin(base, "roles/?" + urlencode({"owner__username": owner, "name": name}))))
        for spelling in (str, _folded):  # servers differ in which spellings they take for the same
            for role in roles:
                if spelling(role.get("name")) == spelling(name):
                    return self._role_release(str(address), role, version)
        raise NotFoundError.of("not-found", f"{self.url} has no role {address}", help="check the name")

    def _role_release(self, name: str, role: dict[Any, Any], version: str) -> Release:
        links = _role_links(mappings_in(as_mapping(role.get("summary_fields")).get("versions")))
        if not links.get(version):  # the summary may list only some of the versions
            listing = urljoin(self._api_urls["v1"], f"roles/{quote(str(role.get('id')), safe='')}/versions/")
            try:
                links |= _role_links(self._pages(f"{listing}?page_size=50"))
            except NotFoundError:
                if not links:
                    raise
        user, repository, branch = (role.get(f"github_{key}") for key in ("user", "repo", "branch"))
        branch = str(branch or "master")
        selected = version or newest_role(links) or branch
        url = links.get(selected)
        if not url and user and repository and (selected in {*links, branch, "master"} or not links):
            url = f"https://github.com/{user}/{repository}/archive/{selected}.tar.gz"
        if not url:
            available = ", ".join(sorted(links)) or "none"
            message = f"the role {name} has no version {selected}"
            raise ContentError.of("no-version", message, help=f"available versions: {available}")
        return Release(name, selected, resolve_link(self.url, url), (), {})

    def fetch(self, release: Release, target: Path, progress: Progress) -> None:
        """Download the archive to `target`. Raises ContentError if it does not match the listed hashes."""
        self._checked(release.url)
        download_release(self._web, release, target, progress, source=self.url, kind="server")


def _folded(name: Any) -> str:
    return str(name).casefold().replace("-", "_")


def _role_links(entries: Iterable[dict[Any, Any]]) -> dict[str, str]:
    """Return the link to the archive of each version, or "" if the server leaves that to GitHub."""
    return {
        str(entry["name"]): str(entry.get("download_url") or entry.get("source") or "")
        for entry in entries
        if entry.get("name")
    }

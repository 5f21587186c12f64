"""Galaxy servers: API version 3 for collections, and version 1 for roles.

Source: the answers of galaxy.ansible.com; the requests of ansible-galaxy 2.21.
"""

from __future__ import annotations

from contextlib import suppress
from functools import cached_property
from typing import TYPE_CHECKING, Any
from urllib.parse import quote, urlencode, urljoin

from pyplay.content.faults import ContentError, NotFoundError
from pyplay.content.network.urls import origin_of_url, resolved, shown
from pyplay.content.server import Release
from pyplay.content.versions import newest_role
from pyplay.source.shapes import is_list, is_map

if TYPE_CHECKING:
    from collections.abc import Iterator
    from pathlib import Path

    from pyplay.content.names import Address
    from pyplay.content.network.web import Web
    from pyplay.content.server import Progress

_MAX_PAGES = 1000


class GalaxyServer:
    """One server at `url`; `token` is sent only to it."""

    def __init__(self, url: str, web: Web, *, token: str = "", name: str = "") -> None:
        self.name = name
        self.url, self._web = url if url.endswith("/") else url + "/", web
        self._headers = {"Authorization": f"Token {token}"} if token else {}

    @cached_property
    def _interfaces(self) -> dict[str, str]:
        """The URL of each version of the interface that the server announces."""
        bases = [self.url] if self.url.endswith("/api/") else [urljoin(self.url, "api/"), self.url]
        for base in bases:
            try:
                answer, where = self._json(base)
            except NotFoundError:
                continue
            known = _table(answer).get("available_versions")
            if is_map(known):
                return {str(key): resolved(where, str(way)) for key, way in known.items()}
        message = f"{self.url} does not offer a Galaxy API"
        raise ContentError.of("bad-answer", message, help="use the URL that ends in /api/")

    def versions(self, address: Address) -> list[str]:
        """Return the versions of a collection. Raises NotFoundError if the server does not have it."""
        base = self._interfaces.get("v3")
        if base is None:
            raise NotFoundError.of("not-found", f"{self.url} does not serve collections (no v3 API)")
        url = urljoin(base, f"collections/{address.namespace}/{address.name}/versions/?limit=100")
        return [str(each.get("version")) for each in self._pages(url)]

    def _pages(self, url: str) -> Iterator[dict[Any, Any]]:
        """Yield the items of a list that comes in pages."""
        for _ in range(_MAX_PAGES):
            answer, where = self._json(url)
            page = _table(answer)
            yield from _maps(page.get("data", page.get("results")))
            following = _table(page.get("links")).get("next") or page.get("next_link") or page.get("next")
            if not following:
                return
            url = resolved(where, str(following))
        raise ContentError.of("bad-answer", f"{shown(url)} has more than {_MAX_PAGES} pages")

    def _json(self, url: str) -> tuple[Any, str]:
        return self._web.json(url, headers=self._headers_for(url))

    def _headers_for(self, url: str) -> dict[str, str]:
        """Return the headers for a URL that the server named. Raises ContentError if it downgrades https to http."""
        own, other = origin_of_url(self.url), origin_of_url(url)
        if own[0] == "https" and other[0] != "https":
            message = f"{shown(self.url)} points from https to {shown(url)}"
            raise ContentError.of("insecure-redirect", message, help="report this to the server's maintainer")
        return self._headers if own == other else {}

    def release(self, address: Address, version: str) -> Release:
        """Return the metadata of one version of a collection."""
        url = urljoin(self._interfaces["v3"], f"collections/{address.namespace}/{address.name}/versions/{version}/")
        answer, where = self._json(url)
        table = _table(answer)
        sha256, link = _table(table.get("artifact")).get("sha256"), table.get("download_url")
        if not link or not sha256:
            message = f"{url} is missing download_url or sha256"
            raise ContentError.of("bad-answer", message, help="report this to the server's maintainer")
        needs = _table(_table(table.get("metadata")).get("dependencies"))
        signatures = tuple(str(each.get("signature")) for each in _maps(table.get("signatures")))
        return Release(
            str(address),
            version,
            resolved(where, str(link)),
            (f"zh:{sha256}",),
            {str(k): str(v) for k, v in needs.items()},
            signatures,
        )

    def role(self, address: Address, version: str) -> Release:
        """Return a role in `version`, "" for its newest. Raises NotFoundError if it is missing."""
        base = self._interfaces.get("v1")
        if base is None:
            raise NotFoundError.of("not-found", f"{self.url} does not serve roles (no v1 API)")
        url = urljoin(base, "roles/?" + urlencode({"owner__username": address.namespace, "name": address.name}))
        answer, _ = self._json(url)
        for role in _maps(_table(answer).get("results")):
            if str(role.get("name")) == address.name:
                return self._role_release(str(address), role, version)
        raise NotFoundError.of("not-found", f"{self.url} has no role {address}", help="check the name")

    def _role_release(self, name: str, role: dict[Any, Any], version: str) -> Release:
        known = {str(each.get("name")): each for each in _maps(_table(role.get("summary_fields")).get("versions"))}
        if version not in known:  # the summary may list only some of the versions
            listing = urljoin(self._interfaces["v1"], f"roles/{quote(str(role.get('id')), safe='')}/versions/")
            with suppress(NotFoundError):
                known |= {str(each.get("name")): each for each in self._pages(f"{listing}?page_size=50")}
        branch = str(role.get("github_branch") or "master")
        chosen = version or newest_role(known) or branch
        if known and chosen not in {*known, branch}:
            message = f"the role {name} has no version {version}"
            raise ContentError.of("no-version", message, help=f"available versions: {', '.join(sorted(known))}")
        link = known.get(chosen, {}).get("download_url")
        user, repository = role.get("github_user"), role.get("github_repo")
        url = str(link) if link else f"https://github.com/{user}/{repository}/archive/{chosen}.tar.gz"
        return Release(name, chosen, resolved(self.url, url), (), {})

    def fetch(self, release: Release, target: Path, progress: Progress) -> None:
        """Write the archive to `target`. Raises ContentError if it does not match its announced hashes."""
        sha256 = self._web.download(release.url, target, headers=self._headers_for(release.url), progress=progress)
        if release.hashes and f"zh:{sha256}" not in release.hashes:
            target.unlink(missing_ok=True)
            message = (
                f"{release.name} {release.version} from {shown(release.url)} does not match the checksum that "
                f"{self.url} lists"
            )
            raise ContentError.of(
                "wrong-hash", message, help="report this to the server's maintainer; nothing was installed"
            )


def _table(value: Any) -> dict[Any, Any]:
    return value if is_map(value) else {}


def _maps(value: Any) -> list[dict[Any, Any]]:
    return [each for each in value if is_map(each)] if is_list(value) else []

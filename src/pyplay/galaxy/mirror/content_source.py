"""Read roles and collections from a mirror, using the `index.json` and `VERSION.json` documents below `content/`.

A collection's `VERSION.json` also lists its dependencies and signatures. Terraform's protocol does not define these
keys, but clients ignore unknown keys.
"""

import json
import shutil
from collections.abc import Callable
from pathlib import Path
from typing import Any
from urllib.parse import quote, unquote, urljoin, urlsplit

from pyplay.base.source.shapes import is_list, is_map
from pyplay.galaxy.errors import ContentError, NotFoundError
from pyplay.galaxy.metadata import sha256_of
from pyplay.galaxy.mirror.documents import read_index, read_packages
from pyplay.galaxy.mirror.history import default_version, read_history
from pyplay.galaxy.mirror.layout import CONTENT
from pyplay.galaxy.mirror.network import NetworkMirror
from pyplay.galaxy.names import ContentAddress, ContentKind
from pyplay.galaxy.network.urls import display_url, resolve_link
from pyplay.galaxy.server import Progress, Release, download_release
lazy from pyplay.galaxy.network.web import Web

PLATFORM = "any"
_SCHEMES = ("h1:", "zh:")


class MirrorServer:
    """The client for the mirror at `url`, which is an `https:` URL, or a `file:` URL for a local directory.

    If `unverified` is true, archives without hashes are accepted.
    """

    def __init__(self, url: str, web: Web, *, unverified: bool = False) -> None:
        self.name, self.url = "", url if url.endswith("/") else url + "/"
        self._web, self._unverified = web, unverified
        self.providers = NetworkMirror(self.url, web, unverified=unverified)

    def versions(self, address: ContentAddress) -> list[str]:
        """Return the versions of a collection that the mirror lists."""
        return self._index(ContentKind.COLLECTION, address)[0]

    def release(self, address: ContentAddress, version: str) -> Release:
        """Return the metadata of one version of a collection."""
        return self._release(ContentKind.COLLECTION, address, version)

    def role(self, address: ContentAddress, version: str) -> Release:
        """Return `version` of a role, or its newest version if `version` is ""."""
        versions, document = self._index(ContentKind.ROLE, address)
        if version and version not in versions:
            message = f"{self.url} has no version {version} of the role {address}"
            raise NotFoundError.of("not-found", message, help=f"available versions: {', '.join(versions) or 'none'}")
        if not versions:
            raise NotFoundError.of("not-found", f"{self.url} has no version of the role {address}")
        return self._release(ContentKind.ROLE, address, version or default_version(versions, read_history(document)))

    def fetch(self, release: Release, target: Path, progress: Progress) -> None:
        """Download the archive to `target`. Raises ContentError if it does not match the listed hashes."""
        download_release(self._web, release, target, progress, source=self.url, kind="mirror")

    def _index(self, kind: ContentKind, address: ContentAddress) -> tuple[list[str], Any]:
        """Return the versions that an `index.json` lists, and the document."""
        url = urljoin(self.url, f"{directory_of(kind, address)}/index.json")
        document, document_url = self._web.json(url)
        return read_index(document, document_url, any_version=kind is ContentKind.ROLE), document

    def _release(self, kind: ContentKind, address: ContentAddress, version: str) -> Release:
        url = urljoin(self.url, f"{directory_of(kind, address)}/{quote(version, safe='+')}.json")
        try:
            document, document_url = self._web.json(url)
        except NotFoundError as error:
            message = f"{self.url} lists {address} {version}, but does not have it"
            raise ContentError.of("bad-mirror", message, help="report this to the mirror's maintainer") from error
        package = read_packages(document, document_url).get(PLATFORM)
        if package is None:
            message = f"{document_url} has no archive for the platform `{PLATFORM}`"
            raise ContentError.of("bad-mirror", message, help="report this to the mirror's maintainer")
        self._check_hashes(package.hashes, document_url)
        link = resolve_link(document_url, package.url)
        if urlsplit(link).scheme != urlsplit(self.url).scheme:
            message = f"{document_url} points to {display_url(link)}"
            raise ContentError.of(
                "insecure-archive", message, help="report this to the mirror's maintainer: only https:// is accepted"
            )
        dependencies, signatures = document.get("dependencies"), document.get("signatures")
        return Release(
            str(address), version, link, package.hashes,
            {str(key): str(value) for key, value in dependencies.items()} if is_map(dependencies) else {},
            tuple(map(str, signatures)) if is_list(signatures) else (),
        )  # fmt: skip

    def _check_hashes(self, hashes: tuple[str, ...], document_url: str) -> None:
        if any(digest.startswith(_SCHEMES) for digest in hashes):
            return
        if hashes:
            message = f"{document_url} has only unsupported hash schemes: {', '.join(hashes)[:100]}"
            raise ContentError.of(
                "unknown-hash", message, help="report this to the mirror's maintainer: only h1: and zh: are supported"
            )
        if not self._unverified:
            message = f"{document_url} has no hashes"
            raise ContentError.of("no-hash", message, help="set `unverified: true` on this source to accept it anyway")


def directory_of(kind: ContentKind, address: ContentAddress) -> str:
    """Return the directory of a role or collection, relative to the mirror's root."""
    return f"{CONTENT}/{kind}s/{address.host}/{address.namespace}/{address.name}"


class DirectoryWeb:
    """Serves the files below `root` by their `file:` URLs, through the Web interface."""

    def __init__(self, root: Path) -> None:
        self._root = root.resolve()

    def json(self, url: str) -> tuple[Any, str]:
        """Return the JSON document at `url`, and `url`. Raises NotFoundError if there is no file."""
        path = self._path(url)
        try:
            return json.loads(path.read_bytes()), url
        except (FileNotFoundError, NotADirectoryError) as error:
            raise NotFoundError.of("not-found", f"{path} not found") from error
        except (OSError, ValueError, RecursionError) as error:
            message = f"{path} cannot be read: {error}"
            raise ContentError.of("bad-mirror", message, help="see `pyplay mirror verify`") from error

    def download(self, url: str, target: Path, *, progress: Callable[[int, int | None], None] | None = None) -> str:
        """Copy the file at `url` to `target`; return its SHA-256."""
        path = self._path(url)
        try:
            shutil.copyfile(path, target)
        except OSError as error:
            if path.is_file():
                message = f"{path} cannot be copied to {target}: {error.strerror}"
                raise ContentError.of("unwritable", message, help="check free space and permissions") from error
            message = f"{path} cannot be read: {error.strerror}"
            raise ContentError.of("bad-mirror", message, help="see `pyplay mirror verify`") from error
        if progress is not None:
            size = target.stat().st_size
            progress(size, size)
        return sha256_of(target)

    def _path(self, url: str) -> Path:
        path = Path(unquote(urlsplit(url).path)).resolve()
        if not path.is_relative_to(self._root):
            raise ContentError.of("bad-mirror", f"{url} is not below {self._root}", help="rebuild that mirror")
        return path

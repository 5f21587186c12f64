"""The sources of roles and collections, in order. Each item comes from the first source that has it."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from fnmatch import fnmatchcase
from itertools import dropwhile
from operator import methodcaller
from urllib.parse import urlsplit

from pyplay.base.dataclass import dataclass, replace
from pyplay.galaxy.errors import ContentError, NotFoundError, UnknownCollectionError
from pyplay.galaxy.lock import LockEntry, mirror_name, mirror_versions
from pyplay.galaxy.names import DEFAULT_HOST, ContentAddress, ContentKind, address_of
lazy from pyplay.galaxy.server import ContentServer, Release


@dataclass(frozen=True, slots=True)
class ConfiguredSource:
    """One server or mirror, with the rules for when it is used. If it lacks an item, the next source is tried.

    Attributes:
        include: Patterns for the names that this source is used for. If empty, it is used for all names.
        exclude: Patterns for the names that this source is not used for.
        direct: True for a Galaxy server, false for a mirror.
        next_on_error: Whether the next source is also tried when this source fails.
    """

    server: ContentServer
    include: tuple[str, ...] = ()
    exclude: tuple[str, ...] = ()
    direct: bool = False
    next_on_error: bool = False

    def serves(self, name: str) -> bool:
        """Whether this source is used for `name`, which has the form NAMESPACE.NAME."""
        is_included = not self.include or any(fnmatchcase(name, pattern) for pattern in self.include)
        return is_included and not any(fnmatchcase(name, pattern) for pattern in self.exclude)


class Sources:
    """Looks up roles and collections in a list of sources.

    `make_server` returns the Galaxy server at a URL. `print_line` reports a source that failed and was skipped. With
    `pools`, a collection has the versions of all Galaxy servers, as in ansible-galaxy. A mirror still hides the rest.
    """

    def __init__(
        self, sources: Sequence[ConfiguredSource], *, make_server: Callable[[str], ContentServer], offline: bool,
        print_line: Callable[[str], None], pools: bool = False,
    ) -> None:  # fmt: skip
        self._pools = pools
        self._sources, self._make_server, self._offline, self._print_line = sources, make_server, offline, print_line
        self._found: dict[str, dict[str, ContentServer]] = {}
        self._releases: dict[tuple[str, str], Release] = {}
        self._explicit_servers: dict[str, ContentServer] = {}

    def set_server(self, name: str, server: str) -> None:
        """Fetch `name` from the Galaxy `server` (a URL or a configured name) instead of the configured Galaxy servers.

        This implements the `source` key of a requirement. Mirrors are still used.
        """
        configured = [
            source.server for source in self._sources
            if source.direct and server.rstrip("/") in (source.server.url.rstrip("/"), source.server.name)
        ]  # fmt: skip
        self._explicit_servers[name] = configured[0] if configured else self._make_server(server)

    def address(self, name: str) -> ContentAddress:
        """Return the full address of `name`. The host in it comes from `set_server`, or else is the default host."""
        explicit_server = self._explicit_servers.get(name)
        host = urlsplit(explicit_server.url).hostname if explicit_server else None
        return address_of(name, host or DEFAULT_HOST)

    def versions(self, name: str) -> list[str]:
        """Return the versions of the collection `name` in the first source that has it."""
        return list(self._find_collection(name))

    def dependencies(self, name: str, version: str) -> Mapping[str, str]:
        """Return the version ranges of a release's dependencies."""
        return self.release(name, version).dependencies

    def release(self, name: str, version: str) -> Release:
        """Return the metadata of one version of a collection."""
        if (name, version) not in self._releases:
            self._releases[name, version] = self.server(name, version).release(self.address(name), version)
        return self._releases[name, version]

    def server(self, name: str, version: str) -> ContentServer:
        """Return the first server that has one of the `versions` of the collection `name`."""
        return self._find_collection(name)[version]

    def find_mirrored(self, entry: LockEntry) -> tuple[ContentServer, Release] | None:
        """Return the first mirror that has exactly the content of `entry`, and its release."""
        address = self.address(mirror_name(entry.name))

        def query(server: ContentServer) -> Release:
            for version in mirror_versions(entry):
                if entry.kind is ContentKind.COLLECTION and version not in server.versions(address):
                    break
                with suppress(NotFoundError):
                    release = (server.role if entry.kind is ContentKind.ROLE else server.release)(address, version)
                    if entry.content_hash in release.hashes:
                        return release
            raise NotFoundError.of("not-found", f"{server.url} does not have the {entry}")

        return self.query_mirrors(str(address), query)

    def query_mirrors[T](self, name: str, query: Callable[[ContentServer], T]) -> tuple[ContentServer, T] | None:
        """Call `query` on each mirror that is configured for `name`, and skip those for which it raises NotFoundError.

        Return the first remaining mirror with its result, or None if no mirror has the item.
        """
        return self._query([source for source in self._sources_for(name) if not source.direct], query)

    def role(self, name: str, version: str) -> tuple[ContentServer, Release]:
        """Return the first source that has the role, and its release."""
        return self._query_or_raise(name, "role", lambda server: server.role(self.address(name), version))

    def _find_collection(self, name: str) -> dict[str, ContentServer]:
        if name not in self._found:
            query = methodcaller("versions", self.address(name))
            first, versions = self._query_or_raise(name, "collection", query)
            found = dict.fromkeys(versions, first)
            servers = [source for source in self._sources_for(name) if source.direct and self._pools]
            for source in list(dropwhile(lambda source: source.server is not first, servers))[1:]:
                if answer := self._query([replace(source, next_on_error=True)], query):
                    found = dict.fromkeys(answer[1], answer[0]) | found
            self._found[name] = found
        return self._found[name]

    def _query_or_raise[T](self, name: str, kind: str, query: Callable[[ContentServer], T]) -> tuple[ContentServer, T]:
        sources = self._sources_for(name)
        if answer := self._query(sources, query):
            return answer
        if self._offline:
            message = f"the {kind} {name} is not installed, and --offline prevents downloading it"
            raise NotFoundError.of("offline", message, help="install it once without --offline")
        tried = (
            ", ".join(source.server.url for source in sources) or "any source, because no source is configured for it"
        )
        raise (NotFoundError if kind == "role" else UnknownCollectionError).of(
            "not-found", f"the {kind} {name} was not found at {tried}", help="check its name and version"
        )

    def _query[T](
        self, sources: Sequence[ConfiguredSource], query: Callable[[ContentServer], T]
    ) -> tuple[ContentServer, T] | None:
        for source in sources:
            if self._offline and not source.server.url.startswith("file:"):
                continue
            try:
                return source.server, query(source.server)
            except NotFoundError:
                continue
            except ContentError as error:
                if not source.next_on_error:
                    raise
                self._print_line(f"warning: {error}; trying the next source")
        return None

    def _sources_for(self, name: str) -> list[ConfiguredSource]:
        """Return the sources to try for `name`, in order. A server from `set_server` replaces the Galaxy servers."""
        matching = [source for source in self._sources if source.serves(name)]
        explicit_server = self._explicit_servers.get(name)
        if explicit_server is None:
            return matching
        first = next((number for number, source in enumerate(matching) if source.direct), len(matching))
        replacement = (
            replace(matching[first], server=explicit_server)
            if first < len(matching)
            else ConfiguredSource(explicit_server, direct=True)
        )
        return [*matching[:first], replacement, *(source for source in matching[first:] if not source.direct)]

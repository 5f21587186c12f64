"""The sources of roles and collections, in order. Each item comes from the first source that has it."""

from __future__ import annotations

from contextlib import suppress
from fnmatch import fnmatchcase
from typing import TYPE_CHECKING, TypeVar
from urllib.parse import urlsplit

from pyplay.content.faults import ContentError, NotFoundError
from pyplay.content.mirror_names import mirror_name, mirror_versions
from pyplay.content.names import DEFAULT_HOST, Kind, address_of
from pyplay.startup.dataclass import dataclass, replace

if TYPE_CHECKING:
    from collections.abc import Callable, Mapping, Sequence

    from pyplay.content.lock import Locked
    from pyplay.content.names import Address
    from pyplay.content.server import Release, Server

_T = TypeVar("_T")


@dataclass(frozen=True, slots=True)
class Source:
    """One source, used for the names that match `include` (all if it is empty) and not `exclude`.

    `direct` marks Galaxy servers, which a requirement's own `source` replaces. The next source is tried if this one
    lacks the item, and with `next_on_error` also if it fails.
    """

    server: Server
    include: tuple[str, ...] = ()
    exclude: tuple[str, ...] = ()
    direct: bool = False
    next_on_error: bool = False

    def serves(self, name: str) -> bool:
        """Whether it is asked for `name`, NAMESPACE.NAME."""
        wanted = not self.include or any(fnmatchcase(name, each) for each in self.include)
        return wanted and not any(fnmatchcase(name, each) for each in self.exclude)


class Sources:
    """All sources; `make` returns the Galaxy server at a URL, `say` reports one that failed and was skipped."""

    def __init__(
        self, sources: Sequence[Source], *, make: Callable[[str], Server], offline: bool,
        say: Callable[[str], None],
    ) -> None:  # fmt: skip
        self._sources, self._make, self._offline, self._say = sources, make, offline, say
        self._homes: dict[str, tuple[Server, list[str]]] = {}
        self._releases: dict[tuple[str, str], Release] = {}
        self._named: dict[str, Server] = {}

    def name_server(self, name: str, server: str) -> None:
        """Take `name` from the Galaxy `server`, a URL or the name of a configured one, or from a mirror of it."""
        known = [
            each.server for each in self._sources
            if each.direct and server.rstrip("/") in (each.server.url.rstrip("/"), each.server.name)
        ]  # fmt: skip
        self._named[name] = known[0] if known else self._make(server)

    def address(self, name: str) -> Address:
        """Return the address of `name`; its host comes from the server that its requirement names."""
        named = self._named.get(name)
        host = urlsplit(named.url).hostname if named else None
        return address_of(name, host or DEFAULT_HOST)

    def versions(self, name: str) -> list[str]:
        """Return the versions that the first source with `name` has."""
        return self._home(name)[1]

    def dependencies(self, name: str, version: str) -> Mapping[str, str]:
        """Return the version ranges of a release's dependencies."""
        return self.release(name, version).dependencies

    def release(self, name: str, version: str) -> Release:
        """Return the metadata of one version of a collection."""
        if (name, version) not in self._releases:
            self._releases[name, version] = self._home(name)[0].release(self.address(name), version)
        return self._releases[name, version]

    def server(self, name: str) -> Server:
        """Return where the collection `name` comes from."""
        return self._home(name)[0]

    def copy_of(self, entry: Locked) -> tuple[Server, Release] | None:
        """Return the first mirror that has exactly the content of `entry`, and its release."""
        address = self.address(mirror_name(entry.name))

        def ask(server: Server) -> Release:
            for version in mirror_versions(entry):
                if entry.kind is Kind.COLLECTION and version not in server.versions(address):
                    break
                with suppress(NotFoundError):
                    release = (server.role if entry.kind is Kind.ROLE else server.release)(address, version)
                    if entry.content_hash in release.hashes:
                        return release
            raise NotFoundError.of("not-found", f"{server.url} does not have the {entry}")

        return self.ask_mirrors(str(address), ask)

    def ask_mirrors(self, name: str, ask: Callable[[Server], _T]) -> tuple[Server, _T] | None:
        """Return the first mirror for `name` for which `ask` does not raise NotFoundError, and the answer."""
        return self._ask([each for each in self._of(name) if not each.direct], ask)

    def role(self, name: str, version: str) -> tuple[Server, Release]:
        """Return the first source that has the role, and its release."""
        return self._first(name, "role", lambda server: server.role(self.address(name), version))

    def _home(self, name: str) -> tuple[Server, list[str]]:
        if name not in self._homes:
            address = self.address(name)
            self._homes[name] = self._first(name, "collection", lambda server: server.versions(address))
        return self._homes[name]

    def _first(self, name: str, kind: str, ask: Callable[[Server], _T]) -> tuple[Server, _T]:
        sources = self._of(name)
        if answer := self._ask(sources, ask):
            return answer
        if self._offline:
            message = f"the {kind} {name} is not installed, and --offline prevents downloading it"
            raise NotFoundError.of("offline", message, help="install it once without --offline")
        asked = ", ".join(each.server.url for each in sources) or "any source, because no source is configured for it"
        raise NotFoundError.of(
            "not-found", f"the {kind} {name} was not found at {asked}", help="check its name and version"
        )

    def _ask(self, sources: Sequence[Source], ask: Callable[[Server], _T]) -> tuple[Server, _T] | None:
        for source in sources:
            if self._offline and not source.server.url.startswith("file:"):
                continue
            try:
                return source.server, ask(source.server)
            except NotFoundError:
                continue
            except ContentError as error:
                if not source.next_on_error:
                    raise
                self._say(f"warning: {error}; trying the next source")
        return None

    def _of(self, name: str) -> list[Source]:
        """Return the sources that are asked for `name`, in their order."""
        chosen = [each for each in self._sources if each.serves(name)]
        named = self._named.get(name)
        if named is None:
            return chosen
        first = next((number for number, each in enumerate(chosen) if each.direct), len(chosen))
        own = replace(chosen[first], server=named) if first < len(chosen) else Source(named, direct=True)
        return [*chosen[:first], own, *(each for each in chosen[first:] if not each.direct)]

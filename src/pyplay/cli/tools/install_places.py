"""The install locations and sources of roles and collections, from the settings and `pyplay.yml`."""

from __future__ import annotations

import os
from pathlib import Path
from typing import TYPE_CHECKING, Any

from pyplay.content import installed
from pyplay.content.faults import ContentError, NotFoundError
from pyplay.content.galaxy import GalaxyServer
from pyplay.content.names import DEFAULT_HOST, Kind
from pyplay.content.network.credentials import read_credentials
from pyplay.content.network.web import HttpWeb
from pyplay.content.signatures import Keys
from pyplay.content.sources import Source, Sources
from pyplay.content.sources_file import NAME as SOURCES
from pyplay.content.sources_file import Method, SourceEntry, read_sources
from pyplay.diagnostics.errors import OptionsError
from pyplay.mirror.content_source import DirectoryWeb, MirrorServer
from pyplay.mirror.network import NetworkMirror, base_url
from pyplay.mirror.registry import Registry
from pyplay.mirror.services import read_services
from pyplay.mirror.zips import ZipDirectory
from pyplay.source import outside
from pyplay.source.config.catalogue import Catalogue
from pyplay.source.ownership import is_world_writable
from pyplay.source.settings import Settings, load_settings
from pyplay.source.shapes import is_map
from pyplay.source.yaml import load_file

if TYPE_CHECKING:
    from collections.abc import Callable, Mapping, Sequence

    from pyplay.content.server import Server
    from pyplay.content.work import FetchContext
    from pyplay.mirror.content import ContentMirror
    from pyplay.mirror.provider_source import ProviderSource
    from pyplay.mirror.requirements import Place, WantedProvider

_REFUSED_OPTIONS = ("username", "password", "auth_url", "client_id", "client_secret")


class InstallPlaces:
    """The settings, and the directories and servers that they name.

    `timeout` (seconds) and `insecure` (accept any certificate) override the settings. `token` is for the server named
    on the command line.
    """

    def __init__(
        self, environ: Mapping[str, str], cwd: str, *, timeout: int | None = None, insecure: bool = False,
        token: str = "",
    ) -> None:  # fmt: skip
        self._timeout, self._insecure, self._token_option = timeout, insecure, token
        self.settings: Settings = load_settings(environ, cwd)
        self._environ = environ
        self._provider_sources: dict[Place, ProviderSource] = {}
        self._catalogue, self._cwd = Catalogue(self.settings, environ, cwd), Path(cwd)

    def collections(self, path: str | None = None) -> list[Path]:
        """Return the directories that hold collections, or only `path` if it is given."""
        return [_plain(path)] if path else [Path(each) for each in self.settings.collections_path]

    def roles(self, path: str | None = None) -> list[Path]:
        """Return the directories that hold roles, or only `path` if it is given."""
        return [Path(path).expanduser().absolute()] if path else [Path(each) for each in self.settings.roles_path]

    def roots(self, kind: Kind, path: str | None) -> list[Path]:
        """Return the directories that hold content of `kind`."""
        return self.collections(path) if kind is Kind.COLLECTION else self.roles(path)

    def web(self) -> HttpWeb:
        """Return the HTTP client for servers."""
        timeout = self._catalogue.find("GALAXY_SERVER_TIMEOUT")
        ignore = self._catalogue.find("GALAXY_IGNORE_CERTS")
        seconds = self._timeout or (float(timeout.value) if timeout else 60)
        return HttpWeb(seconds, verify=not (self._insecure or (ignore and ignore.value)))

    def _mirror_web(self) -> HttpWeb:
        """Return the HTTP client for mirrors, which follows their protocol and has per-host credentials."""
        web, credentials = self.web(), read_credentials(self._environ)
        return HttpWeb(web.timeout, verify=web.verify, https_only=True, json_type=True, credentials=credentials)

    def provider_source(self, wanted: WantedProvider) -> ProviderSource:
        """Return the source of a provider. Providers from the same place share one source object."""
        place = wanted.place
        if place not in self._provider_sources:
            self._provider_sources[place] = self._provider_source(place)
        return self._provider_sources[place]

    def _provider_source(self, place: Place) -> ProviderSource:
        if place.kind == "directory":
            return ZipDirectory(Path(place.at))
        web = self._mirror_web()
        if place.kind == "mirror":
            return NetworkMirror(place.at, web, unverified=place.unverified)
        return Registry(web, url=place.at, services=read_services(self._environ), unverified=place.unverified)

    def sources(
        self, named: str | None, *, offline: bool, say: Callable[[str], None], building: ContentMirror | None = None
    ) -> Sources:
        """Return the Galaxy server `named` (a URL or a configured name), or else the sources in `pyplay.yml`.

        Without that file, return the configured servers in order. A mirror that is `building` is left out:
        as its own source it would never get a newer version.
        """
        if named:
            sources = [Source(self.server(named), direct=True)]
        else:
            path = self._cwd / SOURCES
            entries = self._entries(path) if path.is_file() else []
            entries = [each for each in entries if not (building and building.is_at(each.place))]
            sources = [source for entry in entries or [SourceEntry(Method.DIRECT, "")] for source in self._of(entry)]
        return Sources(sources, make=self.server, offline=offline, say=say)

    def server(self, named: str) -> GalaxyServer:
        """Return the Galaxy server called `named` in the settings, or the one at this URL."""
        return next((each for each in self._known() if each.name == named), None) or self._other(named)

    def mirror(self, place: str, *, unverified: bool = False) -> MirrorServer:
        """Return the mirror at a URL or in a directory."""
        if "://" in place:
            return MirrorServer(base_url(place), self._mirror_web(), unverified=unverified)
        root = Path(place)
        if not root.is_dir():
            raise ContentError.of("sources", f"{root} is not a directory", help="specify a mirror's directory")
        return MirrorServer(root.resolve().as_uri(), DirectoryWeb(root), unverified=unverified)

    def provider_mirror(self, wanted: WantedProvider, work: FetchContext) -> NetworkMirror | None:
        """Return the first mirror of the sources that has a provider, else the mirror that its requirement names."""

        def ask(server: Server) -> NetworkMirror:
            if not isinstance(server, MirrorServer) or not server.providers.versions(wanted.address):
                raise NotFoundError.of("not-found", f"{server.url} does not have {wanted.address}")
            return server.providers

        if answer := work.sources.ask_mirrors(str(wanted.address), ask):
            return answer[1]
        if wanted.place.kind == "mirror" and not work.options.offline:
            return self.mirror(wanted.place.at).providers
        work.say(f"none of the source mirrors has the provider {wanted.address}: lock it with `pyplay mirror lock`")
        return None

    def _of(self, entry: SourceEntry) -> list[Source]:
        """Return the sources for an entry of `pyplay.yml`: a single source, or all configured servers."""
        servers: Sequence[Server]
        if entry.method is not Method.DIRECT:
            try:
                servers = [self.mirror(entry.place, unverified=entry.unverified)]
            except ContentError as error:
                raise error.with_origin(entry.origin) from error
        elif entry.place:
            servers = [self.server(entry.place)]
        else:
            servers = self._known() or [self._default()]
        direct = entry.method is Method.DIRECT
        return [Source(each, entry.include, entry.exclude, direct, entry.next_on_error) for each in servers]

    def _entries(self, path: Path) -> list[SourceEntry]:
        """Return the entries of `pyplay.yml`. Neither the file nor its directory may be world-writable."""
        if any(map(is_world_writable, (str(path), str(path.parent)))):
            message = f"{path} is ignored: it or its directory is world-writable"
            raise OptionsError.of("writable-by-all", message, help="remove the write permission: chmod o-w")
        return read_sources(path)

    def _known(self) -> list[GalaxyServer]:
        return [self._server(name, {e.name: e.value for e in rows}) for name, rows in self._rows().items()]

    def _default(self) -> GalaxyServer:
        server = self._catalogue.find("GALAXY_SERVER")
        return self._other(str(server.value) if server else f"https://{DEFAULT_HOST}")

    def keys(self, keyring: str | None, *, disabled: bool) -> Keys:
        """Return the keys for verifying signatures; `keyring` overrides the setting."""

        def value(name: str) -> Any:
            entry = self._catalogue.find(f"GALAXY_{name}")
            return entry.value if entry else None

        path = keyring or value("GPG_KEYRING")
        return Keys(
            Path(str(path)).expanduser().absolute() if path else None,
            str(value("REQUIRED_VALID_SIGNATURE_COUNT") or "1"),
            frozenset(map(str, value("IGNORE_INVALID_SIGNATURE_STATUS_CODES") or ())),
            disabled=disabled or bool(value("DISABLE_GPG_VERIFY")),
        )

    def _rows(self) -> dict[str, Any]:
        return self._catalogue.galaxy_servers()

    def _server(self, name: str, values: dict[str, Any]) -> GalaxyServer:
        refused = [word for word in _REFUSED_OPTIONS if values.get(word)]
        if refused:
            message = f"the server {name} is configured with {', '.join(refused)}, which pyplay cannot use to log in"
            raise OptionsError.of("galaxy-server", message, help=f"set `token` in [galaxy_server.{name}]")
        if not values.get("url"):
            message = f"the server {name} in server_list has no url"
            raise OptionsError.of("galaxy-server", message, help=f"add `url =` to [galaxy_server.{name}]")
        web = self.web()
        certs = values.get("validate_certs")
        web = HttpWeb(float(values.get("timeout") or web.timeout), verify=web.verify if certs is None else bool(certs))
        return GalaxyServer(
            str(values["url"]), web, token=self._token_option or str(values.get("token") or ""), name=name
        )

    def _other(self, url: str) -> GalaxyServer:
        server = self._catalogue.find("GALAXY_SERVER")
        own = server is not None and url.rstrip("/") == str(server.value).rstrip("/")
        return GalaxyServer(url, self.web(), token=self._token_option or (self._token() if own else ""))

    def _token(self) -> str:
        """Return the token from `ansible-galaxy`'s token file; it is used only for the configured server."""
        entry = self._catalogue.find("GALAXY_TOKEN_PATH")
        path = Path(str(entry.value)).expanduser() if entry else None
        if path is None or not path.is_file():
            return ""
        data = load_file(outside.named_by_user(str(path)))
        return str(data.get("token") or "") if is_map(data) else ""


def _plain(path: str) -> Path:
    """Return the install root. A path to `ansible_collections` itself means its parent."""
    directory = Path(path).expanduser().absolute()
    return directory.parent if directory.name == installed.HOME else directory


def home_of_process(*, timeout: int | None = None, insecure: bool = False, token: str = "") -> InstallPlaces:
    """Return the InstallPlaces for this process's environment and working directory.

    `timeout` (seconds), `insecure` (accept any certificate) and the server's `token` come from the command line.
    """
    cwd = os.getcwd()  # noqa: PTH109  # str paths
    return InstallPlaces(os.environ, cwd, timeout=timeout, insecure=insecure, token=token)

"""Determine where roles and collections are installed and where they come from, from the settings and `pyplay.yml`."""

import time
from collections.abc import Callable, Mapping, Sequence
from functools import cache
from pathlib import Path
from typing import Any

from pyplay.base.config.catalogue import Catalogue
from pyplay.base.config.settings import Settings, load_settings
from pyplay.base.diagnostics.errors import OptionsError
from pyplay.base.source import inputs, limits
from pyplay.base.source.ownership import is_world_writable
from pyplay.base.source.shapes import is_map
from pyplay.base.source.yaml import load_file
from pyplay.galaxy import installed
from pyplay.galaxy.errors import ContentError, NotFoundError
from pyplay.galaxy.galaxy import GalaxyServer
from pyplay.galaxy.mirror.content_source import DirectoryWeb, MirrorServer
from pyplay.galaxy.mirror.network import NetworkMirror, base_url
from pyplay.galaxy.mirror.provider_source import ProviderSource
from pyplay.galaxy.mirror.registry import Registry, read_services
from pyplay.galaxy.mirror.zips import ZipDirectory
from pyplay.galaxy.names import DEFAULT_HOST, ContentKind
from pyplay.galaxy.network.credentials import basic, read_credentials, read_netrc
from pyplay.galaxy.network.logins import FixedLogin, Login, OAuthLogin, ServerCredentials
from pyplay.galaxy.network.web import HttpWeb
from pyplay.galaxy.server import ContentServer
from pyplay.galaxy.signatures import SignatureOptions
from pyplay.galaxy.sources import ConfiguredSource, Sources
from pyplay.galaxy.sources_file import NAME as SOURCES
from pyplay.galaxy.sources_file import SourceEntry, SourceMethod, read_sources
lazy from pyplay.galaxy.context import FetchContext
lazy from pyplay.galaxy.mirror.content import ContentMirror
lazy from pyplay.galaxy.mirror.requirements import ProviderLocation, ProviderRequirement

_SILENT_SECONDS = 5  # a longer wait for a server is announced


class InstallEnvironment:
    """Provides the directories, servers and HTTP clients for the commands `install`, `galaxy` and `mirror`.

    `print_error` shows a line on standard error. These arguments come from the command line, and override the settings:

    - `timeout` is how many seconds to wait for a server.
    - `insecure` disables certificate checks.
    - `token` authenticates to the Galaxy server.
    """

    def __init__(
        self, environ: Mapping[str, str], cwd: str, print_error: Callable[[str], None], *,
        timeout: int | None = None, insecure: bool = False, token: str = "",
    ) -> None:  # fmt: skip
        self._timeout, self._insecure, self._token_option = timeout, insecure, token
        self.settings: Settings = load_settings(environ, cwd)
        limits.install(self.settings)
        self._environ, self._netrc = environ, cache(self._read_netrc)
        self._print_error = print_error
        self._provider_sources: dict[ProviderLocation, ProviderSource] = {}
        self._catalogue, self._cwd = Catalogue(self.settings, environ, cwd), Path(cwd)

    def collections(self, path: str | None = None) -> list[Path]:
        """Return the directories that hold collections, or only `path` if it is given."""
        return [_collections_root(path)] if path else [Path(directory) for directory in self.settings.collections_path]

    def roles(self, path: str | None = None) -> list[Path]:
        """Return the directories that hold roles, or only `path` if it is given."""
        return (
            [Path(path).expanduser().absolute()]
            if path
            else [Path(directory) for directory in self.settings.roles_path]
        )

    def roots(self, kind: ContentKind, path: str | None) -> list[Path]:
        """Return the directories that hold content of `kind`."""
        return self.collections(path) if kind is ContentKind.COLLECTION else self.roles(path)

    def web(self, url: str = "", login: Login | None = None, options: Mapping[str, Any] | None = None) -> HttpWeb:
        """Return an HTTP client that sends `login` to the server at `url`, and the user's netrc entries to others.

        `options` are that server's settings.
        """
        ignore = self._insecure or self._setting("IGNORE_CERTS")
        own_timeout, validates = ((options or {}).get(name) for name in ("timeout", "validate_certs"))
        return HttpWeb(
            float(own_timeout or self._timeout or self._setting("SERVER_TIMEOUT")),
            verify=not ignore if validates is None else bool(validates),
            credentials=ServerCredentials(self._netrc, url, login),
            private_archives=True,
            sleep=self._wait,
        )

    def _mirror_web(self, *, json_type: bool = True) -> HttpWeb:
        """Return the HTTP client for mirrors and registries.

        It requires https and sends the user's per-host credentials.
        """
        web, credentials = self.web(), read_credentials(self._environ)
        return HttpWeb(
            web.timeout,
            verify=web.verify,
            https_only=True,
            json_type=json_type,
            credentials=credentials,
            sleep=self._wait,
        )

    def provider_source(self, requirement: ProviderRequirement) -> ProviderSource:
        """Return the source of a provider. Providers from the same location share one source object."""
        location = requirement.location
        if location not in self._provider_sources:
            self._provider_sources[location] = self._provider_source(location)
        return self._provider_sources[location]

    def _provider_source(self, location: ProviderLocation) -> ProviderSource:
        if location.kind == "directory":
            return ZipDirectory(Path(location.url_or_path), self._warn)
        if location.kind == "mirror":
            return NetworkMirror(location.url_or_path, self._mirror_web(), unverified=location.unverified)
        return Registry(
            self._mirror_web(json_type=False),  # Terraform checks the content type only of mirrors
            url=location.url_or_path,
            services=read_services(self._environ),
            unverified=location.unverified,
            needs_keys=self._environ.get("OPENTOFU_ENFORCE_GPG_VALIDATION") == "true",
            on_warning=self._warn,
        )

    def sources(
        self,
        server_name: str | None,
        *,
        offline: bool,
        print_line: Callable[[str], None],
        building: ContentMirror | None = None,
        pools: bool = False,
    ) -> Sources:
        """Return the sources of roles and collections.

        If `server_name` (a URL or a configured name) is given, that Galaxy server is the only source. Otherwise the
        sources come from `pyplay.yml`. Without that file, they are the configured Galaxy servers.

        `building` is the mirror that is being built, if any. It is left out of the sources, because a mirror that is
        its own source would never get a newer version.
        """
        if server_name:
            sources = [ConfiguredSource(self.server(server_name), direct=True)]
        else:
            path = self._cwd / SOURCES
            entries = self._read_entries(path) if path.is_file() else []
            entries = [entry for entry in entries if not (building and building.is_at(entry.location))]
            sources = [
                source
                for entry in entries or [SourceEntry(SourceMethod.DIRECT, "")]
                for source in self._sources_of(entry)
            ]
        return Sources(sources, make_server=self.server, offline=offline, print_line=print_line, pools=pools)

    def server(self, server_name: str) -> GalaxyServer:
        """Return the Galaxy server for `server_name`, which is a name from the settings or a URL."""
        return next(
            (server for server in self._configured_servers() if server.name == server_name), None
        ) or self._server_at(server_name)

    def mirror(self, location: str, *, unverified: bool = False) -> MirrorServer:
        """Return the mirror at a URL or in a directory."""
        if "://" in location:
            return MirrorServer(base_url(location), self._mirror_web(), unverified=unverified)
        root = Path(location)
        if not root.is_dir():
            raise ContentError.of("sources", f"{root} is not a directory", help="specify a mirror's directory")
        return MirrorServer(root.resolve().as_uri(), DirectoryWeb(root), unverified=unverified)

    def provider_mirror(self, requirement: ProviderRequirement, context: FetchContext) -> NetworkMirror | None:
        """Return the mirror from which to lock a Terraform provider, or None if there is none.

        The first configured mirror that has the provider is preferred. The fallback is the mirror that `requirement`
        names.
        """

        def query(server: ContentServer) -> NetworkMirror:
            if not isinstance(server, MirrorServer) or not server.providers.versions(requirement.address):
                raise NotFoundError.of("not-found", f"{server.url} does not have {requirement.address}")
            return server.providers

        if answer := context.sources.query_mirrors(str(requirement.address), query):
            return answer[1]
        if requirement.location.kind == "mirror" and not context.options.offline:
            return self.mirror(requirement.location.url_or_path).providers
        context.print_line(
            f"none of the source mirrors has the provider {requirement.address}: lock it with `pyplay mirror lock`"
        )
        return None

    def _sources_of(self, entry: SourceEntry) -> list[ConfiguredSource]:
        """Return the sources for an entry of `pyplay.yml`: a single source, or all configured servers."""
        servers: Sequence[ContentServer]
        if entry.method is not SourceMethod.DIRECT:
            try:
                servers = [self.mirror(entry.location, unverified=entry.unverified)]
            except ContentError as error:
                raise error.with_origin(entry.origin) from error
        elif entry.location:
            servers = [self.server(entry.location)]
        else:
            servers = self._configured_servers() or [self._default_server()]
        direct = entry.method is SourceMethod.DIRECT
        return [
            ConfiguredSource(server, entry.include, entry.exclude, direct, entry.next_on_error) for server in servers
        ]

    def _read_entries(self, path: Path) -> list[SourceEntry]:
        """Return the entries of `pyplay.yml`. Neither the file nor its directory may be world-writable."""
        if any(map(is_world_writable, (str(path), str(path.parent)))):
            message = f"{path} is refused: it or its directory is world-writable"
            raise OptionsError.of("writable-by-all", message, help="remove the write permission: chmod o-w")
        return read_sources(path)

    def _configured_servers(self) -> list[GalaxyServer]:
        servers = self._catalogue.galaxy_servers()
        return [self._make_server(name, {e.name: e.value for e in rows}) for name, rows in servers.items()]

    def _default_server(self) -> GalaxyServer:
        server = self._catalogue.find("GALAXY_SERVER")
        return self._server_at(str(server.value) if server else f"https://{DEFAULT_HOST}")

    def signature_options(self, keyring: str | None, *, disabled: bool) -> SignatureOptions:
        """Return the settings for verifying signatures. `keyring` overrides the configured keyring."""
        path = keyring or self._setting("GPG_KEYRING")
        return SignatureOptions(
            Path(str(path)).expanduser().absolute() if path else None,
            str(self._setting("REQUIRED_VALID_SIGNATURE_COUNT") or "1"),
            frozenset(map(str, self._setting("IGNORE_INVALID_SIGNATURE_STATUS_CODES") or ())),
            disabled=disabled or bool(self._setting("DISABLE_GPG_VERIFY")),
        )

    def _setting(self, name: str) -> Any:
        """Return the value of Ansible's setting `GALAXY_{name}`."""
        entry = self._catalogue.find(f"GALAXY_{name}")
        return entry.value if entry else None

    def _make_server(self, name: str, values: dict[str, Any]) -> GalaxyServer:
        if not values.get("url"):
            message = f"the server {name} in server_list has no url"
            raise OptionsError.of("galaxy-server", message, help=f"add `url =` to [galaxy_server.{name}]")
        url = str(values["url"])
        return GalaxyServer(url, self.web(url, self._login(values), values), name=name)

    def _login(self, values: Mapping[str, Any]) -> Login | None:
        """Return the login that a server's settings describe. No server is contacted until it is used."""
        user, password, auth_url, client_id, client_secret, token = (
            str(values.get(name) or "")
            for name in ("username", "password", "auth_url", "client_id", "client_secret", "token")
        )
        token = self._token_option or token
        if user:
            return FixedLogin(basic(user, password))
        if auth_url:
            web = self.web(options=values)
            return OAuthLogin(auth_url, web, client_id=client_id, client_secret=client_secret, refresh_token=token)
        return _token_login(token)

    def _server_at(self, url: str) -> GalaxyServer:
        server = self._catalogue.find("GALAXY_SERVER")
        is_configured = server is not None and url.rstrip("/") == str(server.value).rstrip("/")
        token = self._token_option or (self._token() if is_configured else "")
        return GalaxyServer(url, self.web(url, _token_login(token)))

    def _token(self) -> str:
        """Return the token from `ansible-galaxy`'s token file. Only the server in `GALAXY_SERVER` may receive it."""
        entry = self._catalogue.find("GALAXY_TOKEN_PATH")
        path = Path(str(entry.value)).expanduser() if entry else None
        if path is None or not path.is_file():
            return ""
        data = load_file(inputs.named_by_user(str(path)))
        return str(data.get("token") or "") if is_map(data) else ""

    def _read_netrc(self) -> dict[str, str]:
        """Return the user's netrc entries. An invalid file only causes a warning, because most servers need none."""
        try:
            return dict(read_netrc(self._environ))
        except ContentError as error:
            # The parser's message may quote a password.
            place = error.diagnostics[0].origin or "the netrc file"
            self._warn(f"{place} cannot be read, so no password is taken from it")
            return {}

    def _wait(self, seconds: float) -> None:
        if seconds >= _SILENT_SECONDS:
            self._print_error(f"the server is busy or the connection broke; trying again in {seconds:.0f} seconds")
        time.sleep(seconds)

    def _warn(self, message: str) -> None:
        self._print_error(f"warning: {message}")


def _token_login(token: str) -> Login | None:
    return FixedLogin(f"Token {token}") if token else None


def _collections_root(path: str) -> Path:
    """Return the absolute root directory for collections at `path`.

    The root is the directory above `ansible_collections`, so that name is removed from the end of `path`.
    """
    directory = Path(path).expanduser().absolute()
    return directory.parent if directory.name == installed.COLLECTIONS_DIRECTORY else directory

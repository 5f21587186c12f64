"""Download providers from a Terraform registry, verifying their checksums and signatures.

The registry's URL is normally discovered from the host name in the provider's address.
Source: Terraform's documentation, "Remote Service Discovery" and "Provider Registry Protocol".
"""

from __future__ import annotations

import re
import subprocess
import tempfile
from collections.abc import Callable, Mapping, Sequence
from functools import cache
from pathlib import Path
from typing import Any
from urllib.parse import quote

from pyplay.base.dataclass import dataclass
from pyplay.base.source.shapes import is_list, is_map
from pyplay.galaxy.errors import ContentError, NotFoundError
from pyplay.galaxy.mirror.address import OPENTOFU_HOST, ProviderAddress, is_platform
from pyplay.galaxy.mirror.provider_source import no_platform_error
from pyplay.galaxy.network.cli_config import cli_config_paths, read_cli_config
from pyplay.galaxy.network.urls import checked_url, display_url, resolve_link
from pyplay.galaxy.server import Progress, as_mapping, mappings_in
from pyplay.galaxy.versions import is_version, padded
lazy from pyplay.galaxy.network.web import HttpWeb

_SERVICE = "providers.v1"
_SUM = re.compile(r"\s*([0-9a-fA-F]{64})\s+\*?(\S+)", re.ASCII)
_MAX_SUMS, _MAX_SIGNATURE = 4 << 20, 1 << 16
_LINKS = ("shasums_url", "shasums_signature_url")
_HELP = "report this to the registry's maintainer"
_MAX_KEYS, _MAX_KEY = 20, 1 << 20
# An expired key is accepted, because it may have expired after it made the signature. A revoked key is rejected.
_GOOD_STATUSES = frozenset({"GOODSIG", "EXPKEYSIG"})
_BAD_STATUSES = frozenset({"BADSIG", "REVKEYSIG", "EXPSIG", "ERRSIG"})


@dataclass(frozen=True, slots=True)
class _DownloadInfo:
    """The registry's metadata for one archive. `keys` are public keys in ASCII armour."""

    url: str
    file: str
    sha256: str
    sums_url: str
    signature_url: str
    keys: tuple[str, ...]


class Registry:
    """The client for provider registries.

    If `url` is given, that registry is used for all addresses. Otherwise the registry is found from the address's host
    name. `services` holds the URLs that the user has configured for host names, and other hosts use service discovery.

    If `unverified` is true, archives without signed checksums are accepted. So are those of OpenTofu's registry that
    has no key for them, as OpenTofu accepts them, unless `needs_keys` is true. `on_warning` is then called.
    """

    def __init__(
        self,
        web: HttpWeb,
        *,
        url: str = "",
        services: Mapping[str, str] | None = None,
        unverified: bool = False,
        needs_keys: bool = False,
        on_warning: Callable[[str], object] = str,
    ) -> None:
        self._needs_keys, self._on_warning = needs_keys, on_warning
        self._web, self._url, self._services, self._unverified = web, url, services or {}, unverified
        self.shown = f"the registry {display_url(url)}" if url else "the registry named in its address"
        self._base_url, self._platforms_by_version, self._sums = (
            cache(self._discover),
            cache(self._fetch_versions),
            cache(self._fetch_verified_sums),
        )

    def versions(self, address: ProviderAddress) -> list[str]:
        """Return the versions that the registry has. Raises NotFoundError if it has no such provider."""
        return list(self._platforms_by_version(address))

    def platforms(self, address: ProviderAddress, version: str) -> list[str]:
        """Return the platforms that the registry lists for a version. It need not list any."""
        return self._platforms_by_version(address)[version]

    def fetch(self, address: ProviderAddress, version: str, platform: str, target: Path, progress: Progress) -> None:
        """Write an archive to `target`, verified against the registry's checksum and the signed checksum list."""
        name = f"{address} {version} {platform}"
        download = self._fetch_download_info(address, version, platform)
        is_keyless = address.hostname == OPENTOFU_HOST and not download.keys and not self._needs_keys
        expected = self._expected_sha256(download, name, is_keyless=is_keyless and bool(download.sums_url))
        actual = self._web.download(download.url, target, progress=progress)
        if expected and actual != expected:
            target.unlink(missing_ok=True)
            message = f"{name} has the SHA-256 {actual}, but {self._display_name(address)} says {expected}"
            raise ContentError.of("wrong-hash", message, help="do not use this archive; " + _HELP)

    def _display_name(self, address: ProviderAddress) -> str:
        return display_url(self._url) if self._url else address.hostname

    def _discover(self, host: str) -> str:
        """Return the base URL of the provider API for `host`."""
        if not self._url and host in self._services:
            return _as_base(self._services[host])
        document_url = resolve_link(self._url or f"https://{host}/", "/.well-known/terraform.json")
        try:
            document, document_url = self._web.json(checked_url(document_url, https_only=True))
        except NotFoundError as error:
            message = f"{host} is not a provider registry: {error}"
            raise NotFoundError.of("no-registry", message, help="specify another source for this provider") from error
        link: Any = document.get(_SERVICE) if is_map(document) else None
        if not isinstance(link, str) or not link:
            message = f"{host} is not a provider registry: {display_url(document_url)} has no `{_SERVICE}`"
            raise NotFoundError.of("no-registry", message, help="specify another source for this provider")
        return _as_base(resolve_link(document_url, link))

    def _fetch_versions(self, address: ProviderAddress) -> dict[str, list[str]]:
        """Return the platforms of each version."""
        url = resolve_link(self._base_url(address.hostname), f"{address.namespace}/{address.type}/versions")
        try:
            document, document_url = self._web.json(url)
        except NotFoundError as error:
            message = f"the registry {self._display_name(address)} does not have {address}"
            raise NotFoundError.of("not-found", message, help="check the address") from error
        versions = as_mapping(document).get("versions", False)
        if not is_list(versions) and versions is not None:  # a server in Go writes an empty list as null
            raise _registry_error(document_url, "has no `versions` list")
        entries = {padded(_text(entry, "version")): entry for entry in mappings_in(versions)}
        if versions and not any(entries):
            raise _registry_error(document_url, "lists only entries without `version`")
        return {version: _platforms(entry) for version, entry in entries.items() if is_version(version)}

    def _fetch_download_info(self, address: ProviderAddress, version: str, platform: str) -> _DownloadInfo:
        system, _, machine = platform.partition("_")
        path = f"{address.namespace}/{address.type}/{quote(version, safe='+')}/download/{system}/{machine}"
        try:
            document, document_url = self._web.json(resolve_link(self._base_url(address.hostname), path))
        except NotFoundError as error:
            if platform not in (listed := self.platforms(address, version)):
                raise no_platform_error(address, version, platform, listed, self._display_name(address)) from error
            message = f"the registry lists {address} {version} for {platform}, but does not have it"
            raise ContentError.of("bad-registry", message, help=_HELP) from error
        table = as_mapping(document)
        url, file, sha256 = (_text(table, key) for key in ("download_url", "filename", "shasum"))
        if not url or not file.isprintable() or not file:  # only the list of checksums is asked for the file
            raise _registry_error(document_url, "is missing `download_url` or a plain `filename`")
        keys: Any = table.get("signing_keys")
        armours = (_text(key, "ascii_armor") for key in mappings_in(as_mapping(keys).get("gpg_public_keys")))
        links = [resolve_link(document_url, _text(table, key)) if _text(table, key) else "" for key in _LINKS]
        return _DownloadInfo(
            resolve_link(document_url, url), file, sha256.lower(), links[0], links[1], tuple(filter(None, armours))
        )

    def _expected_sha256(self, download: _DownloadInfo, name: str, *, is_keyless: bool) -> str:
        """Return the SHA-256 that the archive must have. Return "" if it is unknown and `unverified` is set."""
        if is_keyless:
            self._on_warning(f"the registry has no key for {name}, so its checksum is verified, but no signature")
        elif not download.sums_url or not download.signature_url or not download.keys:
            if not self._unverified:
                raise ContentError.of(
                    "unverified", f"the registry has no signed checksums for {name}",
                    help="set `unverified: true` on this source to trust it anyway",
                )  # fmt: skip
            return download.sha256
        sums = self._sums(download.sums_url, download.signature_url, download.keys)
        listed = sums.get(download.file, "")
        if not listed:
            raise ContentError.of(
                "wrong-hash",
                f"the signed checksums of {name} do not list {download.file}",
                help="do not use it; " + _HELP,
            )
        if download.sha256 and download.sha256 != listed:
            message = (
                f"the registry says that {name} has the SHA-256 {download.sha256[:64]}, "
                f"but the signed list says {listed}"
            )
            raise ContentError.of("wrong-hash", message, help="do not use it; " + _HELP)
        return listed

    def _fetch_verified_sums(self, sums_url: str, signature_url: str, keys: tuple[str, ...]) -> dict[str, str]:
        sums = self._web.content(sums_url, _MAX_SUMS)
        if keys:
            check_signature(sums, self._web.content(signature_url, _MAX_SIGNATURE), keys, display_url(sums_url))
        matches = map(_SUM.match, reversed(sums.decode("utf-8", errors="replace").split("\n")))  # the first counts
        return {match[2]: match[1].lower() for match in matches if match is not None}


def _as_base(url: str) -> str:
    return checked_url(url, https_only=True).removesuffix("/") + "/"


def _platforms(entry: Mapping[Any, Any]) -> list[str]:
    names = [f"{_text(item, 'os')}_{_text(item, 'arch')}" for item in mappings_in(entry.get("platforms"))]
    return [name for name in names if is_platform(name)]


def _text(table: Mapping[Any, Any], key: str) -> str:
    value = table.get(key)
    return value if isinstance(value, str) else ""


def _registry_error(document_url: str, problem: str) -> ContentError:
    return ContentError.of("bad-registry", f"{display_url(document_url)} {problem}", help=_HELP)


def read_services(environ: Mapping[str, str]) -> dict[str, str]:
    """Return the configured registry URLs by host name. They are used instead of service discovery.

    They come from the `host` blocks of the CLI configuration of Terraform or OpenTofu. Raises ContentError.
    """
    services: dict[str, str] = {}
    for block in (block for path in cli_config_paths(environ) for block in read_cli_config(path).blocks):
        block_services: Any = block.values.get("services") if block.type == "host" and len(block.labels) == 1 else None
        url: Any = block_services.get(_SERVICE) if is_map(block_services) else None
        if isinstance(url, str) and url:
            services[block.labels[0].lower().removesuffix(":443")] = url
    return services


def check_signature(content: bytes, signature: bytes, keys: Sequence[str], name: str) -> None:
    """Raise ContentError unless `signature` is a detached signature of `content` by one of `keys`.

    Source: gpg's doc/DETAILS (the status lines).

    `name` identifies the content in error messages.
    """
    if len(keys) > _MAX_KEYS or any(len(key) > _MAX_KEY for key in keys):
        raise ContentError.of("signature", f"the keys for {name} are too many or too large")
    with tempfile.TemporaryDirectory(prefix="pyplay-gpg-") as directory:
        home = Path(directory)
        (home / "content").write_bytes(content)
        (home / "signature").write_bytes(signature)
        for number, key in enumerate(keys):
            (home / f"key{number}.asc").write_text(key, encoding="utf-8", errors="replace")
            _gpg(home, "--dearmor", "--output", str(home / f"key{number}.gpg"), str(home / f"key{number}.asc"))
        rings = [f"--keyring={path}" for path in sorted(home.glob("key*.gpg"))]
        verification = _gpg(
            home, "--no-default-keyring", *rings, "--verify", str(home / "signature"), str(home / "content")
        )
    statuses = {line.split(" ")[1] for line in verification.splitlines() if line.startswith("[GNUPG:] ")}
    if statuses & _BAD_STATUSES or not statuses & _GOOD_STATUSES or "VALIDSIG" not in statuses:
        reason = ", ".join(sorted(statuses & (_BAD_STATUSES | {"NO_PUBKEY", "NODATA"}))) or "there is none"
        raise ContentError.of(
            "signature", f"the signature of {name} is not valid: {reason}",
            help="do not use it; report this to the registry's maintainer",
        )  # fmt: skip


def _gpg(home: Path, *arguments: str) -> str:
    """Run gpg with `home` as its home directory, and return its status lines."""
    command = ["gpg", "--homedir", str(home), "--batch", "--no-tty", "--no-autostart", "--status-fd=1", *arguments]
    try:
        completed = subprocess.run(command, capture_output=True, check=False, stdin=subprocess.DEVNULL)
    except FileNotFoundError as error:
        message = "checking a registry's signatures needs gpg, which is not installed"
        raise ContentError.of("no-gpg", message, help="install gnupg") from error
    return completed.stdout.decode(errors="replace")

"""Parse `providers:` in `requirements.yml`, which lists the providers to mirror and their sources."""

from __future__ import annotations

import platform as machine
from collections.abc import Callable, Sequence
from functools import partial
from pathlib import Path
from typing import Any

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.model import Diagnostic, Origin
from pyplay.base.source import inputs
from pyplay.base.source.as_typed import in_requirements
from pyplay.base.source.shapes import is_list, is_map
from pyplay.base.source.text import origin_of, origin_of_key
from pyplay.base.source.yaml import OnWarning, load_file
from pyplay.galaxy.errors import ContentError
from pyplay.galaxy.mirror.address import DEFAULT_HOST, OPENTOFU_HOST, ProviderAddress, is_platform, read_address
from pyplay.galaxy.mirror.constraints import Constraint
from pyplay.galaxy.mirror.network import base_url
from pyplay.galaxy.names import Requirement
from pyplay.galaxy.network.cli_config import read_cli_config
from pyplay.galaxy.requirements import read_requirements, unknown_keys
from pyplay.galaxy.versions import is_version

KEY, ALL = "providers", "all"
_KEYS = ("address", "versions", "newest", "platforms", "source", "unverified", "clients", "lock_file")
_REGISTRIES = {"terraform": DEFAULT_HOST, "opentofu": OPENTOFU_HOST}
_KINDS = ("registry", "mirror", "directory")
_MACHINES = {"x86_64": "amd64", "aarch64": "arm64", "i686": "386", "i386": "386", "armv7l": "arm", "armv6l": "arm"}
_LOCK_HELP = "name a .terraform.lock.hcl that `terraform init` or `tofu init` has written"
_SOURCE_HELP = "write `registry`, the https:// URL of a mirror, or the path of a directory of zips"


@dataclass(frozen=True, slots=True)
class ProviderLocation:
    """Where a provider is downloaded from. `kind` is `registry`, `mirror` or `directory`.

    For a registry, an empty `url_or_path` means the registry at the host name in the provider's address.
    """

    kind: str = "registry"
    url_or_path: str = ""
    unverified: bool = False


@dataclass(frozen=True, slots=True)
class ProviderRequirement:
    """One entry of `providers:`.

    `newest` is how many versions to take for each constraint in `versions`, starting with the newest. None means all
    matching versions. An empty `platforms` means all platforms. If there are `hashes`, from Terraform's lock file,
    each archive must have one of them.
    """

    address: ProviderAddress
    versions: tuple[Constraint, ...]
    newest: int | None
    platforms: tuple[str, ...]
    location: ProviderLocation
    origin: Origin | None
    hashes: tuple[str, ...] = ()


def read_providers(
    path: Path, on_warning: OnWarning | None = None, platforms: Sequence[str] = ()
) -> list[ProviderRequirement]:
    """Return the provider requirements in the file at `path`. Raises ContentError with every error and its location.

    `platforms` are for the entries that name none; by default, this machine's.
    """
    data = load_file(inputs.named_by_user(str(path)), as_text=in_requirements)
    entries: Any = data.get(KEY) if is_map(data) else None
    if entries is None:
        return []
    reader = _ProvidersReader(path, on_warning, platforms)
    if not is_list(entries):
        reader.add_error(f"`{KEY}` is not a list", origin_of_key(data, KEY, path), "start each entry with `- `")
        entries = []
    key_origin = origin_of_key(data, KEY, path)
    requirements = [requirement for entry in entries for requirement in reader.entry(entry, key_origin)]
    if reader.errors:
        raise ContentError(reader.errors)
    return requirements


def read_all(
    path: Path, on_warning: OnWarning | None = None, platforms: Sequence[str] = ()
) -> tuple[list[Requirement], list[ProviderRequirement]]:
    """Return two lists from a requirements file: the roles and collections, and the providers.

    The file may also be a `.terraform.lock.hcl`. Raises ContentError with the errors of both parts.
    """
    if path.suffix == ".hcl":
        return [], _from_lock_file(path, _parse_platforms(list(platforms) or None), ProviderLocation())
    errors: list[Diagnostic] = []

    def read[T](reader: Callable[[Path, OnWarning | None], list[T]]) -> list[T]:
        try:
            return reader(path, on_warning)
        except ContentError as error:
            errors.extend(error.diagnostics)
            return []

    requirements = read(read_requirements), read(partial(read_providers, platforms=platforms))
    if errors:
        raise ContentError(errors)
    return requirements


def _from_lock_file(path: Path, platforms: tuple[str, ...], location: ProviderLocation) -> list[ProviderRequirement]:
    """Return the providers that Terraform or OpenTofu has pinned in a `.terraform.lock.hcl`. Raises ContentError.

    The hashes there are for all platforms, and do not say which is for which.
    Source: Terraform's documentation, "Dependency Lock File".
    """
    providers: list[ProviderRequirement] = []
    for block in (block for block in read_cli_config(path).blocks if block.type == "provider"):
        version: Any = block.values.get("version")
        hashes: Any = block.values.get("hashes", [])
        if not (len(block.labels) == 1 and isinstance(version, str) and is_version(version) and is_list(hashes)):
            message = "a provider needs an address, an exact `version` and a list of `hashes`"
            raise ContentError.of("terraform-lock", message, block.origin, help=_LOCK_HELP)
        try:
            address = read_address(block.labels[0])
        except ContentError as error:
            raise error.with_origin(block.origin) from error
        versions, texts = (Constraint(version),), tuple(map(str, hashes))
        providers.append(ProviderRequirement(address, versions, 1, platforms, location, block.origin, texts))
    if not providers:
        raise ContentError.of("terraform-lock", f"{path} lists no provider", Origin(str(path)), help=_LOCK_HELP)
    return providers


def own_platform() -> str:
    """Return the platform of this machine, OS_ARCH."""
    name = machine.machine().lower()
    return f"{machine.system().lower()}_{_MACHINES.get(name, name)}"


class _ProvidersReader:
    def __init__(self, path: Path, on_warning: OnWarning | None, platforms: Sequence[str]) -> None:
        self.errors: list[Diagnostic] = []
        self._path, self._on_warning, self._platforms = path, on_warning, list(platforms) or None

    def entry(self, entry: Any, at: Origin) -> list[ProviderRequirement]:
        origin = origin_of(entry) or at
        table: dict[Any, Any] = entry if is_map(entry) else {"address": entry}
        if not is_map(entry) and not isinstance(entry, str):
            self.add_error("a provider must be an address or a mapping", origin, "write `- address: hashicorp/random`")
            return []
        errors_before = len(self.errors)
        if self._on_warning:
            for warning in unknown_keys(table, _KEYS, self._path):
                self._on_warning(warning)
        addresses = [] if "lock_file" in table else self._addresses(table)
        versions = self._read(table, "versions", _parse_constraints)
        platforms = self._read(
            table, "platforms", lambda value: _parse_platforms(self._platforms if value is None else value)
        )
        newest = self._read(table, "newest", _parse_newest)
        location = self._read(table, "source", lambda value: _parse_source(value, self._path.parent))
        unverified: Any = table.get("unverified", False)
        if not isinstance(unverified, bool) or (unverified and location is not None and location.kind == "directory"):
            at = origin_of_key(table, "unverified", self._path)
            self.add_error(
                "`unverified` must be true or false, and applies only to registries and mirrors",
                at,
                "remove it, or write true",
            )
        if len(self.errors) > errors_before or versions is None or platforms is None or location is None:
            return []
        location = ProviderLocation(location.kind, location.url_or_path, bool(unverified))
        if "lock_file" in table:
            return self._lock_file(table, platforms, location)
        return [
            ProviderRequirement(address, versions, newest or None, platforms, location, origin) for address in addresses
        ]

    def _addresses(self, table: dict[Any, Any]) -> list[ProviderAddress]:
        """Return the address as each of the entry's `clients` understands it."""
        hosts: list[str] = self._read(table, "clients", _parse_clients) or []
        addresses = self._read(table, "address", lambda value: [read_address(str(value or ""), host) for host in hosts])
        return list(dict.fromkeys(addresses or ()))

    def _lock_file(
        self, table: dict[Any, Any], platforms: tuple[str, ...], location: ProviderLocation
    ) -> list[ProviderRequirement]:
        for key in (key for key in ("address", "versions", "newest", "clients") if key in table):
            self.add_error(
                f"`{key}` cannot be used with `lock_file`", origin_of_key(table, key, self._path), "remove it"
            )
        return (
            self._read(
                table, "lock_file", lambda name: _from_lock_file(self._path.parent / str(name), platforms, location)
            )
            or []
        )

    def _read(self, table: dict[Any, Any], key: str, read: Callable[[Any], Any]) -> Any:
        try:
            return read(table.get(key))
        except ContentError as error:
            self.errors.extend(error.with_origin(origin_of_key(table, key, self._path)).diagnostics)
        except ValueError as error:
            self.add_error(str(error), origin_of_key(table, key, self._path), "")
        return None

    def add_error(self, message: str, origin: Origin, help_: str) -> None:
        self.errors.append(Diagnostic("requirements", message, origin, help=help_))


def _parse_clients(value: Any) -> list[str]:
    """Return the default registry of each client."""
    names = [str(item) for item in value] if is_list(value) else [str(value or "terraform")]
    if not names or not set(names) <= _REGISTRIES.keys():
        raise ValueError(f"`clients` takes {' or '.join(_REGISTRIES)}, or a list of both")
    return [_REGISTRIES[name] for name in names]


def _parse_constraints(value: Any) -> tuple[Constraint, ...]:
    if value is None:
        return (Constraint(""),)
    texts: list[Any] = value if is_list(value) else [value]
    if not texts:
        raise ValueError("`versions` is empty: add a version, or remove the key to get the newest")
    return tuple(Constraint(str(text)) for text in texts)


def _parse_platforms(value: Any) -> tuple[str, ...]:
    if value is None:
        return (own_platform(),)
    if value in (ALL, [ALL]):
        return ()
    names = [str(item) for item in value] if is_list(value) else [str(value)]
    invalid = [name for name in names if not is_platform(name) or "_" not in name]
    if invalid or not names:
        raise ContentError.of(
            "requirements", f"'{', '.join(invalid)}' is not a valid platform" if invalid else "`platforms` is empty",
            help=f"write OS_ARCH, such as linux_amd64, or `{ALL}`",
        )  # fmt: skip
    return tuple(dict.fromkeys(names))


def _parse_newest(value: Any) -> int:
    """Return the number of versions to mirror, or 0 for all."""
    if value is None:
        return 1
    if value == ALL:
        return 0
    if isinstance(value, bool) or not isinstance(value, int) or value < 1:
        raise ContentError.of(
            "requirements", "`newest` must be a number of versions", help=f"write 1 or more, or `{ALL}`"
        )
    return value


def _parse_source(value: Any, base: Path) -> ProviderLocation:
    if value is None or value == "registry":
        return ProviderLocation()
    kind, url_or_path = ("mirror" if str(value).startswith("https://") else "directory"), value
    if is_map(value):
        kind, url_or_path = next(iter(value.items()), ("", None))
    if (
        (is_map(value) and (len(value) != 1 or kind not in _KINDS))
        or not isinstance(url_or_path, str)
        or not url_or_path
    ):
        raise ContentError.of("requirements", "a source must be a single location", help=_SOURCE_HELP)
    if kind == "directory":
        path = base / Path(url_or_path).expanduser()
        if "://" in url_or_path or not path.is_dir():
            raise ContentError.of("requirements", f"{url_or_path} is not a directory", help=_SOURCE_HELP)
        return ProviderLocation(kind, str(path))
    return ProviderLocation(kind, base_url(url_or_path))

"""`providers:` of `requirements.yml`: which providers a mirror holds, and where they come from."""

from __future__ import annotations

import platform as machine
from pathlib import Path
from typing import TYPE_CHECKING, Any, TypeVar

from pyplay.content.faults import ContentError
from pyplay.content.requirements import read_requirements
from pyplay.diagnostics.model import Diagnostic, Origin
from pyplay.diagnostics.suggest import did_you_mean
from pyplay.mirror.address import Address, is_platform, read_address
from pyplay.mirror.constraints import Constraint
from pyplay.mirror.network import base_url
from pyplay.source import outside
from pyplay.source.shapes import is_list, is_map
from pyplay.source.text import SourceMap, origin_of
from pyplay.source.yaml import load_file
from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    from collections.abc import Callable

    from pyplay.content.names import Requirement

_T = TypeVar("_T")
KEY, ALL = "providers", "all"
_KEYS = ("address", "versions", "newest", "platforms", "source", "unverified")
_KINDS = ("registry", "mirror", "directory")
_MACHINES = {"x86_64": "amd64", "aarch64": "arm64", "i686": "386", "i386": "386", "armv7l": "arm", "armv6l": "arm"}
_SOURCE_HELP = "write `registry`, the https:// URL of a mirror, or the path of a directory of zips"


@dataclass(frozen=True, slots=True)
class Place:
    """Where a provider comes from: a registry (its address's own if `at` is ""), a mirror or a directory."""

    kind: str = "registry"
    at: str = ""
    unverified: bool = False


@dataclass(frozen=True, slots=True)
class WantedProvider:
    """One entry. `newest` is the number of matches wanted for each of `versions`, or None for all.

    Empty `platforms` means all.
    """

    address: Address
    versions: tuple[Constraint, ...]
    newest: int | None
    platforms: tuple[str, ...]
    place: Place
    origin: Origin | None


def read_providers(path: Path) -> list[WantedProvider]:
    """Return the providers that the file at `path` wants. Raises ContentError with every fault, each with its place."""
    data = load_file(outside.named_by_user(str(path)))
    entries: Any = data.get(KEY) if is_map(data) else None
    if entries is None:
        return []
    reader = _Reader(path)
    if not is_list(entries):
        reader.fault(f"`{KEY}` is not a list", reader.place(data, KEY), "start each entry with `- `")
        entries = []
    at = reader.place(data, KEY) if is_map(data) else Origin(str(path))
    wanted = [each for entry in entries if (each := reader.entry(entry, at)) is not None]
    if reader.faults:
        raise ContentError(reader.faults)
    return wanted


def read_all(path: Path) -> tuple[list[Requirement], list[WantedProvider]]:
    """Return the roles and collections, and the providers, that a file wants. Raises ContentError with all faults."""
    faults: list[Diagnostic] = []

    def read(reader: Callable[[Path], list[_T]]) -> list[_T]:
        try:
            return reader(path)
        except ContentError as error:
            faults.extend(error.diagnostics)
            return []

    wanted = read(read_requirements), read(read_providers)
    if faults:
        raise ContentError(faults)
    return wanted


def own_platform() -> str:
    """Return the platform of this machine, OS_ARCH."""
    name = machine.machine().lower()
    return f"{machine.system().lower()}_{_MACHINES.get(name, name)}"


class _Reader:
    def __init__(self, path: Path) -> None:
        self.faults: list[Diagnostic] = []
        self._path = path

    def entry(self, entry: Any, at: Origin) -> WantedProvider | None:
        origin = origin_of(entry) or at
        table: dict[Any, Any] = entry if is_map(entry) else {"address": entry}
        if not is_map(entry) and not isinstance(entry, str):
            self.fault("a provider must be an address or a mapping", origin, "write `- address: hashicorp/random`")
            return None
        before = len(self.faults)
        for key in table:
            if key not in _KEYS:
                help_ = did_you_mean(str(key), _KEYS) or f"choose from {', '.join(_KEYS)}"
                self.fault(f"unknown key '{key}'", self.place(table, key), help_)
        address = self._read(table, "address", lambda value: read_address(str(value or "")))
        versions = self._read(table, "versions", _constraints)
        platforms = self._read(table, "platforms", _platforms)
        newest = self._read(table, "newest", _newest)
        place = self._read(table, "source", lambda value: _place(value, self._path.parent))
        unverified: Any = table.get("unverified", False)
        if not isinstance(unverified, bool) or (unverified and place is not None and place.kind == "directory"):
            at = self.place(table, "unverified")
            self.fault(
                "`unverified` must be true or false, and applies only to registries and mirrors",
                at,
                "remove it, or write true",
            )
        if len(self.faults) > before or not address or versions is None or platforms is None or place is None:
            return None
        place = Place(place.kind, place.at, bool(unverified))
        return WantedProvider(address, versions, newest or None, platforms, place, origin)

    def _read(self, table: dict[Any, Any], key: str, read: Callable[[Any], Any]) -> Any:
        try:
            return read(table.get(key))
        except ContentError as error:
            self.faults.extend(error.with_origin(self.place(table, key)).diagnostics)
        except ValueError as error:
            self.fault(str(error), self.place(table, key), "")
        return None

    def place(self, table: dict[Any, Any], key: Any) -> Origin:
        if isinstance(table, SourceMap):
            return table.key_origins.get(key) or table.origin or Origin(str(self._path))
        return Origin(str(self._path))

    def fault(self, message: str, origin: Origin, help_: str) -> None:
        self.faults.append(Diagnostic("requirements", message, origin, help=help_))


def _constraints(value: Any) -> tuple[Constraint, ...]:
    if value is None:
        return (Constraint(""),)
    texts: list[Any] = value if is_list(value) else [value]
    if not texts:
        raise ValueError("`versions` is empty: add a version, or remove the key to get the newest")
    if any(isinstance(each, float) for each in texts):
        raise ValueError("YAML reads this version as a number: put it in quotes")
    return tuple(Constraint(str(each)) for each in texts)


def _platforms(value: Any) -> tuple[str, ...]:
    if value is None:
        return (own_platform(),)
    if value == ALL:
        return ()
    names = [str(each) for each in value] if is_list(value) else [str(value)]
    wrong = [name for name in names if not is_platform(name) or "_" not in name]
    if wrong or not names:
        raise ContentError.of(
            "requirements", f"'{', '.join(wrong)}' is not a valid platform" if wrong else "`platforms` is empty",
            help=f"write OS_ARCH, such as linux_amd64, or `{ALL}`",
        )  # fmt: skip
    return tuple(dict.fromkeys(names))


def _newest(value: Any) -> int:
    """Return how many are wanted, 0 for all."""
    if value is None:
        return 1
    if value == ALL:
        return 0
    if isinstance(value, bool) or not isinstance(value, int) or value < 1:
        raise ContentError.of(
            "requirements", "`newest` must be a number of versions", help=f"write 1 or more, or `{ALL}`"
        )
    return value


def _place(value: Any, base: Path) -> Place:
    if value is None or value == "registry":
        return Place()
    kind, at = ("mirror" if str(value).startswith("https://") else "directory"), value
    if is_map(value):
        kind, at = next(iter(value.items()), ("", None))
    if (is_map(value) and (len(value) != 1 or kind not in _KINDS)) or not isinstance(at, str) or not at:
        raise ContentError.of("requirements", "a source must be a single location", help=_SOURCE_HELP)
    if kind == "directory":
        path = base / Path(at).expanduser()
        if "://" in at or not path.is_dir():
            raise ContentError.of("requirements", f"{at} is not a directory", help=_SOURCE_HELP)
        return Place(kind, str(path))
    return Place(kind, base_url(at))

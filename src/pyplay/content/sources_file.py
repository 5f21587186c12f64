"""`pyplay.yml`: where roles and collections come from, in their order, under `sources:`."""

from __future__ import annotations

from enum import StrEnum
from pathlib import Path
from typing import TYPE_CHECKING, Any

from pyplay.content.faults import ContentError
from pyplay.diagnostics.model import Diagnostic, Origin
from pyplay.diagnostics.suggest import did_you_mean
from pyplay.source import outside
from pyplay.source.shapes import is_list, is_map
from pyplay.source.text import SourceMap, origin_of
from pyplay.source.yaml import load_file
from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    from collections.abc import Iterator

NAME = "pyplay.yml"
_TOP = ("sources",)


class Method(StrEnum):
    """How a source is reached: a mirror's directory, a mirror's web site, or Galaxy servers themselves."""

    FILES = "filesystem_mirror"
    NETWORK = "network_mirror"
    DIRECT = "direct"


_RULES = ("include", "exclude", "on_error", "unverified")
_KEYS = (*Method, *_RULES)


@dataclass(frozen=True, slots=True)
class SourceEntry:
    """One entry of `sources:`. `place` is a directory, a URL, or "" for the Galaxy servers of the settings."""

    method: Method
    place: str
    include: tuple[str, ...] = ()
    exclude: tuple[str, ...] = ()
    next_on_error: bool = False
    unverified: bool = False
    origin: Origin | None = None


def read_sources(path: Path) -> list[SourceEntry]:
    """Return the entries of the file at `path`, none if it has no `sources`.

    Raises ContentError with every fault and its place.
    """
    data = load_file(outside.named_by_user(str(path)))
    faults: list[Diagnostic] = []
    if not is_map(data):
        raise ContentError.of(
            "sources", f"{path.name} must be a mapping with the key `sources`", origin_of(data) or Origin(str(path)),
            help="write `sources:` followed by a list",
        )  # fmt: skip
    _check_keys(data, _TOP, path, faults)
    entries: Any = data.get("sources") or []
    if not is_list(entries):
        faults.append(_fault("`sources` is not a list", _place(data, "sources", path), "start each entry with `- `"))
        entries = []
    read = [each for entry in entries for each in _entry(entry, path, faults)]
    if faults:
        raise ContentError(faults)
    return read


def _entry(entry: Any, path: Path, faults: list[Diagnostic]) -> Iterator[SourceEntry]:
    origin = origin_of(entry) or Origin(str(path))
    if entry == Method.DIRECT:
        yield SourceEntry(Method.DIRECT, "", origin=origin)
        return
    if not is_map(entry):
        faults.append(
            _fault("a source must be `direct` or a mapping", origin, "write `- network_mirror: https://HOST/`")
        )
        return
    before = len(faults)
    _check_keys(entry, _KEYS, path, faults)
    methods = [each for each in Method if each in entry]
    if len(methods) != 1:
        problem = "has no location" if not methods else f"names {' and '.join(methods)}"
        faults.append(_fault(f"a source {problem}", origin, f"give it one of {', '.join(Method)}"))
        return
    method = methods[0]
    value: Any = entry.get(method)
    place = "" if value is None or value is True else str(value)
    at = _place(entry, method, path)
    if not place and method is not Method.DIRECT:
        faults.append(_fault(f"`{method}` has no location", at, "add a directory or a URL after it"))
    if method is Method.NETWORK and not place.startswith("https://"):
        faults.append(_fault(f"{place} does not start with https://", at, "serve the mirror over TLS"))
    next_on_error = _choice(entry, "on_error", ("fail", "next"), path, faults) == "next"
    unverified = entry.get("unverified") or False
    if not isinstance(unverified, bool) or (unverified and method is Method.DIRECT):
        at = _place(entry, "unverified", path)
        faults.append(
            _fault("`unverified` must be true or false, and applies only to mirrors", at, "remove it, or write true")
        )
    if len(faults) == before:
        place = str(path.parent / Path(place).expanduser()) if method is Method.FILES else place
        include, exclude = (_patterns(entry.get(key)) for key in ("include", "exclude"))
        yield SourceEntry(method, place, include, exclude, next_on_error, bool(unverified), origin)


def _choice(entry: dict[Any, Any], key: str, known: tuple[str, ...], path: Path, faults: list[Diagnostic]) -> str:
    value = str(entry.get(key) or known[0])
    if value not in known:
        help_ = did_you_mean(value, known) or f"one of {', '.join(known)}"
        faults.append(_fault(f"`{key}` cannot be '{value}'", _place(entry, key, path), help_))
    return value


def _patterns(value: Any) -> tuple[str, ...]:
    if value is None:
        return ()
    return tuple(map(str, value)) if is_list(value) else (str(value),)


def _check_keys(entry: dict[Any, Any], known: tuple[str, ...], path: Path, faults: list[Diagnostic]) -> None:
    for key in entry:
        if key not in known:
            help_ = did_you_mean(str(key), known) or f"choose from {', '.join(known)}"
            faults.append(_fault(f"unknown key '{key}'", _place(entry, key, path), help_))


def _fault(message: str, origin: Origin, help_: str) -> Diagnostic:
    return Diagnostic("sources", message, origin, help=help_)


def _place(entry: dict[Any, Any], key: str, path: Path) -> Origin:
    if isinstance(entry, SourceMap):
        return entry.key_origins.get(key) or entry.origin or Origin(str(path))
    return Origin(str(path))

"""Parse the `sources:` list in `pyplay.yml`, which sets where roles and collections come from, and in which order."""

from __future__ import annotations

from collections.abc import Iterator
from enum import StrEnum
from pathlib import Path
from typing import Any

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.model import Diagnostic, Origin
from pyplay.base.diagnostics.suggest import did_you_mean
from pyplay.base.source import inputs
from pyplay.base.source.shapes import is_list, is_map
from pyplay.base.source.text import origin_of, origin_of_key
from pyplay.base.source.yaml import load_file
from pyplay.galaxy.errors import ContentError
from pyplay.galaxy.requirements import as_texts

NAME = "pyplay.yml"
_TOP_LEVEL_KEYS = ("sources",)


class SourceMethod(StrEnum):
    """The kind of a source: a mirror in a directory, a mirror on a web server, or a Galaxy server."""

    FILES = "filesystem_mirror"
    NETWORK = "network_mirror"
    DIRECT = "direct"


_RULE_KEYS = ("include", "exclude", "on_error", "unverified")
_KEYS = (*SourceMethod, *_RULE_KEYS)


@dataclass(frozen=True, slots=True)
class SourceEntry:
    """One entry of `sources:`. `location` is a directory, a URL, or "" for the Galaxy servers in the settings."""

    method: SourceMethod
    location: str
    include: tuple[str, ...] = ()
    exclude: tuple[str, ...] = ()
    next_on_error: bool = False
    unverified: bool = False
    origin: Origin | None = None


def read_sources(path: Path) -> list[SourceEntry]:
    """Return the entries of `sources:` in the file at `path`, or an empty list if the key is missing.

    Raises ContentError with every error and its location.
    """
    data = load_file(inputs.named_by_user(str(path)))
    errors: list[Diagnostic] = []
    if not is_map(data):
        raise ContentError.of(
            "sources", f"{path.name} must be a mapping with the key `sources`", origin_of(data) or Origin(str(path)),
            help="write `sources:` followed by a list",
        )  # fmt: skip
    _check_keys(data, _TOP_LEVEL_KEYS, path, errors)
    entries: Any = data.get("sources") or []
    if not is_list(entries):
        errors.append(
            _error("`sources` is not a list", origin_of_key(data, "sources", path), "start each entry with `- `")
        )
        entries = []
    sources = [source for entry in entries for source in _parse_entry(entry, path, errors)]
    if errors:
        raise ContentError(errors)
    return sources


def _parse_entry(entry: Any, path: Path, errors: list[Diagnostic]) -> Iterator[SourceEntry]:
    origin = origin_of(entry) or Origin(str(path))
    if entry == SourceMethod.DIRECT:
        yield SourceEntry(SourceMethod.DIRECT, "", origin=origin)
        return
    if not is_map(entry):
        errors.append(
            _error("a source must be `direct` or a mapping", origin, "write `- network_mirror: https://HOST/`")
        )
        return
    errors_before = len(errors)
    _check_keys(entry, _KEYS, path, errors)
    methods = [method for method in SourceMethod if method in entry]
    if len(methods) != 1:
        problem = "has no location" if not methods else f"names {' and '.join(methods)}"
        errors.append(_error(f"a source {problem}", origin, f"give it one of {', '.join(SourceMethod)}"))
        return
    method = methods[0]
    value: Any = entry.get(method)
    location = "" if value is None or value is True else str(value)
    key_origin = origin_of_key(entry, method, path)
    if not location and method is not SourceMethod.DIRECT:
        errors.append(_error(f"`{method}` has no location", key_origin, "add a directory or a URL after it"))
    if method is SourceMethod.NETWORK and not location.startswith("https://"):
        errors.append(_error(f"{location} does not start with https://", key_origin, "serve the mirror over TLS"))
    next_on_error = _read_choice(entry, "on_error", ("fail", "next"), path, errors) == "next"
    unverified = entry.get("unverified") or False
    if not isinstance(unverified, bool) or (unverified and method is SourceMethod.DIRECT):
        key_origin = origin_of_key(entry, "unverified", path)
        errors.append(
            _error(
                "`unverified` must be true or false, and applies only to mirrors",
                key_origin,
                "remove it, or write true",
            )
        )
    if len(errors) == errors_before:
        location = str(path.parent / Path(location).expanduser()) if method is SourceMethod.FILES else location
        include, exclude = (as_texts(entry.get(key)) for key in ("include", "exclude"))
        yield SourceEntry(method, location, include, exclude, next_on_error, bool(unverified), origin)


def _read_choice(
    entry: dict[Any, Any], key: str, allowed: tuple[str, ...], path: Path, errors: list[Diagnostic]
) -> str:
    value = str(entry.get(key) or allowed[0])
    if value not in allowed:
        help_ = did_you_mean(value, allowed) or f"one of {', '.join(allowed)}"
        errors.append(_error(f"`{key}` cannot be '{value}'", origin_of_key(entry, key, path), help_))
    return value


def _check_keys(entry: dict[Any, Any], allowed: tuple[str, ...], path: Path, errors: list[Diagnostic]) -> None:
    for key in entry:
        if key not in allowed:
            help_ = did_you_mean(str(key), allowed) or f"choose from {', '.join(allowed)}"
            errors.append(_error(f"unknown key '{key}'", origin_of_key(entry, key, path), help_))


def _error(message: str, origin: Origin, help_: str) -> Diagnostic:
    return Diagnostic("sources", message, origin, help=help_)

"""Parse `requirements.yml`, which lists the roles and collections that a project needs, in every documented form.

Source: the Ansible documentation, "Installing collections" (requirements file, git, local sources) and "Galaxy user
guide" (roles: `src`, `scm`, `version`, `name`, `include`).
"""

from collections.abc import Callable, Iterable, Iterator
from pathlib import Path
from typing import Any

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.model import Diagnostic, Origin, Severity
from pyplay.base.diagnostics.suggest import did_you_mean
from pyplay.base.source import inputs
from pyplay.base.source.as_typed import in_requirements
from pyplay.base.source.shapes import is_list, is_map
from pyplay.base.source.text import origin_of, origin_of_key
from pyplay.base.source.yaml import OnWarning, load_file
from pyplay.galaxy.errors import ContentError
from pyplay.galaxy.names import ContentKind, Requirement, SourceType, is_collection_name, is_role_name
from pyplay.galaxy.versions import Range

TOP_LEVEL_KEYS = ("collections", "roles", "providers")
COLLECTION_KEYS = ("name", "version", "source", "type", "signatures")
ROLE_KEYS = ("src", "name", "version", "scm", "role", "include")
_HTTP_PREFIXES = ("https://", "http://")
_ARCHIVE_SUFFIXES = (".tar.gz", ".tgz", ".tar", ".tar.bz2", ".tar.xz")
_MAX_INCLUDES = 20


def read_requirements(path: Path, on_warning: OnWarning | None = None) -> list[Requirement]:
    """Return the requirements in the file at `path`, in order. Unknown keys are reported to `on_warning`.

    Raises ContentError with every error and its location.
    """
    reader = _RequirementsReader(on_warning)
    requirements = list(reader.read_file(path, 0))
    if reader.errors:
        raise ContentError(reader.errors)
    return requirements


def parse_collection(text: str, base: Path, origin: Origin | None = None) -> Requirement:
    """Parse a collection from the command line or a one-line entry: NAME, NAME:RANGE, a URL or a path."""
    if _is_location(text, base):
        return collection_at(text, base, "", None, origin)
    name, _, version = text.partition(":")
    return Requirement(ContentKind.COLLECTION, name.strip(), SourceType.GALAXY, version=version.strip(), origin=origin)


def collection_at(text: str, base: Path, version: str, type_: SourceType | None, origin: Origin | None) -> Requirement:
    """Return the requirement for the collection at `text`, a URL or a path relative to `base`.

    If `type_` is None, it is inferred from `text`.
    """
    kind = type_ or _infer_type(text, base)
    if kind is SourceType.GIT:
        url, _, fragment = text.removeprefix("git+").partition("#")
        (url, _, after_url), (fragment, _, after_fragment) = url.partition(","), fragment.partition(",")
        return Requirement(
            ContentKind.COLLECTION, "", kind, _resolve_repository(url, base), version or after_url or after_fragment,
            "", fragment.strip("/"), origin=origin,
        )  # fmt: skip
    location = text if kind is SourceType.URL else _resolve_path(text, base)
    return Requirement(ContentKind.COLLECTION, "", kind, location, version, origin=origin)


def parse_role(text: str, base: Path, origin: Origin | None = None) -> Requirement:
    """Parse a role from the command line or a one-line entry: SRC[,VERSION[,NAME]]."""
    src, version, name = ([part.strip() for part in text.split(",")] + ["", ""])[:3]
    return _make_role(src, version, name, base, origin)


def role_source_and_name(entry: dict[Any, Any]) -> tuple[str, str]:
    """Return the source of a role's entry, and the name to install it under, or "" if that follows from the source."""
    src, role, name = (_text(entry, key) for key in ("src", "role", "name"))
    return (src, role or name) if src else (role or name, "" if is_role_name(role) else name)


def _make_role(src: str, version: str, name: str, base: Path, origin: Origin | None, *, scm: str = "") -> Requirement:
    if src.startswith(("git+", "hg+")):
        scm, _, src = src.partition("+")
    is_repository = src.startswith(("git@", "ssh://", "git://", "file://")) or src.endswith(".git")
    if scm or (is_repository and not src.endswith(_ARCHIVE_SUFFIXES)):
        kind, location = SourceType.GIT, _resolve_repository(src, base)
    elif src.startswith(_HTTP_PREFIXES):
        is_archive = src.endswith(_ARCHIVE_SUFFIXES)
        kind, location = SourceType.URL if is_archive or "github.com" not in src else SourceType.GIT, src
    elif src.endswith(_ARCHIVE_SUFFIXES) or src.startswith((".", "/", "~")):
        location = _resolve_path(src, base)
        kind = SourceType.DIR if Path(location).is_dir() else SourceType.FILE
    else:
        name, kind, location = name or src, SourceType.GALAXY, src if name not in {"", src} else ""
    name = name or _name_from_source(src)
    return Requirement(ContentKind.ROLE, name, kind, location, version, origin=origin, scm=scm or "git")


def _name_from_source(src: str) -> str:
    last = src.rstrip("/").rpartition("/")[2].rpartition(":")[2]
    for ending in (*_ARCHIVE_SUFFIXES, ".git"):
        last = last.removesuffix(ending)
    return last


def _is_location(text: str, base: Path) -> bool:
    return text.startswith(("git+", "git@", *_HTTP_PREFIXES, ".", "/", "~")) or text.endswith(_ARCHIVE_SUFFIXES) or (
        "/" in text and Path(_resolve_path(text, base)).exists()
    )  # fmt: skip


def _infer_type(text: str, base: Path) -> SourceType:
    if text.startswith(("git+", "git@")):
        return SourceType.GIT
    if text.startswith(_HTTP_PREFIXES):
        return SourceType.URL
    path = Path(_resolve_path(text, base))
    if not path.is_dir():
        return SourceType.FILE
    return SourceType.DIR if (path / "galaxy.yml").exists() or (path / "MANIFEST.json").exists() else SourceType.SUBDIRS


def _resolve_path(text: str, base: Path) -> str:
    """Return the path `text`. A relative one is beside the requirements, or else where ansible-galaxy looks for it."""
    path = Path(text.removeprefix("file://")).expanduser()
    return str(path if path.exists() and not (base / path).exists() else base / path)


def _resolve_repository(url: str, base: Path) -> str:
    """Return the URL of a repository; a path is taken relative to `base`."""
    return _resolve_path(url, base) if url.startswith((".", "~", "/")) else url


class _RequirementsReader:
    """Reads requirements files, and collects all their errors in `errors`."""

    def __init__(self, on_warning: OnWarning | None) -> None:
        self.on_warning = on_warning
        self.errors: list[Diagnostic] = []
        self._chain: list[Path] = []  # the file that is being read, after those that include it

    def read_file(self, path: Path, depth: int) -> Iterable[Requirement]:
        data = load_file(
            inputs.named_by_user(str(path)), on_warning=self.on_warning, duplicates="ignore", as_text=in_requirements
        )
        origin = origin_of(data) or Origin(str(path))
        self._chain[depth:] = [path.resolve()]
        if self._chain[-1] in self._chain[:-1]:
            self.add_error("the requirements files include each other", origin, "remove one `include`")
        elif depth > _MAX_INCLUDES:
            message = f"requirements files are included more than {_MAX_INCLUDES} levels deep"
            self.add_error(message, origin, "include this file from one nearer the top")
        elif is_list(data):
            yield from self.entries(data, path, depth, self.role)
        elif is_map(data):
            yield from self.read_mapping(data, path, depth)
        else:
            self.add_error(
                "a requirements file must be a mapping with `collections` and `roles`, or a list of roles",
                origin, "write `collections:` followed by a list of names",
            )  # fmt: skip

    def read_mapping(self, data: dict[Any, Any], path: Path, depth: int) -> Iterable[Requirement]:
        self.check_keys(data, TOP_LEVEL_KEYS, path)
        for key, read in (("collections", self.collection), ("roles", self.role)):
            entries = data.get(key)
            if entries is None:
                continue
            if not is_list(entries):
                self.add_error(f"`{key}` is not a list", origin_of_key(data, key, path), "start each entry with `- `")
                continue
            yield from self.entries(entries, path, depth, read)

    def entries(
        self, entries: list[Any], path: Path, depth: int, read: Callable[[Any, Path, int], Iterable[Requirement]]
    ) -> Iterable[Requirement]:
        for entry in entries:
            try:
                yield from read(entry, path, depth)
            except ContentError as error:
                self.errors.extend(error.with_origin(origin_of(entry) or Origin(str(path))).diagnostics)

    def collection(self, entry: Any, path: Path, _depth: int) -> Iterable[Requirement]:
        base, origin = path.parent, origin_of(entry) or Origin(str(path))
        if isinstance(entry, str):
            yield validate_requirement(parse_collection(str(entry), base, origin))
            return
        if not is_map(entry):
            self.add_error("a collection must be a name or a mapping", origin, "write `- name: NAMESPACE.NAME`")
            return
        self.check_keys(entry, COLLECTION_KEYS, path)
        name, source = _text(entry, "name"), _text(entry, "source")
        version, type_ = _text(entry, "version"), _text(entry, "type")
        if type_ and type_ not in list(SourceType):
            help_ = did_you_mean(type_, list(SourceType)) or f"one of {', '.join(SourceType)}"
            self.add_error(f"unknown collection type '{type_}'", origin_of_key(entry, "type", path), help_)
            return
        location = name or source
        if not location:
            self.add_error("a collection has no `name`", origin, "add `name: NAMESPACE.NAME`")
            return
        kind = SourceType(type_) if type_ else None
        signatures = tuple(
            signature if signature.startswith(_HTTP_PREFIXES) else _resolve_path(signature, base)
            for signature in as_texts(entry.get("signatures"))
        )
        if kind in {None, SourceType.GALAXY} and not _is_location(location, base):
            requirement = parse_collection(location, base, origin)
            requirement = replace(requirement, version=version or requirement.version, server=source if name else "")
        else:
            # If both are given, `name` is the collection's name and `source` is its location.
            address = source if source and is_collection_name(name) else location
            requirement = collection_at(address, base, "" if version == "*" else version, kind, origin)
            requirement = replace(requirement, name=name if is_collection_name(name) else "")
        yield validate_requirement(replace(requirement, signatures=signatures), origin_of_key(entry, "version", path))

    def role(self, entry: Any, path: Path, depth: int) -> Iterable[Requirement]:
        base, origin = path.parent, origin_of(entry) or Origin(str(path))
        if isinstance(entry, str):
            yield validate_requirement(parse_role(str(entry), base, origin))
            return
        if not is_map(entry):
            self.add_error("a role must be a name or a mapping", origin, "write `- src: NAMESPACE.NAME`")
            return
        if "include" in entry:
            yield from self.read_file(Path(_resolve_path(_text(entry, "include"), base)), depth + 1)
            return
        self.check_keys(entry, ROLE_KEYS, path)
        src, name = role_source_and_name(entry)
        scm = _text(entry, "scm")
        if scm not in {"", "git", "hg"}:
            self.add_error(f"unknown scm '{scm}'", origin_of_key(entry, "scm", path), "write git or hg")
        elif not src:
            self.add_error("a role has no `src`", origin, "add `src: NAMESPACE.NAME`, or a URL")
        else:
            yield validate_requirement(_make_role(src, _text(entry, "version"), name, base, origin, scm=scm))

    def check_keys(self, entry: dict[Any, Any], valid_keys: tuple[str, ...], path: Path) -> None:
        for warning in unknown_keys(entry, valid_keys, path):
            if not any(key in entry for key in valid_keys):  # nothing is left to install
                self.errors.append(replace(warning, severity=Severity.ERROR))
            elif self.on_warning:
                self.on_warning(warning)

    def add_error(self, message: str, origin: Origin, help_: str) -> None:
        self.errors.append(Diagnostic("requirements", message, origin, help=help_))


def unknown_keys(entry: dict[Any, Any], valid_keys: tuple[str, ...], path: Path) -> Iterator[Diagnostic]:
    """Yield a warning for each key of `entry` that is not in `valid_keys`. Other tools keep their own keys there."""
    for key in entry:
        if key not in valid_keys:
            help_ = did_you_mean(str(key), valid_keys) or f"choose from {', '.join(valid_keys)}"
            origin, length = origin_of_key(entry, key, path), len(str(key))
            yield Diagnostic(
                "requirements", f"unknown key '{key}'", origin, length, help=help_, severity=Severity.WARNING
            )


def validate_requirement(requirement: Requirement, version_origin: Origin | None = None) -> Requirement:
    """Return `requirement`. Raises ContentError for an invalid name or range."""
    if requirement.kind is ContentKind.COLLECTION and requirement.type is SourceType.GALAXY:
        if not is_collection_name(requirement.name):
            raise ContentError.of(
                "requirements", f"'{requirement.name}' is not a valid collection name", requirement.origin,
                help="write NAMESPACE.NAME in lowercase letters, digits and underscores; start a path with ./ or /",
            )  # fmt: skip
        try:
            Range(requirement.version)
        except ValueError as error:
            raise ContentError.of(
                "requirements", f"the version of {requirement.name}: {error}", version_origin or requirement.origin,
                help="write a version, or constraints such as >=1.2.0,<2.0.0",
            ) from error  # fmt: skip
    if requirement.kind is ContentKind.ROLE and not is_role_name(requirement.name):
        raise ContentError.of(
            "requirements", f"'{requirement.name}' is not a valid role name", requirement.origin,
            help="set `name:` to letters and digits, with _ . + - / allowed inside",
        )  # fmt: skip
    if requirement.location.startswith("-") or requirement.version.startswith("-"):
        raise ContentError.of(
            "requirements",
            f"the source or version of '{requirement.shown}' starts with -",
            requirement.origin,
            help="write it in full",
        )
    return requirement


def _text(entry: dict[Any, Any], key: str) -> str:
    value = entry.get(key)
    return "" if value is None else str(value).strip()


def as_texts(value: object) -> tuple[str, ...]:
    """Return the texts of a key that takes one value or a list."""
    if value is None:
        return ()
    return tuple(map(str, value)) if is_list(value) else (str(value),)

"""Pack collections and roles into reproducible archives: the same files always produce the same bytes.

Source: the Ansible documentation, "Collection Galaxy metadata structure" (`build_ignore`); observed with
`ansible-galaxy collection build`.
"""

import fnmatch
import gzip
import hashlib
import io
import json
import os
import tarfile
from collections.abc import Callable
from pathlib import Path
from typing import Any

from pyplay.base.source.shapes import is_list, is_map
from pyplay.base.source.yaml import load_file
from pyplay.galaxy.checkouts import is_stray_link
from pyplay.galaxy.errors import ContentError
from pyplay.galaxy.metadata import FILES, GALAXY, MANIFEST, CollectionInfo, list_files, read_collection, sha256_of
lazy from pyplay.galaxy.manifest import selected_paths

_IGNORED = ("*.pyc", "*.retry", "tests/output", ".pyplay-*", "galaxy.yaml")
_IGNORED_ANYWHERE = frozenset({".git", ".svn", ".hg", ".bzr", "CVS", ".tox", "__pycache__"})
_LIST_KEYS = ("authors", "tags", "license")
_TEXT_KEYS = ("description", "license_file", "repository", "documentation", "homepage", "issues")


def pack_collection(
    directory: Path,
    output: Path,
    *,
    warn: Callable[[str], None] = lambda _message: None,
    force: bool = False,
    directives: bool = True,
    is_local: bool = True,
    for_install: bool = False,
) -> Path:
    """Write the archive of the collection in `directory` into the directory `output`; return the archive's path.

    If `directives` is false, `manifest` in `galaxy.yml` is ignored. A link that leads outside is omitted, and `warn` is
    told. Only if the directory `is_local` (the user's own, and no clone) is a file outside copied instead. As in
    ansible-galaxy, a broken link is an error unless the archive is `for_install`.
    """
    info = read_collection(directory)
    target = output / f"{info.name.replace('.', '-')}-{info.version}.tar.gz"
    if target.exists() and not force:
        raise ContentError.of("file-exists", f"{target} already exists", help="use --force to replace it")
    files, omitted = _entries(directory, _ignore_test(directory, info, directives=directives), is_local=is_local)
    for name in omitted:
        message = f"{name} is a link whose target is missing or outside the collection"
        if not for_install and not os.path.exists(directory / name):  # noqa: PTH110  # never raises
            raise ContentError.of("bad-collection", message, help="replace it with a copy, or add it to build_ignore")
        warn(f"{info.name}: {message}, so it is omitted")
    if all(entry["ftype"] == "dir" for entry in files) and _has_content(directory):
        message = f"{directory / GALAXY} leaves out every file of {info.name}"
        raise ContentError.of("bad-collection", message, help="correct its `build_ignore` or `manifest`")
    listing = _encode_json({"files": [{"name": ".", **_DIRECTORY_ENTRY}, *files], "format": 1})
    manifest = _encode_json(_manifest(directory, info, listing))
    output.mkdir(parents=True, exist_ok=True)
    temporary = target.with_name(f".{target.name}.{os.getpid()}")
    try:
        with temporary.open("wb") as raw, gzip.GzipFile("", "wb", fileobj=raw, mtime=0) as stream:
            _write_tar(stream, directory, files, {MANIFEST: manifest, FILES: listing})
        temporary.replace(target)
    finally:
        temporary.unlink(missing_ok=True)
    return target


def pack_role(directory: Path, target: Path) -> Path:
    """Pack the role in `directory` into the archive `target`, below a top-level directory `role/`. Return `target`."""
    with (
        target.open("wb") as raw,
        gzip.GzipFile("", "wb", fileobj=raw, mtime=0) as stream,
        tarfile.open(fileobj=stream, mode="w", format=tarfile.PAX_FORMAT) as tar,
    ):
        for name in list_files(directory):
            _add_file(tar, directory / name, f"role/{name}")
    return target


def _add_file(tar: tarfile.TarFile, path: Path, name: str) -> None:
    if path.is_symlink():
        # Store the link's target unchanged, so that the unpacked link has the same `tree_hash`.
        tar.addfile(_member(name, kind=tarfile.SYMTYPE, link=os.readlink(path)))  # noqa: PTH115
        return
    mode = 0o755 if path.stat().st_mode & 0o111 else 0o644
    with path.open("rb") as source:
        tar.addfile(_member(name, path.stat().st_size, mode=mode), source)


_DIRECTORY_ENTRY: dict[str, Any] = {"ftype": "dir", "chksum_type": None, "chksum_sha256": None, "format": 1}


def _write_tar(stream: Any, directory: Path, files: list[dict[str, Any]], generated_files: dict[str, bytes]) -> None:
    with tarfile.open(fileobj=stream, mode="w", format=tarfile.PAX_FORMAT) as tar:
        for name, data in generated_files.items():
            tar.addfile(_member(name, len(data)), io.BytesIO(data))
        for entry in files:
            path = directory / str(entry["name"])
            if path.is_symlink() and path.is_dir():
                link = os.path.relpath(path.resolve(), path.parent.resolve())
                tar.addfile(_member(entry["name"], kind=tarfile.SYMTYPE, link=link))
            elif entry["ftype"] == "dir":
                tar.addfile(_member(entry["name"], mode=0o755, kind=tarfile.DIRTYPE))
            else:
                _add_file(tar, path.resolve(), entry["name"])


def _member(
    name: str, size: int = 0, *, mode: int = 0o644, kind: bytes = tarfile.REGTYPE, link: str = ""
) -> tarfile.TarInfo:
    member = tarfile.TarInfo(name)  # the constructor accepts only the name
    member.size, member.mode, member.type, member.linkname = size, mode, kind, link
    return member


def _ignore_test(directory: Path, info: CollectionInfo, *, directives: bool) -> Callable[[str], bool]:
    """Return a test of whether a relative path is left out of the archive."""
    path = directory / GALAXY
    data: Any = load_file(path) if path.is_file() else None
    if directives and is_map(data) and "manifest" in data:
        selected = selected_paths(directory, data) - {MANIFEST, FILES}
        return lambda name: name not in selected
    patterns = _as_list(data.get("build_ignore") if is_map(data) else None)
    ignored = [*_IGNORED, *patterns, GALAXY, MANIFEST, FILES, f"{info.name.replace('.', '-')}-*.tar.gz"]
    return lambda name: _is_ignored(name, ignored)


def _has_content(directory: Path) -> bool:
    """Whether `directory` has a file that is packed by default."""
    names = (name for name in list_files(directory) if _IGNORED_ANYWHERE.isdisjoint(name.split("/")))
    return any(not _is_ignored(name, [*_IGNORED, GALAXY, MANIFEST, FILES]) for name in names)


def _entries(
    directory: Path, is_ignored: Callable[[str], bool], *, is_local: bool
) -> tuple[list[dict[str, Any]], list[str]]:
    """Return the entries of FILES.json, and the names of the links that cannot be packed."""
    entries: list[dict[str, Any]] = []
    omitted: list[str] = []
    for parent, directories, files in os.walk(directory):
        relative = Path(parent).relative_to(directory)
        directories[:] = sorted(name for name in directories if not is_ignored((relative / name).as_posix()))
        for child in (*directories, *files):
            path, name = Path(parent, child), (relative / child).as_posix()
            if is_ignored(name):
                continue
            is_copied = is_local and os.path.isfile(path)  # noqa: PTH113  # never raises
            if not is_copied and is_stray_link(path, directory):
                omitted.append(name)
            elif child in directories:
                entries.append({"name": name, **_DIRECTORY_ENTRY})
            else:
                entries.append(
                    {"name": name, "ftype": "file", "chksum_type": "sha256", "chksum_sha256": sha256_of(path),
                     "format": 1}
                )  # fmt: skip
    return sorted(entries, key=lambda entry: entry["name"]), sorted(omitted)


def _is_ignored(name: str, patterns: list[str]) -> bool:
    last = name.rpartition("/")[2]
    return last in _IGNORED_ANYWHERE or any(fnmatch.fnmatchcase(name, pattern) for pattern in patterns)


def _manifest(directory: Path, info: CollectionInfo, listing: bytes) -> dict[str, Any]:
    data: Any = {}
    if (directory / GALAXY).is_file():
        data = load_file(directory / GALAXY)
    elif (directory / MANIFEST).is_file():
        data = json.loads((directory / MANIFEST).read_bytes())["collection_info"]
    namespace, name = info.name.split(".")
    metadata: dict[str, Any] = {"namespace": namespace, "name": name, "version": info.version}
    metadata |= {key: _as_list(data.get(key)) for key in _LIST_KEYS}
    metadata |= {key: data.get(key) and str(data[key]) for key in _TEXT_KEYS}
    metadata |= {"readme": str(data.get("readme") or "README.md"), "dependencies": info.dependencies}
    sha256 = hashlib.sha256(listing).hexdigest()
    file = {"name": FILES, "ftype": "file", "chksum_type": "sha256", "chksum_sha256": sha256, "format": 1}
    return {"collection_info": metadata, "file_manifest_file": file, "format": 1}


def _as_list(value: Any) -> list[str]:
    if value is None:
        return []
    return [str(item) for item in value] if is_list(value) else [str(value)]


def _encode_json(data: Any) -> bytes:
    return json.dumps(data, indent=1).encode() + b"\n"

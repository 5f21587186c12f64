"""Read and validate provider zip files as Terraform does.

Entry names are treated as raw bytes, whichever encoding the archive declares.
Source: PKWARE's APPNOTE, sections 4.3 and 4.4.
"""

from __future__ import annotations

import hashlib
import zipfile
import zlib
lazy from pathlib import Path

from pyplay.base.dataclass import dataclass
from pyplay.galaxy.errors import ContentError

MAX_FILES = 200_000
MAX_BYTES = 4 << 30
_CHUNK = 1 << 18
_UTF8_FLAG = 0x800
_SUPPORTED_COMPRESSION = frozenset({zipfile.ZIP_STORED, zipfile.ZIP_DEFLATED})
_ZIP_ERRORS = (zipfile.BadZipFile, zlib.error, NotImplementedError, EOFError, RuntimeError, ValueError, OverflowError)


@dataclass(frozen=True, slots=True)
class ArchiveEntry:
    """One entry of an archive. The name of a directory ends in a slash."""

    name: bytes
    sha256: str


def read_entries(path: Path, *, max_bytes: int = MAX_BYTES, max_files: int = MAX_FILES) -> list[ArchiveEntry]:
    """Return the entries of the zip file at `path`, in archive order.

    If several entries have the same name, all of them get the hash of the last one, because Terraform reads them that
    way.
    Raises ContentError if the file is not a complete zip, or would be too large when unpacked.
    """
    with path.open("rb") as stream:
        try:
            with zipfile.ZipFile(stream) as archive:
                return _entries(archive, path, max_bytes, max_files)
        except _ZIP_ERRORS as error:
            raise _bad_zip_error(path, str(error) or "it is truncated") from error
        except OSError as error:
            if error.filename is not None:
                raise
            raise _bad_zip_error(path, error.strerror or str(error)) from error


def check_names(path: Path, entries: list[ArchiveEntry], type_: str) -> None:
    """Raise ContentError if an entry's name is unsafe or duplicated, or if the provider's executable is missing."""
    seen: set[bytes] = set()
    for entry in entries:
        name = entry.name
        if name.startswith(b"/") or b".." in name.split(b"/"):
            raise _unsafe_name_error(path, name, "would be unpacked outside the directory")
        if b"\\" in name or any(byte < 32 for byte in name):
            raise _unsafe_name_error(path, name, "has a control character or a backslash in its name")
        if name in seen:
            raise _unsafe_name_error(path, name, "appears twice")
        seen.add(name)
    program = f"terraform-provider-{type_}"
    if not any(_is_program(name, program.encode()) for name in seen):
        raise ContentError.of(
            "bad-archive", f"{path} contains no program whose name starts with {program}",
            help="put it at the top level of the archive, where clients look for it",
        )  # fmt: skip


def has_directories(entries: list[ArchiveEntry]) -> bool:
    """Whether the archive has entries for directories.

    If it does, the `h1:` hash of the archive differs from the `h1:` hash of the unpacked files.
    """
    return any(entry.name.endswith(b"/") for entry in entries)


def _entries(archive: zipfile.ZipFile, path: Path, max_bytes: int, max_files: int) -> list[ArchiveEntry]:
    infos = archive.infolist()
    if len(infos) > max_files:
        raise _bad_zip_error(path, f"it contains more than {max_files} files")
    if sum(info.file_size for info in infos) > max_bytes:
        raise _bad_zip_error(path, f"its files total more than {max_bytes >> 20} MB")
    last = {_raw_name(info): info for info in infos}
    hashes = {name: _hash_entry(archive, info, path) for name, info in last.items()}
    return [ArchiveEntry(_raw_name(info), hashes[_raw_name(info)]) for info in infos]


def _raw_name(info: zipfile.ZipInfo) -> bytes:
    return info.orig_filename.encode("utf-8" if info.flag_bits & _UTF8_FLAG else "cp437")


def _hash_entry(archive: zipfile.ZipFile, info: zipfile.ZipInfo, path: Path) -> str:
    if info.compress_type not in _SUPPORTED_COMPRESSION:
        raise _bad_zip_error(path, f"{info.filename!r} is compressed in a way that Terraform cannot unpack")
    digest = hashlib.sha256()
    with archive.open(info) as stream:
        while chunk := stream.read(_CHUNK):
            digest.update(chunk)
    return digest.hexdigest()


def _is_program(name: bytes, program: bytes) -> bool:
    return name.startswith(program) and b"/" not in name


def _bad_zip_error(path: Path, reason: str) -> ContentError:
    return ContentError.of("bad-archive", f"{path} is not a usable zip: {reason}", help="download or pack it again")


def _unsafe_name_error(path: Path, name: bytes, reason: str) -> ContentError:
    message = f"{path} is refused: {name.decode(errors='replace')!r} {reason}"
    return ContentError.of("hostile-archive", message, help="do not publish this archive; report this to its author")

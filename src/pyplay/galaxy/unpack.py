"""Unpack untrusted tar archives, rejecting any entry that would escape the directory or replace a file.

Symbolic links are created last, so that no file is ever written through a link.
"""

import os
import posixpath
import tarfile
lazy from pathlib import Path

from pyplay.galaxy.errors import ContentError

MAX_FILES = 200_000
MAX_BYTES = 4 << 30
_CHUNK = 1 << 20


def unpack(archive: Path, directory: Path, *, max_bytes: int = MAX_BYTES, max_files: int = MAX_FILES) -> None:
    """Unpack the tar file `archive` into the new directory `directory`. Raises ContentError for an unsafe entry."""
    directory.mkdir(parents=True)
    try:
        with tarfile.open(archive, "r|*") as tar:
            _Unpacker(archive.name, directory, max_bytes, max_files).unpack_all(tar)
    except (tarfile.TarError, EOFError, UnicodeError, ValueError, TypeError) as error:  # TypeError: a cut gzip header
        raise ContentError.of(
            "bad-archive", f"{archive.name} is not a complete tar archive: {error}", help="download or build it again"
        ) from error
    except OSError as error:
        message = f"{archive.name} cannot be unpacked: {error.strerror or error}"
        raise ContentError.of("bad-archive", message, help="download it again, or free some disk space") from error


class _Unpacker:
    def __init__(self, name: str, root: Path, max_bytes: int, max_files: int) -> None:
        self._name, self._root = name, root
        self._bytes_left, self._files_left = max_bytes, max_files
        self._seen: dict[str, tuple[str, bool]] = {}
        self._files: set[str] = set()
        self._links: list[tuple[str, str]] = []

    def unpack_all(self, tar: tarfile.TarFile) -> None:
        for member in tar:
            name = self._safe_name(member)
            if name == ".":
                continue
            self._count(member)
            self._register_name(name, member)
            path = self._root / name
            if member.isdir():
                path.mkdir(parents=True, exist_ok=True)
            elif member.issym():
                self._links.append((name, self._safe_target(name, member.linkname)))
            else:
                path.parent.mkdir(parents=True, exist_ok=True)
                self._write(tar, member, path)
        for name, target in self._links:
            path = self._root / name
            path.parent.mkdir(parents=True, exist_ok=True)
            path.symlink_to(target)
        self._check_links()

    def _write(self, tar: tarfile.TarFile, member: tarfile.TarInfo, path: Path) -> None:
        source = tar.extractfile(member)
        mode = 0o755 if member.mode & 0o111 else 0o644
        fd = os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL | os.O_NOFOLLOW, mode)
        with open(fd, "wb") as target:  # noqa: PTH123  # opens a file descriptor
            while source is not None and (chunk := source.read(_CHUNK)):
                target.write(chunk)

    def _safe_name(self, member: tarfile.TarInfo) -> str:
        name = member.name
        if not (member.isreg() or member.isdir() or member.issym()):
            raise self._rejection(name, "is not a file, directory or symbolic link")
        if name.startswith("/"):
            raise self._rejection(name, "has an absolute path")
        if any(ord(character) < 32 for character in name) or "\\" in name:
            raise self._rejection(name, "has a control character or a backslash in its name")
        if ".." in name.split("/"):
            raise self._rejection(name, "would be unpacked outside the directory")
        return posixpath.normpath(name)

    def _safe_target(self, name: str, target: str) -> str:
        path = posixpath.normpath(posixpath.join(posixpath.dirname(name), target))
        if target.startswith("/") or path == ".." or path.startswith("../"):
            raise self._rejection(name, f"is a link that points outside, to {target!r}")
        return target

    def _check_links(self) -> None:
        """Raise ContentError if a chain of links leads outside the directory."""
        root = os.path.realpath(self._root)
        for name, target in self._links:
            real = os.path.realpath(self._root / name)
            if real != root and not real.startswith(root + os.sep):
                raise self._rejection(name, f"is a link that points outside, to {target!r}")

    def _count(self, member: tarfile.TarInfo) -> None:
        self._bytes_left -= member.size
        self._files_left -= 1
        if self._bytes_left < 0:
            raise self._rejection(member.name, "makes the unpacked archive too large")
        if self._files_left < 0:
            raise self._rejection(member.name, "exceeds the limit on the number of files")

    def _register_name(self, name: str, member: tarfile.TarInfo) -> None:
        """Record the entry `name`, and raise ContentError if it clashes with an earlier entry.

        Entries clash if they have the same name, if their paths differ only in letter case, or if one path would be
        both a file and a directory.
        """
        parts = name.split("/")
        for end in range(1, len(parts) + 1):
            path = "/".join(parts[:end])
            is_directory = end < len(parts) or member.isdir()
            before, was_directory = self._seen.setdefault(path.casefold(), (path, is_directory))
            if before != path:
                raise self._rejection(name, f"differs from {before!r} only in case")
            if was_directory != is_directory:
                raise self._rejection(name, f"needs {path!r} to be both a file and a directory")
        if not member.isdir():
            if name in self._files:
                raise self._rejection(name, "appears twice")
            self._files.add(name)

    def _rejection(self, member: str, reason: str) -> ContentError:
        message = f"{self._name} is refused: {member!r} {reason}"
        return ContentError.of("hostile-archive", message, help="do not use this archive; report this to its author")

"""Snapshots: copies of a playbook's files, stored under their hash.

A rollout can take hours. Playbooks therefore run from a snapshot, so that every step uses the same files even if the
originals change in the meantime. A *spec* is the rendered template of one application.
"""

from __future__ import annotations

import hashlib
import os
import shutil
import tempfile
from contextlib import contextmanager
from pathlib import Path
from typing import TYPE_CHECKING

from pyplay.base.lfs import find_pointer
from pyplay.playset.commit_files import CommitFiles
from pyplay.playset.definition.model import DAY
from pyplay.playset.errors import PlaysetError
from pyplay.playset.values import digest

if TYPE_CHECKING:
    from collections.abc import Collection, Generator, Iterator, Mapping

    from pyplay.playset.application import Application, Spec
    from pyplay.playset.git import Repositories

_MAX_BYTES, _MAX_FILES = 256 << 20, 100_000
_EXCLUDED_NAMES = frozenset({".git", ".pyplay", ".venv", ".ansible", "__pycache__", "nohup.out"})
_EXCLUDED_SUFFIXES = (".log", ".retry", ".swp", "~")


class Snapshots:
    """Takes snapshots and stores them in `directory`. Each source is read at most once.

    The paths of local playbooks are relative to `project`. `excluded` holds the real paths of files that local
    snapshots leave out.
    """

    def __init__(self, directory: Path, project: Path, repositories: Repositories, excluded: Collection[Path]) -> None:
        self._directory, self._project, self._repositories = directory, project, repositories
        self._excluded = set(excluded)
        self._taken: dict[tuple[str | None, ...], tuple[str, str]] = {}
        self._commits: dict[tuple[str, str], CommitFiles] = {}  # by URL and commit
        self._checked: set[tuple[str | None, ...]] = set()

    def exclude(self, paths: Collection[str]) -> None:
        """Leave these paths of the project out of local snapshots, too."""
        self._excluded.update(Path(os.path.realpath(self._project / path)) for path in paths)

    def take(self, spec: Spec) -> tuple[str, str]:
        """Take the snapshot for `spec`, and return its hash and its git commit. Raises PlaysetError.

        The commit is "" for a local playbook.
        """
        playbook = spec["playbook"]
        key = playbook.get("repo"), playbook.get("revision"), playbook["root"]
        if key not in self._taken:
            self._taken[key] = (
                self._take_from_git(playbook) if "repo" in playbook else self._take_from_directory(playbook["root"])
            )
        for path in filter(None, (playbook["path"], spec["requirements"])):
            if (*key, path) not in self._checked:
                file_in(self._directory / self._taken[key][0], spec, path)
                self._checked.add((*key, path))
        return self._taken[key]

    def restore(self, application: Application) -> Path:
        """Return the directory of an application's snapshot. Raises PlaysetError.

        If the directory is missing and the playbook comes from git, it is checked out again.
        """
        directory = self._directory / application.snapshot
        if not directory.is_dir() and application.commit:
            self._take_from_git({**application.spec["playbook"], "revision": application.commit})
        if not directory.is_dir():
            message = f"the snapshot of revision {application.revision[:8]} is not in {self._directory}"
            hint = "use the checkout that synced that revision, or restore the playbook's files and sync"
            raise PlaysetError.of("playset-snapshot", message, help=hint)
        return directory

    def _take_from_git(self, playbook: Mapping[str, str]) -> tuple[str, str]:
        repository = self._repositories.get(playbook["repo"])
        commit = repository.commit(playbook.get("revision", "HEAD"))
        source = f"{repository.url} at {commit[:8]}"
        if (repository.url, commit) not in self._commits:
            self._commits[repository.url, commit] = CommitFiles(repository, commit)
        root, tree, files = self._commits[repository.url, commit].contents_of(playbook["root"])
        if not (self._directory / tree).is_dir():
            _check_size(source, [file.size for file in files])
            with staging_directory(self._directory / tree) as staging:
                work_tree = staging.with_name("checkout")
                (work_tree / root).mkdir(parents=True)
                repository.check_out(commit, files, work_tree)
                (work_tree / root).replace(staging)
                if pointer := find_pointer(staging):
                    message = f"{source} keeps {pointer} in Git LFS, which is not supported"
                    hint = "commit the file itself, or set `playbook.root` to a directory without it"
                    raise PlaysetError.of("playset-git", message, help=hint)
        return tree, commit

    def _take_from_directory(self, name: str) -> tuple[str, str]:
        root = self._project / name
        try:
            files = [path.relative_to(root) for path in self._files(root, ())]
            _check_size(str(root), [(root / file).stat().st_size for file in files])
            snapshot = _hash(root, files)
            if not (self._directory / snapshot).is_dir():
                with staging_directory(self._directory / snapshot) as staging:
                    for file in files:
                        (staging / file).parent.mkdir(parents=True, exist_ok=True)
                        shutil.copy(root / file, staging / file)
                    if _hash(staging, files) != snapshot:
                        raise PlaysetError.of(
                            "playset-snapshot", f"{root} changed while it was being read", help="try again"
                        )
        except OSError as error:
            message = f"cannot take a snapshot of {error.filename or root}: {error.strerror}"
            raise PlaysetError.of("playset-snapshot", message, help="check `playbook` and the permissions") from error
        return snapshot, ""

    def _files(self, directory: Path, ancestors: tuple[Path, ...]) -> Iterator[Path]:
        """Yield the files below `directory`. Symlinks are followed, unless they lead to one of its `ancestors`."""
        ancestors = (*ancestors, directory.resolve())
        for path in sorted(directory.iterdir()):
            real = Path(os.path.realpath(path))
            if path.name in _EXCLUDED_NAMES or path.name.endswith(_EXCLUDED_SUFFIXES) or real in self._excluded:
                continue
            if path.is_file():
                yield path
            elif path.is_dir() and real not in ancestors:
                yield from self._files(path, ancestors)
            elif not path.exists() and not path.name.startswith(".#"):  # that is the lock of an editor
                message = f"the link {path} leads to no file"
                raise PlaysetError.of("playset-snapshot", message, help="restore its target, or remove the link")


def _check_size(source: str, sizes: Collection[int]) -> None:
    if sum(sizes) > _MAX_BYTES or len(sizes) > _MAX_FILES:
        message = f"{source} contains more than {_MAX_BYTES >> 20} MB or {_MAX_FILES} files"
        hint = "move the playbook and its files to their own directory, and set `playbook.root` to it"
        raise PlaysetError.of("playset-snapshot", message, help=hint)


def _hash(root: Path, files: Collection[Path]) -> str:
    return digest(
        [
            (str(file), os.access(root / file, os.X_OK), hashlib.sha256((root / file).read_bytes()).hexdigest())
            for file in files
        ]
    )


def file_in(snapshot: Path, spec: Spec, path: str) -> Path:
    """Return the location of `path` inside the directory `snapshot`. `path` is given as it appears in `spec`.

    Raises PlaysetError if the file is missing or is outside the snapshot.
    """
    playbook = spec["playbook"]
    file = snapshot / os.path.relpath(path, playbook["root"])
    # Unlike `Path.is_file`, `os.path.isfile` never raises.
    if not (os.path.isfile(file) and file.resolve().is_relative_to(snapshot.resolve())):  # noqa: PTH113
        where = f" of {playbook['repo']} at {playbook.get('revision')}" if "repo" in playbook else ""
        message = f"file {path} not found in the directory '{playbook['root']}'{where}"
        raise PlaysetError.of("playset-path", message, help="correct the path, or `playbook.root`")
    return file


@contextmanager
def staging_directory(target: Path) -> Generator[Path]:
    """Yield an empty directory, and rename it to `target` when the block ends.

    If another process has created `target` in the meantime, the new directory is discarded.
    """
    target.parent.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=target.parent) as scratch:
        staging = Path(scratch, "files")
        staging.mkdir()
        yield staging
        try:
            staging.rename(target)
        except OSError:
            if not target.is_dir():
                raise


def remove_unused(directory: Path, used: Collection[str], now: float) -> None:
    """Delete the snapshots whose hashes are not in `used`.

    Snapshots less than a day old are kept, since another command may still need them.
    """
    for path in directory.glob("*/"):
        if path.stem not in used and path.stat().st_mtime < now - DAY:
            shutil.rmtree(path, ignore_errors=True)
            path.with_suffix(".lock").unlink(missing_ok=True)

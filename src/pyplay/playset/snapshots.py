"""Snapshots: copies of a playbook's files, stored under their hash.

A rollout can take hours. Playbooks therefore run from a snapshot, so that every step uses the same files even if the
originals change in the meantime. The directories are only a cache: git has the files of a commit, and the ledger has
those of a local playbook, among its revisions. It has a file that git ignores only once an apply has read it.
A *spec* is the rendered template of one application.
"""

import hashlib
import json
import os
import shutil
import tempfile
from collections.abc import Callable, Collection, Generator, Iterable, Iterator, Mapping
from contextlib import contextmanager, suppress
from pathlib import Path

from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.base.lfs import find_pointer
from pyplay.base.source.git import ignored_files
from pyplay.ledger.kinds.revision import REVISION
from pyplay.ledger.revisions import StoredRevision, drop_revisions, load_revision, playset_revision, save_revision
from pyplay.playset.commit_files import CommitFiles
from pyplay.playset.definition.model import DAY
from pyplay.playset.errors import PlaysetError
from pyplay.playset.git import Repositories
from pyplay.playset.values import digest
from pyplay.report.shown import join_names
lazy from pyplay.ledger.store.sql import Ledger
lazy from pyplay.playset.application import Application, Spec
lazy from pyplay.playset.rollout.state import Rollout

_MAX_BYTES, _MAX_FILES = 256 << 20, 100_000
_EXCLUDED_NAMES = frozenset({".git", ".pyplay", ".venv", ".ansible", "__pycache__", "nohup.out"})
_EXCLUDED_SUFFIXES = (".log", ".retry", ".swp", "~")


class Snapshots:
    """Takes snapshots and stores them in `directory`. Each source is read at most once.

    The paths of local playbooks are relative to `project`. `excluded` holds the real paths of files that local
    snapshots leave out.
    """

    def __init__(
        self,
        ledger: Ledger,
        directory: Path,
        project: Path,
        repositories: Repositories,
        excluded: Collection[Path],
        *,
        warn: Callable[[Diagnostic], None],
    ) -> None:
        self._warn = warn
        self._ledger, self._directory, self._project, self._repositories = ledger, directory, project, repositories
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

        If the directory is missing, it is made again from git or the ledger.
        """
        directory = self._directory / application.snapshot
        if not directory.is_dir() and application.commit:
            self._take_from_git({**application.spec["playbook"], "revision": application.commit})
        if not directory.is_dir() and (stored := load_revision(self._ledger, self._name_of(application.snapshot))):
            _unpack(directory, *self._completed(stored, application))
        if not directory.is_dir():
            message = f"the snapshot of revision {application.revision[:8]} is not in {self._directory} or the ledger"
            hint = "use the checkout that synced that revision, or restore the playbook's files and sync"
            raise PlaysetError.of("playset-snapshot", message, help=hint)
        return directory

    def _completed(self, stored: StoredRevision, application: Application) -> tuple[dict[str, int], dict[str, bytes]]:
        """Return the modes and contents of a revision. An ignored file that no apply has read is the checkout's."""
        modes: dict[str, int] = {}
        files, root = dict(stored.files), self._root_of(application)
        lacking: list[str] = []
        for name, details in json.loads(stored.manifest).items():
            modes[name], checksum = (details, "") if name in files else details
            if checksum in stored.contents:
                files[name] = stored.contents[checksum]
            elif checksum:
                with suppress(OSError):
                    files[name] = (root / name).read_bytes()
                if name not in files or hashlib.sha256(files[name]).hexdigest() != checksum:
                    lacking.append(name)
        if lacking:
            message = f"revision {application.revision[:8]} lacks the ignored files {join_names(lacking)}"
            hint = "no apply of it has read them; it now has them as this checkout does"
            self._warn(Diagnostic("lacking-files", message, help=hint, severity=Severity.WARNING))
        return modes, files

    def _name_of(self, snapshot: str) -> str:
        return playset_revision(self._directory / snapshot)

    def _root_of(self, application: Application) -> Path:
        return self._project / application.spec["playbook"]["root"]

    def store(self, rollout: Rollout) -> None:
        """Have the ledger hold exactly the local snapshots that `rollout` may need. Raises LedgerError and OSError."""
        members = rollout.members.values()
        local = {
            app.snapshot: app for m in members for app in (m.desired, m.live, m.fallback) if app and not app.commit
        }
        prefix = self._name_of("*").removesuffix("*")
        stored = set(REVISION.names(self._ledger, prefix))
        for snapshot, application in local.items():
            root = self._directory / snapshot
            if snapshot and self._name_of(snapshot) not in stored and root.is_dir():
                paths = (path for path in self._files(root, ()) if not path.name.startswith(".pyplay"))
                kept = _without_ignored(*_read(root, paths), self._root_of(application))
                save_revision(self._ledger, self._name_of(snapshot), *kept)
        drop_revisions(self._ledger, stored.difference(map(self._name_of, local)))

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
            paths = list(self._files(root, ()))
            _check_size(str(root), [path.stat().st_size for path in paths])
            modes, files = _read(root, paths)
            programs = {name for name in files if os.access(root / name, os.X_OK)}
            snapshot = digest([(name, name in programs, hashlib.sha256(files[name]).hexdigest()) for name in files])
            if not (self._directory / snapshot).is_dir():
                _unpack(self._directory / snapshot, modes, files)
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


def _read(root: Path, paths: Iterable[Path]) -> tuple[dict[str, int], dict[str, bytes]]:
    """Return the modes and the contents of the files at `paths`."""
    named = {str(path.relative_to(root)): path for path in paths}
    modes = {name: path.stat().st_mode & 0o7777 for name, path in named.items()}
    return modes, {name: path.read_bytes() for name, path in named.items()}


def _without_ignored(modes: Mapping[str, int], files: Mapping[str, bytes], root: Path) -> tuple[str, dict[str, bytes]]:
    """Return a revision's manifest and files. Of one that git ignores in `root`, it has only the mode and digest."""
    paths = {name: str(root / name) for name in files}
    ignored = ignored_files(paths.values(), str(root))
    kept = {name: content for name, content in files.items() if paths[name] not in ignored}
    others = {name: [modes[name], hashlib.sha256(files[name]).hexdigest()] for name in files if name not in kept}
    return json.dumps({**modes, **others}), kept


def _unpack(target: Path, modes: Mapping[str, int], files: Mapping[str, bytes]) -> None:
    with staging_directory(target) as staging:
        for name, content in files.items():
            (staging / name).parent.mkdir(parents=True, exist_ok=True)
            (staging / name).write_bytes(content)
            (staging / name).chmod(modes[name])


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

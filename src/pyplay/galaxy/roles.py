"""Choose roles and their dependencies, then fetch, unpack and verify them in a scratch directory."""

import datetime as dt
import json
import shutil
import tempfile
from collections.abc import Mapping, Sequence
from contextlib import suppress
from pathlib import Path

from pyplay.base.dataclass import replace
from pyplay.galaxy.checkouts import copy_outer_links, refuse_lfs_pointers
from pyplay.galaxy.context import Commit, FetchContext, StagedContent, archive_name, check_listed_hashes, map_in_threads
from pyplay.galaxy.errors import ContentError, NotFoundError
from pyplay.galaxy.installed import ROLE_INFO_FILE, InstalledContent
from pyplay.galaxy.lock import COMMIT_SEPARATOR, INSTALLED, NO_VERSION, LockEntry
from pyplay.galaxy.lock_update import lock_mismatch_error
from pyplay.galaxy.metadata import remove_bytecode, role_dependencies, role_root, sha256_of, tree_hash
from pyplay.galaxy.names import ContentKind, Requirement, SourceType
from pyplay.galaxy.ownership import HASH_KEY
from pyplay.galaxy.requirements import validate_requirement
from pyplay.galaxy.unpack import unpack


class RoleSelector:
    """Chooses roles, and fetches them into the directory `scratch`.

    `locked` holds the lock file's entries, and `installed` the installed roles. Both are keyed by role name.
    """

    def __init__(
        self,
        context: FetchContext,
        scratch: Path,
        locked: Mapping[str, LockEntry],
        installed: Mapping[str, InstalledContent],
    ) -> None:
        self._context, self._scratch, self._locked, self._installed = context, scratch / "roles", locked, installed

    def choose(self, requirements: Sequence[Requirement]) -> tuple[list[StagedContent], list[LockEntry]]:
        """Return the roles to install, and the lock entries of the installed roles that are kept.

        If a role is required more than once, the first requirement is used.
        """
        fetched: list[StagedContent] = []
        kept_entries: list[LockEntry] = []
        seen, options = dict[str, Requirement](), self._context.options
        while level := [
            seen.setdefault(requirement.name, requirement)
            for requirement in requirements
            if requirement.name not in seen
        ]:
            requirements = []
            for requirement, role in zip(level, map_in_threads(self._get_role, level), strict=True):
                directory = (
                    role.directory if isinstance(role, StagedContent) else self._installed[requirement.name].path
                )
                follows = options.dependencies and (isinstance(role, StagedContent) or not options.as_galaxy)
                needs = role_dependencies(directory) if follows else []
                requirements += [validate_requirement(replace(need, origin=requirement.origin)) for need in needs]
                if isinstance(role, StagedContent):
                    fetched.append(replace(role, dependencies={need.name: need.version for need in needs}))
                else:
                    self._context.print_line(f"{requirement.name} is already installed")
                    kept_entries.append(role)
        return fetched, kept_entries

    def _get_role(self, requirement: Requirement, position: tuple[int, int]) -> StagedContent | LockEntry:
        """Fetch the role. If the installed copy is kept instead, return only its lock entry."""
        locked, installed_copy = self._find_lock_entry(requirement), self._installed.get(requirement.name)
        if installed_copy is None or self._context.options.upgrades(requirement.name):
            return self._fetch(requirement, locked, position)
        content_hash = tree_hash(installed_copy.path, leave_out=ROLE_INFO_FILE.as_posix())
        if requirement.name in self._locked:
            if locked and locked.source == INSTALLED and not (installed_copy.path / ROLE_INFO_FILE).exists():
                return locked  # not installed by pyplay, so the user may be editing it
            is_unchanged = (
                locked and (installed_copy.version or NO_VERSION) == locked.version and content_hash in locked.hashes
            )
            return (
                locked
                if locked and is_unchanged and not locked.is_local
                else self._fetch(requirement, locked, position)
            )
        if requirement.version not in {"", installed_copy.version}:
            message = (
                f"the role {requirement.name} is already installed at version {installed_copy.version or 'unknown'}"
            )
            hint = "use --force to replace it, or --force-with-deps for a dependency"
            if self._context.options.force:
                hint = "it is a dependency: use --force-with-deps to replace it"
            if not self._context.options.as_galaxy:
                raise ContentError.of("other-version", message, requirement.origin, help=hint)
            self._context.print_line(f"warning: {message}, not {requirement.version}; {hint}")
        if (
            self._context.project
            and not self._context.options.offline
            and (installed_copy.path / ROLE_INFO_FILE).exists()
        ):
            # The installed files may have been edited, so prefer to lock the hashes of the source's copy.
            with suppress(NotFoundError):
                same_version = (
                    replace(requirement, version=installed_copy.version)
                    if requirement.type is SourceType.GALAXY
                    else requirement
                )
                entry = self._fetch(same_version, None, position).locked
                self._context.warn_if_edited(entry, content_hash)
                return entry
        return LockEntry(
            ContentKind.ROLE, installed_copy.name, installed_copy.version or NO_VERSION, INSTALLED, (content_hash,)
        )

    def _find_lock_entry(self, requirement: Requirement) -> LockEntry | None:
        """Return the lock entry that meets `requirement`, or None.

        With --frozen, a missing entry raises ContentError.
        """
        entry = self._locked.get(requirement.name)
        if entry and requirement.version in {"", entry.version}:
            by_name = requirement.type is SourceType.GALAXY
            if entry.by_name if by_name else entry.location in {INSTALLED, self._context.source_of(requirement)}:
                return entry
        if self._context.options.frozen:
            lock_state = f"has {entry.version} from {entry.location}" if entry else "does not have it"
            raise lock_mismatch_error(
                f"the role {requirement.name} is new or changed, but the lock {lock_state}", requirement.origin
            )
        return None

    def _fetch(self, requirement: Requirement, locked: LockEntry | None, position: tuple[int, int]) -> StagedContent:
        scratch = self._scratch / (name := requirement.name.replace("/", " "))
        scratch.mkdir(parents=True)
        directory, target = scratch / name, scratch / f"{name}.tar.gz"
        if requirement.type is SourceType.GALAXY:
            version = locked.version if locked and locked.version != NO_VERSION else requirement.version
            return self._fetch_from_server(replace(requirement, version=version), target, directory, position)
        if locked and (archive := self._context.fetch_mirrored(locked, target, position)):
            return _stage_role(requirement.name, locked.version, locked.source, directory, archive)
        version, source, archive = requirement.version, self._context.source_of(requirement), None
        depth = 0
        if requirement.type is SourceType.GIT:
            commit, depth = self._context.clone(requirement, locked.commit if locked else "", directory)
            version, source = version or commit, source + COMMIT_SEPARATOR + commit
            root = role_root(directory)
            copy_outer_links(root, root, within=directory, warn=self._context.warn)
            refuse_lfs_pointers(root, requirement.name)
        elif requirement.type is SourceType.DIR:
            shutil.copytree(
                requirement.location, directory, symlinks=True, ignore=shutil.ignore_patterns(".git", ".hg")
            )
            copy_outer_links(directory, Path(requirement.location), within=Path("/"), warn=self._context.warn)
        else:
            stored = (
                self._context.find_stored(ContentKind.ROLE, requirement.name, version)
                if requirement.type is SourceType.URL
                else None
            )
            copy = Path(tempfile.mkdtemp(dir=scratch), archive_name(requirement))
            archive = stored or self._context.get(requirement, copy, position)
        staged = _stage_role(requirement.name, version, source, directory, archive)
        return replace(staged, commit=Commit(requirement.version, depth, is_tip=not (locked and locked.commit)))

    def _fetch_from_server(
        self, requirement: Requirement, target: Path, directory: Path, position: tuple[int, int]
    ) -> StagedContent:
        context, name = self._context, requirement.location or requirement.name
        server, release = context.sources.role(name, requirement.version)
        archive = context.find_stored(ContentKind.ROLE, name, release.version) or context.fetch(
            server, release, target, position
        )
        staged = _stage_role(requirement.name, release.version, server.url, directory, archive)
        check_listed_hashes(staged, release)
        return replace(staged, served_as=name)


def _stage_role(name: str, version: str, source: str, directory: Path, archive: Path | None) -> StagedContent:
    """Return the role in `directory` with its lock entry. If `archive` is given, first unpack it there."""
    if archive:
        unpack(archive, directory)
    root = role_root(directory)
    remove_bytecode(root)
    hashes = (tree_hash(root, leave_out=ROLE_INFO_FILE.as_posix()), *([f"zh:{sha256_of(archive)}"] if archive else []))
    return StagedContent(LockEntry(ContentKind.ROLE, name, version or NO_VERSION, source, hashes), root, archive)


def write_info(root: Path, entry: LockEntry) -> None:
    """Record the version and date in the role at `root`, as `ansible-galaxy` does, and the hash of its files."""
    now = dt.datetime.now(dt.UTC).strftime("%a %d %b %Y %H:%M:%S")
    path = root / ROLE_INFO_FILE
    if path.is_symlink() or path.parent.is_symlink() or path.is_dir() or path.parent.is_file():
        raise ContentError.of(
            "hostile-archive", f"{ROLE_INFO_FILE} is not a regular file in this role", help="report this to its author"
        )
    path.parent.mkdir(exist_ok=True)
    quoted = json.dumps("" if entry.version == NO_VERSION else entry.version)
    path.write_text(f"{HASH_KEY}: {entry.content_hash}\ninstall_date: '{now}'\nversion: {quoted}\n", encoding="utf-8")

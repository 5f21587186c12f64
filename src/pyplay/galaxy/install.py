"""Install in steps: choose versions, unpack them, and only then move them into place.

A failure at any step leaves the existing installation intact. So does content that somebody has edited or put there by
hand, unless the install is forced.
"""

import os
import tempfile
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from contextlib import ExitStack, suppress
from functools import partial
from itertools import product
from pathlib import Path

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.diagnostics.model import Diagnostic
from pyplay.galaxy import installed
from pyplay.galaxy.choice import Selection, select_content
from pyplay.galaxy.context import FetchContext, StagedContent
from pyplay.galaxy.errors import ContentError
from pyplay.galaxy.lock import INSTALLED, LockEntries, LockEntry
from pyplay.galaxy.metadata import GALAXY, read_collection
from pyplay.galaxy.names import ContentKind, Requirement, SourceType
from pyplay.galaxy.ownership import collection_loss, role_loss
from pyplay.galaxy.place import publish_all, stage
from pyplay.galaxy.roles import RoleSelector, write_info
from pyplay.galaxy.versions import Range


class Installer:
    """Installs collections below `collections_root` and roles below `roles_root`.

    `search` lists all directories in which runs look for collections. A collection found there is not installed again.
    `on_installed` is called with the lock entry and directory of each item that was installed.
    """

    def __init__(
        self, context: FetchContext, collections_root: Path, roles_root: Path, *, search: Sequence[Path],
        on_installed: Callable[[LockEntry, Path], None],
    ) -> None:  # fmt: skip
        self._context, self._search, self._on_installed = context, search, on_installed
        self._roots = {ContentKind.COLLECTION: collections_root, ContentKind.ROLE: roles_root}

    def install(self, requirements: Sequence[Requirement], locks: LockEntries) -> list[LockEntry]:
        """Install all `requirements`, or none if there is an error. Return the entries of the new lock."""
        roots = {requirement.kind: self._roots[requirement.kind].resolve() for requirement in requirements}
        with ExitStack() as stack:
            # The directories are locked in sorted order, so that two concurrent installs cannot deadlock.
            stages = {root: stack.enter_context(stage(root)) for root in sorted(set(roots.values()))}
            present = [
                *installed.collections(
                    [self._roots[ContentKind.COLLECTION], *self._search] if ContentKind.COLLECTION in roots else []
                ),
                *installed.roles([self._roots[ContentKind.ROLE]] if ContentKind.ROLE in roots else []),
            ]
            choice = select_content(
                self._context, requirements, locks, {kind: stages[root] for kind, root in roots.items()}, present
            )
            targets = {staged.directory: self._prepare(staged) for staged in choice.fetched}
            _check_sources(requirements, targets.values())
            self._check_losses(choice, targets, partial(self._is_published, requirements, locks, present))
            publish_all(targets)
        for staged in choice.fetched:
            self._on_installed(staged.locked, targets[staged.directory])
        for problem in _broken_dependencies(present, choice.fetched):
            self._context.print_line(f"warning: {problem}")
        return choice.entries

    def _prepare(self, staged: StagedContent) -> Path:
        """Return the directory to install `staged` into. For a role, also write its `.galaxy_install_info`."""
        entry = staged.locked
        if entry.kind is ContentKind.COLLECTION:
            return self._roots[entry.kind].joinpath(installed.COLLECTIONS_DIRECTORY, *entry.name.split("."))
        write_info(staged.directory, entry)
        return self._roots[entry.kind] / entry.name

    def _check_losses(
        self,
        choice: Selection,
        targets: Mapping[Path, Path],
        is_published: Callable[[StagedContent, str], bool],
    ) -> None:
        """Raise ContentError if replacing any of the `targets` would lose something. With --force, only say so."""
        errors: list[Diagnostic] = []
        for staged in choice.fetched:
            target = targets[staged.directory]
            if target.is_symlink() or not target.exists() or (target.is_dir() and not any(target.iterdir())):
                continue  # `publish` refuses a link
            if staged.locked.kind is ContentKind.COLLECTION:
                loss = collection_loss(target)
            else:
                loss = role_loss(target, partial(is_published, staged))
            if loss and staged in choice.forced:
                self._context.print_line(f"replacing {target}, which {loss}")
            elif loss:
                force = "--force-with-deps" if self._context.options.force else "--force"
                hint = f"nothing was installed: move it away, use {force} to replace it, or use -p to install elsewhere"
                errors.append(Diagnostic("not-ours", f"{target} already exists and {loss}", help=hint))
        if errors:
            raise ContentError(errors)

    def _is_published(
        self,
        requirements: Sequence[Requirement],
        locks: LockEntries,
        present: Sequence[installed.InstalledContent],
        staged: StagedContent,
        content_hash: str,
    ) -> bool:
        """Whether files with `content_hash` are the role `staged`, its locked version, or its installed version."""
        key = staged.locked.kind, staged.locked.name
        known = [staged.locked, *([locks[key]] if key in locks and locks[key].source != INSTALLED else [])]
        if any(content_hash in entry.hashes for entry in known):
            return True
        version = next((content.version for content in present if (content.kind, content.name) == key), "")
        requirement = next((each for each in requirements if (each.kind, each.name) == key), None)
        if requirement is None and staged.served_as:  # a dependency
            requirement = Requirement(*key, SourceType.GALAXY, staged.served_as)
        if requirement is None or not version or self._context.options.force_dependencies:
            return False
        context = replace(self._context, options=replace(self._context.options, dependencies=False, frozen=False))
        with suppress(ContentError), tempfile.TemporaryDirectory() as scratch:
            fetched, _ = RoleSelector(context, Path(scratch), {}, {}).choose([replace(requirement, version=version)])
            return content_hash in fetched[0].locked.hashes
        return False


def _check_sources(requirements: Sequence[Requirement], targets: Collection[Path]) -> None:
    """Raise ContentError if replacing one of the `targets` would delete a source, which not even --force may do."""
    for requirement, target in product(requirements, targets):
        location = requirement.location.removeprefix("file://")
        if requirement.type is SourceType.GALAXY or target.is_symlink() or not os.path.exists(location):  # noqa: PTH110
            continue
        source, place = Path(location, requirement.subdirectory).resolve(), target.resolve()
        # A directory of collections is searched two levels deep. A repository's other checkouts are no part of it.
        is_below = requirement.kind is ContentKind.COLLECTION and requirement.type is not SourceType.GIT
        is_found = is_below and source in place.parents[:2] and (place / GALAXY).exists()
        if source.is_relative_to(place) or is_found:
            message = f"installing {requirement.location} would replace {target}, and so delete the source"
            hint = "nothing was installed: use it where it is, move it away, or use -p to install elsewhere"
            raise ContentError.of("not-ours", message, requirement.origin, help=hint)


def _broken_dependencies(
    present: Sequence[installed.InstalledContent], fetched: Sequence[StagedContent]
) -> Iterator[str]:
    """Describe each dependency of a collection that stays which the newly installed versions do not meet."""
    new = {item.locked.name: item.locked.version for item in fetched if item.locked.kind is ContentKind.COLLECTION}
    in_use = {item.name: item for item in reversed(present) if item.kind is ContentKind.COLLECTION}
    for name in sorted(in_use.keys() - new.keys()) if new else ():
        with suppress(AuthorError, ValueError):  # an unrelated collection with bad metadata must not fail the install
            for other, text in read_collection(in_use[name].path).dependencies.items():
                if other in new and new[other] not in Range(text):
                    yield f"{name} {in_use[name].version} requires {other} {text}, but {new[other]} is now installed"

"""Install in steps: choose versions, unpack them, and only then move them into place.

A failure at any step leaves the existing installation intact.
"""

from __future__ import annotations

from contextlib import ExitStack
from typing import TYPE_CHECKING

from pyplay.content import installed
from pyplay.content.choice import select_content
from pyplay.content.errors import ContentError
from pyplay.content.names import ContentKind
from pyplay.content.place import publish_all, stage
from pyplay.content.roles import write_info

if TYPE_CHECKING:
    from collections.abc import Callable, Sequence
    from pathlib import Path

    from pyplay.content.context import FetchContext, StagedContent
    from pyplay.content.lock import LockEntries, LockEntry
    from pyplay.content.names import Requirement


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
            publish_all(targets)
        for staged in choice.fetched:
            self._on_installed(staged.locked, targets[staged.directory])
        return choice.entries

    def _prepare(self, staged: StagedContent) -> Path:
        """Return the directory to install `staged` into. For a role, also write its `.galaxy_install_info`."""
        entry = staged.locked
        if entry.kind is ContentKind.COLLECTION:
            return self._roots[entry.kind].joinpath(installed.COLLECTIONS_DIRECTORY, *entry.name.split("."))
        target = self._roots[entry.kind] / entry.name
        if target.exists() and not (target / installed.ROLE_INFO_FILE).exists() and not self._context.options.force:
            message = f"{target} already exists and was not installed by pyplay"
            raise ContentError.of("not-ours", message, help="use --force to replace it, or -p to install elsewhere")
        write_info(staged.directory, entry.version)
        return target

"""Install in steps: choose versions, unpack them, and only then move them into place.

A failure at any step leaves the existing installation intact.
"""

from __future__ import annotations

from contextlib import ExitStack
from typing import TYPE_CHECKING

from pyplay.content import installed
from pyplay.content.choice import choose
from pyplay.content.faults import ContentError
from pyplay.content.names import Kind
from pyplay.content.place import publish_all, stage
from pyplay.content.roles import write_info

if TYPE_CHECKING:
    from collections.abc import Callable, Sequence
    from pathlib import Path

    from pyplay.content.lock import Locked, Locks
    from pyplay.content.names import Requirement
    from pyplay.content.work import FetchContext, Staged


class Installer:
    """Installs collections below `collections_root` and roles below `roles_root`.

    `search` lists all directories in which runs look for collections; ones found there are not installed again.
    `placed` is called for each installed item.
    """

    def __init__(
        self, work: FetchContext, collections_root: Path, roles_root: Path, *, search: Sequence[Path],
        placed: Callable[[Locked, Path], None],
    ) -> None:  # fmt: skip
        self._work, self._search, self._placed = work, search, placed
        self._roots = {Kind.COLLECTION: collections_root, Kind.ROLE: roles_root}

    def install(self, wanted: Sequence[Requirement], locks: Locks) -> list[Locked]:
        """Install everything that is wanted, or nothing; return the entries of the new lock."""
        roots = {each.kind: self._roots[each.kind].resolve() for each in wanted}
        with ExitStack() as stack:
            # Sorted, so that two installs never hold one directory each while waiting for the other.
            stages = {root: stack.enter_context(stage(root)) for root in sorted(set(roots.values()))}
            present = [
                *installed.collections(
                    [self._roots[Kind.COLLECTION], *self._search] if Kind.COLLECTION in roots else []
                ),
                *installed.roles([self._roots[Kind.ROLE]] if Kind.ROLE in roots else []),
            ]
            choice = choose(self._work, wanted, locks, {kind: stages[root] for kind, root in roots.items()}, present)
            targets = {each.directory: self._prepare(each) for each in choice.fetched}
            publish_all(targets)
        for each in choice.fetched:
            self._placed(each.locked, targets[each.directory])
        return choice.entries

    def _prepare(self, ready: Staged) -> Path:
        """Finish the directory of `ready` and return where it goes."""
        entry = ready.locked
        if entry.kind is Kind.COLLECTION:
            return self._roots[entry.kind].joinpath(installed.HOME, *entry.name.split("."))
        target = self._roots[entry.kind] / entry.name
        if target.exists() and not (target / installed.INFO).exists() and not self._work.options.force:
            message = f"{target} already exists and was not installed by pyplay"
            raise ContentError.of("not-ours", message, help="use --force to replace it, or -p to install elsewhere")
        write_info(ready.directory, entry.version)
        return target

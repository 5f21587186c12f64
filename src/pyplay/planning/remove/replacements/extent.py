"""Find the resources that are removed together with a replaced one.

Replacing the directory `/srv/app` also takes `/srv/app/config`, and the lines that other tasks keep in that file. All
these are its *extent*. A plan must list them, and must know that later tasks will find them gone.
"""

from __future__ import annotations

from collections import defaultdict
from typing import TYPE_CHECKING

from pyplay.ledger.model import ON_DESTROY, LedgerEntry
from pyplay.ledger.resources.kinds import kind_of
from pyplay.ledger.resources.path_index import PathIndex
from pyplay.planning.model.forecast import OPAQUE, Effect

if TYPE_CHECKING:
    from collections.abc import Collection, Iterable

    from pyplay.ledger.resources.model import ResourceId


def outermost(resources: Iterable[ResourceId], containers: Iterable[ResourceId]) -> set[ResourceId]:
    """Return the `resources` that are not inside any of the directories among `containers`.

    This takes linear time, since a host may report thousands of resources.
    """
    paths = {item.identity for item in containers if kind_of(item.kind).is_container}
    return {item for item in resources if not _is_inside(item.identity, paths)}


def extent_of(
    roots: Collection[ResourceId], entries: Iterable[LedgerEntry], *, with_implied: bool = False
) -> set[ResourceId]:
    """Return the resources `roots`, plus the recorded resources that are inside them or were unpacked from them.

    If `with_implied` is true, also add the resources that came along with them, such as a package's dependencies.
    """
    extent, pending, entries = set(roots), list(roots), list(entries)
    ancestors = {part for root in roots for part in _prefixes(root.identity)}
    paths = PathIndex((entry.key.identity, entry.key.id) for entry in entries)
    implied_by: defaultdict[ResourceId, list[ResourceId]] = defaultdict(list)
    for entry in entries:
        for source in (item for claim in entry.claims for item in claim.along):
            implied_by[source].append(entry.key.id)
    while pending:
        item = pending.pop()
        found = implied_by[item] if with_implied or item.kind == "archive" else []
        if kind_of(item.kind).is_container:
            found = [*found, *paths.take(item.identity + "/"), *paths.take(item.identity + "#")]
        for other in found:
            if other not in extent and (not kind_of(other.kind).is_container or other.identity not in ancestors):
                extent.add(other)
                pending.append(other)
    return extent


def _is_inside(identity: str, paths: Collection[str]) -> bool:
    return any(prefix in paths for prefix in _prefixes(identity))


def _prefixes(identity: str) -> Iterable[str]:
    """Yield what may contain a resource: `/etc` and `/etc/hosts` for the line `/etc/hosts#…`."""
    return (identity[:end] for end, character in enumerate(identity) if character in "/#")


def effect_of_removing(task: str, roots: Collection[ResourceId], entries: Collection[LedgerEntry]) -> Effect:
    """Return the worst-case effect of removing `roots`. `entries` are the ledger's entries for the machine."""
    extent = extent_of(roots, entries, with_implied=True)
    has_actions = any(
        ON_DESTROY in claim.lifecycle for item in entries if item.key.id in extent for claim in item.claims
    )
    if has_actions or any(not kind_of(item.kind).affects_one_path and item.kind != "data" for item in extent):
        return Effect(task=task, marks=(OPAQUE,))
    paths = {item.file for item in extent}
    return Effect(task=task, paths=tuple(path + "/" for path in sorted(paths) if path.startswith("/")))

"""Find the resources that are removed together with a replaced one.

Replacing the directory `/srv/app` also removes `/srv/app/config`, and the lines that other tasks keep in that file. A
plan must list them, and must know that later tasks will find them gone.
"""

from collections import defaultdict
from collections.abc import Collection, Iterable

from pyplay.ledger.model import ON_DESTROY, LedgerEntry
from pyplay.ledger.resources.kinds import kind_of
from pyplay.ledger.resources.model import ResourceId
from pyplay.ledger.resources.path_index import PathIndex
from pyplay.state.plan.model.forecast import OPAQUE, Effect


def outermost(resources: Iterable[ResourceId], containers: Iterable[ResourceId]) -> set[ResourceId]:
    """Return the `resources` that are not inside any of the directories among `containers`.

    This takes linear time, since a host may report thousands of resources.
    """
    paths = {resource.identity for resource in containers if kind_of(resource.kind).is_container}
    return {resource for resource in resources if not _is_inside(resource.identity, paths)}


def removed_with(
    roots: Collection[ResourceId], entries: Iterable[LedgerEntry], *, with_implied: bool = False
) -> set[ResourceId]:
    """Return the resources `roots`, plus the recorded resources that are inside them or were unpacked from them.

    If `with_implied` is true, also add the resources that came along with them, such as a package's dependencies.
    """
    entries = list(entries)
    removed = set(roots)
    pending = list(roots)
    ancestors = {prefix for root in roots for prefix in _prefixes(root.identity)}
    paths = PathIndex((entry.key.identity, entry.key.id) for entry in entries)
    implied_by: defaultdict[ResourceId, list[ResourceId]] = defaultdict(list)
    for entry in entries:
        for claim in entry.claims:
            for source in claim.along:  # the resources with which this one came
                implied_by[source].append(entry.key.id)
    while pending:
        resource = pending.pop()
        contents: list[ResourceId] = []
        if with_implied or resource.kind == "archive":
            contents += implied_by[resource]
        if kind_of(resource.kind).is_container:
            contents += paths.take(resource.identity + "/")  # what is in a directory
            contents += paths.take(resource.identity + "#")  # the lines and blocks of a file
        for other in contents:
            # A parent directory stays, even if it was created along with a root.
            is_parent = kind_of(other.kind).is_container and other.identity in ancestors
            if other not in removed and not is_parent:
                removed.add(other)
                pending.append(other)
    return removed


def _is_inside(identity: str, paths: Collection[str]) -> bool:
    return any(prefix in paths for prefix in _prefixes(identity))


def _prefixes(identity: str) -> Iterable[str]:
    """Yield what may contain a resource: `/etc` and `/etc/hosts` for the line `/etc/hosts#…`."""
    return (identity[:end] for end, character in enumerate(identity) if character in "/#")


def effect_of_removing(task: str, roots: Collection[ResourceId], entries: Collection[LedgerEntry]) -> Effect:
    """Return the worst-case effect of removing `roots`. `entries` are the ledger's entries for the machine."""
    removed = removed_with(roots, entries, with_implied=True)
    claims = (claim for entry in entries if entry.key.id in removed for claim in entry.claims)
    has_actions = any(ON_DESTROY in claim.lifecycle for claim in claims)
    kinds = {resource.kind for resource in removed} - {"data"}
    # A destroy action may change anything on the machine, and so may the removal of a package, for example.
    if has_actions or not all(kind_of(kind).affects_one_path for kind in kinds):
        return Effect(task=task, marks=(OPAQUE,))
    paths = {resource.file for resource in removed}
    return Effect(task=task, paths=tuple(path + "/" for path in sorted(paths) if path.startswith("/")))

"""Choose and fetch everything that the requirements need.

This is the first step of installing and of building a mirror.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from pathlib import Path

from pyplay.base.dataclass import dataclass
from pyplay.galaxy.collections import CollectionSelector
from pyplay.galaxy.context import FetchContext, StagedContent
from pyplay.galaxy.installed import InstalledContent
from pyplay.galaxy.lock import LockEntries, LockEntry
from pyplay.galaxy.lock_update import merge_with_lock
from pyplay.galaxy.names import ContentKind, Requirement
from pyplay.galaxy.roles import RoleSelector


@dataclass(frozen=True, slots=True)
class Selection:
    """The result of `select_content`.

    `fetched` is the content that must be installed. `entries` are the new lock file's entries, which also cover the
    content that was already installed. `forced` are those of `fetched` that may replace somebody's work.
    """

    fetched: list[StagedContent]
    entries: list[LockEntry]
    forced: list[StagedContent]


def select_content(
    context: FetchContext,
    requirements: Sequence[Requirement],
    locks: LockEntries,
    scratch: Mapping[ContentKind, Path],
    present: Sequence[InstalledContent] = (),
) -> Selection:
    """Fetch the requirements and their dependencies.

    `scratch` gives the download directory for roles and for collections. `present` lists the installed content, which
    is not fetched again if it meets the requirements. `locks` are the entries of the existing lock file.

    Raises ContentError if the result contradicts the lock file.
    """
    options, fetched, entries = context.options, list["StagedContent"](), list["LockEntry"]()
    named = {*locks, *((requirement.kind, requirement.name) for requirement in requirements)}
    locations = {context.source_of(requirement) for requirement in requirements if requirement.location}

    def is_forced(item: InstalledContent | LockEntry, location: str = "") -> bool:
        is_named = (item.kind, item.name) in named or location in locations
        return options.force_dependencies or (options.force and is_named)

    for kind, selector in ((ContentKind.COLLECTION, CollectionSelector), (ContentKind.ROLE, RoleSelector)):
        of_kind = [requirement for requirement in requirements if requirement.kind is kind]
        if not of_kind:
            continue
        locked = {
            entry.name: entry for entry in locks.values() if entry.kind is kind and not options.upgrades(entry.name)
        }
        installed = {item.name: item for item in reversed(present) if item.kind is kind and not is_forced(item)}
        staged, kept_entries = selector(context, scratch[kind], locked, installed).choose(of_kind)
        fetched += staged
        entries += [*(item.locked for item in staged), *kept_entries]
    strict = options.frozen or options.locked
    entries = merge_with_lock(entries, locks, strict=strict, upgrades=options.upgrades, shared=options.shared_lock)
    return Selection(fetched, entries, [item for item in fetched if is_forced(item.locked, item.locked.location)])

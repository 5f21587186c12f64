"""Choosing and fetching everything that requirements need, before anything is installed or published."""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.content.collections import Collections
from pyplay.content.lock_update import updated_entries
from pyplay.content.names import Kind
from pyplay.content.roles import Roles
from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence
    from pathlib import Path

    from pyplay.content.installed import Installed
    from pyplay.content.lock import Locked, Locks
    from pyplay.content.names import Requirement
    from pyplay.content.work import FetchContext, Staged


@dataclass(frozen=True, slots=True)
class Choice:
    """The fetched content, and the lock entries of both fetched and already installed content."""

    fetched: list[Staged]
    entries: list[Locked]


def choose(
    work: FetchContext,
    wanted: Sequence[Requirement],
    locks: Locks,
    scratch: Mapping[Kind, Path],
    present: Sequence[Installed] = (),
) -> Choice:
    """Fetch the requirements that are not `present` into their scratch directories, and check them against `locks`."""
    options, fetched, entries = work.options, list["Staged"](), list["Locked"]()
    for kind, chooser in ((Kind.COLLECTION, Collections), (Kind.ROLE, Roles)):
        parts = [each for each in wanted if each.kind is kind]
        if not parts:
            continue
        locked = {each.name: each for each in locks.values() if each.kind is kind and not options.upgrade}
        installed = {each.name: each for each in reversed(present) if each.kind is kind and not options.force}
        ready, kept = chooser(work, scratch[kind], locked, installed).choose(parts)
        fetched += ready
        entries += [*(each.locked for each in ready), *kept]
    strict = options.frozen or options.locked
    return Choice(fetched, updated_entries(entries, locks, strict=strict, upgrade=options.upgrade))

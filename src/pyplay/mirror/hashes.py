"""Hashes of archives of providers: `h1:` of the names and contents of the entries within, `zh:` of the archive itself.

Terraform hashes directory entries too, and hashes duplicate names once per occurrence.

Source: the provider network mirror protocol; Terraform's documentation of its lock file.
"""

from __future__ import annotations

import hashlib
from base64 import b64encode
from typing import TYPE_CHECKING

from pyplay.content.faults import ContentError
from pyplay.content.metadata import sha256_of
from pyplay.diagnostics.render import escape
from pyplay.mirror.archives import read_entries

if TYPE_CHECKING:
    from collections.abc import Collection, Iterable
    from pathlib import Path

    from pyplay.mirror.archives import ArchiveEntry

_KNOWN = ("h1:", "zh:")


def archive_hashes(path: Path) -> tuple[str, str]:
    """Return both hashes of the archive at `path`, `h1:` first. Raises ContentError for a file that is not a zip."""
    return _h1(path), "zh:" + sha256_of(path)


def check_listed(listed: Iterable[str], name: str, *, unverified: bool = False) -> tuple[str, ...]:
    """Return the `listed` hashes whose scheme is known.

    Raises ContentError if there are none, unless the list is empty and `unverified` allows that.
    """
    listed = tuple(listed)
    if not listed:
        if unverified:
            return ()
        raise ContentError.of(
            "unverified", f"the mirror lists no hash for {name}",
            help="rebuild the mirror with hashes, or set `unverified: true` on this source",
        )  # fmt: skip
    known = tuple(each for each in listed if each.startswith(_KNOWN))
    if not known:
        schemes = escape(", ".join(sorted({each.partition(":")[0] for each in listed})))[:200]
        raise ContentError.of(
            "unknown-hash", f"{name} has only unsupported hash schemes: {schemes}", help="list one with h1: or zh:"
        )
    return known


def check_hashes(path: Path, listed: Iterable[str], name: str, *, unverified: bool = False) -> None:
    """Raise ContentError unless the archive at `path` has every one of the `listed` hashes whose scheme is known."""
    known = check_listed(listed, name, unverified=unverified)
    if not known:
        return
    actual = archive_hashes(path)
    for each in known:
        if each not in actual:
            have = next(own for own in actual if own[:3] == each[:3])
            raise ContentError.of(
                "wrong-hash", f"{name} has {have}, but {escape(each)[:100]} is listed",
                help="do not use this archive; download it again from its publisher",
            )  # fmt: skip


def contradict(one: Iterable[str], other: Collection[str]) -> bool:
    """Whether two lists of hashes cannot be of the same archive: they differ in a scheme that both have."""
    schemes = {each.partition(":")[0] for each in other}
    return any(each.partition(":")[0] in schemes and each not in other for each in one)


def _h1(path: Path) -> str:
    entries = read_entries(path)
    if any(b"\n" in entry.name for entry in entries):
        raise ContentError.of("bad-archive", f"{path} contains a file with a newline in its name", help="pack it again")
    lines = (entry.sha256.encode() + b"  " + entry.name + b"\n" for entry in sorted(entries, key=_name))
    return "h1:" + b64encode(hashlib.sha256(b"".join(lines)).digest()).decode()


def _name(entry: ArchiveEntry) -> bytes:
    return entry.name

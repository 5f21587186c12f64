"""Compute and check the hashes of provider archives.

Each hash has a prefix, its *scheme*. `zh:` is the SHA-256 of the zip file. `h1:` is a hash of the names and contents
of the zip file's entries. As in Terraform, `h1:` includes directory entries, and includes a duplicate name once per
occurrence.

Source: the provider network mirror protocol; Terraform's documentation of its lock file.
"""

import hashlib
from base64 import b64encode
from collections.abc import Collection, Iterable
from operator import attrgetter
from pathlib import Path

from pyplay.base.source.diagnostic_text import escape
from pyplay.galaxy.errors import ContentError
from pyplay.galaxy.metadata import sha256_of
from pyplay.galaxy.mirror.archives import read_entries

_SUPPORTED_SCHEMES = ("h1:", "zh:")


def archive_hashes(path: Path) -> tuple[str, str]:
    """Return both hashes of the archive at `path`, `h1:` first. Raises ContentError for a file that is not a zip."""
    return _h1(path), "zh:" + sha256_of(path)


def check_listed(listed: Iterable[str], name: str, *, unverified: bool = False) -> tuple[str, ...]:
    """Return the hashes in `listed` that have a supported scheme.

    Raises ContentError if there are none. As an exception, `listed` may be empty if `unverified` is true.
    """
    listed = tuple(listed)
    if not listed:
        if unverified:
            return ()
        raise ContentError.of(
            "unverified", f"the mirror lists no hash for {name}",
            help="rebuild the mirror with hashes, or set `unverified: true` on this source",
        )  # fmt: skip
    supported = tuple(digest for digest in listed if digest.startswith(_SUPPORTED_SCHEMES))
    if not supported:
        schemes = escape(", ".join(sorted({digest.partition(":")[0] for digest in listed})))[:200]
        raise ContentError.of(
            "unknown-hash", f"{name} has only unsupported hash schemes: {schemes}", help="list one with h1: or zh:"
        )
    return supported


def check_hashes(path: Path, listed: Iterable[str], name: str, *, unverified: bool = False) -> None:
    """Raise ContentError unless the archive at `path` matches all hashes in `listed` that have a supported scheme."""
    supported = check_listed(listed, name, unverified=unverified)
    if not supported:
        return
    actual = archive_hashes(path)
    for digest in supported:
        if digest not in actual:
            actual_hash = next(candidate for candidate in actual if candidate[:3] == digest[:3])
            raise ContentError.of(
                "wrong-hash", f"{name} has {actual_hash}, but {escape(digest)[:100]} is listed",
                help="do not use this archive; download it again from its publisher",
            )  # fmt: skip


def hashes_conflict(one: Iterable[str], other: Collection[str]) -> bool:
    """Whether two lists of hashes describe different archives. Only schemes that both lists use are compared."""
    schemes = {digest.partition(":")[0] for digest in other}
    return any(digest.partition(":")[0] in schemes and digest not in other for digest in one)


def _h1(path: Path) -> str:
    entries = read_entries(path)
    if any(b"\n" in entry.name for entry in entries):
        raise ContentError.of("bad-archive", f"{path} contains a file with a newline in its name", help="pack it again")
    lines = (entry.sha256.encode() + b"  " + entry.name + b"\n" for entry in sorted(entries, key=attrgetter("name")))
    return "h1:" + b64encode(hashlib.sha256(b"".join(lines)).digest()).decode()

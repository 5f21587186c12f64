"""Measure what a directory holds before it is removed, and find what was added to it since.

An *inventory* is a JSON object with the counts `files`, `directories` and `bytes`, and `complete`, which is false if
the counts are only lower bounds. It recognizes the members of a small tree by `names`, their packed checksums. If it
has `versions`, the checksums of their size, mtime and inode, a file that was written or replaced counts as added, too.
For a large tree it has `since` instead: whatever has changed after that time counts as added.
"""

import binascii
import itertools
import os
import stat
import time

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Dict, Iterable, Iterator, List, Optional, Set, Tuple

MAX_COUNTED, MAX_NAMED, _MAX_REPORTED = 100000, 5000, 5
_CLOCK_TICK = 0.02  # seconds by which a file's timestamp may lag behind the clock


def _members(top: str) -> "Iterator[Tuple[str, Optional[os.stat_result]]]":
    """Yield the relative name and status of everything below `top`. No status means that something cannot be read."""
    pending = [""]
    while pending:
        directory = pending.pop()
        try:
            with os.scandir(os.path.join(top, directory)) as entries:
                for entry in entries:
                    try:
                        status = entry.stat(follow_symlinks=False)
                    except FileNotFoundError:
                        continue
                    yield directory + entry.name, status
                    if stat.S_ISDIR(status.st_mode):
                        pending.append(directory + entry.name + "/")
        except (FileNotFoundError, NotADirectoryError):
            continue
        except OSError:
            yield directory, None


def _checksum(name: str) -> bytes:
    return binascii.crc32(os.fsencode(name)).to_bytes(4, "big")


def _version(name: str, status: os.stat_result) -> bytes:
    """Return a checksum that changes with a file's content. It leaves out ctime, which other hard links change, too."""
    holds_data = stat.S_ISREG(status.st_mode) or stat.S_ISLNK(status.st_mode)
    return _checksum(name + (f"/{status.st_size}/{status.st_mtime_ns}/{status.st_ino}" if holds_data else ""))


def _packed(checksums: "Iterable[bytes]") -> str:
    return binascii.b2a_base64(b"".join(sorted(checksums)), newline=False).decode()


def _unpacked(text: str) -> "Set[bytes]":
    packed = binascii.a2b_base64(text)
    return {packed[start : start + 4] for start in range(0, len(packed), 4)}


def inventory_of(top: str) -> "Dict[str, Any]":
    """Return the inventory of the directory `top`. Symlinks are not followed."""
    began = time.time() - _CLOCK_TICK
    members = list(itertools.islice(_members(top), MAX_COUNTED + 1))
    readable = [status for _, status in members[:MAX_COUNTED] if status is not None]
    sizes = [status.st_size for status in readable if not stat.S_ISDIR(status.st_mode)]
    inventory: Dict[str, Any] = {"files": len(sizes), "directories": len(readable) - len(sizes), "bytes": sum(sizes)}
    inventory["complete"] = len(readable) == len(members)
    if len(members) > MAX_NAMED:
        return dict(inventory, since=began)
    versions = _packed(_version(name, status) for name, status in members if status is not None)
    return dict(inventory, names=_packed(_checksum(name) for name, _ in members), versions=versions)


def added_to(top: str, inventory: "Dict[str, Any]") -> "List[str]":
    """Return the first few names below `top` that were added after `inventory` was taken."""
    known = _unpacked(inventory.get("versions") or inventory.get("names", ""))

    def is_new(name: str, status: os.stat_result) -> bool:
        if inventory.get("versions"):
            return _version(name, status) not in known
        if "names" in inventory:
            return _checksum(name) not in known
        return status.st_ctime >= inventory["since"] and (
            # A directory changes whenever it loses a member. If it was only moved here, its mtime stays.
            not stat.S_ISDIR(status.st_mode) or status.st_ctime != status.st_mtime
        )

    added = (name for name, status in _members(top) if status is not None and is_new(name, status))
    return sorted(itertools.islice(added, _MAX_REPORTED))

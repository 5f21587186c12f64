"""Name the *members* of a tree, which are the files that one call has written, and read their state.

A survey lists the members while their source, such as an archive, is at hand. The controller keeps that *listing*
unread, and sends it back at the end of the apply. The state of the members is then the tree's *manifest*. A drift check
reads the paths of the manifest again.
"""

import binascii
import functools
import os
import stat
import time
import zlib

from pyplay.remote.module_utils import files, modes
from pyplay.remote.module_utils.resources.real_paths import type_of

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable, Iterable, Iterator, Optional

MAX_MEMBERS = 100000
_MAX_LISTING = 2000000  # characters
_DIGITS = 16  # of a digest; enough to notice an edit


def listing_of(paths: "Iterable[str]") -> str:
    """Return the listing of the members at `paths`, which are as their task wants them now. "" if they are too many."""
    unique = sorted(set(map(os.path.normpath, paths)))
    if len(unique) > MAX_MEMBERS:
        return ""
    text = "\0".join([repr(time.time()), *unique])
    listing = binascii.b2a_base64(zlib.compress(os.fsencode(text), 1), newline=False).decode()
    return listing if len(listing) <= _MAX_LISTING else ""


def names_below(top: str) -> "Iterator[str]":
    """Yield the relative names of all that is below the directory `top`."""
    start = len(os.path.join(top, ""))
    for directory, subdirectories, names in os.walk(top):
        for name in subdirectories + names:
            yield os.path.join(directory, name)[start:]


def read_members(request: dict) -> dict:
    """Read the members that `request` names by their `paths`, by `listings`, or as all that is `below` a directory.

    The answer has their `states`, each as a list of `ledger.readings.FILE_ATTRIBUTES`, or None if it is missing.
    It names the paths of each listing in `listed`, those `below`, and the aspect that has changed since in `later`.
    Contents are not read for the `unhashed` paths, or for those that are only below the directory. In the request, a
    NUL ends each path.
    """
    user_name, group_name = map(functools.lru_cache(None), (files.user_name, files.group_name))
    listed, right_at = [], {}
    for listing in request.get("listings", ()):
        moment, *paths = os.fsdecode(zlib.decompress(binascii.a2b_base64(listing))).split("\0")
        listed.append(paths)
        right_at.update(dict.fromkeys(paths, float(moment)))
    top = request.get("below")
    below = [os.path.join(top, name) for name in names_below(top)][:MAX_MEMBERS] if top else []
    hashed = set(right_at).union(_split(request["paths"]))
    states, later = {}, {}
    for path in hashed.union(below, _split(request["unhashed"])):
        try:
            status: Any = files.lstat(path)
        except PermissionError:
            continue
        states[path] = status and _state(path, status, path in hashed, user_name, group_name)
        if status and not stat.S_ISDIR(status.st_mode) and path in right_at and status.st_ctime > right_at[path]:
            later[path] = "content" if status.st_mtime > right_at[path] else "attributes"
    return {"states": states, "listed": listed, "below": below, "later": later}


def _split(paths: str) -> "list[str]":
    return paths.split("\0")[:-1]


def _state(
    path: str, status: os.stat_result, is_hashed: bool, user_name: "Callable", group_name: "Callable"
) -> "list[Optional[str]]":
    kind, content = type_of(status), ""
    try:
        if kind == "link":
            content = files.digest_of(os.fsencode(os.readlink(path)))[:_DIGITS]
        elif kind == "file" and is_hashed:
            content = _checksum(path, status.st_size)[:_DIGITS]
    except OSError:
        content = None
    return [kind, content, user_name(status.st_uid), group_name(status.st_gid), modes.format_mode(status.st_mode)]


def _checksum(path: str, size: int) -> str:
    """Like `files.checksum`, in half the time for a small file. `size` bounds the read, whatever is there by now."""
    if size >= files.CHUNK:
        return files.checksum(path)
    try:
        descriptor = os.open(path, os.O_RDONLY | os.O_NONBLOCK | os.O_NOFOLLOW)
    except BlockingIOError:  # a file server holds a lease
        return files.checksum(path)
    try:
        data = os.read(descriptor, size)
    finally:
        os.close(descriptor)
    if len(data) < size:
        return files.checksum(path)
    digest = files.new_digest("sha1", files.CHUNK)  # for many files, loading OpenSSL pays
    digest.update(data)
    return digest.hexdigest()

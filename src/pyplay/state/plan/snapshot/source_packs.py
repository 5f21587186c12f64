"""Encode the `Snapshot.sources` of a revision as *packs*, of which similar revisions share most.

A file's path decides its pack, so an edit changes only one. A pack holds nothing that differs between two checkouts:
its paths are relative, and it has no times. It is a line of JSON with a row for each path, followed by the contents.
"""

# ruff: noqa: PTH118  # a tree has many files, and `Path` is slow

import hashlib
import io
import json
import os
import zlib
from collections import defaultdict
from collections.abc import Iterable, Mapping

from pyplay.state.plan.model.snapshot import FileStatus, SourceFile

_PATHS_PER_PACK = 32
_MAX_PACKS = 64
_MAX_SHARING_BYTES = 16 << 10  # a larger content gets a pack of its own


def packs_of(sources: Mapping[str, SourceFile], top: str) -> list[bytes]:
    """Return the packs of `sources`. `top` is the directory of the repository."""
    # A power of two, so that paths move to other packs only when their number doubles.
    count = min(2 ** (len(sources) // _PATHS_PER_PACK).bit_length(), _MAX_PACKS)
    groups: defaultdict[int | str, dict[str, SourceFile]] = defaultdict(dict)
    for path in sorted(sources):
        name = path.removeprefix(f"{top}/")
        is_large = len(sources[path].content or b"") > _MAX_SHARING_BYTES
        pack_key = name if is_large else zlib.crc32(os.fsencode(name)) % count
        groups[pack_key][name] = sources[path]
    return [_pack(group) for group in groups.values()]


def _pack(sources: Mapping[str, SourceFile]) -> bytes:
    rows: list[tuple[object, ...]] = []
    for name, (status, digest, names, content, _) in sources.items():
        # The last column has a directory's names, the length of a stored content, or else the file's digest.
        if names is not None:
            detail = sorted(names)
        else:
            detail = digest if content is None else len(content)
        rows.append((name, status.st_mode, status.st_size, status.st_uid, detail))
    return b"".join((json.dumps(rows).encode(), b"\n", *(each.content or b"" for each in sources.values())))


def sources_in(packs: Iterable[bytes], top: str, time: float) -> dict[str, SourceFile]:
    """Return the sources that `packs` hold. They all get the modification `time`."""
    sources: dict[str, SourceFile] = {}
    for pack in map(io.BytesIO, packs):
        for name, mode, size, owner, detail in json.loads(pack.readline()):
            path = os.path.join(top, name)
            status = FileStatus(mode, size, owner, time, int(time * 1e9))
            if isinstance(detail, int):
                content = pack.read(detail)
                sources[path] = SourceFile(status, hashlib.sha256(content).hexdigest(), content=content, is_small=True)
            elif isinstance(detail, str):
                sources[path] = SourceFile(status, detail)
            else:
                sources[path] = SourceFile(status, names=detail)
    return sources

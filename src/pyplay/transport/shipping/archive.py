"""Reproducible zips: the same files always produce the same bytes."""

import io
import zipfile
from collections.abc import Iterable

EPOCH = (1980, 1, 1, 0, 0, 0)  # the earliest zip timestamp


def make_zip(files: Iterable[tuple[str, bytes]], level: int = 6) -> bytes:
    """Return a zip of these (path, content) pairs, ordered by path, without times or owners."""
    buffer = io.BytesIO()
    with zipfile.ZipFile(buffer, "w") as archive:
        for path, content in sorted(files):
            entry = zipfile.ZipInfo(path, EPOCH)
            entry.compress_type = zipfile.ZIP_DEFLATED
            entry.external_attr = 0o644 << 16
            entry.create_system = 3
            archive.writestr(entry, content, compresslevel=level)
    return buffer.getvalue()

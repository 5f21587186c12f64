"""Archives of providers for tests."""

from __future__ import annotations

import io
import zipfile


def packed(type_: str, version: str, platform: str = "linux_amd64", **files: str) -> bytes:
    """Return an archive whose program prints its own identity."""
    stream = io.BytesIO()
    with zipfile.ZipFile(stream, "w", zipfile.ZIP_DEFLATED) as archive:
        contents = {f"terraform-provider-{type_}_v{version}": f"#!/bin/sh\n# {version} {platform}\n", **files}
        for name, content in contents.items():
            entry = zipfile.ZipInfo(name, (2020, 1, 1, 0, 0, 0))
            entry.external_attr = 0o755 << 16
            archive.writestr(entry, content)
    return stream.getvalue()

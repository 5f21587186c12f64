"""The examples of the protocol document are what a mirror writes and a client reads."""

from __future__ import annotations

import json
import re
from pathlib import Path

from pyplay.galaxy.mirror.documents import index_document, packages_document, read_index, read_packages

DOCUMENT = Path(__file__).parents[3] / "docs/internals/mirror-protocol.md"


def test_the_examples_are_read_and_written_unchanged() -> None:
    text = DOCUMENT.read_text().replace("h1:…", f"h1:{'A' * 43}=").replace("zh:…", f"zh:{'0' * 64}")
    index, version = map(json.loads, re.findall(r"^ +(\{.*\})$", text, re.MULTILINE))
    assert index_document(read_index(index, "index.json")) == index
    packages = read_packages(version, "1.1.0.json")
    assert packages_document(packages) == version
    assert f"GET example.com/acme/demo/{packages['linux_amd64'].url}\n" in text

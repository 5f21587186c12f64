"""One encrypted document per machine, with the expected state of its watched directories. See `ledger.baselines`."""

import json
from base64 import b64decode, b64encode
from typing import Any, override

from pyplay.ledger.baselines import FileState, Manifest
from pyplay.ledger.kinds.base import DocumentKind
from pyplay.ledger.kinds.renaming import Naming
lazy from pyplay.ledger.store.sql import Ledger


class _BaselineFilesKind(DocumentKind[Manifest | None]):
    @override
    def decode(self, body: Any, name: str, ledger: Ledger) -> Manifest | None:
        if not (data := body and ledger.codec.read_content(b64decode(body))):
            return None
        roots, closed, files = json.loads(data)
        return Manifest(tuple(roots), tuple(closed), {path: FileState(*state) for path, state in files.items()})

    @override
    def encode(self, value: Manifest | None, ledger: Ledger) -> object:
        if value is None:
            return None
        _digest, blob = ledger.codec.content(json.dumps(value, separators=(",", ":")).encode())
        return b64encode(blob).decode()


BASELINE_FILES = _BaselineFilesKind("baseline files", Naming.HOST)

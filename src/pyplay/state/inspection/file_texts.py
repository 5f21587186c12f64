"""Save the text that `copy` and `template` have sent to a file, and compare it with the host's when that has drifted.

A text is an encrypted blob, whose name follows from the file's digest (see `ledger.drift.text_blob`). So an entry needs
no reference to it, and equal texts are stored once. It is saved only with a new report, so an apply that changes
nothing saves none.
"""

from __future__ import annotations

import base64
import hashlib
from collections.abc import Iterable, Iterator, Mapping
from typing import Any, NamedTuple

from pyplay.base.source import inputs
from pyplay.base.source.shapes import is_list, is_map
from pyplay.language.templating.secrets import SecretTexts
from pyplay.ledger.drift import contents_by_stack, text_blob
from pyplay.ledger.model import SECRET_TEXT, LedgerEntry
from pyplay.state.calls.examine import Terms, examine
lazy from pyplay.ledger.claims import Report
lazy from pyplay.ledger.codec import RowCodec
lazy from pyplay.ledger.store.sql import Ledger
lazy from pyplay.tasks.actions.base import Remote

MAX_BYTES = 16 << 20
"""The most text that one task saves for a host, and that a check for drift reads from one."""


class SentText(NamedTuple):
    """The content of a `copy` call, as bytes or as a local path, and the secrets that its task knew."""

    source: bytes | str
    size: int
    secrets: SecretTexts


def blobs_for(
    reports: Iterable[Report], sent: Mapping[str, SentText], saved: set[str], codec: RowCodec
) -> Iterator[tuple[str, bytes]]:
    """Yield the name and blob of each `sent` text that a file of `reports` holds.

    `sent` is keyed by digest. Binary texts and the digests in `saved` are skipped. Yielded digests join `saved`.
    """
    room = MAX_BYTES
    for report in reports:
        digest = str((report.resource.after or {}).get("content"))
        text = sent.get(digest)
        if digest in saved or text is None or text.size > room:
            continue
        room -= text.size
        try:
            data = text.source if isinstance(text.source, bytes) else inputs.read_bytes(text.source)
        except OSError:
            continue
        if b"\0" in data or _digest(data) != digest:
            continue
        # `drift` learns that a text has a secret only from the marker `SECRET_TEXT`. A file that is copied unchanged
        # lacks the marker even if it has a secret. Its text is then not saved, so that no diff can show the secret.
        if SECRET_TEXT in report.resource.secret or not text.secrets.spans(data.decode("utf-8", "replace")):
            saved.add(digest)
            yield text_blob(codec, digest), codec.content(data)[1]


def applied_text(ledger: Ledger, entry: LedgerEntry) -> bytes | None:
    """Return the recorded content of a file, if one of its own tasks has sent that, and the ledger has saved it."""
    digest = str((entry.attributes or {}).get("content"))
    is_own = digest in contents_by_stack(entry, ledger.arguments).values()  # a host may report any digest
    return ledger.content(text_blob(ledger.codec, digest)) if is_own else None


async def diff_with_host(remote: Remote, path: str, applied: bytes, digest: str, limit: int) -> dict[str, Any]:
    """Return the unmasked diff from `applied` to the file at `path`, or {} if that no longer has `digest`."""
    options = {"path": path, "get_checksum": False, "get_mime": False, "get_attributes": False}
    status = (await remote.module("ansible.builtin.stat", options)).get("stat")
    if not (is_map(status) and status.get("isreg") and isinstance(status.get("size"), int)):
        return {}
    if status["size"] > limit:
        return {"dst_larger": limit}
    try:
        found = base64.b64decode(str((await remote.module("ansible.builtin.slurp", {"src": path})).get("content")))
    except ValueError:
        return {}
    if len(found) > limit or _digest(found) != digest:
        return {}
    if b"\0" in found:
        return {"dst_binary": True}
    before, after = (data.decode("utf-8", "backslashreplace") for data in (applied, found))
    return {"before": before, "after": after, "before_header": path, "after_header": path}


async def diff_of_part(remote: Remote, module: str, args: Mapping[str, Any], file: str) -> dict[str, Any]:
    """Return the unmasked diff of a drifted part of `file`, by repeating the call that wrote the part.

    `remote` is in check mode, with diffs on. The module's diff shows the repair, so it is reversed to show the drift.
    The unchanged lines around the part are omitted, since they may be another task's secret.
    """
    reported = (await examine(remote, module, args, Terms())).result.get("diff")
    match reported[:1] if is_list(reported) else [reported]:
        case [{"before": str(found), "after": str(declared)}]:
            sides = declared.splitlines(), found.splitlines()
            common = set(sides[0]).intersection(sides[1])
            before, after = ("".join(f"{line}\n" for line in lines if line not in common) for lines in sides)
            return {"before": before, "after": after, "before_header": file, "after_header": file}
        case _:
            return {}


def _digest(data: bytes) -> str:
    return hashlib.sha1(data, usedforsecurity=False).hexdigest()

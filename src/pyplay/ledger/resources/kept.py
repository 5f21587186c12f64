"""The undo data of a change (`Resource.kept`), which lets pyplay restore the previous state.

The host produces this mapping, and the ledger stores it. Where a value is said to be packed, the host has encoded it,
and only the host decodes it again. The keys are:

- `altered`: the attributes that pyplay has changed, with their new values. Any other attribute that differs from its
  original value may have been changed by hand.
- `content`: the file's previous content, packed. False if it was too large, or had already been overwritten by hand.
- `written`: the digest of the content that pyplay last wrote to the file.
- `found`: a file as it was before the change, or before that of its part. It has the fields of `FOUND_FIELDS`, with
  tabs between them. The first is the file's change time, so the earliest state of one file sorts first.
- `label`, `new_label`: the previous SELinux context of a path, and the one that pyplay last gave it.
- `recursive`: set if a directory was changed together with what it holds, of which nothing is saved.
- `overwritten`: the paths that an archive has overwritten, in the form of `Resource.members`.
- `edits`: the lines that were replaced, packed, with one list item per module call.
- `live`: the previous value of a kernel parameter.
- `configured`: whether the package's configuration was left over from an earlier installation.
- `automatic`: whether apt had marked the package as automatically installed.
- `replaces`: the identities of the packages that a new one has made obsolete, one in each line.
- `directory`: set if the directory of a checkout already existed, and `empty` for a directory that can come back.
- `xattrs`, `mtime`: the extended attributes of a removed path, packed, and its time of modification in nanoseconds.
- `file`: for the `edits` of a third-party module, the attributes of its file before and after them, packed.
- `password`: the previous hash of a user's password.
- `subordinate_ids`: the ranges of a removed user, each as `subuid:FIRST:COUNT`, separated by spaces.
- `unavailable`: in a plan, set if no repository has the version of a package that is replaced or removed.
- `loss`: what a change has destroyed for good.
- `moved`: whether a user's files went along to the new home.
- `hooks`: the digests of the git hooks that a checkout had when it was cloned, separated by spaces.
- `links`: the names of a systemd unit, and the links to it before it was enabled or disabled, packed.
- `admits_login`: set if a firewall rule is the last one that lets pyplay's SSH connection in.
- `place`: a digest of where a resource was made, such as a cloud's account and region, or a server's socket. The
  controller sets it.
- `interim`: set by the controller if the resource was no longer as the plan had found it, as after a command.
- `users`: the users other than root whose reports went into the entry (`Claim.limited_user`). A host cannot set
  this key, or the next two.
- `first_user`: the one among them who reported that pyplay created the resource, or first changed it.
- `owners`: such users who have only changed the content or mode of a path that they own. They are not in `users`.
- `lost`: the names of the items above that are missing, because the encryption key for them is not available.

The undo data is stored again whenever the resource changes. So a long `content` or item of `edits` gets a blob of its
own, and is replaced by `REFERENCE` and that blob's digest.
"""

import json
from collections.abc import Callable, Collection
from typing import Any, TypeGuard

from pyplay.base.source.shapes import JsonObject, is_list, is_map
from pyplay.ledger.resources.bounds import merged_or_latest
from pyplay.ledger.resources.model import DIGESTS, Attributes
lazy from pyplay.ledger.codec import RowCodec
lazy from pyplay.ledger.model import Transaction
lazy from pyplay.ledger.store.sql import Ledger

REFERENCE = "@"
PLACE, INTERIM = "place", "interim"
FOUND, FOUND_FIELDS = "found", ("time", "content", "owner", "group", "mode")
_MAX_LENGTHS = {
    "content": 1_500_000,
    "written": 40,
    FOUND: 1_024,
    "label": 8_192,
    "new_label": 8_192,
    "recursive": 0,
    "overwritten": 260_000,
    "live": 8_192,
    "configured": 0,
    "automatic": 0,
    "replaces": 200_000,
    "directory": 8,
    "hooks": 8_192,
    "mtime": 24,
    "xattrs": 200_000,
    "file": 8_192,
    "password": 8_192,
    "subordinate_ids": 8_192,
    "unavailable": 0,
    "loss": 200,
    "moved": 0,
    "links": 65_536,
    "admits_login": 0,
}
_ALWAYS_SECRET = ("content", "edits", "xattrs", "file", "password", FOUND)
_MAX_EDITS_LENGTH = 1_500_000
_MAX_EDITS = 100
_MAX_INLINE = 256  # characters


def validate_undo_data(reported: object) -> dict[str, Any]:
    """Return the undo data from a host, dropping items with an unexpected name, type or size."""
    if not is_map(reported):
        return {}
    kept: dict[str, Any] = {}
    for name, max_length in _MAX_LENGTHS.items():  # a length of 0 is for a key that is only a flag
        value = reported.get(name)
        if isinstance(value, bool) or (_is_text(value) and len(value) <= max_length):
            kept[name] = value
    edits = reported.get("edits")
    if is_list(edits) and all(map(_is_text, edits)) and sum(map(len, edits)) <= _MAX_EDITS_LENGTH:
        kept["edits"] = list(edits[:_MAX_EDITS])
    return kept


def _is_text(value: Any) -> TypeGuard[str]:
    """Whether `value` is a string, but not a reference, with which a host could ask for another host's content."""
    return isinstance(value, str) and not value.startswith(REFERENCE)


def altered_attributes(before: Attributes | None, after: Attributes | None) -> dict[str, Any]:
    """Return the undo data for the attributes of an update."""
    if before is None or after is None or before == after:
        return {}
    return {"altered": {name: value for name, value in after.items() if before.get(name) != value}}


def without_secrets(kept: JsonObject, secret: Collection[str]) -> dict[str, Any]:
    """Return the part of the undo data that may be stored unencrypted.

    `secret` names the resource's secret attributes. File contents are always treated as secret.
    """
    hidden: set[str] = set(_ALWAYS_SECRET)
    if "content" in secret:
        hidden.add("written")
    if secret:
        hidden.add("live")
    rest = {name: value for name, value in kept.items() if name not in hidden}
    if "altered" in rest:
        rest["altered"] = {name: value for name, value in rest["altered"].items() if name not in (*secret, *DIGESTS)}
    lost = sorted(hidden.intersection(kept).union(kept.get("lost", ())))
    return {**rest, "lost": lost} if lost else rest


def without_text(kept: JsonObject) -> dict[str, Any]:
    """Return the undo data without the previous content or lines of the file, which then cannot be restored."""
    rest = {name: value for name, value in kept.items() if name != "edits"}
    if "edits" in kept:
        rest["loss"] = "lines that are removed under no_log are not backed up"
    return {**rest, "content": False} if "content" in kept else rest


def has_lost_original(kept: JsonObject) -> bool:
    """Whether the file's previous content or lines are unavailable, because they could not be decrypted."""
    return not {"content", "edits"}.isdisjoint(kept.get("lost", ()))


def is_original_lost(stored: bytes | None) -> bool:
    """Like `has_lost_original`, for undo data as the ledger returns it. None means that none of it is readable."""
    return stored is None or has_lost_original(json.loads(stored))


def merge_undo_data(older: JsonObject, newer: JsonObject) -> dict[str, Any]:
    """Merge the undo data of two changes, so that it restores the state before the older one."""
    kept = {**newer, **older}
    if "written" in older and "content" not in older:  # pyplay created the file, so there is no content to restore
        kept.pop("content", None)
    for name in newer.keys() & {"written", "new_label"}:
        kept[name] = newer[name]
    if "altered" in newer:
        kept["altered"] = merged_or_latest({**older.get("altered", {}), **newer["altered"]}, newer["altered"])
    for name in newer.keys() & {"users", "owners"}:
        kept[name] = sorted({*older.get(name, ()), *newer[name]})
    if "edits" in older and "edits" in newer:
        kept["edits"] = list(dict.fromkeys((*older["edits"], *newer["edits"])))[:_MAX_EDITS]
    return kept


def with_references(codec: RowCodec, undo_data: JsonObject, transaction: Transaction) -> dict[str, Any]:
    """Return `undo_data` with references in place of its long texts, which are added to `transaction`."""

    def refer_to(text: str) -> str:
        if len(text) <= _MAX_INLINE:
            return text
        digest, blob = codec.content(text.encode("utf-8", "surrogatepass"))
        transaction.blobs[digest] = blob
        return REFERENCE + digest

    return _map_texts(undo_data, refer_to)


def with_texts(ledger: Ledger, undo_data: JsonObject) -> dict[str, Any]:
    """Reverse `with_references`. Raises LookupError if a text is missing or cannot be decrypted."""

    def read(text: str) -> str:
        if not text.startswith(REFERENCE):
            return text
        if (data := ledger.content(text.removeprefix(REFERENCE))) is None:
            raise LookupError(text)
        return data.decode("utf-8", "surrogatepass")

    return _map_texts(undo_data, read)


def _map_texts(undo_data: JsonObject, convert: Callable[[str], str]) -> dict[str, Any]:
    result = dict(undo_data)
    if isinstance(result.get("content"), str):
        result["content"] = convert(result["content"])
    if "edits" in result:
        result["edits"] = list(map(convert, result["edits"]))
    return result

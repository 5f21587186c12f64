"""Receipts, which let a plain run skip reporting the module calls that the ledger has already recorded.

A *receipt* has the form `DIGEST:COUNT`: a keyed digest of a call, and the number of resources that the call manages. It
is stored in a *claim*, the record that a task manages a resource. If a call has a valid receipt and changes nothing,
there is nothing new to record.

The database keeps the valid receipts in a separate column, so that a worker can read the receipts of a host without
decoding any entry. Each is prefixed with a hash of its *stack*, the playbook's share of the ledger.
"""

from __future__ import annotations

import hashlib
import json
from collections import Counter
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from collections.abc import Sequence

    from pyplay.base.source.shapes import ModuleOptions
    from pyplay.ledger.codec import RowCodec
    from pyplay.ledger.model import LedgerEntry

_SCALARS = frozenset({bool, int, type(None)})
_dumps = json.JSONEncoder(separators=(",", ":"), sort_keys=True, default=str, check_circular=False).encode


def portable_arguments(args: ModuleOptions) -> dict[str, Any]:
    """Return `args` without the ones that differ between checkouts of a project, such as local paths."""
    dropped = _local_names(args)
    return {name: value for name, value in args.items() if name not in dropped}


def _local_names(args: ModuleOptions) -> set[str]:
    return {"_source", "_diff_limit", "src"} if "_source" in args else {"_diff_limit"}


def call_digest(codec: RowCodec, caller: Sequence[str], module: str, args: ModuleOptions) -> str:
    """Return the digest of a call, or "" if its arguments have no canonical form.

    `caller` identifies the host, task and loop item that make the call (see `planning/model/reports.py`). A plain
    run computes this for every call, so only values that need it are encoded as JSON.
    """
    try:
        names = sorted(args.keys() - _local_names(args) if "_source" in args or "_diff_limit" in args else args)
        values = [value if isinstance(value := args[name], str) else _tagged(value) for name in names]
        text = "\0".join([*caller, module, *names, *values])
    except TypeError:  # keys that cannot be sorted
        return ""
    return codec.short_digest(text.encode("utf-8", "surrogatepass"))


def _tagged(value: Any) -> str:
    """Return a non-string value as text. A control character in front keeps `644` distinct from `"644"`."""
    return f"\1{value if value.__class__ in _SCALARS else _dumps(value)}"


def valid_receipts(entry: LedgerEntry) -> str:
    """Return the valid receipts of `entry`, separated by spaces.

    A receipt is valid if repeating its call without a change would leave the entry as it is.
    """
    if entry.tainted or entry.accepted or entry.pending:
        return ""
    exists = entry.attributes is not None
    valid = (claim for claim in entry.claims if claim.receipt and claim.present == exists and not claim.along)
    return " ".join(f"{_stack_tag(claim.stack)}:{claim.receipt}" for claim in valid)


def recorded_calls(receipts: str, stack: str) -> set[str]:
    """Return the digests of the calls of `stack` that are fully recorded.

    `receipts` holds the results of `valid_receipts` for all entries of a scope, separated by spaces. A call is fully
    recorded if each of its resources has a valid receipt.
    """
    tag, counts = _stack_tag(stack), Counter(receipts.split())
    fields = zip([receipt.split(":") for receipt in counts], counts.values(), strict=True)
    return {digest for (of, digest, needed), count in fields if of == tag and (needed == "1" or count >= int(needed))}


def _stack_tag(stack: str) -> str:
    return hashlib.blake2s(ascii(stack).encode(), digest_size=6).hexdigest()

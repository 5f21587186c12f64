"""Convert ledger entries to the JSON that `pyplay ledger` shows. Secrets are left out."""

from collections.abc import Mapping
from typing import Any

from pyplay.ledger.model import ON_DESTROY, Claim, LedgerEntry
from pyplay.ledger.resources.kept import is_original_lost
from pyplay.ledger.resources.model import DIGESTS, Attributes
lazy from pyplay.ledger.store.sql import Ledger

ENCRYPTED = "(sealed)"
_WORDS = {"adopted": "modified", "observed": "pre-existing", "left": "not removed"}  # in text, by the JSON value


def attributes_of(entry: LedgerEntry, attributes: Attributes | None) -> dict[str, Any] | None:
    """Return `attributes` with the secret values hidden. Digests are hidden too, since they may reveal secrets."""
    hidden = {*entry.secret, *DIGESTS}
    if attributes is None:
        return None
    return {name: "(not shown)" if name in hidden else value for name, value in attributes.items()}


def summary_of(entry: LedgerEntry) -> dict[str, Any]:
    """Return an entry's summary for listings."""
    flags = {
        "absent": entry.attributes is None,
        "tainted": entry.tainted,
        "accepted": entry.accepted,
        "left": bool(entry.ended),
    }
    return {
        "key": str(entry.shown),
        **({"label": entry.label} if entry.label != entry.shown.identity else {}),
        "status": entry.ownership.value,
        "flags": [name for name, is_set in flags.items() if is_set],
        "stacks": sorted({claim.stack for claim in entry.last_claims}),
    }


def in_words(summary: Mapping[str, Any]) -> dict[str, Any]:
    """Return `summary` with the status and flags that text output uses."""
    flags = [_WORDS.get(flag, flag) for flag in summary["flags"]]
    return {**summary, "status": _WORDS.get(summary["status"], summary["status"]), "flags": flags}


def details_of(ledger: Ledger, entry: LedgerEntry) -> dict[str, Any]:
    """Return everything about an entry that may be shown."""
    summary = summary_of(entry)
    if not entry.is_readable or (entry.kept and is_original_lost(ledger.content(entry.kept))):
        summary["flags"].append("encrypted with another key")
    return {
        **summary,
        "version": entry.version,
        "changed_by": entry.run,
        "attributes": attributes_of(entry, entry.attributes),
        "original": attributes_of(entry, entry.original),
        "needs": [] if entry.is_hidden else [":".join(need) for need in entry.needs],
        "claims": [_claim(ledger, claim) for claim in entry.claims],
    }


def _claim(ledger: Ledger, claim: Claim) -> dict[str, Any]:
    arguments, secret = ledger.codec.read_arguments(ledger.blob(claim.arguments) or b"[{},[]]")
    wants = "present" if claim.present else "absent"
    if claim.implied:
        wants = "implied"
    rules = {name: ENCRYPTED if name == ON_DESTROY else rule for name, rule in claim.lifecycle.items()}
    return {
        "address": claim.shown,
        "stack": claim.stack,
        "host": claim.host,
        "module": claim.action,
        "wants": wants,
        "watches": list(claim.watched),
        "arguments": {
            name: ENCRYPTED if name in secret else value for name, value in arguments.items() if name[:1] != "_"
        },
        "route": ENCRYPTED if claim.secret else dict(claim.route),
        "lifecycle": ENCRYPTED if claim.secret else rules,
        "run": claim.run,
    }

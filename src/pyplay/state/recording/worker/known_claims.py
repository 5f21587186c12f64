"""Tell a worker what the ledger holds already, so that it is not reported and written again.

On a host that is already configured, nearly every task would only repeat its claim. So the worker reads each scope
once, and keeps a hash of each claim, called its fingerprint. A report with the same fingerprint need not be sent.
"""

from collections.abc import Sequence
from functools import cache

from pyplay.ledger.codec import dumps
from pyplay.ledger.drift import NO_DIFF
from pyplay.ledger.errors import LedgerError
from pyplay.ledger.machines import belongs_to
from pyplay.ledger.model import PLAIN_TEXT, SECRET_TEXT, Claim, LedgerEntry, Unreadable
from pyplay.ledger.resources.model import Attributes
lazy from pyplay.ledger.claims import Report
lazy from pyplay.ledger.store.sql import Ledger
lazy from pyplay.state.recording.worker.round_reads import RoundReads
lazy from pyplay.state.recording.worker.seen_machines import SeenMachines


class KnownClaims:
    """The claims that the ledger held when this worker first read their scope."""

    def __init__(self, reads: RoundReads, stack: str, machines: SeenMachines) -> None:
        self._reads = reads
        self._stack = stack
        self._machines = machines
        self._fingerprints: dict[str, dict[int, tuple[int, ...]]] = {}  # by scope; see `_fingerprints_in`
        # For each entry whose `secret` passes `_marks_text`: the hash of `(key, name)` for each name in that `secret`.
        self._secret_names: set[int] = set()
        self._outdated: set[int] = set()  # the hashes of the keys whose entries this run may have changed since

    def holds(self, report: Report) -> bool:
        """Whether `report` need not be sent, since the ledger has it.

        A report with the `listing` of a tree's files is always sent, because the tree's manifest is made from it.
        """
        must_be_sent = report.tainted or report.resource.listing or hash(report.key) in self._outdated
        return not must_be_sent and self.has_claim(report)

    def has_claim(self, report: Report) -> bool:
        """Whether the ledger has the claim of `report`, and the same values for the attributes that it manages."""
        fingerprints = self._fingerprints_in(report.key.scope).get(hash(report.key), ())
        # If a file's text has moved into a vault, nothing changes on the host, but the ledger must learn of it.
        secret = report.resource.secret
        if _marks_text(secret) and not self._secret_names.issuperset(hash((report.key, name)) for name in secret):
            return False
        return _fingerprint(report.claim, report.resource.after) in fingerprints

    def invalidate(self, reports: Sequence[Report]) -> None:
        """Stop relying on what was read about the resources of `reports`, which the controller is going to write."""
        self._outdated.update(hash(report.key) for report in reports)

    def _fingerprints_in(self, scope: str) -> dict[int, tuple[int, ...]]:
        """Return the fingerprints of the reliable claims in `scope`, by the hash of the resource's key."""
        if scope in self._fingerprints:
            return self._fingerprints[scope]
        record_of = cache(self._machines.record_of)

        def is_current(claim: Claim) -> bool:
            """An endpoint keeps the claims of a machine that was replaced. Its successor must report them again."""
            return claim.machine == scope or belongs_to(record_of(claim.machine), claim)

        fingerprints: dict[int, tuple[int, ...]] = {}
        for entry in filter(is_reliable, entries_in(self._reads.view_for(scope), scope)):
            claims = filter(is_current, entry.claims)
            fingerprints[hash(entry.key)] = tuple(_fingerprint(claim, entry.attributes) for claim in claims)
            if _marks_text(entry.secret):
                self._secret_names.update(hash((entry.key, name)) for name in entry.secret)
        self._fingerprints[scope] = fingerprints
        return fingerprints


def entries_in(ledger: Ledger, scope: str) -> list[LedgerEntry]:
    """Return the entries of `scope` without the members of archives, or none if the ledger cannot be read."""
    try:
        return list(ledger.entries_without_members(scope).values())
    except LedgerError:  # treat everything as unrecorded; the controller reports the error
        return []


def is_reliable(entry: LedgerEntry) -> bool:
    """Whether `entry` shows its resource as its tasks declare it."""
    if entry.tainted:  # the next apply must replace the resource
        return False
    if entry.accepted:  # it holds drift that the user has accepted, and that a task may undo
        return False
    return not entry.secret or entry.is_readable  # its secrets may be encrypted with another key


def _marks_text(secret: Sequence[str]) -> bool:
    """Whether `secret`, the names of the encrypted attributes, has a marker for whether a file's text may be shown."""
    return SECRET_TEXT in secret or NO_DIFF in secret or PLAIN_TEXT in secret


def _fingerprint(claim: Claim, attributes: Attributes | None) -> int:
    """Return a hash of everything that the ledger stores about `claim`. If it is unchanged, no write is needed."""
    # Only the attributes that the task manages count, such as the mode of a file but not its content.
    state = None if attributes is None else [attributes.get(name) for name in claim.watched]
    fields = claim.name, claim.action, claim.arguments, claim.watched, claim.present, claim.secret, claim.machine
    rules = {name: rule for name, rule in claim.lifecycle.items() if not isinstance(rule, Unreadable)}
    labels = claim.title, claim.notify, claim.sources, claim.place
    return hash((claim.claimant, labels, fields, dumps([state, claim.route, rules])))

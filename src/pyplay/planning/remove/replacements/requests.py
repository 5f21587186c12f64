"""`--replace`: the recorded resources that the user wants removed and created again.

The option takes a ledger key, such as `web1:path:/etc/motd`, or a task's name, id or address. It is resolved before
planning, so that a typo is an error at once. After planning, a request that no step has met gets a warning.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.diagnostics.errors import OptionsError
from pyplay.diagnostics.model import Diagnostic, Severity
from pyplay.planning.model.reports import key_of
from pyplay.planning.record.editing import matches
from pyplay.playbook.addresses import SEPARATOR, stable_address

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping, Sequence

    from pyplay.ledger.model import Claim, Key
    from pyplay.ledger.store.sql import Ledger
    from pyplay.planning.model.steps import Plan


def requested_keys(ledger: Ledger, stack: str, addresses: Sequence[str]) -> dict[str, set[Key]]:
    """Return the existing resources of `stack` that each address names. Raises OptionsError if one names none."""
    keys = {address: set["Key"]() for address in addresses}
    for entry in (entry for scope in ledger.scopes(stack) for entry in ledger.entries(scope).values()):
        claims = [claim for claim in entry.claims if claim.stack == stack and claim.present and not claim.implied]
        if not claims:
            continue
        for address in addresses:
            if matches(entry, [address]) or any(_names(address, claim) for claim in claims):
                keys[address].add(entry.key)
    for address in (address for address in addresses if not keys[address]):
        hint = "give a task's name or address, or a key that `pyplay ledger list` shows, such as web1:path:/etc/motd"
        raise OptionsError.of(
            "no-entry", f"--replace '{address}' names no resource that {stack} has applied", help=hint
        )
    return keys


def _names(address: str, claim: Claim) -> bool:
    """Whether `address` is the name, id or address of the claim's task or loop item, or a part of that address."""
    own = stable_address(claim.address)
    return address == claim.name or any(
        f"{SEPARATOR}{part}{SEPARATOR}" in f"{SEPARATOR}{whole}{SEPARATOR}"
        for part in (address, f"id:{address}")
        for whole in (claim.address, claim.address + claim.item, own, own + claim.item)
    )


def unmet_requests(plan: Plan, keys: Mapping[str, set[Key]]) -> Iterator[Diagnostic]:
    """Yield a warning for each address of which `plan` replaces nothing."""
    replaced = {key_of(host, step, each) for host, step, _ in plan.replacements for each in step.managed}
    for address in (address for address in keys if keys[address].isdisjoint(replaced)):
        hint = "the resource is gone, or its task is skipped, undecided or not selected"
        yield Diagnostic("not-replaced", f"--replace '{address}' has no effect", help=hint, severity=Severity.WARNING)

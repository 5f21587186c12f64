"""`--replace`: the recorded resources that the user wants removed and created again.

The option takes a ledger key, such as `web1:path:/etc/motd`, or a task's name, id or address. It is resolved before
planning, so that a typo is an error at once. After planning, a request that no step has met gets a warning.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.base.diagnostics.errors import OptionsError
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.language.playbook.addresses import SEPARATOR, stable_address
from pyplay.planning.edit.editing import matches
from pyplay.planning.model.reports import key_of

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping, Sequence

    from pyplay.ledger.model import Claim, Key
    from pyplay.ledger.store.sql import Ledger
    from pyplay.planning.model.steps import Plan


def requested_keys(ledger: Ledger, stack: str, addresses: Sequence[str]) -> dict[str, set[Key]]:
    """Return the existing resources of `stack` that each address names. Raises OptionsError if one names none."""
    keys = {address: set["Key"]() for address in addresses}
    entries = (entry for scope in ledger.scopes(stack) for entry in ledger.entries(scope).values())
    for entry in entries:
        # The records of this playbook's tasks that name the resource, and want it to exist.
        claims = [claim for claim in entry.claims if claim.stack == stack and claim.present and not claim.implied]
        if not claims:
            continue
        for address in addresses:
            if matches(entry, [address]) or any(_names(address, claim) for claim in claims):
                keys[address].add(entry.key)
    for address in addresses:
        if not keys[address]:
            message = f"--replace '{address}' names no resource that {stack} has applied"
            hint = (
                "give a task's name or address, or a key that `pyplay ledger list` shows, such as web1:path:/etc/motd"
            )
            raise OptionsError.of("no-entry", message, help=hint)
    return keys


def _names(address: str, claim: Claim) -> bool:
    """Whether `address` is the name, id or address of the claim's task or loop item, or a part of that address."""
    if address == claim.name:
        return True
    stable = stable_address(claim.address)  # without the loop items of includes
    spellings = (claim.address, claim.address + claim.item, stable, stable + claim.item)
    return any(_is_part_of(address, whole) or _is_part_of(f"id:{address}", whole) for whole in spellings)


def _is_part_of(part: str, address: str) -> bool:
    """Whether `part` is one or more whole segments of `address`, as `Web > Copy` is of `site.yml > Web > Copy`."""
    return f"{SEPARATOR}{part}{SEPARATOR}" in f"{SEPARATOR}{address}{SEPARATOR}"


def unmet_requests(plan: Plan, keys: Mapping[str, set[Key]]) -> Iterator[Diagnostic]:
    """Yield a warning for each address of which `plan` replaces nothing."""
    replaced = {key_of(host, step, resource) for host, step, _ in plan.replacements for resource in step.managed}
    unmet = [address for address in keys if keys[address].isdisjoint(replaced)]
    for address in unmet:
        hint = "the resource is gone, or its task is skipped, undecided or not selected"
        yield Diagnostic("not-replaced", f"--replace '{address}' has no effect", help=hint, severity=Severity.WARNING)

"""Resolve the option `--replace` to the ledger's resources, and warn if the plan does not replace them after all."""

from collections.abc import Iterator, Mapping, Sequence

from pyplay.base.diagnostics.errors import OptionsError
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.language.playbook.addresses import Address, spellings, stable_address
from pyplay.ledger.model import Claim, Key
from pyplay.ledger.store.sql import Ledger
from pyplay.state.plan.model.reports import key_of
from pyplay.state.plan.model.steps import Plan
from pyplay.state.recording.edit.editing import matches


def requested_keys(ledger: Ledger, stack: str, addresses: Sequence[str]) -> dict[str, set[Key]]:
    """Return the existing resources of `stack` that each address names. Raises OptionsError if one names none.

    `--replace` takes a ledger key, like `web1:path:/etc/motd`, or a task's name, id or address. It is resolved before
    planning, so that a typo is an error at once. After planning, a request that no step has met gets a warning.
    """
    keys = {address: set["Key"]() for address in addresses}
    forms = {address: spellings(address, ledger.codec.item_digest) for address in addresses}
    entries = (entry for scope in ledger.scopes(stack) for entry in ledger.entries(scope).values())
    for entry in entries:
        # The claims of this playbook's tasks that name the resource, and declare it as present.
        claims = [claim for claim in entry.claims if claim.stack == stack and claim.present and not claim.implied]
        if not claims:
            continue
        for address in addresses:
            names_claim = any(_names_claim(form, claim) for form in forms[address] for claim in claims)
            if names_claim or matches(entry, forms[address]):
                keys[address].add(entry.key)
    for address in addresses:
        if not keys[address]:
            message = f"--replace '{address}' matches no resource managed by {stack}"
            hint = "specify a task's name or address, or a key from `pyplay ledger list`, such as web1:path:/etc/motd"
            raise OptionsError.of("no-entry", message, help=hint)
    return keys


def _names_claim(address: str, claim: Claim) -> bool:
    """Whether `address` is the name, id or address of the claim's task or loop item, or some of its segments."""
    if address == claim.name:
        return True
    stable = stable_address(claim.address)  # without the loop items of includes
    wholes = (claim.address, claim.address + claim.item, stable, stable + claim.item)
    return any(Address(whole).has_steps(address) or Address(whole).has_steps(f"id:{address}") for whole in wholes)


def unmet_requests(plan: Plan, keys: Mapping[str, set[Key]]) -> Iterator[Diagnostic]:
    """Yield a warning for each address of which `plan` replaces nothing."""
    replaced = {key_of(host, step, resource) for host, step, _ in plan.replacements for resource in step.managed}
    unmet = [address for address in keys if keys[address].isdisjoint(replaced)]
    for address in unmet:
        hint = "the resource no longer exists, or its task is skipped, not selected, or known only after apply"
        yield Diagnostic("not-replaced", f"--replace '{address}' has no effect", help=hint, severity=Severity.WARNING)

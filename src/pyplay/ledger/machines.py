"""Track which machine each host name refers to.

A machine is recognized by its machine id and its SSH host key. When a name starts to refer to another machine, for
example after a rebuild, the ledger's entries for that name no longer apply and are set aside. In the ledger,
a host name is called a *scope*.
"""

from __future__ import annotations

from collections import defaultdict
from typing import TYPE_CHECKING, Any

from pyplay.diagnostics.model import Diagnostic, Severity
from pyplay.ledger.base import Batch, Ledger
from pyplay.ledger.documents import INTENT, MACHINE, VOID
from pyplay.ledger.model import Key
from pyplay.startup.dataclass import replace

if TYPE_CHECKING:
    from collections.abc import Collection, Iterator, Mapping, Sequence

    Machine = Mapping[str, Any]  # the body of a `documents.MACHINE`

_MAX_LISTED = 3


def known_machines(ledger: Ledger) -> dict[str, Any]:
    """Return the ledger's record of each machine, by name."""
    return {document.name: document.body for document in ledger.documents(MACHINE)}


def is_other_machine(known: Machine | None, seen: Machine | None) -> bool:
    """Whether the machine that a run has just found (`seen`) differs from the recorded one (`known`).

    Machine ids are compared if both are available, and host keys otherwise. If the recorded machine withheld both, it
    may have been an impostor. A machine that identifies itself at another address is then a different one.
    """
    if not known or not seen:
        return False
    if known.get("id") == known.get("host_key") == "":
        old, new = _address(known), _address(seen)
        return bool(old and new and old != new and (seen.get("id") or seen.get("host_key")))
    return next((known[name] != seen[name] for name in ("id", "host_key") if known.get(name) and seen.get(name)), False)


def _address(machine: Machine) -> tuple[str, int] | None:
    variables = machine.get("words", {})
    return (variables["ansible_host"], variables.get("ansible_port", 22)) if "ansible_host" in variables else None


def is_unproven(known: Machine | None, identifiers: Machine) -> bool:
    """Whether a machine has failed to prove that it is the recorded one (`known`).

    This is stricter than `is_other_machine`: if the machine withholds a recorded identifier, it counts as different.
    """
    stated = {name: identifiers.get(name) or "withheld" for name in ("id", "host_key")}
    return is_other_machine(known, {**identifiers, **stated})


def aliases(machines: Mapping[str, Machine]) -> set[frozenset[str]]:
    """Return the groups of names that may be the same machine.

    Names are grouped if they have the same machine id, and also the same host key or the same address.
    """
    by_address: defaultdict[object, list[str]] = defaultdict(list)
    for name, machine in machines.items():
        variables = machine.get("words", {})
        by_address[machine.get("id"), variables.get("ansible_host", name), variables.get("ansible_port")].append(name)
    return {frozenset(names) for names in (*by_address.values(), *_names_by_machine(machines)) if len(names) > 1}


def recording_batch(ledger: Ledger, machines: Mapping[str, Machine]) -> Batch:
    """Return the ledger writes that record these machines.

    If a machine was replaced, its entries are set aside. They are restored if the name refers to that machine again.
    """
    batch = Batch()
    for scope, seen in machines.items():
        document = ledger.document(MACHINE, scope)
        if is_other_machine(document.body, seen):
            _swap_entries(ledger, scope, document.body, seen, batch)
            body: dict[str, Any] = {**document.body, **seen}
        else:  # an impostor must not erase an identifier by withholding it, nor add one of its own instead
            known: Machine = document.body or {}
            withheld = any(known.get(name) and not seen.get(name) for name in ("id", "host_key"))
            body = {
                **known,
                **seen,
                **{name: known[name] for name in ("id", "host_key") if withheld and name in known},
            }
        if body != document.body:
            batch.put.append(replace(document, body=body))
    return batch


def _swap_entries(ledger: Ledger, scope: str, known: Machine, seen: Machine, batch: Batch) -> None:
    """Set aside the entries of the old machine, and restore any entries that were set aside for the new machine."""
    old, new = (ledger.document(VOID, f"{scope} {item.get('id') or item.get('host_key')}") for item in (known, seen))
    entries = ledger.entries(scope).values()
    batch.remove.extend([*entries, new, ledger.document(INTENT, scope)])
    if entries:
        batch.put.append(replace(old, body=[(item.key.kind, *ledger.codec.entry(item)) for item in entries]))
    batch.put.extend([ledger.codec.read_entry(Key(scope, kind, name), body) for kind, name, body in new.body or ()])


def review(
    known: Mapping[str, Machine], seen: Mapping[str, Machine], inventory: Collection[str]
) -> Iterator[tuple[Sequence[str], Diagnostic]]:
    """Yield a warning for each machine in `seen` that was replaced, renamed, or listed under several names.

    Each item is `(scopes, warning)`. Because of the warning, `--prune` must not remove anything in those scopes.
    """
    replaced = [name for name in seen if is_other_machine(known.get(name), seen[name])]
    if replaced:
        message = (
            f"{_join_names(replaced)}: this name now belongs to another machine, so its ledger entries no longer apply"
        )
        yield replaced, _warning("machine-replaced", message, "use a separate --workspace for each set of machines")
    rekeyed = [
        name
        for name in seen.keys() - replaced
        if is_other_machine({"host_key": known.get(name, {}).get("host_key")}, seen[name])
    ]
    if rekeyed:
        message = (
            f"{_join_names(rekeyed)}: the machine id is the same, but the host key is new; nothing is pruned this time"
        )
        yield rekeyed, _warning("machine-rekeyed", message, "if it was rebuilt, run: pyplay ledger forget 'HOST:*'")
    for names in _names_by_machine({**known, **seen}):
        former = [name for name in names if name not in inventory and name not in seen]
        current = [name for name in names if name in seen]
        if former and current:
            hint = f"add `moved: [{{from: 'host:{former[0]}', to: 'host:{current[0]}'}}]` to a play"
            hint += ", but only if you renamed it: a host can fake this to obtain the other host's saved file contents"
            message = (
                f"{current[0]} appears to be the machine that the ledger knows as {_join_names(former)}; "
                "was it renamed?"
            )
            yield former, _warning("machine-renamed", message, hint)
        elif current:
            message = (
                f"{_join_names(names)} are the same machine, but the ledger tracks their resources and locks separately"
            )
            yield (), _warning("machine-twice", message, "manage it under one name, or give clones their own host keys")


def _names_by_machine(machines: Mapping[str, Machine]) -> Iterator[list[str]]:
    names: defaultdict[tuple[Any, Any], list[str]] = defaultdict(list)
    for name, machine in machines.items():
        names[machine.get("id"), machine.get("host_key")].append(name)
    return (group for identifiers, group in names.items() if any(identifiers) and len(group) > 1)


def _join_names(names: Sequence[str]) -> str:
    return ", ".join(sorted(names)[:_MAX_LISTED]) + (
        f" and {len(names) - _MAX_LISTED} more" if len(names) > _MAX_LISTED else ""
    )


def _warning(code: str, message: str, hint: str) -> Diagnostic:
    return Diagnostic(code, message, help=hint, severity=Severity.WARNING)

"""Track which machine a name refers to, and set its entries aside when it is replaced."""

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

_NAMED = 3


def is_another(known: Machine | None, met: Machine | None) -> bool:
    """Whether the machine that was `met` is not the `known` one. Host keys decide only where an id is missing."""
    if not known or not met:
        return False
    return next((known[name] != met[name] for name in ("id", "host_key") if known.get(name) and met.get(name)), False)


def is_unproven(known: Machine | None, marks: Machine) -> bool:
    """Whether a machine's `marks` differ from the `known` ones, or are withheld."""
    return is_another(known, {name: marks.get(name) or "withheld" for name in ("id", "host_key")})


def aliases(machines: Mapping[str, Machine]) -> set[frozenset[str]]:
    """Return the groups of names that may be one machine: they share its id, and its host key or its address."""
    by_address: defaultdict[object, list[str]] = defaultdict(list)
    for name, machine in machines.items():
        words = machine.get("words", {})
        by_address[machine.get("id"), words.get("ansible_host", name), words.get("ansible_port")].append(name)
    return {frozenset(names) for names in (*by_address.values(), *_names_by_machine(machines)) if len(names) > 1}


def recorded(ledger: Ledger, machines: Mapping[str, Machine]) -> Batch:
    """Return a batch that records these machines. A replaced machine's entries are set aside until it returns."""
    batch = Batch()
    for scope, met in machines.items():
        document = ledger.document(MACHINE, scope)
        if is_another(document.body, met):
            _exchange(ledger, scope, document.body, met, batch)
        body: dict[str, Any] = {**(document.body or {}), **met}
        if body != document.body:
            batch.put.append(replace(document, body=body))
    return batch


def _exchange(ledger: Ledger, scope: str, known: Machine, met: Machine, batch: Batch) -> None:
    old, new = (ledger.document(VOID, f"{scope} {each.get('id') or each.get('host_key')}") for each in (known, met))
    entries = ledger.entries(scope).values()
    batch.remove.extend([*entries, new, ledger.document(INTENT, scope)])
    if entries:
        batch.put.append(replace(old, body=[(each.key.kind, *ledger.codec.entry(each)) for each in entries]))
    batch.put.extend([ledger.codec.read_entry(Key(scope, kind, name), body) for kind, name, body in new.body or ()])


def review(
    known: Mapping[str, Machine], met: Mapping[str, Machine], inventory: Collection[str]
) -> Iterator[tuple[Sequence[str], Diagnostic]]:
    """Yield a warning for each unexpected machine in `met`, with the scopes that must therefore not be pruned."""
    replaced = [name for name in met if is_another(known.get(name), met[name])]
    if replaced:
        message = (
            f"{_listed(replaced)}: this name now belongs to another machine, so its ledger entries no longer apply"
        )
        yield replaced, _warning("machine-replaced", message, "use a separate --workspace for each set of machines")
    rekeyed = [name for name in met.keys() - replaced if is_another({**known.get(name, {}), "id": ""}, met[name])]
    if rekeyed:
        message = (
            f"{_listed(rekeyed)}: the machine id is the same, but the host key is new; nothing is pruned this time"
        )
        yield rekeyed, _warning("machine-rekeyed", message, "if it was rebuilt, run: pyplay ledger forget 'HOST:*'")
    for names in _names_by_machine({**known, **met}):
        former = [name for name in names if name not in inventory and name not in met]
        current = [name for name in names if name in met]
        if former and current:
            hint = f"add `moved: [{{from: 'host:{former[0]}', to: 'host:{current[0]}'}}]` to a play"
            hint += ", but only if you renamed it: a host can fake this to obtain the other host's saved file contents"
            message = (
                f"{current[0]} appears to be the machine that the ledger knows as {_listed(former)}; was it renamed?"
            )
            yield former, _warning("machine-renamed", message, hint)
        elif current:
            message = (
                f"{_listed(names)} are the same machine, but the ledger tracks their resources and locks separately"
            )
            yield (), _warning("machine-twice", message, "manage it under one name, or give clones their own host keys")


def _names_by_machine(machines: Mapping[str, Machine]) -> Iterator[list[str]]:
    names: defaultdict[tuple[Any, Any], list[str]] = defaultdict(list)
    for name, machine in machines.items():
        names[machine.get("id"), machine.get("host_key")].append(name)
    return (each for marks, each in names.items() if any(marks) and len(each) > 1)


def _listed(names: Sequence[str]) -> str:
    return ", ".join(sorted(names)[:_NAMED]) + (f" and {len(names) - _NAMED} more" if len(names) > _NAMED else "")


def _warning(code: str, message: str, hint: str) -> Diagnostic:
    return Diagnostic(code, message, help=hint, severity=Severity.WARNING)

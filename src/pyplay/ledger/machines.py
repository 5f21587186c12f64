"""Track which machine each host name refers to, and bind the ledger's records to it.

The rule: what a machine has reported is used only on that machine. If web1 is rebuilt, the new machine must not get
the saved contents of the old one's files, nor lose files that pyplay made only on the old one.

A name proves nothing. Neither do the machine id and the host key that a machine states itself, since it can forge
them: they can only make pyplay trust it less. Proof comes from an anchor, such as the address that was dialled.

The functions here compare two mappings:

    seen    the identity of the machine that has answered one call (see `state.calls.routes`)
    known   the ledger's record of a name: the anchors, machine id and host key, and each binding that it has had

Both have the connection variables that lead to the machine, such as `ansible_host`, under the stored key "words".

Each claim stores the binding of its report. `belongs_to` checks it before a report is written, and `may_use` before
something recorded is sent or carried out. `machine_records` reads and writes the records.

`review` words the warnings about replaced, renamed and unproven machines. `aliases` finds the names of one machine.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from hashlib import sha256
from typing import Any, TypedDict

from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.ledger.errors import abridged
lazy from pyplay.ledger.model import Claim, Key

type Machine = Mapping[str, Any]
"""A machine identity, or a `MachineRecord`."""


class MachineRecord(TypedDict, total=False):
    """The ledger's record of a name. It is empty if there is none. An older one has no `anchors` and `bindings`.

    Attributes:
        id, host_key: Digests of what the machine has stated about itself.
        anchors: Digests of the address that was dialled, and of the host key that SSH has seen.
        bindings: Each binding that the machine has had.
        words: The connection variables with which it was reached. They never include a password.
    """

    id: str
    host_key: str
    anchors: Sequence[str]
    bindings: Sequence[str]
    words: Mapping[str, Any]


LOCAL = "local"
"""The anchor and the binding of the local connection. It is the same for all controllers that share a ledger."""

MIXED = "mixed"
"""The binding of a name that led to several machines in one run. No record has it."""

_SELF_REPORTED = ("id", "host_key")  # what a machine states about itself, the more telling one first
_NO_HOST = "pyplay.builtin.data"  # the one module whose claims do not come from a host


def digest_of(kind: str, value: object) -> str:
    """Return the digest under which the ledger stores a value that identifies a machine, or "" if it is empty."""
    return sha256(f"pyplay {kind} {value!a}".encode()).hexdigest()[:20] if value else ""


def route_anchor(address: str, way: str) -> str:
    """Return the anchor for a dialled `address`. `way` is a digest of the other options that lead there."""
    return f"{digest_of('address', str.__str__(address))}:{way}"


def binding_of(anchor: str, machine_id: str) -> str:
    """Return the binding of the reports that come over `anchor` from a machine with this id."""
    return LOCAL if anchor == LOCAL else digest_of("binding", (anchor, machine_id))


def is_reached(known: Machine, seen: Machine) -> bool:
    """Whether the connection of `seen` leads to the machine `known`, by its host key or its address.

    An older record has no anchors, so its address or its quoted host key must match. After `ledger rebind`, a record's
    anchors are empty, and any remote connection matches.
    """
    if "anchors" not in seen:  # it is from an older plan file or ledger, and has nothing to compare
        return True
    if "anchors" in known:
        if not known["anchors"]:  # after `ledger rebind`
            return LOCAL not in seen["anchors"]
        return not set(known["anchors"]).isdisjoint(seen["anchors"])
    # The record is from an older ledger.
    variables = known.get("words", {})
    if "ansible_host" not in variables or "address" not in seen:  # only an identity has "address"
        return True
    is_same_key = bool(seen["proved_key"]) and known.get("host_key") == seen["proved_key"]
    address = route_anchor(variables["ansible_host"], str(variables.get("ansible_port", 22)))
    return is_same_key or address == seen["address"]


def is_proven(known: Machine | None, seen: Machine) -> bool:
    """Whether `seen` is the machine `known`: its connection leads there, and it has not changed or withheld its id."""
    if not known:
        return True
    return is_reached(known, seen) and _states_same_id(known, seen) is not False and not _states_other_id(known, seen)


def is_other_machine(known: Machine | None, seen: Machine | None) -> bool:
    """Whether `seen` has replaced the machine `known`.

    A machine may be neither proven nor another one: it withholds its id, or has the right id but not the right
    connection. It then changes nothing in the ledger.
    """
    if not known or not seen:
        return False
    if is_reached(known, seen):  # the same connection: only a different id makes it another machine
        return _states_other_id(known, seen)
    # Another connection. With the recorded id, it may be the same machine, unless one of the connections is local.
    return not _states_same_id(known, seen) or LOCAL in (*known.get("anchors", ()), *seen["anchors"])


def _states_same_id(known: Machine, seen: Machine) -> bool | None:
    """Whether `seen` states the recorded machine id, or the host key if no id is recorded. None if neither is."""
    for name in _SELF_REPORTED:
        if known.get(name):
            return known[name] == seen.get(name)
    return None


def _states_other_id(known: Machine, seen: Machine) -> bool:
    """Whether the machine ids differ. If either side has none, the host keys decide, provided that both have one."""
    for name in _SELF_REPORTED:
        if known.get(name) and seen.get(name):
            return known[name] != seen[name]
    return False


def bindings_of(known: Machine | None) -> Sequence[str]:
    """Return the bindings that belong to a recorded machine. "" is the binding of claims from older ledgers."""
    return (known or {}).get("bindings", ("",))


def belongs_to(known: Machine | None, claim: Claim) -> bool:
    """Whether the machine `known` has reported `claim`."""
    return (claim.module == _NO_HOST and not claim.binding) or claim.binding in bindings_of(known)


def may_use(known: Machine | None, seen: Machine, key: Key, claim: Claim) -> bool:
    """Whether what `claim` records about `key` may be sent to, or carried out on, the machine `seen`.

    `known` is the record of the claim's machine. Resources at an endpoint are not set aside with that machine, so the
    machine that reported one may use it even if its name is now another machine's.
    """
    binding = claim.binding
    if not binding and claim.route.get("ansible_connection") == "local":  # a claim from an older ledger
        binding = LOCAL
    if key.scope != claim.machine and binding == seen["binding"]:  # the resource is at an endpoint
        return True
    return is_proven(known, seen) and (binding == seen["binding"] or belongs_to(known, claim))


def renamed(known: MachineRecord, old: str, new: str) -> MachineRecord:
    """Return the record `known` after a move. If the host was dialled by its old name, the new name leads to it."""
    if old == new:
        return known
    variables = known.get("words", {})
    if "anchors" not in known and variables.get("ansible_host") == old:
        return {**known, "words": {**variables, "ansible_host": new}}
    anchors = known.get("anchors", ())
    prefix = route_anchor(old, "")  # of the anchors whose address is the old name
    new_anchors = [route_anchor(new, anchor.removeprefix(prefix)) for anchor in anchors if anchor.startswith(prefix)]
    if not new_anchors:
        return known
    return {**known, "anchors": _union(anchors, new_anchors)}


def merged(known: MachineRecord, other: MachineRecord) -> MachineRecord:
    """Return the record `known`, with the bindings of `other` if that is a record of the same machine."""
    if not other or not is_proven(known, other) or "bindings" not in {*known, *other}:
        return known
    return {**known, "bindings": _union(bindings_of(known), bindings_of(other))}


def _union(first: Iterable[str], second: Iterable[str]) -> list[str]:
    return list(dict.fromkeys((*first, *second)))


def updated(known: MachineRecord | None, seen: Machine) -> MachineRecord:
    """Return the record `known` after a machine identity of the same machine, or a new record if `known` is None.

    A new address with the old key, or a new key at the old address, becomes an anchor only if SSH checks host keys.
    Otherwise an impostor could change first one and then the other, by forwarding a connection to the real machine.
    """
    record = known or MachineRecord()
    anchors = seen["anchors"]
    earlier = record.get("anchors")
    if earlier and not seen["checked"]:  # "checked": SSH has checked the host key
        shows_no_key = len(anchors) == 1
        anchors = earlier if shows_no_key else [anchor for anchor in anchors if anchor in earlier]
    # The dialled address is listed too, so that an action's delegate can be recognized by an address that it once had.
    dialled = seen["anchors"][0]
    bindings = [binding for binding in (dialled, seen["binding"]) if binding != MIXED]
    return {
        "id": seen["id"] or record.get("id", ""),
        "host_key": seen["host_key"] or record.get("host_key", ""),
        "anchors": anchors,
        "bindings": _union(bindings_of(known) if known else (), bindings),
        "words": seen.get("words", {}),
    }


def aliases(machines: Mapping[str, Machine]) -> set[frozenset[str]]:
    """Return the groups of names that may be the same machine.

    Names are grouped if they have the same machine id, and also the same host key or the same address.
    """
    by_address: defaultdict[object, list[str]] = defaultdict(list)
    for name, machine in machines.items():
        variables = machine.get("words", {})
        by_address[machine.get("id"), variables.get("ansible_host", name), variables.get("ansible_port")].append(name)
    return {frozenset(names) for names in (*by_address.values(), *_names_by_machine(machines)) if len(names) > 1}


def review(
    known: Mapping[str, Machine], seen: Mapping[str, Machine], inventory: Collection[str]
) -> Iterator[tuple[Sequence[str], Diagnostic]]:
    """Yield a warning for each machine in `seen` that is not proven, was replaced or renamed, or has several names.

    Each item is `(scopes, warning)`. Because of the warning, `--prune` must not remove anything in those scopes.
    """
    replaced = [name for name in seen if is_other_machine(known.get(name), seen[name])]
    if replaced:
        message = (
            f"{abridged(replaced)}: this host name now refers to a different machine, "
            "so its ledger entries no longer apply"
        )
        yield replaced, _warning("machine-replaced", message, "use a separate --workspace for each set of machines")
    unproven = [name for name in seen.keys() - replaced if not is_proven(known.get(name), seen[name])]
    if unproven:
        message = (
            f"{abridged(unproven)}: the ledger does not record this host's tasks, because the host may be another "
            "machine (it reports no machine ID, or has new connection settings and a new or unknown host key)"
        )
        hint = (
            "if its address changed, run `pyplay ledger rebind HOST`; "
            "if it was rebuilt, run `pyplay ledger forget 'HOST:*'`"
        )
        yield unproven, _warning("machine-unproven", message, hint)
    if mixed := [name for name in seen if seen[name].get("binding") == MIXED]:
        message = f"{abridged(mixed)}: this name refers to several machines; the ledger records at most one"
        yield mixed, _warning("machine-mixed", message, "give each machine a unique host name")
    rekeyed = [
        name
        for name in seen.keys() - {*replaced, *unproven}
        if _states_other_id({"host_key": known.get(name, {}).get("host_key")}, seen[name])
    ]
    if rekeyed:
        message = (
            f"{abridged(rekeyed)}: the machine ID is the same, but the host key changed; nothing is pruned in this run"
        )
        yield rekeyed, _warning("machine-rekeyed", message, "if it was rebuilt, run: pyplay ledger forget 'HOST:*'")
    for names in _names_by_machine({**known, **seen}):
        former = [name for name in names if name not in inventory and name not in seen]
        current = [name for name in names if name in seen]
        if former and current:
            move = f"`moved: [{{from: 'host:{former[0]}', to: 'host:{current[0]}'}}]`"
            hint = (
                f"if you renamed the host, add {move} to a play\n"
                f"if you did not, {current[0]} may be impersonating {former[0]} to receive its file backups"
            )
            message = (
                f"{current[0]} appears to be the machine that the ledger knows as {abridged(former)}; was it renamed?"
            )
            yield former, _warning("machine-renamed", message, hint)
        elif current:
            message = (
                f"{abridged(names)} are the same machine, but the ledger tracks their resources and locks separately"
            )
            hint = "manage the machine under one name, or give clones their own host keys"
            yield (), _warning("machine-twice", message, hint)


def _names_by_machine(machines: Mapping[str, Machine]) -> Iterator[list[str]]:
    """Yield each group of several names that have the same machine id and host key."""
    names: defaultdict[tuple[Any, Any], list[str]] = defaultdict(list)
    for name, machine in machines.items():
        names[machine.get("id"), machine.get("host_key")].append(name)
    return (group for identifiers, group in names.items() if any(identifiers) and len(group) > 1)


def _warning(code: str, message: str, hint: str) -> Diagnostic:
    return Diagnostic(code, message, help=hint, severity=Severity.WARNING)

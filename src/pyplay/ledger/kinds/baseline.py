"""One encrypted document per machine, which says how its baseline was taken. See `ledger.baselines`."""

from collections.abc import Iterator
from typing import Any, override

from pyplay.base.source.shapes import is_list
from pyplay.ledger.baselines import Header, Manifest, OpenRun
from pyplay.ledger.kinds.base import DocumentKind
from pyplay.ledger.kinds.baseline_files import BASELINE_FILES
from pyplay.ledger.kinds.machine import MACHINE
from pyplay.ledger.kinds.renaming import Naming
from pyplay.ledger.machines import bindings_of
from pyplay.ledger.model import Document
lazy from pyplay.ledger.store.sql import Ledger


class _BaselineKind(DocumentKind[Header | None]):
    @override
    def decode(self, body: Any, name: str, ledger: Ledger) -> Header | None:
        fields: Any = body and ledger.codec.decrypt(body)
        if not is_list(fields):
            return None
        header = Header(*fields)
        return header if header.open_run is None else header._replace(open_run=OpenRun(*header.open_run))

    @override
    def encode(self, value: Header | None, ledger: Ledger) -> object:
        return value and ledger.codec.encrypt(value)


BASELINE = _BaselineKind("baseline", Naming.HOST)
BASELINE_KINDS = (MACHINE, BASELINE, BASELINE_FILES)
"""The kinds of the documents from which a baseline is read."""


def header_of(ledger: Ledger, machine: str) -> Header | None:
    """Return the header of the baseline of `machine`, unless it has none or that was taken from a replaced machine."""
    header = BASELINE.read(ledger, machine)
    if header is None:
        return None
    known = MACHINE.read(ledger, machine)
    is_current = known and header.binding in bindings_of(known) and header.machine_id in ("", known.get("id"))
    return header if is_current else None


def baseline_of(ledger: Ledger, machine: str) -> Manifest | None:
    """Return the baseline of `machine`, if it has one."""
    return BASELINE_FILES.read(ledger, machine) if header_of(ledger, machine) else None


def storing(ledger: Ledger, machine: str, header: Header, baseline: Manifest | None) -> Iterator[Document]:
    """Yield the documents that store `header`, and `baseline` unless that is None."""
    yield BASELINE.stored(ledger, machine).with_value(header)
    if baseline is not None:
        yield BASELINE_FILES.stored(ledger, machine).with_value(baseline)

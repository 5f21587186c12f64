"""One document per key that `ledger rekey` has introduced or replaced, named by its fingerprint. See `ledger.key`."""

from pyplay.ledger.key import KeyRecord
from pyplay.ledger.kinds.base import JsonKind
from pyplay.ledger.model import REKEYED_KIND

REKEYED = JsonKind[KeyRecord](REKEYED_KIND, missing={})

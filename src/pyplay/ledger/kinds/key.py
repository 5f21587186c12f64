"""One document, named "", with a digest that identifies the key of the workspace's secrets."""

from pyplay.ledger.kinds.base import JsonKind

KEY = JsonKind[str | None]("key", missing=None)

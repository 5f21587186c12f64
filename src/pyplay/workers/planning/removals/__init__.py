"""Remove or restore resources on a host that the ledger (the database of applied resources) has recorded."""

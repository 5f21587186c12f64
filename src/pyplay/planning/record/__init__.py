"""How commands open, read and write the ledger."""

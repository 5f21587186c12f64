"""The workers' share of keeping the ledger."""

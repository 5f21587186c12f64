"""The ledger: what was applied, by whom, and to which resources. A run without a ledger loads none of it."""

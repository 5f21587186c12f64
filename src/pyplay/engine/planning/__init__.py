"""The engine's observers that make a plan, apply a plan or record a run in the ledger."""

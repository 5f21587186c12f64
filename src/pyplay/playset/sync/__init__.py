"""The `apply` stage: the playset controller, its state in the ledger, and the child processes that work on hosts."""

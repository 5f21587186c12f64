"""The stage `apply`: the controller, its state in the ledger, and the processes that work on hosts."""

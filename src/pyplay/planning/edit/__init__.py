"""Change the ledger by hand: the subcommands of `pyplay ledger`."""

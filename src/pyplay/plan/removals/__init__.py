"""What leaves the ledger, and what becomes of it on the hosts: orphans, destroy and undo. Pure functions."""

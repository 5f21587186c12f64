"""Write what workers report to the ledger, and keep the records of whole runs and hosts."""

"""The workers' side of the ledger, the database of the resources that pyplay has applied."""

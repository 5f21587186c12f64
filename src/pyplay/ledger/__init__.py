"""The ledger: a database of the resources that pyplay has applied, and of the tasks that manage them.

It plays the role of Terraform's state. With it, pyplay can detect drift, and remove resources whose tasks were deleted.
Runs without a ledger do not load this package. `model.py` defines the terms, and `store/sql.py` has the class `Ledger`.
"""

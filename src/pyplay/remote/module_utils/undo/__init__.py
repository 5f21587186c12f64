"""Undo what pyplay applied, for resources that no task manages any more.

While a module runs, `recorder` saves the data that is needed to undo its changes. That data is stored in the ledger,
the database of applied resources. Later, the internal module `revert` uses the data to remove or restore the
resources.

This package is not sent to the host with ordinary calls.
"""

"""Undo what pyplay applied, for resources that no task manages any more.

While a module runs, `recorder` saves the data that is needed to undo its changes, and the ledger stores that data.
Later, the internal module `take_back` uses it to remove or restore the resources. This package is not sent with
ordinary calls.
"""

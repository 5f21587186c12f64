"""Decide what to remove or restore for `--prune`, `pyplay destroy` and `pyplay undo`. Nothing here does I/O.

The ledger, the database of applied resources, records a *claim* for each task that manages a resource. A claim *ends*
when its task no longer manages the resource. A resource with no claims left is an *orphan*.

`orphans.py` finds the ended claims, `fates.py` decides what happens to their resources, and `order.py` sorts the
removals.
"""

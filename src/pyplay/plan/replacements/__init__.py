"""Decide which resources a plan replaces, and what it must remove to do so. See `docs/lifecycle.md`.

There are two cases. `renewals.py` recreates a resource under the same name, because it is tainted (a change to it
failed) or `replace_triggered_by` fired. This is a *forced* replacement. `successors.py` handles a task that now names a
different resource, such as another path.
"""

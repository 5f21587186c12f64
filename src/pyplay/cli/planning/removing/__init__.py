"""The implementation of `--prune`, `pyplay destroy` and `pyplay undo`, and of the removals that replacements need.

The ledger links each resource to the tasks that manage it with *claims*. A resource that no task claims any more is an
*orphan*. A `Removal` describes what happens to a resource when claims end, and its *fate* says whether it is removed,
restored, forgotten or kept. A *stack* is the set of claims of one playbook, and a *scope* is the machine or endpoint
that a resource belongs to.
"""

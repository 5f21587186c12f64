"""The implementation of `--prune`, `pyplay destroy` and `pyplay undo`, and of the removals that replacements need.

- A *claim* in the ledger links a resource to a task that manages it.
- A *stack* is the set of claims of one playbook.
- A *scope* is the machine or endpoint that a resource belongs to.
- An *orphan* is a resource that no task claims any more.
- A `Removal` describes what happens to a resource when claims on it end. Its *fate* says whether the resource is
  removed, restored, forgotten or kept.
- To *probe* a removal is to try it on the host in check mode.
"""

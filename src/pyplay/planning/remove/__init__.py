"""Remove or restore recorded resources, for `--prune`, `pyplay destroy`, `pyplay undo` and replacements.

A claim *ends* when its task no longer manages the resource. A resource with no claims left is an *orphan*. For destroy
and undo, the user says which claims end. A prune decides that from two records: what its plan has read, and what was
read by the last apply that asked for the resource, and so *renewed* the claim. It is safe because a claim ends only for
a positive reason. Whatever is unknown keeps the resource, and `selection` gives the user the command that removes it.

A prune goes through these modules in order:

1. `trace` collects which tasks the plan has evaluated on each host, and what they have read.
2. `vanished` compares those reads with a claim's record.
3. `doubts` says which reads are no evidence, and `open_tasks` follows that through variables, groups and includes.
4. `possible_owners` finds the tasks that may still want the resource, and `coverage` whether its own was evaluated.
5. `orphans` puts that together for each claim, and `evidence` decides whether it has ended.
6. `orphan_search` collects the results of all machines, `causes` explains them, and `pruning` adds them to the plan.

All commands then share the rest. `dispositions` decides whether a resource is removed, restored, forgotten or kept,
`staying` keeps what other resources need, `order` sorts the removals, `probing` tries them on the hosts, and `remover`
carries them out.
"""

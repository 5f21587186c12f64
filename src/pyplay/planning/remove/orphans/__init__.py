"""Find the *orphans* of a plan: the recorded resources that no task asks for any more.

A prune decides from two records: what its plan has read, and what was read by the last apply that asked for the
resource, and so *renewed* the claim. It is safe because a claim ends only for a positive reason. Whatever is unknown
keeps the resource, and the user gets the command that removes it.

Suppose that `bob` is taken out of the list `users`, over which a task loops:

1. `trace` notes that the plan has evaluated the task on this host, and has read `users`.
2. `vanished` compares that with the claim's record: `users` is still defined, so no input was lost.
3. `doubts` says which reads are no evidence, and `open_tasks` follows that through variables, groups and includes.
4. `possible_owners` finds no other task that may want bob, and `coverage` says that his own was evaluated.
5. `in_scope` puts that together for each claim of the host, and `evidence` decides that bob's has ended.
6. `search` collects the results of all machines, and `causes` names the edit for the plan.
"""

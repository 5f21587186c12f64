"""Find the orphans of a plan: the recorded resources that no task declares any more.

A prune compares what its plan has read with the claim's read record, from the last apply that declared the resource.
It is safe because a claim ends only for a positive reason. Any doubt keeps the resource, and the user gets the command
that removes it.

Suppose that `bob` is taken out of the list `users`, over which a task loops:

1. `trace` notes that the plan has evaluated the task on this host, and has read `users`.
2. `missing_inputs` looks for inputs that the read record has and the plan lacks. There are none: `users` is defined.
3. `doubts` finds that `users` is not the host's state, and `uncertain_tasks` that no such task has set it.
4. `possible_owners` finds no other task that may declare bob, and `coverage` says that his own was evaluated.
   With a doubt, `experiment` would plan the earlier revision, unless `remaining_doubts` shows that this cannot help.
5. `scope_claims` puts that together for each claim of the host, and `evidence` decides that bob's has ended.
6. `search` collects the results of all machines, and `causes` names the edit for the plan.

`loaded_tasks` lists the project's tasks for all of these. `memberships` would take bob out of a group that he has lost.

A `Ruling` says whether a claim has ended, and why. An `Evaluation` says how one task went on a host. Of its `reads`,
the `deciding` ones may be why it omits a resource, and the `guards` are those of its false conditions. A claim
`is_of_member` if it is on a file from an archive. It then has no evidence of its own.
"""

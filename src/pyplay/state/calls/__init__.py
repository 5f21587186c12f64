"""Call a module so that it also reports its resources, for a task or without a playbook.

Suppose that an apply creates the user `bob` on web1, and that a prune removes him months later:

1. `examine` sends the module with the code that reports resources. `protocol` has the keys that both sides use.
2. `routes` notes which machine has answered, and that the call ran with `become`.
3. `secrecy` decides that the ledger must encrypt the argument `password`.
4. The prune has no task for bob. `direct_calls` runs a play with one dummy task, and `direct_mode` makes the recorded
   call with `state: absent` instead of that task, once it has identified the machine.

`cloud_calls` does the work of `examine` for a resource with a cloud's id, and `transfers` for `synchronize`.
`read_ahead` sends the expected calls of several tasks in one round trip.
"""

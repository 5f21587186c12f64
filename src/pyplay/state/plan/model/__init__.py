"""The data that plans, applies and removals share, and its stored form. Nothing here contacts a host.

Suppose that a plan has a command, and then a `copy` that writes the command's output to `/etc/motd`:

1. `read_only_tasks` finds no evidence that the command only reads, so the plan must not run it.
2. `traits` says that it may change anything, and `forecast` keeps that for the later tasks.
3. The `copy` becomes a `Step` (start reading at `steps`). `values` stores its unknown `content` as `Pending`. If its
   `when` read the output, `conditions` would find that to be unknown, too.
4. `basis` notes the state of the ledger, and `snapshot` holds what was read on the controller.
5. `codec` and `records` turn all that into the data of a plan file.
6. In the apply, `approvals` finds the task's step again, and `reports` turns what it did into reports for the ledger.

The dataclasses are frozen, so equal hosts can share their steps. Their fields are the plan file's format: `records`
says what may change.
"""

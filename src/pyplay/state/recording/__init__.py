"""Decide which resources each task manages, from what its host reports, and write that to the ledger.

Suppose that an apply runs a task that writes `/etc/motd` on web1:

1. `opening` opens the ledger, and `recorded_runs` records that the run has begun.
2. In a worker, `task_recorder` and `item_recorder` collect the task's calls, and `task_reads` logs what it reads.
3. `intent_writer` writes an intent before the call is sent. After a crash, `recovery` would look for the change.
4. `ledger_view` turns the call into a report, which travels to the controller with the result (`attachments`).
5. There, `ledger_recorder` writes the entry with the task's claim, and `intent_closer` deletes the intent.
6. `read_records` stores what was read for the claim, and `last_declared` which run declared it.
7. At the end, `refresh` reads the file once more, so that drift is measured from the state after the apply.
   For the file of a skipped task, it compares with what `first_reading` found before the apply.

Removals later act on these records, so they must not claim too much.

Other packages import only `api`, `worker.api`, and the subcommands in `edit`.
"""

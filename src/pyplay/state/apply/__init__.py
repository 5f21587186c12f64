"""Apply a plan, and stop each host that no longer matches it. Start reading at `run_apply`.

An apply runs the playbooks again, from the plan's snapshot. Suppose that the plan has a `stat`, and then a `copy` to
`/etc/motd` whose `when` tests the result:

1. `stale_plan` locks the host and refuses a stale plan. `run_apply` starts the run, and `apply_observer` observes it.
2. Before the first task, `preflight` has a worker read `/etc/motd` again (`comparison_run`, `observations`). If
   somebody has edited it, the host stops untouched.
3. In the worker, `apply_mode` makes each task an `applied_task`. The `stat` runs again. If its result differs from the
   plan's, `rereads` keeps both.
4. `deviation_check` stops the host if the `copy` would now be skipped, and `changed_reads` names the `stat` as the
   cause.
5. `applied_item` finds the step of the `copy` and compares the arguments. `intents` tells the ledger of the change.
6. `applied_calls` sends the planned state with the call, and the host writes only if it finds that state.

Each check comes before its change. What the plan could not know, and what the playbook itself has caused since, runs as
in a regular run (`unplanned`). The `summary` names those changes.

`progress` holds the apply's state, and defines the interface through which `features` and `removals` attach to it.
"""

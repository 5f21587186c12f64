"""Carry unfinished work, such as a handler that was notified but did not run, over to a later run.

For example, a task changes `nginx.conf`, and the host fails before "Restart nginx". The next run finds the file
correct and notifies nothing, so the restart would be lost.

`history.pending_work` defines the record. The `tracker` observes a run of any command, and decides when a handler
becomes pending and when it runs. It writes to the `store`, which combines the user's `files`, the ledger and the
history. `regular_runs` has the rules of a run without a plan.
"""

"""Observe which files change while the commands, scripts and third-party modules of an apply run.

The Runner scans the watched directories around each call (`remote.file_watch`). In the worker, `task_watch` requests
that, and adds the answer to the task's result. `overlaps` decides whether a change can be attributed to the task.
`watch_report` parses the answer, and `private_names` masks secrets in its paths. `controller.observed_summary` has the
lines for the end of the apply.

`ledger.observed_files` records the files, and `removal.undo.observed` restores them.
"""

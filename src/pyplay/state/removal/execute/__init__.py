"""Carry out the removals that a prune, an undo, a destroy or a replacement has decided.

Suppose that a site's file is removed from `/etc/nginx/conf.d`:

1. `host_selection` and `shared_resources` say whether it may be removed on this host. `probing` tries that in check
   mode, so that the user approves what will really happen. `changed_secrets` checks the text that would be restored.
2. `remover` opens the run in the ledger, and sends the machine's removals to a worker.
3. There, `removal_calls` goes through them in order. `trust` checks who has reported the file, and `lockout` whether
   the login depends on it.
4. `undo_module` calls pyplay's own module for a file. For a package, `undo_by_module` would call the task's module.
5. `removal_recorder` writes the `outcomes` to the ledger, and `removal_reporter` tells the user and `history_steps`.
6. `notified_handlers` finds that the task reloaded nginx when it made the file, and `removal_handlers` does so again.
   `actions` adds `after_destroy`.

`in_batches` has the scheduler repeat steps 2 to 6 for each batch of hosts. `partial_runs` runs the handlers, with
`handler_variables` and a `handler_report`.
For an undo, `dry_run` first checks that those can run, and `undo_batches` adds the `pre_tasks` and `post_tasks` of a
rolling play.
"""

"""Remove or restore recorded resources, for `--prune`, `pyplay destroy`, `pyplay undo` and replacements.

Suppose that the task for `/etc/nginx/conf.d/old.conf` is deleted, and the user runs `apply --prune`. The task's claim
on the file then ends, and without another claim the file is an orphan:

1. `prune_plan` asks `orphans` which claims have ended, and gets the file.
2. `common` decides that it is removed, since pyplay made it and nothing else needs it.
3. `execute` tries that in check mode, for the plan. After the apply's tasks, `pruning` has it remove the file.
4. If the user then runs `pyplay undo`, `undo` decides that the file returns, and `execute` writes it.

`replacements` removes a resource so that a task can create it again. Other packages import only from `api`.

A `Removal` is `gone` if its host has nothing left to revert. `Orphans` holds the removals and notes that a plan, a
destroy or an undo shows.
"""

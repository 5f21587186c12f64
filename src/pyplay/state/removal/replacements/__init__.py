"""Decide which resources a plan replaces, and what it must remove to do so. See `docs/reference/lifecycle.md`.

Suppose that a task with an `id` makes a directory, and its `path` is edited from `/srv/v1` to `/srv/v2`:

1. `replacing` collects the ledger's entries and the plan's orphans (`inputs`), and goes through the host's steps.
2. `renamed` finds that this task has made `/srv/v1`, and that it is an orphan now. So `/srv/v2` replaces it.
3. `contents` adds what goes with it, such as the orphaned files in `/srv/v1`.
4. `prune_plan` probes the removals. If one of them fails, `replacing` withdraws the replacement.

`forced` is for a resource that is recreated under the same name: with `--replace`, if it is tainted, or if
`replace_triggered_by` fires. That is allowed only if later steps recreate everything that is removed with it.

A `Replacement` either `renames`, so that old and new resources have different identities, or is forced. With
`Change.REPLACE` it `removes_first`, just before its step. With `CREATE_THEN_REMOVE`, the old resources go after all
tasks. With `UPDATE`, nothing is removed, and the step is only applied again. It `surely_removes` unless it depends on a
trigger that may not fire.
"""

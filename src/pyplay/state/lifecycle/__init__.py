"""Implement a task's `lifecycle` keyword in regular runs, plans and applies.

Suppose that a task creates a database, with `ignore_changes`, an action on `after_create`, and `prevent_destroy`:

1. `item_rules` wraps the task. It evaluates the rules (`condition_checks`), and tries the module call in check mode.
2. The database is new, so the call is made. In later runs, the module `ignore_changes` keeps the ignored options from
   changing it.
3. `item_actions` finds that `after_create` fires, and `triggers` runs that action.
4. The apply stores the rules with the claim, so `prevent_destroy` holds even after the task is deleted.
5. Somebody then runs `state: absent` in a regular run. `guard_mode` has `ledger_guard` check the call, which refuses
   it.

`modes` creates the workers' mode for a run without a plan: `guard_mode` or `regular_mode`. `replace_triggered_by`
evaluates the rule of that name, and `data_resource` answers `pyplay.builtin.data`.
"""

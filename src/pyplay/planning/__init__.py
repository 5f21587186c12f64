"""Make and apply plans. The commands enter here from `commands.plan_and_apply`.

Suppose that a task copies `/etc/motd`. `predict` runs it in check mode and makes a step of the answer. The package
`plan` shows and saves that step. Later, `apply` runs the task and stops the host if it would do anything else, and
`recording` writes the file to the ledger. Once the task is deleted from the playbook, `removal` can take the file away.

A plan and an apply are both ordinary runs, with an observer in the `controller` and a special mode in each `worker`.
Plain runs load only what chooses a mode.

The terms are defined in two glossaries. `docs/reference/glossary.md` has those that users see, such as claim, settled
and orphan. `docs/internals/glossary.md` has those of the code, such as step, forecast and expectation.

Two idioms recur. `str.__str__(text)` turns a string from YAML, which carries its origin and may be a template, into
plain data. `traits_of(action).name` is empty unless the module is built in.
"""

"""The features that build on the ledger: plans, applies, removals, drift and lifecycle rules.

For example, a task copies `/etc/motd`. `predict` runs it in check mode and makes a step of the answer. `plan` shows and
saves that step. Later, `apply` runs the task and stops the host if it would do anything else, and `recording` writes
the file to the ledger. `inspection` notices when somebody edits the file. Once the task is deleted from the playbook,
`removal` can delete the file.

    apply       carries out a plan
    predict     makes a plan
    removal     prune, undo, destroy, and the reverts of a rollback
    lifecycle   the task keyword `lifecycle`
    recording   writes what tasks manage to the ledger
    inspection  reads the present state of hosts
    calls       module calls that report their resources
    lockout     notices that a run has broken pyplay's own login
    plan        a plan as data, as a file and as text

Each package imports only those below it. A plan and an apply are both ordinary runs, with an observer in the
controller and a special mode in each worker. A regular run loads only the code that chooses a mode.

`docs/reference/glossary.md` defines the terms that users see, such as claim, settled and orphan.
`docs/internals/glossary.md` defines those of the code, such as step, forecast and expectation.

Two idioms recur. `str.__str__(text)` turns a string from YAML, which carries its origin and may be a template, into
plain data. `traits_of(action).name` is empty unless the module is built in.
"""

"""The workers' side of plans, applies and the ledger. Other runs load this package only for lifecycle rules.

Each kind of run has a `RunMode` (`plan_mode`, `apply_mode`, `record_mode`, `visits`) that replaces `TaskRun` and
`ItemRun` with subclasses. `recording` has the base classes that the first three share.
"""

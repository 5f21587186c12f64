"""The workers' side of plans, applies and the ledger. Other runs load this package only for lifecycle rules.

Each kind of run has a `RunMode`, which replaces `TaskRun` and `ItemRun` with subclasses. The modes are in `plan_mode`,
`apply_mode`, `record_mode` and `visits`. The first three share the base classes in `recording`.
"""

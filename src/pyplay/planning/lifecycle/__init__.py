"""Carry out a task's `lifecycle` keyword in plain runs, plans and applies. Start reading at the module `item`.

From a task's rules, and from what the ledger records, these modules decide whether an item is checked, ignored in
part, replaced or refused. The rules are stored with the claim, so `prevent_destroy` holds after its task is deleted.

The workers' modes for runs without a plan are here too, since each must honour the rules: `plain_mode`, and
`guard_mode` beside a ledger to which the run does not write.
"""

"""The implementation of the `playset` and `rollout` commands.

A *playset* generates *applications* (a playbook with its variables and hosts) from one template. To *reconcile* is to
generate them and compare them with the ledger. To *sync* is to plan and apply those that differ, in the steps of a
*rollout*. The logic is in the `playset` package, and this package connects it to options, output and signals.
"""

"""The controller's side of a rollback. The state that the ledger has from before the bad release is the goal.

1. `shares` groups the hosts by the revision that they return to.
2. `reverts` plans that revision. `revision_plan` tells whether its tasks reach the goal of each resource.
3. `newer_runs` restores the other resources from the ledger's record, and `slots` decides when.
4. `access_warnings` names the accounts and secrets that will be restored.
5. Afterwards, `remainder` and `lasting_options` compare the hosts with their goals.

A `Goal` has the `records` of one resource's changes, oldest first. Its `state` has the attributes to restore, or None
if the resource must go, and `altered` names those that changed. It `is_visible` unless the attributes hide the change,
as for a database's password. A `Use` is a step of the revision that names a resource.
"""

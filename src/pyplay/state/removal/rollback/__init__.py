"""The controller's side of a rollback. The state that the ledger has from before the bad release is the goal.

`shares` divides the hosts by the revision that returns them. `reverts` plans that revision: `planned` judges whether
its tasks reach each goal, `newer_runs` restores the others from the record, and `slots` says when. `returning` tells
the reviewer what comes back, and `remainder` compares the hosts with their goals.
"""

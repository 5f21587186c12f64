"""Decide which changes of one run `pyplay undo` reverts.

Suppose that an apply has unpacked a new release over the old one, set a line in its `app.conf` again, and written
`/etc/motd`:

1. `run_undo` reads the three changes from the ledger. `resource_undo` makes a removal that reverts each one.
2. `trees` finds that the archive had overwritten `app.conf`. What the ledger has saved of the line is only a default.
3. So the rules in `undo_blockers` keep the line and the archive, each with a reason. What those need stays, too.
4. `pyplay undo` probes the rest on the host. If somebody has edited `/etc/motd` since, a further rule keeps that.
5. When `execute` has restored the file, `run_undo` says what its entry in the ledger becomes.
6. If the apply has also renamed a task that had nothing to change, `former_claims` restores its old claim.
   `renames` ensures that a pending load of a renamed task is known under its old address, too.

A `ChangeRecord` has one change of the run: the attributes `before` it, and the ledger's entry after it (`entry`) and
before it (`previous`). It `is_removal` if a prune or destroy made it, and has an `observation` if it is about an
observed file. A `Removal` is `gone` if its host has nothing left to revert, and `former` has the attributes that it
restores. A record's `kept` is the digest of its undo data.
An entry of the kind `ACTION` stands for a task such as `command`.
"""

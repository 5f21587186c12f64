"""Decide what happens to a resource whose claims end, in a prune, a destroy or an undo.

Suppose that a directory and a file in it are orphans:

1. `undo_rules` finds the `undo` table of the module that has made each.
2. `dispositions` decides for each whether it is removed, restored, forgotten or kept.
3. `needs` says that the file needs the directory. So if the file is kept, `retention` keeps the directory.
4. `aliases` keeps both if tasks still manage them under another inventory name of the same machine.
   `replicated` does the same for a database account that another host declares.
5. `order` puts the file first, and `batches` assigns both to their host's batch.

`undo_data` reads what the ledger has saved of a former state. `suggested_commands` and `stack_notes` tell the user how
to remove what stays. `services` and `paths` classify resources for all of these.

A `Removal` is `gone` if its host has nothing left to revert. Its `former` has the attributes to restore.
An entry's `attributes` are None if the resource does not exist. `Claim.order` is the time at
which a claim was first recorded. `KINDS` has the built-in kinds of resource, so a database is not among them.
"""

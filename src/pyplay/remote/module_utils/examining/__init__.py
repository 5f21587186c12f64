"""Run a module so that it also reports the resources it manages, and makes only the changes that were approved.

A call that is run this way is called *examined*. Plans, applies and the ledger (the database of applied resources) use
examined calls. For ordinary calls, this package is not sent to the host.

The controller's instructions for an examined call are its *terms* (`state.calls.examine.Terms`). The call reports
one *entry* per resource, with the resource's state before and after (`resources.target`).

- `examination` examines a built-in module, and `wrapper` examines a third-party module.
- `approval` compares the host with the plan during an apply.
- `declared` finds the entries of a third-party module, and `machine` what identifies the host.
"""

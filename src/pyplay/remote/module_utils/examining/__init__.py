"""Run a module so that it also reports the resources it manages, and makes only the changes that were approved.

Such a call is *examined*. Plans, applies and the ledger use examined calls; this package is not sent with ordinary
ones. The controller's instructions for a call are its *terms* (`workers.planning.examine.Terms`). The call reports one
*entry* per resource, with the resource's state before and after (`resources.target`).

- `examination` examines a built-in module, and `wrapper` examines a third-party module.
- `approval` compares the host with the plan during an apply.
- `recorded` is a shortcut for calls whose resources are already in the ledger.
"""

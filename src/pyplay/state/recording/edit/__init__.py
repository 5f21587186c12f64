"""Change the ledger by hand: the subcommands of `pyplay ledger`. Nothing on a host is changed.

Suppose that Ansible has installed nginx on web1, and the user wants `pyplay destroy` to remove it:

1. `pyplay ledger import site.yml` makes a plan. `importing` records the package from it, as observed.
2. `pyplay ledger own 'web1:package:nginx*'` has `editing` find the entries whose keys match, and lock web1.
3. `editing` marks them as owned, so a destroy now removes the package.

`editing` also has `forget`, `mv`, `untaint`, `rebind`, `adopt-key` and `push`. `rekey` replaces the ledger's key, and
`purge` deletes its history.
"""

"""The ledger: a database of the resources that pyplay has applied, and of the tasks that manage them.

Suppose that an apply creates `/etc/motd` on web1:

1. `location` finds the project's ledger, `store.sql` opens it as a `Ledger`, and `locks` locks web1.
2. `intents` notes the change before it is sent, in case the apply crashes.
3. The call's report reaches `writer`, which asks `machines` whether it comes from the machine that is known as web1.
4. `claims` makes the entry `web1:path:/etc/motd` of it: the file is owned, and the task has a claim on it.
5. `codec` turns that entry into JSON for the database, and encrypts its secrets.
6. At its end, the apply records how it leaves the file (`readings`). `drift` later compares the host with that.

`kinds` has the documents, which hold all that is not about one resource. `host_data` renames or forgets those of
a host. `model` has the data types, and `prefetch` reads the rows of many hosts at once.
Runs without a ledger do not load this package.
"""

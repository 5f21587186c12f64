"""The ledger in an SQL database: SQLite or PostgreSQL.

Suppose that an apply writes the first entry of a new project:

1. `sql.connect` returns a `Ledger`, which has all the queries. Nothing is opened yet.
2. `Ledger.write` has `statements` turn the transaction into SQL, and passes that to `database`, which connects through
   `sqlite`, or through `postgres` for a URL.
3. `schema` creates the tables, and the entry becomes a row with version 1. If another process has written that row
   in the meantime, nothing is written, and the caller reads it and tries again.
4. Many applies later, `trimming` drops this run's change records, and the saved contents that nothing else needs.

`moved` shows a ledger as it will be after the renames in a play's `moved`. `dump` exports and imports a workspace, and
`rekeying` encrypts one with another key.
"""

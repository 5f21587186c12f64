"""The ledger in an SQL database: SQLite or PostgreSQL."""

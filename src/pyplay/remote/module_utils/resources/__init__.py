"""What modules manage, as plans and the ledger see it. It is shipped only with calls that are examined."""

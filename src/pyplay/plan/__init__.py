"""Plans: what a run would do, as a value, a document and a file. Plain runs do not load this package."""

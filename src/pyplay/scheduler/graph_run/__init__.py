"""Support for the graph strategy, `pyplay graph` and `--target`. Regular runs do not load this package."""

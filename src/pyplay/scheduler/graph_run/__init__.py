"""Support for the graph strategy, `pyplay graph` and `--target`. Plain runs do not load this package."""

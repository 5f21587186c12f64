"""What `--prune`, `pyplay destroy` and `pyplay undo` are made of."""

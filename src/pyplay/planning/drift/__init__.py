"""Read the present state of recorded resources, for `pyplay drift` and after a crash. Start at `state_reader`."""

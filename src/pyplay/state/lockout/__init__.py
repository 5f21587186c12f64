"""Notice that a run has locked pyplay out of a machine, while a connection to it is still open."""

"""Actions that talk to no host."""

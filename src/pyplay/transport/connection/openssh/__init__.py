"""SSH through the system's `ssh` program."""

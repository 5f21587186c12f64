"""SSH through asyncssh."""

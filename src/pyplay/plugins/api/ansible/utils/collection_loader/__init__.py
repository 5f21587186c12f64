"""Empty: plugins only import it."""

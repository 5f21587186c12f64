"""Error messages and warnings: the `Diagnostic` class, how it is rendered, and pyplay's exceptions."""

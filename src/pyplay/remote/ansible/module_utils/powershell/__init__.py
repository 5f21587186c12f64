"""An empty package, as in ansible-core, which keeps its PowerShell files here."""

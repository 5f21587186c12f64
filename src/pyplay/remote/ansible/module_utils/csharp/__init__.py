"""An empty package, as in ansible-core, which keeps its C# files here."""

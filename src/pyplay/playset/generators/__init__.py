"""The `generate` stage. A generator produces parameter sets, and each set becomes one application."""

"""Code that shortens pyplay's start-up. It replaces nothing in the standard library or in a dependency."""

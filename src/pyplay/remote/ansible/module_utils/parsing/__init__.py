"""Parse simple values from text."""

"""Decide what `pyplay undo` takes back of one run. `undoing` does that, and `trees` helps with unpacked files."""

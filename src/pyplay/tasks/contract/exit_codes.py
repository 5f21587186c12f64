"""Exit codes that several packages must recognize."""

INTERRUPTED = 99
"""The user interrupted the command."""

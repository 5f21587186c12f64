"""Loops that run several items at once."""

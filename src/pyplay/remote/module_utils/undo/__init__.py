"""Keeping what undoes a change, and taking changes back. Plain calls do not ship this package."""

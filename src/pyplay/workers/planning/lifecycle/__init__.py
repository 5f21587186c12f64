"""Carrying out the lifecycle rules of a task, in plain runs, plans and applies."""

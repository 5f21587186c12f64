"""Running tasks for a plan and for an apply. Plain runs do not load this package."""

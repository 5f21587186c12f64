"""Following a run in order to plan it, or to apply a plan. Plain runs do not load this package."""

"""Make a step of each task. Start at `plan_mode`; the package `predict` has an example."""

"""Run each task as far as its step allows. Start at `apply_mode`; the package `apply` has an example."""

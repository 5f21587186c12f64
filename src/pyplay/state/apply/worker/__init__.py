"""Run each task as far as its step allows. Start at `apply_mode`; `apply.controller` has an example."""

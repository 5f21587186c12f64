"""Run each task as far as its step allows. Start at `apply_mode`; `planning.controller.apply` has an example."""

"""Make a step of each task. Start at `plan_mode`; `planning.controller.predict` has an example."""

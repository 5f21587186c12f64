"""Make a step of each task. Start at `plan_mode`; `predict.controller` has an example."""

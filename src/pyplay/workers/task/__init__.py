"""Run one task on one host, in a worker: loop, conditions, arguments, action, result. Start with `task_run`."""

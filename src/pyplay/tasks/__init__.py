"""Run one task on one host, in a worker: loop, conditions, arguments, action, result. Start reading at `task_run`.

`actions` are the controller's half of modules. `contract` is all that the scheduler knows of the workers.
"""

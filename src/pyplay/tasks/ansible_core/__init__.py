"""Let an installed ansible-core execute a task. `tasks.hand_over` decides which tasks these are.

`action` prepares a task's files, and `request` its keywords and variables. `remote` sends them as a `call`, and `hosts`
keeps what lasts from one call to the next.

All workers of a run share one `server` for each program: an `ansible-playbook` that runs `playbook/serve.yml`. That
play's strategy plugin only forks. Each fork executes one task, and talks to pyplay over a socket of its own. So `forks`
bounds the processes, and a running task depends neither on the server nor on another task.
Only the files in `playbook/` import ansible-core, and only ansible-core imports them.
"""

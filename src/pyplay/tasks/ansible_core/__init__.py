"""Let an installed ansible-core execute a task. `tasks.hand_over` decides which tasks these are.

`action` prepares the task's files, and `request` its keywords and variables. `remote` sends them to a `process`: one
`ansible-playbook` for each host, which runs `playbook/serve.yml`. That play's strategy plugin takes one task after
another from a socket.
Only the files in `playbook/` import ansible-core, and only ansible-core imports them.
"""

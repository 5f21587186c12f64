"""Carry out a plan, and decide for each host whether it still matches. Start reading at `applying`.

An apply runs the playbooks again, from the inputs that the plan saved, and compares what it finds with the plan:

1. before a host's first task, every resource that the plan saw (`first_check`);
2. before each task, whatever follows from a read that now has another result (`deviations`);
3. at each module call, its arguments (`applied_item`) and the state of its resources (`applied_calls`).

Each check comes before the change that it guards, and a difference stops the host. What the plan could not know, and
what the playbook itself has brought about since, runs as in a plain run. The summary names it (`applier`, `unplanned`).
"""

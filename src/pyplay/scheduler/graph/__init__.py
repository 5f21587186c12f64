"""The dependency graph of a play's tasks. Nothing here runs a task or writes anything.

`strategy: graph` uses the graph to run independent tasks at the same time (see `graph_run`), and `pyplay graph`
draws it. The main steps are:

1. `profiles.py` finds the variables that each task reads and sets.
2. `analysis.py` derives the dependencies between tasks from those findings, and from what the tasks touch.
3. `build.py` turns tasks and dependencies into a `Graph`.
4. `walk.py` tracks which nodes are ready on a host, and `slots.py` limits how many run at once.
"""

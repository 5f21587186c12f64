"""The executor that runs tasks on other machines, with Celery. Start at `pool`; a worker starts at `app`.

It decides which machine runs a host's tasks, from the host's zone, and what that machine is told, from what those
tasks read. The tasks run in the forked pool's own worker, so the results are the same. No task runs twice: a node
takes each numbered message once, and a worker's lease ends before its hosts go elsewhere.
"""

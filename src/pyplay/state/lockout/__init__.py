"""Notice that a run has locked pyplay out of a machine, while a connection to it is still open.

For example, if a task breaks `sshd_config`, the open connection still works, but the next run could not log in. So
every operation that changes machines runs under a guard:

1. `change_observer` tells the guard which machines the tasks change.
2. `login_guard` tests a new login on each of them before its connection is closed. If one is refused, it keeps that
   connection open for an undo, stops the rollout, or only warns, as `--on-lockout` says.
3. `lockout_messages` has the warnings, and the question to the user.
"""

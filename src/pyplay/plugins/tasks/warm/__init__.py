"""Run action plugins in *warm processes*, which keep imports and compiled templates from one call to the next.

    zygote ── fork server ── [fork server of one plugin] ── warm process ←→ worker

- `server`: imports a plugin's libraries once for the whole run, and forks the processes. It has no threads.
- `process`: serves one plugin for one worker, a call at a time. It has its own copy of the run's variables (`replica`),
  and asks the worker for all that involves the host (`HostProxy`).
- `leftovers`: decides after each call whether the process is as it was. If not, it ends, and the next call gets a new
  one. That is why a plugin's state ends with its task, as under ansible-core, which forks for every task.
- `pool` and `client`: the worker's side. Calls queue for one process while that computes, and get more if it waits.
"""

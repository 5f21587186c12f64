"""Take the snapshot of a plan, and replay it in the apply, so that an edit after the review cannot reach a host.

All reads of files, environment variables, the clock and so on go through `base/source/inputs.py`. Suppose that a plan
renders `motd.j2`, which has a `{{ 60 | random }}`, and that somebody edits the template before the apply:

1. The plan installs a `Recorder` (`recorder`) in `inputs`. That stores the template's text.
2. It stores the random number, too. `replay_keys` gives that a key from the task and the host.
3. `capture` finishes the snapshot. `extra_files` adds the files that undecided tasks may read.
4. The apply installs a `Replay` (`replay`), which answers with the stored text and the same number.

`view` has what `Recorder` and `Replay` share. `observations` decides what the apply reads again, because its own tasks
may have changed it. `own_writes` tells which files they have written. Credentials are never stored, and
are read again.
"""

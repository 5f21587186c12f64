"""Read the present state of recorded resources: for `pyplay drift`, at the end of an apply, and after a crash.

Suppose that somebody has edited `/etc/motd`, which a `copy` task manages, and the user runs `pyplay drift`:

1. `state_reader` asks the host for the file's attributes. For an unpacked archive, `trees` would ask for its files.
2. `read_options` says that those show all that the task manages. Otherwise `prober` repeats its call in check mode.
3. `file_texts` makes a diff from the text that the apply has saved to the edited file.
4. The results go to the controller as a `MachineState` (`machine_state`).
5. `comparing` finds that the content differs from the entry's reading, and reports that as drift.

`replaying` checks an entry that has no reading. `differences` remembers which differences are no drift.
"""

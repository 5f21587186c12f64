"""Read the present state of hosts: for `pyplay drift`, before and after an apply, and after a crash.

Suppose that somebody has edited `/etc/motd`, which a `copy` task manages, and the user runs `pyplay drift`:

1. `drift_check` selects the machines, and `readers` the entries that each one reads.
2. `state_reader` asks the host for the file's attributes (`by_name`). For an unpacked archive, it adds its `trees`.
3. Those show all that the task manages. Otherwise `prober` would repeat its call in check mode.
4. `file_texts` makes a diff from the text that the apply has saved to the edited file.
5. The results go to the controller as a `MachineState` (`machine_state`).
6. `comparing` finds that the content differs from the entry's reading, and `drift_report` lists that as drift.

The same visit scans the watched directories, accounts and packages (`scanning`), and `unmanaged` compares them with the
baseline. `findings` groups the differences, `causes` attributes them, and `acceptance` selects those to accept.

`replayer` checks an entry that has no reading. `differences` remembers which differences are not drift.
"""

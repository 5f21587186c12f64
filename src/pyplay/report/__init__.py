"""The output of a run, and the text of plans, removals and drift.

The scheduler sends events (`events`) to reporters (`reporters/`), which are pyplay's equivalent of Ansible's callbacks.
Real callback plugins are supported by `callbacks/`. Throughout this package, `private` means that a task has `no_log`.
"""

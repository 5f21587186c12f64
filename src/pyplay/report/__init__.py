"""The output of a run. The text of plans, removals and drift is made in `state.plan.render`.

The scheduler sends events (`tasks.contract.events`) to reporters (`reporters/`), which are pyplay's equivalent of
Ansible's callbacks. Real callback plugins are supported by `plugins.callbacks`. Throughout this package, `private`
means that a task has `no_log`.
"""

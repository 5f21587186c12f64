"""Code shared by the commands that read playbooks and inventories. All of it runs in the controller, or in its forks.

`session` builds a command's objects, `checks` validates the plays, `run` runs them, and `screen` handles the output.
"""

"""The `lifecycle` keyword, a pyplay extension that controls how a task's resources are created and removed.

This package is imported only for playbooks that use the keyword.
"""

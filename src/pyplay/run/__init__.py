"""A run from request to outcome. All of this runs in the controller, or in its forks.

`opening` turns a `request` into a `project` and a `console`, `checks` validates the plays, and `runs` runs them.
`history_recording` tells the package `history` what each command does, and `pending_work` keeps what a run has left.
"""

"""A run from request to outcome. All of this runs in the controller, or in its forks.

`opening` turns a `request` into a `project` and a `console`, `checks` validates the plays, and `runs` runs them.
`history` stores what `remembering` tells it of each command, and `resume` continues one that has stopped.
"""

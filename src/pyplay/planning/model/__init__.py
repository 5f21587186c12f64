"""The data that plans, applies and removals share, and its stored form. Start reading at `steps`.

Nothing here contacts a host. The records are frozen, so equal hosts can share their steps. Their fields are the plan
file's format: `records` says what may change.
"""

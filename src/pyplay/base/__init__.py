"""What all packages build on: settings (`config`), reading the user's files (`source`), and errors (`diagnostics`).

`user`, `user_key` and `state` are who runs pyplay, that user's secret key, and what pyplay keeps for that user.
`blocking` keeps slow work off an event loop, `inbox` passes events to a thread, and `semver` orders versions.

`dataclass`, `fork_safety` and `portable` shorten pyplay's start-up, and cover what differs between operating systems.
They replace nothing in the standard library or in a dependency.
"""

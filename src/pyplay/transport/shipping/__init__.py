"""Getting modules to a host and running them there. This is the controller's side; `pyplay.remote` is the host's.

`search` finds a module's file, and `build` collects the files that it imports. `client` starts the Runner, the small
Python program that stays on a host and runs modules. `session` sends it calls, and `result` parses the answers.
docs/internals/runner.md describes the protocol.
"""

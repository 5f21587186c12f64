"""The snapshot: everything that a plan read on the controller, so that its apply sees the same inputs.

All reads of files, environment variables, the clock and so on go through a *view* that is installed in
`base/source/inputs.py`. A plan installs a `Recorder`, and an apply installs a `Replay`.

An edit after the review therefore cannot reach a host. Credentials are read afresh instead, and are never stored.
"""

"""The click commands, one per file, each with its own options. `cli.names` lists them.

A command imports its implementation only when it runs, so that `--help` and shell completion stay fast.
"""

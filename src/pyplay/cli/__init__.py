"""The command line: parse options, build the objects of a command, and map exceptions to exit codes.

A command starts in `main`, is dispatched by `edge`, and is defined in `commands/`. Many imports in this package are
inside functions, so that `--help` and simple commands start quickly.
"""

"""What all packages build on: settings (`config`), reading the user's files (`source`), and errors (`diagnostics`).

The files here shorten pyplay's start-up, and cover what differs between operating systems. They replace nothing in the
standard library or in a dependency.
"""

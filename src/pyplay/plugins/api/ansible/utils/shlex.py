"""Splitting a command line."""

from shlex import split

shlex_split = split

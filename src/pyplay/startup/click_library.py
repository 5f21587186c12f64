"""click, for the command line."""

import click

__all__ = ["click"]

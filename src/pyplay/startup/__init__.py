"""Tricks that shorten start-up. Everything works without them: see `switch`."""

"""Decide what a reader sees of a plan, of drift and of removals: as JSON, text, Markdown and graphs.

A plan first becomes its JSON `document`, in which secrets are masked. Text and Markdown are made from that alone, so
they can show no more than it does. They leave out only what `-v` brings back (see `entries` and `sections`), and
never a removal. Nothing here affects what an apply does.
"""

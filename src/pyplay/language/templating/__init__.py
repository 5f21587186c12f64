"""Rendering Jinja templates the way Ansible does, with its filters, tests, lookups and plugins.

Three things differ from plain Jinja. Only strings that the user wrote are rendered (they are *trusted*). Variables are
rendered lazily, when a template reads them. A template that is a single expression returns a Python value, not a
string. Start with `templar.py`.
"""

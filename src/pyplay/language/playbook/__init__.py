"""The playbook language: the model of plays, blocks, tasks and roles, and the parser that builds it.

Start with `loader.py` (the entry point) and `model.py` (the result). `keywords.py` and `action_table.py` are the tables
that describe every keyword and every built-in action.
"""

"""The inventory: hosts and groups, the sources that they are read from, and host patterns.

`load.py` is the entry point. It parses each source into a `Fragment`, and merges the fragments into one `Inventory`
(`model.py`). `patterns.py` selects hosts from it.
"""

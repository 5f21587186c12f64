"""The plugins of the ansible package, run here and in ansible-core.

Run by hand: `table` for filters, tests and lookups; `observe` and then `kinds` for all other kinds; `imports`.
"""

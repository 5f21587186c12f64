"""Decide which resources each task manages, from what its host reports, and write that to the ledger.

Workers collect the reports of each item (`item_recorder`), and log what each task reads (`task_reads`). The controller
writes a claim for each task and resource (`ledger_recorder`), what was read for it (`read_records`), and which run last
wanted it (`last_wanted`). Removals later act on these records, so they must not claim too much.

Before each change of an apply, the worker writes an *intent*, from which `recovery` finds out after a crash whether the
change was made.
"""

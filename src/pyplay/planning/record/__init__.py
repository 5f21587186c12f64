"""Decide which resources each task manages, from what its host reports, and write that to the ledger.

Workers send each module call with code that reports its resources (`examine`, `item_recorder`), and log what each task
reads (`task_reads`). The controller writes a *claim* for each task and resource (`ledger_recorder`), what was read for
it (`read_records`), and which run last wanted it (`last_wanted`).

Removals later act on these records, so they must not claim too much. A host's report is validated, and bound to the
machine that sent it (`routes`). Before each change of an apply, the worker writes an *intent* (`announcing`), from
which `recovery` finds out after a crash whether the change was made. `secrecy` decides what is encrypted.

The package also reads recorded resources without a playbook (`direct_calls`, `state_reader`), and has the helpers that
both plans and applies need (`conditions`, `traits`).
"""

"""How commands open, read and write the ledger, the database of applied resources.

An *entry* is the record of one resource, and its *scope* is the machine or endpoint that the resource belongs to. A
*claim* links an entry to a task that manages it, and a *stack* is the set of claims of one playbook. An *intent* is
written before a change is made, so that the change can be traced if the apply is interrupted.
"""

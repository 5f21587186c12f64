"""Call a module so that it reports its resources: for a task (`examine`), or without a playbook (`direct_calls`).

A host's report is validated, and bound to the machine that sent it (`routes`). `secrecy` decides what is encrypted.
"""

"""The implementation of `plan`, `apply`, `graph`, and the commands that use the ledger.

A *plan* predicts what each task will change on each host, and an *apply* runs the playbooks while checking each task
against the plan. Both are ordinary runs with a special mode in the workers. Start reading at `flow`.
"""

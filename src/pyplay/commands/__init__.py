"""What each command does, from its request to its exit code. `cli` and `api` build the request.

    pyplay site.yml              regular_run.run
    pyplay plan, pyplay apply    plan_and_apply.plan, plan_and_apply.apply
    pyplay resume                resumed_run.resume
    pyplay drift                 drift.masked_drift
    pyplay undo, pyplay destroy  undo, destroy; both work from the ledger, and share `reverting`
    doc, doctor, explain, pull   the sub-packages of those names; `repl` is `pyplay console`

Each opens the project, loads the playbooks, and chooses which parts of `state` and `resume` take part.
It imports them only when it needs them, so a regular run does not pay for plans or the ledger.
"""

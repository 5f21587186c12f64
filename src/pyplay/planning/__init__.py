"""Plans, applies, removals and lifecycle rules. The commands enter here from `commands.plan_and_apply`.

A *plan* predicts what each task will change on each host, and an *apply* runs the playbooks while checking each task
against the plan. Both are ordinary runs with a special mode in the workers. Plain runs load only what chooses a mode.

A sub-package imports only those below it:

    apply      carries out a plan, and stops a host that no longer matches it
    predict    makes a plan
    remove     prune, destroy and undo
    edit       changes the ledger by hand
    lifecycle  the task keyword `lifecycle`, and the modes of runs without a plan
    record     finds out what tasks manage, and writes that to the ledger
    drift      reads the present state of recorded resources
    calls      module calls that report their resources
    file       saved plans
    render     a plan as JSON, text and Markdown
    snapshot   what a plan read on the controller, for its apply
    model      the data and the facts about tasks that all of them share

For claims and steps, see `docs/internals/glossary.md`.

The *ledger* is the database of applied *resources*, such as files and packages. A *stack* is the claims of one
playbook, and a *scope* is the machine or server that has the resource. `ledger/model.py` has the details. These terms
are used throughout, too:

- An *address* is a name for a task that stays the same between runs (see `language/playbook/addresses.py`).
- A *probe* is a module call in check mode, from which a step is predicted.
- The *forecast* of a machine holds the predicted effects of the steps so far, which the machine does not show yet.
- A step is *settled* if no earlier step can affect what its probe saw.
- A step is *undecided* if it cannot be predicted at all, for example because it depends on the output of a command. It
  is *contingent* if it runs only after a failure.
- A step that is not settled may have an *expectation*: what it does if the host stays as it is now.
- An *orphan* is a recorded resource that no task manages any more.

Two idioms recur. `str.__str__(text)` turns a string from YAML, which carries its origin and may be a template, into
plain data. `traits_of(action).name` is empty unless the module is built in.
"""

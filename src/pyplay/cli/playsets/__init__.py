"""The implementation of the `playset` and `rollout` commands.

- A *playset* generates *applications* from one template. An application is a playbook with its variables and hosts.
- To *reconcile* is to generate the applications and compare them with the ledger.
- To *sync* an application is to plan and apply it.
- A *rollout* syncs the applications in steps. A *member* is the state of one application in the rollout.
- A *soak* is the time for which a step must stay healthy before the next step starts.
- A *sync window* is a weekly period in which syncs are allowed or forbidden.

The logic is in the `playset` package. This package connects it to options, output and signals.
"""

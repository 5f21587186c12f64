"""Playsets: deploy many applications from one template, in steps, like Argo CD's ApplicationSets.

An *application* is a playbook with its hosts and variables. A playset goes through four stages:

1. generate (`generators/`): produce parameter sets, for example one per git directory or inventory group.
2. render (`render.py`): fill in the template with each parameter set, which gives the *spec* of an application.
3. compare (`compare.py`): decide which applications to create, update or remove.
4. apply (`rollout/`, `sync/`): *sync* each application, by running `pyplay plan` and `pyplay apply` for it.

The first three stages together are a *reconcile*. The state is kept in the ledger, pyplay's database of applied
resources. `docs/guides/playsets.md` is the user's guide.

- A *rollout* syncs the applications in steps. A *member* is the state of one application in the rollout.
- A *soak* is the time for which a step must stay healthy before the next step starts.
- A *sync window* is a weekly period in which syncs are allowed or forbidden.

Every command opens a `project.Project`. `sync/syncer.py`, `preview.py` and `steering.py` do the commands' work.
"""

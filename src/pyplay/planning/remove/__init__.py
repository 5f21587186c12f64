"""Remove or restore recorded resources, for `--prune`, `pyplay destroy`, `pyplay undo` and replacements.

A claim *ends* when its task no longer manages the resource. A resource with no claims left is
an *orphan*. A `Removal` has a *disposition*: the resource is removed, restored, forgotten or kept.

`orphans` gathers the evidence about claims, `evidence` decides which have ended,
`dispositions` decides what happens to their resources, `order` sorts the removals, and `remover` carries them out.
"""

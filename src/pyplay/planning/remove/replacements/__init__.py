"""Decide which resources a plan replaces, and what it must remove to do so. See `docs/reference/lifecycle.md`.

It decides from a host's planned steps and the ledger's entries. There are two cases:

- A *forced* replacement recreates a resource under the same name. It happens if the resource's last change failed, with
  `--replace`, or if `replace_triggered_by` fires. It is allowed only if later steps recreate everything that is removed
  along with the resource.
- A task now names a different resource, for example after `dest` was edited. The old resource is removed only if it is
  an orphan, which no task manages any more.
"""

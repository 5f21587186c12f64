"""Decide which resources a plan replaces, and what it must remove to do so. See `docs/guides/lifecycle.md`.

There are two cases:

- A *forced* replacement (`choosing.Renewals`) recreates a resource under the same name. It happens if the resource is
  tainted, or if `replace_triggered_by` fires. It is allowed only if later steps recreate everything that is removed
  along with the resource.
- A task now names a different resource, for example after `dest` was edited (`choosing.Successors`). The old resource
  is removed only if it is an orphan.
"""

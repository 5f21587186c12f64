"""Short ways to write resources and steps, for tables."""

from pyplay.ledger.resources.model import Change, Resource, ResourceId
from pyplay.planning.model.steps import Call, Step, Verdict


def resource(before=None, after=None, name="path /a", **more):
    """Return the resource `KIND IDENTITY`. Its change follows from its states."""
    change = "none" if before == after else "create" if before is None else "remove" if after is None else "update"
    more["change"] = Change(more.get("change", change))
    return Resource(id=ResourceId(*name.split(" ", 1)), before=before, after=after, **more)


def step(*resources, verdict=None, **more):
    """Return a step with one call. Its verdict follows from its resources."""
    changed = any(each.changes for each in resources)
    call = Call(module="m", args={}, changed=changed, resources=resources)
    verdict = Verdict(verdict or ("change" if changed else "none"))
    return Step(**{"address": "a", "action": "ansible.builtin.copy", "calls": (call,), "verdict": verdict} | more)

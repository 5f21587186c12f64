"""Compare a host's state with the approved call."""

from pyplay.remote.module_utils.module import CONTRADICTED, RESOURCES
from pyplay.remote.module_utils.resources.target import changes

AS_APPROVED = "as approved"
"""What a call that changed nothing reports in place of its entries, if they are the approved ones."""


class Approval:
    """A planned call: whether it `changed`, its `resources`, whether it is `settled`, and `allow_newer`."""

    def __init__(self, terms):
        self.changed, self.settled, self.allow_newer = terms["changed"], terms["settled"], terms["allow_newer"]
        self.entries = _by_id(terms["resources"])

    def pins(self):
        """Return the moving values that the call must ask for: attributes by identity."""
        if self.allow_newer:
            return {}
        return {entry["id"]: _moving(entry) for entry in self.entries.values() if _moving(entry)}

    def permits(self, targets):
        """Whether the call passes all checks that are possible without running the module."""
        for target in targets:
            planned = self.entries.get((target.kind, target.identity))
            if planned is None:
                continue
            if self.settled and planned["before"] != target.before:
                return False
            if changes(planned) and not _consistent(planned["after"], target.wanted):
                return False
            if not _consistent(
                planned["after"], target.wanted, ("content",)
            ):  # arguments do not show a template's text
                return False
        return True

    def is_proven_by(self, targets):
        """Whether `targets` are the planned resources, and confirm each planned value not otherwise ensured."""
        by_id = {(target.kind, target.identity): target for target in targets}
        if set(by_id) != set(self.entries):
            return False
        for key, planned in self.entries.items():
            after = by_id[key].predicted() or {}
            promised = set(planned["after"] or ()).difference(planned.get("moving", ()), by_id[key].unknown)
            if not _consistent(planned["after"], after) or (changes(planned) and not promised.issubset(after)):
                return False
        return True

    def has_moved(self, entries):
        """Whether a moving value of `entries` is not the approved one."""
        return not self.allow_newer and any(
            not _consistent(_moving(planned), entry["after"]) for planned, entry in self._pairs(entries)
        )

    def agrees(self, entries, changed):
        """Whether the `entries` and `changed` of a run in check mode are what was approved."""
        if not self.settled:
            return not self.has_moved(entries)
        pairs = self._pairs(entries)
        if any(planned["before"] != entry["before"] for planned, entry in pairs):
            return False
        if self.allow_newer and any(entry.get("moving") for entry in entries):
            return True
        if changed != self.changed or set(_by_id(entries)) != set(self.entries):
            return False
        return all(
            planned["change"] == entry["change"] and _consistent(planned["after"], entry["after"])
            for planned, entry in pairs
        )

    def is_repeated_by(self, entries):
        """Whether `entries` are exactly the approved ones."""
        pairs = self._pairs(entries)
        return len(pairs) == len(entries) == len(self.entries) and all(
            planned[name] == entry[name] for planned, entry in pairs for name in ("change", "before", "after")
        )

    def _pairs(self, entries):
        return [(self.entries[key], entry) for key, entry in _by_id(entries).items() if key in self.entries]


def guard(real, rehearse):
    """Return the result of the `Pass` `real` if it is as approved, else a contradiction.

    `rehearse(pins, diff)` returns the result of another pass, in check mode.
    """
    terms = real.module.terms["approved"]
    approval = Approval(terms)
    result = _guarded(real, rehearse, approval)
    if result.get("failed"):
        if CONTRADICTED not in result and approval.pins():
            newest = rehearse(None)[RESOURCES]
            if approval.has_moved(newest) and not any(map(changes, result[RESOURCES])):
                return contradiction(newest)  # the approved version is gone
    elif terms.get("brief") and not result.get("changed") and approval.is_repeated_by(result[RESOURCES]):
        result[RESOURCES] = AS_APPROVED
    return result


def _guarded(real, rehearse, approval):
    pins, survey = approval.pins(), real.survey
    if not approval.permits(real.targets):
        rehearsal = rehearse(pins, diff=True)  # the user is shown what a file holds now
        return dict(contradiction(rehearsal[RESOURCES]), diff=rehearsal.get("diff"))
    proven = (survey.exact and approval.is_proven_by(real.targets)) if approval.settled else (survey.exact or not pins)
    if not proven:
        rehearsal = rehearse(pins)
        if rehearsal.get("failed"):
            return dict(rehearsal, **{"changed": False, RESOURCES: []})
        if not approval.agrees(rehearsal[RESOURCES], bool(rehearsal.get("changed"))):
            return contradiction(rehearsal[RESOURCES])
        if not rehearsal.get("changed") and not survey.acts:
            return rehearsal
    return real.result(pins)


def contradiction(entries):
    """Return the result of a call that was not made, because the host has `entries` in place of the approved ones."""
    return {"failed": True, "msg": "the host no longer matches the plan", CONTRADICTED: True, RESOURCES: entries}


def _by_id(entries):
    return {(entry["kind"], entry["id"]): entry for entry in entries}


def _moving(entry):
    return {name: value for name, value in (entry["after"] or {}).items() if name in entry.get("moving", ())}


def _consistent(one, other, names=None):
    """Whether the attributes that both sides have are equal; only `names`, if given."""
    one, other = one or {}, other or {}
    return all(one[name] == other[name] for name in names or one if name in one and name in other)

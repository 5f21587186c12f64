"""The guard: during an apply, check on the host that a call would still do what the approved plan says.

If the call would do something else, the module is not run, and the call returns a failure called a *contradiction*.

Before a module runs, its *survey* reads the state of the resources that it manages (`resources.survey`). The results
are called *targets*. The guard first compares the targets with the plan. If that is not conclusive, it also does a dry
run of the module in check mode. An *entry* is the record of one resource in a plan or a result, with its state `before`
and `after`.

A *moving* attribute is one whose wanted value changes by itself, such as the latest version of a package. The guard
*pins* a moving attribute, which means that it makes the module use the approved value.
"""

from pyplay.remote.module_utils.module import CONTRADICTED, RESOURCES
from pyplay.remote.module_utils.resources.target import is_change

AS_APPROVED = "as approved"
"""Returned in place of the list of entries if the call changed nothing and its entries equal the approved ones."""


class Approval:
    """What the plan approved for one call.

    Attributes:
        changed: Whether the plan expects the call to change something.
        entries: The planned resource entries, by (kind, identity). Each lists as `ignored` the attributes that its
            task neither sets nor reads.
        settled: True if no earlier step of the plan can affect this call. In that case, the host's current state
            must equal the planned `before`.
        allow_newer: Whether moving attributes may differ from their approved values.
    """

    def __init__(self, terms):
        self.changed, self.settled, self.allow_newer = terms["changed"], terms["settled"], terms["allow_newer"]
        self.entries = _by_id(terms["resources"])

    def pins(self):
        """Return the approved values of the moving attributes, as {identity: {attribute: value}}."""
        if self.allow_newer:
            return {}
        return {entry["id"]: _moving_attributes(entry) for entry in self.entries.values() if _moving_attributes(entry)}

    def permits(self, targets):
        """Whether `targets` pass all the comparisons with the plan that are possible without running the module."""
        for target in targets:
            planned = self.entries.get((target.kind, target.identity))
            if planned is None:
                continue
            if self.settled and not _starts_as_planned(planned, target.before):
                return False
            if self.settled and planned.get("discards", target.discards) != target.discards:
                return False
            if is_change(planned) and not _is_consistent(_compared(planned, planned["after"]), target.wanted):
                return False
            # Always compare the content: a template may render differently although the task's arguments are the same.
            if not _is_consistent(planned["after"], target.wanted, ("content",)):
                return False
        return True

    def grown_directories(self, targets):
        """Return an entry for each directory among `targets` that is to be removed, but has gained members."""
        for target in targets:
            inventory = self.entries.get((target.kind, target.identity), {}).get("inventory")
            if inventory and (target.before or {}).get("type") == "directory":
                from pyplay.remote.module_utils.resources.contents import added_to  # noqa: PLC0415  # rarely needed

                added = added_to(target.identity, inventory)
                target.contents = {"added": added} if added else None
        return [target.entry(None, True) for target in targets if target.contents]

    def is_proven_by(self, targets):
        """Whether `targets` alone show that the call will do what was planned, so that no dry run is needed.

        The targets must be exactly the planned resources. They must also predict the planned value of every attribute,
        apart from moving and unknown attributes.
        """
        by_id = {(target.kind, target.identity): target for target in targets}
        if set(by_id) != set(self.entries):
            return False
        for key, planned in self.entries.items():
            if by_id[key].before != planned["before"]:  # the module must confirm that this makes no difference
                return False
            if by_id[key].predicted() is None and planned["after"] is not None:  # a removal that was not planned
                return False
            after = by_id[key].predicted() or {}
            promised = set(planned["after"] or ()).difference(planned.get("moving", ()), by_id[key].unknown)
            if not _is_consistent(planned["after"], after) or (is_change(planned) and not promised.issubset(after)):
                return False
        return True

    def has_moved(self, entries):
        """Whether a moving attribute in `entries` differs from its approved value.

        Always false if `allow_newer` is set.
        """
        return not self.allow_newer and any(
            not _is_consistent(_moving_attributes(planned), entry["after"]) for planned, entry in self._pairs(entries)
        )

    def agrees(self, entries, changed):
        """Whether a dry run matches the plan. `entries` and `changed` are taken from the dry run's result."""
        if not self.settled:
            return not self.has_moved(entries)
        pairs = self._pairs(entries)
        if not all(_starts_as_planned(planned, entry["before"]) for planned, entry in pairs):
            return False
        if self.allow_newer and any(entry.get("moving") for entry in entries):
            return True
        if changed != self.changed or set(_by_id(entries)) != set(self.entries):
            return False
        return all(
            planned["change"] == entry["change"]
            and _is_consistent(planned["after"], _compared(planned, entry["after"]))
            for planned, entry in pairs
        )

    def is_repeated_by(self, entries):
        """Whether `entries` are exactly the approved ones."""
        pairs = self._pairs(entries)
        return len(pairs) == len(entries) == len(self.entries) and all(
            planned[name] == entry[name] for planned, entry in pairs for name in ("change", "before", "after")
        )

    def _pairs(self, entries):
        """Return (planned entry, actual entry) for each resource in `entries` that is also in the plan."""
        return [(self.entries[key], entry) for key, entry in _by_id(entries).items() if key in self.entries]


def guard(real_run, dry_run):
    """Run the module if the host still matches the plan, and return its result. Otherwise return a contradiction.

    `real_run` is the `examination.SurveyedRun` for the real call. `dry_run(pins, diff)` runs the module in check mode
    and returns its result.
    """
    terms = real_run.module.terms["approved"]
    approval = Approval(terms)
    result = _run_if_approved(real_run, dry_run, approval)
    if result.get("failed"):
        if CONTRADICTED not in result and approval.pins():
            newest = dry_run(None)[RESOURCES]
            if approval.has_moved(newest) and not any(map(is_change, result[RESOURCES])):
                return contradiction(newest)  # the module failed because the approved version is no longer available
    elif terms.get("brief") and not result.get("changed") and approval.is_repeated_by(result[RESOURCES]):
        result[RESOURCES] = AS_APPROVED
    return result


def _run_if_approved(real_run, dry_run, approval):
    """Compare the host with the plan, and run the module if they match.

    The dry run is skipped if the survey alone proves the match. The real run is skipped if the dry run finds nothing to
    do and the module has no side effects.
    """
    pins, survey = approval.pins(), real_run.survey
    if not approval.permits(real_run.targets):
        dry_result = dry_run(pins, diff=True)  # the diff shows the user what a file contains now
        return dict(contradiction(dry_result[RESOURCES]), diff=dry_result.get("diff"))
    grown = approval.grown_directories(real_run.targets)
    if grown:
        return contradiction(grown)
    proven = (
        (survey.exact and approval.is_proven_by(real_run.targets)) if approval.settled else (survey.exact or not pins)
    )
    if not proven:
        dry_result = dry_run(pins)
        if dry_result.get("failed"):
            return dict(dry_result, **{"changed": False, RESOURCES: []})
        if not approval.agrees(dry_result[RESOURCES], bool(dry_result.get("changed"))):
            return contradiction(dry_result[RESOURCES])
        if not dry_result.get("changed") and not survey.has_side_effects:
            return dry_result
    return real_run.result(pins)


def contradiction(entries):
    """Return the result for a call that was not made because the host differs from the plan.

    `entries` describe what was found on the host.
    """
    return {"failed": True, "msg": "the host no longer matches the plan", CONTRADICTED: True, RESOURCES: entries}


def _by_id(entries):
    return {(entry["kind"], entry["id"]): entry for entry in entries}


def _compared(planned: dict, attributes: dict) -> dict:
    """Return those of a resource's `attributes` that are compared with its `planned` entry."""
    return attributes and {name: attributes[name] for name in attributes if name not in planned.get("ignored", ())}


def _starts_as_planned(planned: dict, before: dict) -> bool:
    return _compared(planned, planned["before"]) == _compared(planned, before)


def _moving_attributes(entry):
    return {name: value for name, value in (entry["after"] or {}).items() if name in entry.get("moving", ())}


def _is_consistent(one, other, names=None):
    """Whether two dicts of attributes agree on every name that both have. If `names` is given, compare only those."""
    one, other = one or {}, other or {}
    return all(one[name] == other[name] for name in names or one if name in one and name in other)

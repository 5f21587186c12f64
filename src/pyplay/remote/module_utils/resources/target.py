"""One resource of one call, and the entry that reports it to the controller (`pyplay.resources.model.Resource`)."""

_OPTIONAL = ("moving", "needs", "missing", "reads", "writes", "opaque", "implied")


class Target:
    """A resource that a call is about.

    `observe()` returns its attributes, or None if it does not exist. `wanted` are the attributes that the arguments
    alone determine, or None if it is to be absent. `foreseen` are those that also depend on the state of the host.
    """

    def __init__(self, kind, identity, observe, wanted, reads=(), writes=(), opaque=False, implied=False):
        self.kind, self.identity, self.observe, self.wanted = kind, identity, observe, wanted
        self.reads, self.writes, self.opaque, self.implied = list(reads), list(writes), opaque, implied
        self.before = observe()
        self.foreseen = {}
        self.unknown, self.moving, self.needs, self.missing = [], [], [], []
        self.read_only = False
        self.edit = []  # of a part: the digest of its file each time that it was observed

    @classmethod
    def read(cls, kind, identity, seen=None, **how):
        """Return a resource that is only looked at. `seen` is what a guard compares."""
        target = cls(kind, identity, lambda: seen, None, **how)
        target.read_only = True
        return target

    @classmethod
    def between(cls, kind, identity, before, after, **how):
        """Return a resource whose two states are known from the module's result."""
        target = cls(kind, identity, lambda: after, None if after is None else {}, **how)
        target.before, target.foreseen = before, dict(after or {})
        return target

    @classmethod
    def inferred(cls, kind, identity, present, result, **how):
        """Return a resource without attributes, which was as wanted unless the module changed something."""
        existed = present != bool(result.get("changed") or result.get("failed"))
        return cls.between(kind, identity, {} if existed else None, {} if present else None, **how)

    def need(self, kind, identity, exists):
        """Record a prerequisite."""
        self.needs.append([kind, identity])
        if not exists:
            self.missing.append([kind, identity])

    def move(self, name, value, local=False):
        """Record the value of a moving attribute. If its source is `local`, earlier tasks may alter it."""
        self.moving.append(name)
        self.foreseen.pop(name, None)
        (self.foreseen if local else self.wanted)[name] = value

    def predicted(self):
        """Return the attributes that it will certainly have."""
        if self.read_only:
            return self.before
        return None if self.wanted is None else dict(self.foreseen, **self.wanted)

    def entry(self, after, check):
        """Return its report, given the attributes `after` the call."""
        change = "read" if self.read_only else _change(self.before, after)
        entry = {"kind": self.kind, "id": self.identity, "change": change, "before": self.before}
        entry["after"] = self.before if check and change == "none" else after
        for name in _OPTIONAL:
            if getattr(self, name):
                entry[name] = getattr(self, name)
        if len(self.edit) > 1:
            entry["edit"] = [self.edit[0], self.edit[-1]]
        if check and after is not None:
            if self.foreseen:
                entry["derived"] = sorted(self.foreseen)
            if self.unknown:
                entry["unknown"] = [name for name in self.unknown if name not in after]
        return entry


def _change(before, after):
    if before is after:
        return "none"
    if before is None:
        return "create"
    if after is None:
        return "remove"
    differs = any(before.get(name) != value for name, value in after.items() if name != "file_content")
    return "update" if differs else "none"


def changes(entry):
    """Whether an entry reports a change."""
    return entry["change"] not in ("none", "read")


def report(targets, result, check, acts=False):
    """Return the entries of `targets` once the module has given `result`.

    A change that no attribute shows is an update of the first resource, unless the module also `acts` (see `Survey`).
    """
    if not result.get("changed") and not result.get("failed"):
        entries = [target.entry(target.before, check) for target in targets]
    else:
        entries = [target.entry(target.predicted() if check else target.observe(), check) for target in targets]
    if result.get("changed") and not acts and not any(map(changes, entries)):
        for target, entry in zip(targets, entries):
            if entry["after"] is not None and not target.read_only and not target.implied:
                entry.update(change="update", after=(target.predicted() or {}) if check else entry["after"])
                break
    return [entry for entry in entries if changes(entry) or not entry.get("implied")]

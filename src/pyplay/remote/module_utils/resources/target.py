"""`Target`, one resource that a module call manages, and the *entry* that reports it to the controller.

The targets of a call are created by the module's *survey*, the class that finds its resources (`resources.survey`).

An entry is a JSON object, which the controller turns into a `ledger.resources.model.Resource`. That class explains the
fields `reads`, `writes`, `opaque`, `implied`, `unknown`, `moving`, `needs` and `missing`.
"""

_OPTIONAL = (
    "moving", "needs", "missing", "reads", "writes", "opaque", "implied", "contents", "members", "discards", "listing",
)  # fmt: skip


class Target:
    """A resource that a call manages or reads, such as a file or a package.

    Attributes:
        kind: The type of resource, such as `path`.
        identity: Its unique name within that kind.
        observe: A function that returns its current attributes, or None if it does not exist.
        before: What `observe` returned before the module ran.
        wanted: The future attributes that follow from the arguments alone. None if the resource is to be removed.
        derived: The future attributes that also depend on the host's state, such as the mode after `u+x`.
        loss: What a change destroys, so that no undo brings it back. It is shown even under `no_log`.
    """

    def __init__(self, kind, identity, observe, wanted, reads=(), writes=(), opaque=False, implied=False):
        self.kind, self.identity, self.observe, self.wanted = kind, identity, observe, wanted
        self.reads, self.writes, self.opaque, self.implied = list(reads), list(writes), opaque, implied
        self.before = observe()
        self.derived = {}
        self.unknown, self.moving, self.needs, self.missing = [], [], [], []
        self.read_only = False
        self.loss = ""
        self.contents = None  # for a directory that is to be removed: see `contents`
        self.members = ""  # for an archive in check mode: the digests of its paths
        self.discards = ""  # for a checkout: a digest of the local modifications that `force` discards
        self.listing = ""  # for a tree: the files that the call manages in it; see `members`
        self.edit = []  # for a part of a file: the file's digest at each call of `observe`

    @classmethod
    def read(cls, kind, identity, attributes=None, **options):
        """Create a target that the call only reads. During an apply, its `attributes` are compared with the plan."""
        target = cls(kind, identity, lambda: attributes, None, **options)
        target.read_only = True
        return target

    @classmethod
    def between(cls, kind, identity, before, after, **options):
        """Create a target whose attributes before and after the call are already known, usually from the result."""
        target = cls(kind, identity, lambda: after, None if after is None else {}, **options)
        target.before, target.derived = before, dict(after or {})
        return target

    @classmethod
    def inferred(cls, kind, identity, present, result, **options):
        """Create a target that has no attributes. Whether it existed before is inferred from the module's `result`.

        `present` says whether the resource should exist. If the module changed nothing, the resource was already in
        that state.
        """
        existed = present != bool(result.get("changed") or result.get("failed"))
        return cls.between(kind, identity, {} if existed else None, {} if present else None, **options)

    def need(self, kind, identity, exists):
        """Record that this resource depends on another resource.

        `exists` says whether the other resource exists now.
        """
        self.needs.append([kind, identity])
        if not exists:
            self.missing.append([kind, identity])

    def set_moving(self, name, value, local=False):
        """Set an attribute whose wanted value changes by itself over time, such as the latest version of a package.

        Pass `local=True` if the value comes from this host, where an earlier task could alter it.
        """
        self.moving.append(name)
        self.derived.pop(name, None)
        (self.derived if local else self.wanted)[name] = value

    def predicted(self):
        """Return the attributes that the resource is known to have after the call, or None if it will not exist."""
        if self.read_only:
            return self.before
        return None if self.wanted is None else dict(self.derived, **self.wanted)

    def is_as_wanted(self) -> bool:
        """Whether the resource exists, and is known to have every attribute that it would have after the call."""
        after = self.predicted()
        return bool(self.before and after) and not self.unknown and after.items() <= self.before.items()

    def entry(self, after, check):
        """Return the entry for this resource.

        `after` holds its attributes after the call. `check` is true in check mode.
        """
        change = "read" if self.read_only else _kind_of_change(self.before, after)
        entry = {"kind": self.kind, "id": self.identity, "change": change, "before": self.before}
        entry["after"] = self.before if check and change == "none" else after
        for name in _OPTIONAL:
            if getattr(self, name):
                entry[name] = getattr(self, name)
        if len(self.edit) > 1:
            entry["edit"] = [self.edit[0], self.edit[-1]]
        if check and after is not None:
            if change == "none" and self.wanted is not None:
                entry["wanted"] = sorted(self.wanted)
            if self.derived:
                entry["derived"] = sorted(self.derived)
            if self.unknown:
                entry["unknown"] = [name for name in self.unknown if name not in after]
        return entry


def _kind_of_change(before, after):
    """Return `none`, `create`, `remove` or `update`.

    `file_content` is ignored. It is the digest of the whole file around a line or block, not of the resource itself.
    """
    if before is after:
        return "none"
    if before is None:
        return "create"
    if after is None:
        return "remove"
    differs = any(before.get(name) != value for name, value in after.items() if name != "file_content")
    return "update" if differs else "none"


def is_change(entry):
    """Whether an entry reports a change."""
    return entry["change"] not in ("none", "read")


def make_entries(targets, result, check, has_side_effects=False):
    """Return the entries for `targets`, after the module has returned `result`.

    A module may report a change that no attribute shows. That change is counted as an update of the first resource that
    the task names. If `has_side_effects` is true, it is not counted, because it may have been an action such as a
    restart.
    """
    if not result.get("changed") and not result.get("failed"):
        entries = [target.entry(target.before, check) for target in targets]
    else:
        entries = [target.entry(target.predicted() if check else target.observe(), check) for target in targets]
    if result.get("changed") and not has_side_effects and not any(map(is_change, entries)):
        for target, entry in zip(targets, entries):
            if entry["after"] is not None and not target.read_only and not target.implied:
                entry.update(change="update", after=(target.predicted() or {}) if check else entry["after"])
                break
    return [entry for entry in entries if is_change(entry) or not entry.get("implied")]

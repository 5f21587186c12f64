"""The *forecast*: the predicted effects on one machine of the tasks that have been planned so far.

A probe sees the machine as it is now, without the changes of earlier tasks. Workers therefore ask the forecast whether
an earlier task affects what the probe saw.

For example, a probe may find no user `app`. If an earlier task creates that user, the plan continues. If none can, it
reports the failure that the apply would have.

A forecast holds all that may happen. Its `expected` holds only what happens if the host stays as it is now. So a `copy`
whose file looks right, but which follows a command, is in the forecast and not in its `expected`.
"""

from __future__ import annotations

import posixpath
from collections.abc import Container, Iterable, Iterator, Mapping
from functools import cached_property
from itertools import count, islice
from typing import Any, NamedTuple

from pyplay.base.dataclass import dataclass
from pyplay.ledger.resources.kinds import KINDS, kind_of
from pyplay.ledger.resources.model import Change, Resource, ResourceId


class Author(NamedTuple):
    """Who makes a change: the task with this address, for this host."""

    address: str
    host: str


@dataclass(frozen=True, slots=True, kw_only=True)
class Effect:
    """What one task does or may do to a machine.

    Attributes:
        task: The name of the task.
        resources: The changes that are known.
        paths: The paths that may be changed in unknown ways.
        marks: Broader consequences, such as `OPAQUE`. The constants below list them.
        expected: The changes that happen if the host stays as it is now. `resources` also has those that only may.
        author: Who makes the `expected` changes.
    """

    task: str
    resources: tuple[Resource, ...] = ()
    paths: tuple[str, ...] = ()
    marks: tuple[str, ...] = ()
    expected: tuple[Resource, ...] = ()
    author: Author = Author("", "")  # immutable


OPAQUE = "opaque"
"""Anything on the machine may have changed, as after a command or the installation of a package."""
OPEN_ENDED = "open-ended"
"""The host may have variables that the plan does not know, as after an include that it could not load."""
NEW_FACTS = "new facts"
"""The host may have facts that the plan does not know."""
UNSEEN = "unseen"
"""A task that counts as no change has not run, such as a command with `changed_when: false`. It may yet write."""
GUESSED = "guessed "
"""A prefix for the name of a variable. Its value was read after an `UNSEEN` task, and is wrong if that task writes."""
ABSENT = "absent"
"""The host cannot be reached now, but an earlier task may create it or its login user."""
SILENT = "silent"
"""The host did not answer the probe of an undecided task, so no other is tried."""
REFRESHED = "refreshed"
"""The machine's package lists may have been renewed, so that they offer newer versions."""
PROVISIONS = "provisions"
"""The machine may have been created. On the controller's forecast, this says so of all machines."""
REGROUPS = "regroups"
"""Set on the controller's forecast: the inventory may have changed."""
ADDS_HOSTS = "adds-hosts:"
"""Set on the controller's forecast, followed by a play's id: `ansible_play_hosts` of that play may have changed."""

_MAX_LINKS, _PATH_MAX = 40, 4096  # Linux's limits; link targets come from hosts, and cannot be trusted


class _LastChange(NamedTuple):
    """The latest predicted change of a resource, and the name of the task that makes it."""

    task: str
    resource: Resource


class _Expected(NamedTuple):
    """An expected change. `position` gives its order among those of its machine."""

    position: int
    author: Author
    resource: Resource


def is_part(resource: Resource) -> bool:
    """Whether `resource` is a part of a file: by its kind, or by the declaration of a module such as `ini_file`."""
    is_in_file = resource.id.file != resource.id.identity and resource.id.file in resource.writes
    return kind_of(resource.id.kind).is_part or (resource.id.kind not in KINDS and is_in_file)


class ExpectedChanges:
    """The expected changes of one machine, in their order."""

    def __init__(self) -> None:
        self.installs = False  # whether a package is installed, whose files a plan does not know
        self._positions = count()
        self._by_id: dict[tuple[str, ResourceId], list[_Expected]] = {}  # by endpoint and resource
        self._by_path: dict[str, list[_Expected]] = {}  # by written path; trees end with a slash

    def add(self, resource: Resource, author: Author) -> None:
        """Add the next change."""
        self.installs |= resource.id.kind == "package" and resource.change is Change.CREATE
        change = _Expected(next(self._positions), author, resource)
        self._by_id.setdefault((resource.endpoint, resource.id), []).append(change)
        for path in resource.writes:
            self._by_path.setdefault(path, []).append(change)

    def affecting(self, resource: Resource, author: Author) -> list[Resource]:
        """Return the changes that affect `resource`, in order.

        These are the changes to `resource` itself and to its file, and the last write to that file and to each tree
        above it.

        What the task of `author` does for other hosts is excluded, since any of the hosts may come first.
        """

        def is_earlier(change: _Expected) -> bool:
            return change.author.address != author.address or change.author.host == author.host

        if not self._by_id:
            return []
        changes = list(self._by_id.get((resource.endpoint, resource.id), ()))
        if resource.id.kind == "path" or is_part(resource):
            file = resource.id.file
            changes += self._by_id.get(("", ResourceId("path", file)), ())
            for path in (file, file + "/", *_directories_above(file)):
                writes_newest_first = reversed(self._by_path.get(path, []))
                changes += islice(filter(is_earlier, writes_newest_first), 1)
        by_position = {change.position: change.resource for change in changes if is_earlier(change)}
        return [by_position[position] for position in sorted(by_position)]


class Forecast:
    """The accumulated effects on one machine.

    Most queries return the name of the task that is responsible, or "" if no task is.
    """

    def __init__(self) -> None:
        self.first_writer = ""  # the first task that may alter the machine
        self.has_work = False  # whether one of those tasks counts as a change; see `UNSEEN`
        self.expected_changes = ExpectedChanges()  # the changes in `expected`, in order and with their authors
        self._marks: dict[str, str] = {}  # by mark: the first task that has it
        self._kinds: dict[str, str] = {}  # by kind of resource: the last task that changes one
        self._changed: dict[tuple[str, ResourceId], _LastChange] = {}  # by endpoint ("" if it has none) and resource
        self._removed: set[str] = set()  # the paths that were removed, even if they have been created again
        self._removed_lines: set[tuple[str, str]] = set()  # the file and digest of each part that is removed
        self._written: dict[str, str] = {}  # by path: the last task that writes it; trees end with a slash
        self._written_below: dict[str, str] = {}  # by directory: the last task that writes something inside it

    @cached_property
    def expected(self) -> Forecast:
        """A forecast of only the expected changes. All that they do not touch is assumed to keep its present value."""
        return Forecast()

    def add(self, effect: Effect) -> None:
        """Add an effect."""
        task = effect.task
        if effect.expected:
            self.expected.add(Effect(task=task, resources=effect.expected))
        for resource in effect.expected:
            self.expected_changes.add(resource, effect.author)
        if effect.resources or effect.paths or OPAQUE in effect.marks:
            self.first_writer = self.first_writer or task
            self.has_work |= UNSEEN not in effect.marks
        for mark in effect.marks:
            self._marks.setdefault(mark, task)
        for resource in effect.resources:
            self._changed[resource.endpoint, resource.id] = _LastChange(task, resource)
            self._kinds[resource.id.kind] = task
            if resource.id.kind == "path" and resource.after is None and resource.before is not None:
                self._removed.add(resource.id.identity)
            elif resource.id.kind == "part" and resource.before is not None and resource.after is None:
                self._removed_lines.add(_lines_of(resource, resource.before))
            elif resource.id.kind == "part" and resource.after is not None:
                self._removed_lines.discard(_lines_of(resource, resource.after))
        written = [path for resource in effect.resources for path in resource.writes]
        for path in (*effect.paths, *written):
            self._written[path] = task
            self._written_below.update(dict.fromkeys(_directories_above(path), task))

    @property
    def paths(self) -> Mapping[str, str]:
        """Maps each written path to the task that writes it. A path that ends with a slash is a whole tree."""
        return self._written

    @property
    def marks(self) -> Mapping[str, str]:
        """Maps each mark to the first task that has it."""
        return self._marks

    def task_with_mark(self, *marks: str) -> str:
        """Return the first task whose effect has one of `marks`."""
        return first_cause(self._marks.get(mark, "") for mark in marks) if self._marks else ""

    def changes_kind(self, *kinds: str) -> str:
        """Return a task that changes a resource of one of `kinds`."""
        return first_cause(self._kinds.get(kind, "") for kind in kinds)

    def changes_named(self, names: Container[str]) -> str:
        """Return a task that changes a user, service, package or other resource that has one of `names`.

        A name may lack the suffix of `cron.service`, or the architecture of `cron:amd64`.
        """
        for (_endpoint, resource), change in self._changed.items():
            short_name = resource.identity.removesuffix(".service").partition(":")[0]
            if change.task and (resource.identity in names or short_name in names):
                return change.task
        return ""

    def writes(self, path: str) -> str:
        """Return a task that alters `path`. If `path` ends with a slash, changes below it count, too."""
        if not self._written:
            return ""
        bare = path.rstrip("/")
        cause = first_cause(self._written.get(other, "") for other in (bare, bare + "/", *_directories_above(path)))
        return cause or self._written_below.get(path, "")

    def changes(self, resource: Resource) -> str:
        """Return a task that changes `resource` itself."""
        earlier = self._changed.get((resource.endpoint, resource.id))
        return earlier.task if earlier else ""

    def may_affect(self, resource: Resource) -> str:
        """Return a task that may change `resource`, so that what a probe sees now is out of date."""
        return self.changes(resource) or first_cause(map(self.writes, resource.reads))

    def rewrites(self, path: str) -> str:
        """Return a task that replaces the whole content of the file `path`."""
        earlier = self._changed.get(("", ResourceId("path", path)))
        if earlier is None:
            return ""
        before = earlier.resource.before
        after = earlier.resource.after
        if not before or not after:  # the task creates or removes the file
            return ""
        old_content = before.get("content")
        return earlier.task if old_content and after.get("content") != old_content else ""

    def provides(self, needed: ResourceId) -> bool:
        """Whether an earlier task is predicted to create `needed`, which does not exist now."""
        earlier = self._changed.get(("", needed))
        if earlier is not None and earlier.resource.after is not None:
            return True
        if needed.kind == "group":  # a new user gets a group of the same name
            return self.provides(ResourceId("user", needed.identity))
        # An earlier task removes it, or it is no path and no task names it.
        if needed.kind != "path" or earlier is not None:
            return False
        return bool(self.writes(needed.identity.rstrip("/") + "/"))  # a write at, above or below it may create it

    def removes(self, needed: ResourceId) -> bool:
        """Whether an earlier task is predicted to remove `needed`."""
        earlier = self._changed.get(("", needed))
        if earlier is None or earlier.resource.after is not None:
            return False
        # A directory does not count as removed if the last task to write inside it is another one.
        return self._written_below.get(needed.identity + "/", earlier.task) == earlier.task

    def removes_lines(self, part: Resource) -> bool:
        """Whether an earlier task is predicted to remove the lines that `part` has now, under whatever identity."""
        return part.id.kind == "part" and _lines_of(part, part.before or {}) in self._removed_lines

    def removes_path(self, path: str) -> bool:
        """Whether earlier tasks are predicted to remove `path` or a directory above it, and not to create it again."""
        if ("", ResourceId("path", path)) in self._changed:
            return self.removes(ResourceId("path", path))
        return any(above.rstrip("/") in self._removed for above in _directories_above(path))

    def homes(self, values: Iterable[Any]) -> dict[str, Mapping[str, Any] | None]:
        """Return the predicted attributes of each user whose home appears in `values` as `~NAME/…`.

        The result is keyed by `~NAME`.
        """
        prefixes = (value.partition("/")[0] for value in values if isinstance(value, str) and value.startswith("~"))
        users = {prefix: self._changed.get(("", ResourceId("user", prefix[1:]))) for prefix in prefixes}
        return {prefix: earlier.resource.after for prefix, earlier in users.items() if earlier}

    def along(self, paths: Iterable[str]) -> dict[str, Mapping[str, Any] | None]:
        """Return the predicted attributes of `paths`, their parent directories and their link targets."""
        predicted: dict[str, Mapping[str, Any] | None] = {}
        pending = list(paths) if self._changed else []
        links_left = _MAX_LINKS + len(pending)
        while pending:
            path = pending.pop()
            for path_or_parent in (path, *_directories_above(path)):
                prefix = path_or_parent.rstrip("/")
                earlier = self._changed.get(("", ResourceId("path", prefix)))
                if earlier is None or prefix in predicted:
                    continue
                after = earlier.resource.after
                predicted[prefix] = after
                target = after.get("target") if after else None
                if isinstance(target, str) and links_left:
                    links_left -= 1
                    # If `/srv/current` will link to `v2`, then `/srv/current/conf` leads on to `/srv/v2/conf`.
                    resolved = posixpath.join(prefix, "..", target) + path[len(prefix) :]
                    pending.append(posixpath.normpath(resolved)[:_PATH_MAX])
        return predicted

    def links_along(self, paths: Iterable[str]) -> dict[str, Mapping[str, Any]]:
        """Like `along`, but return only the links."""
        return {path: after for path, after in self.along(paths).items() if after and "target" in after}

    def through_links(self, path: str) -> str:
        """Return where `path` will lead once earlier tasks have made their links: `/srv/v2/a` for `/srv/current/a`."""
        for _ in range(_MAX_LINKS):
            links = self.links_along([path])
            link = min((each for each in links if path.startswith(each + "/")), key=len, default=None)
            if link is None:
                break
            target = posixpath.normpath(posixpath.join(link, "..", str(links[link]["target"])))
            path = (target + path[len(link) :])[:_PATH_MAX]
        return path


def _lines_of(part: Resource, attributes: Mapping[str, Any]) -> tuple[str, str]:
    """Return the file of `part`, and the digest of its lines in `attributes`."""
    return part.id.file, str(attributes.get("content"))  # a faulty host may report a list


def _directories_above(path: str) -> Iterator[str]:
    """Yield the directories above `path`, nearest first, each with a trailing slash."""
    end = len(path.rstrip("/"))
    while (end := path.rfind("/", 0, end)) >= 0:
        yield path[: end + 1]


def first_cause(causes: Iterable[str]) -> str:
    """Return the first task name in `causes` that is not empty, or "". They are the answers of a forecast's queries."""
    return next(filter(None, causes), "")

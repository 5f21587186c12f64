"""What a task touches on its machine, and the dependencies between tasks that touch the same thing."""

from __future__ import annotations

import posixpath
import re
from typing import TYPE_CHECKING, NamedTuple

from pyplay.graph.footprints import LOGIN_FILES, NETWORK_FILES, PACKAGE_TREES, footprint_of
from pyplay.graph.model import Dependency, Reason
from pyplay.graph.preview import FACT, UNKNOWN, Preview
from pyplay.playbook.action_table import traits_of
from pyplay.playbook.footprint import PACKAGES, Footprint

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator, Mapping, Sequence

    from pyplay.diagnostics.model import Origin
    from pyplay.playbook.model import Task

PATH = "path"
_UNSURE = re.compile(f"[{UNKNOWN}*?[$,]")  # modules expand variables, wildcards and lists
_ACCOUNTS = {"owner": "user", "group": "group", "groups": "group"}
_DEEPEST = 64  # steps of a key; the work grows with their square, and a path may come from a fact
_NETWORK = ("network",)
_BELOW_USR = ("bin", "lib", "lib64", "sbin")  # links on most systems, as is /var/run
_STANDARD = frozenset(
    (PATH, *filter(None, path.split("/")))
    for path in "/ etc home mnt opt root run srv tmp usr usr/lib usr/local var var/lib var/log var/tmp".split()  # noqa: SIM905  # one line
)
"""Directories that no task has to make."""


class Use(NamedTuple):
    """A task's read or write of `key` and every key below it.

    It is `assumed` if the task may touch only some of them. With `parents`, missing parent directories are created.
    """

    key: tuple[str, ...]
    writes: bool
    origin: Origin | None
    assumed: bool = False
    parents: bool = False

    @property
    def name(self) -> str:
        """The display name."""
        if self.key[0] != PATH:
            return " ".join(self.key)
        path = "/".join(self.key[1:])
        return path if path.startswith(FACT) else "/" + path


def uses_of(task: Task, preview: Preview) -> list[Use]:
    """Return what `task` touches, as far as its options and the action table say."""
    footprint = footprint_of(task)
    uses = [*_paths(task, footprint, preview), *_accounts(task, footprint, preview)]
    if footprint.resource:
        names = preview.texts(task.args.get("name", UNKNOWN), task)
        uses += (_named(footprint.resource, name.removesuffix(".service"), task.origin, writes=True) for name in names)
    if footprint.database or footprint.programs:
        uses.append(Use((footprint.database or PACKAGES,), bool(footprint.database), task.origin, assumed=True))
    if footprint.database == PACKAGES:
        keys = [("user",), ("group",), ("service",), *(path_key(tree)[0] for tree in PACKAGE_TREES)]
        uses += (Use(key, writes=True, origin=task.origin, assumed=True) for key in keys)
    return list(dict.fromkeys([*uses, *_implied(task, footprint, preview, uses)]))


def _implied(task: Task, footprint: Footprint, preview: Preview, uses: Sequence[Use]) -> Iterator[Use]:
    """Yield what `task` needs or changes without naming it: the network, logins, a home, the files of packages."""
    reads, writes = (Use(_NETWORK, each, task.origin, assumed=True) for each in (False, True))
    if footprint.downloads or (footprint.programs and "remote_src" in task.args) or footprint.database == PACKAGES:
        names = preview.texts(task.args.get("name"), task) if footprint.database else ()
        yield writes if any("ca-cert" in name for name in names) else reads
    for use in uses:
        if use.key[:2] == (PATH, "var") and use.key[2:3] != ("tmp",):
            yield reads._replace(key=(PACKAGES,))
        if use.writes and use.key[0] == "user":
            yield from (writes._replace(key=(PATH, "home", name)) for name in use.key[1:])
        elif use.writes and use.key[0] == PATH:
            top = "/" + "/".join(use.key[1:3])
            if top in LOGIN_FILES:
                yield writes._replace(key=(PATH,))
            elif not NETWORK_FILES.isdisjoint((top, *use.key)):
                yield writes


def _paths(task: Task, footprint: Footprint, preview: Preview) -> Iterator[Use]:
    options = [option for option in (*footprint.writes, *footprint.reads) if option in task.args]
    on_host = "remote_src" in task.args or "copy" in task.args or not (footprint.writes or footprint.database)
    for option in options:
        writes = option in footprint.writes
        parents = writes and _makes_parents(task, footprint)
        for text in preview.texts(task.args[option], task):
            path = text.removeprefix("file://")
            if writes or path.startswith(("/", "~", "$", UNKNOWN, FACT)) or (on_host and "://" not in path):
                key, exact = path_key(path)
                origin = task.arg_origins.get(option, task.origin)
                yield Use(key, writes, origin, not exact, parents or (writes and path.endswith("/")))
            elif option == "src" and "://" not in path:
                yield from _relative_source(task, path, preview)


def _relative_source(task: Task, path: str, preview: Preview) -> Iterator[Use]:
    row = traits_of(task.resolved_action)
    on_host = row.name in ("assemble", "file")  # the target of a link is relative to the link
    for place in ["/"] if on_host else preview.sources(path, task, row.subdir):
        yield Use(path_key(place)[0], writes=False, origin=task.origin, assumed=True)


def _makes_parents(task: Task, footprint: Footprint) -> bool:
    state = task.args.get("state")
    copies_tree = str(task.args.get("src")).endswith("/")
    return (
        footprint.parents or copies_tree or bool(task.args.get("create")) or state == "directory" or "{" in str(state)
    )


def _may_fail(task: Task) -> bool:
    return bool(task.ignore_errors or task.failed_when)


def _surely_makes(task: Task) -> bool:
    """Whether the parent directories of the paths that `task` writes certainly exist afterwards."""
    state = str(task.args.get("state"))
    return not (
        state == "absent"
        or "{" in state + str(task.args.get("create"))
        or task.when
        or task.check_mode
        or _may_fail(task)
    )


def path_key(path: str) -> tuple[tuple[str, ...], bool]:
    """Return the key of the smallest tree that certainly holds `path`, and whether that is the path itself."""
    if not path.startswith(("/", FACT)) or "," in path:
        return (PATH,), False
    known, *rest = _UNSURE.split(posixpath.normpath(path), maxsplit=1)
    steps = [*filter(None, (posixpath.dirname(known) if rest else known).split("/"))]
    if steps and steps[0] in _BELOW_USR:
        steps.insert(0, "usr")
    steps = steps[1:] if steps[:2] == ["var", "run"] else steps
    return (PATH, *steps[:_DEEPEST]), not rest and len(steps) <= _DEEPEST


def _accounts(task: Task, footprint: Footprint, preview: Preview) -> Iterator[Use]:
    written = [("user", user, task.origin) for user in (task.become_user, task.remote_user)]
    if footprint.writes:
        options = [name for name in _ACCOUNTS if name in task.args]
        written += [(_ACCOUNTS[name], task.args[name], task.arg_origins.get(name, task.origin)) for name in options]
    for what, raw, origin in written:
        for name in preview.texts(raw, task) if raw else ():
            if name != "root" and not name.isdigit():
                yield _named(what, name, origin, writes=False)
                if what == "group":  # a user brings a group of the same name
                    yield _named("user", name, origin, writes=False)


def _named(kind: str, name: str, origin: Origin | None, *, writes: bool) -> Use:
    return Use((kind,), writes, origin, assumed=True) if _UNSURE.search(name) else Use((kind, name), writes, origin)


class _Tree:
    """The latest users of a key: its writer, its readers since then, and the task that may have created it."""

    __slots__ = ("below", "maker", "probers", "readers", "writer")

    def __init__(self) -> None:
        self.below: dict[str, _Tree] = {}
        self.writer: Task | None = None
        self.maker: Task | None = None
        self.readers: list[Task] = []
        self.probers: list[Task] = []  # they write in here, and are allowed to fail if it is missing

    def take(self, task: Task, use: Use) -> Iterator[tuple[Task, bool]]:
        """Record a use, and yield its dependencies, each with whether it merely may create a parent directory."""
        tree = self
        for depth, step in enumerate(use.key):
            yield from tree.conflicts(use)
            if tree.maker is not None:
                yield tree.maker, True
            if depth and use.key[:depth] not in _STANDARD and not tree.is_there():
                if use.parents:
                    yield from ((prober, True) for prober in tree.probers)
                    tree.maker, tree.probers = task, []
                elif use.writes and _may_fail(task):
                    tree.probers.append(task)
            tree = tree.below.get(step) or tree.below.setdefault(step, _Tree())
        pending = [tree]
        while pending:
            inner = pending.pop()
            yield from inner.conflicts(use)
            pending += inner.below.values()
        if use.writes:
            tree.writer, tree.readers, tree.below = task, [], {}
            tree.maker = task if use.parents and not use.assumed else None
        else:
            tree.readers.append(task)

    def is_there(self) -> bool:
        return self.maker is not None and _surely_makes(self.maker)

    def conflicts(self, use: Use) -> Iterator[tuple[Task, bool]]:
        if self.writer is not None:
            yield self.writer, False
        if use.writes:
            yield from ((reader, False) for reader in self.readers)


def resource_dependencies(tasks: Sequence[Task], uses: Mapping[Task, Sequence[Use]]) -> Iterator[Dependency]:
    """Yield dependencies that keep two tasks in order if both touch something and one of them changes it."""
    every = [(task, use) for task in tasks for use in uses[task]]
    exact = [(task, use) for task, use in every if not use.assumed]
    yield from _conflicts(exact, Reason.RESOURCE, "{}")
    if len(exact) < len(every):
        yield from _conflicts(every, Reason.BARRIER, "both may touch {}")


def _conflicts(uses: Iterable[tuple[Task, Use]], reason: Reason, detail: str) -> Iterator[Dependency]:
    root = _Tree()
    for task, use in uses:
        for other, only_parent in dict.fromkeys(root.take(task, use)):
            if other is task:
                continue
            if only_parent:
                yield Dependency(task, other, Reason.ORDER, use.origin, "it may create a parent directory")
            else:
                name = "(hidden by no_log)" if task.no_log or other.no_log else use.name
                yield Dependency(task, other, reason, use.origin, detail.format(name))

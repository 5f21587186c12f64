"""What a task touches on its machine, and the dependencies between tasks that touch the same thing."""

from __future__ import annotations

import posixpath
import re
from typing import TYPE_CHECKING, NamedTuple

from pyplay.graph.kinds import PACKAGE_TREES, PACKAGES, Kind, kind_of
from pyplay.graph.model import Dependency, Reason
from pyplay.graph.preview import FACT, UNKNOWN, Preview

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator, Mapping, Sequence

    from pyplay.diagnostics.model import Origin
    from pyplay.playbook.model import Task

PATH = "path"
_UNSURE = re.compile(f"[{UNKNOWN}*?[$,]")  # modules expand variables, wildcards and lists
_ACCOUNTS = {"owner": "user", "group": "group", "groups": "group"}
_STANDARD = frozenset(
    (PATH, *path.split("/")[1:])
    for path in ("", "/home", "/mnt", "/root", "/srv", "/tmp", "/usr/local", "/var", "/var/tmp", *PACKAGE_TREES)  # noqa: S108  # only a name
)
"""Directories that no task has to make."""


class Use(NamedTuple):
    """A task reads or `writes` the thing at `key`, and all whose keys begin with it.

    It is `assumed` if the task may touch only some of that. With `parents`, missing directories above are made.
    """

    key: tuple[str, ...]
    writes: bool
    origin: Origin | None
    assumed: bool = False
    parents: bool = False

    @property
    def name(self) -> str:
        """What people call the thing."""
        if self.key[0] != PATH:
            return " ".join(self.key)
        path = "/".join(self.key[1:])
        return path if path.startswith(FACT) else "/" + path


def uses_of(task: Task, preview: Preview) -> list[Use]:
    """Return what `task` touches, as far as its options and the table of kinds say."""
    kind = kind_of(task)
    uses = [*_paths(task, kind, preview), *_accounts(task, kind, preview)]
    if kind.resource:
        names = preview.texts(task.args.get("name", UNKNOWN), task)
        uses += (_named(kind.resource, name.removesuffix(".service"), task.origin, writes=True) for name in names)
    if kind.database or kind.programs:
        uses.append(Use((kind.database or PACKAGES,), bool(kind.database), task.origin, assumed=True))
    if kind.database == PACKAGES:
        keys = [("user",), ("group",), ("service",), *(path_key(tree)[0] for tree in PACKAGE_TREES)]
        uses += (Use(key, writes=True, origin=task.origin, assumed=True) for key in keys)
    return uses


def _paths(task: Task, kind: Kind, preview: Preview) -> Iterator[Use]:
    options = [option for option in (*kind.writes, *kind.reads) if option in task.args]
    on_host = "remote_src" in task.args or not (kind.writes or kind.database)
    for option in options:
        writes = option in kind.writes
        parents = writes and _makes_parents(task, kind)
        for text in preview.texts(task.args[option], task):
            path = text.removeprefix("file://")
            if writes or path.startswith(("/", "~", "$", UNKNOWN, FACT)) or (on_host and "://" not in path):
                key, exact = path_key(path)
                origin = task.arg_origins.get(option, task.origin)
                yield Use(key, writes, origin, not exact, parents or (writes and path.endswith("/")))
            elif task.args.get("state") in ("link", "hard"):  # its target is relative to the link
                yield Use((PATH,), writes=False, origin=task.origin, assumed=True)


def _makes_parents(task: Task, kind: Kind) -> bool:
    state = task.args.get("state")
    return kind.parents or bool(task.args.get("create")) or state == "directory" or "{" in str(state)


def path_key(path: str) -> tuple[tuple[str, ...], bool]:
    """Return the key of the smallest tree that surely holds `path`, and whether that is the path itself."""
    if not path.startswith(("/", FACT)) or "," in path:
        return (PATH,), False
    known, *rest = _UNSURE.split(posixpath.normpath(path), maxsplit=1)
    return (PATH, *filter(None, (posixpath.dirname(known) if rest else known).split("/"))), not rest


def _accounts(task: Task, kind: Kind, preview: Preview) -> Iterator[Use]:
    written = [("user", user, task.origin) for user in (task.become_user, task.remote_user)]
    if kind.writes:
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
    """Who used a key last: the task that wrote it, those that read it since, and the one that may have made it."""

    __slots__ = ("below", "maker", "readers", "writer")

    def __init__(self) -> None:
        self.below: dict[str, _Tree] = {}
        self.writer: Task | None = None
        self.maker: Task | None = None
        self.readers: list[Task] = []

    def take(self, task: Task, use: Use) -> Iterator[tuple[Task, bool]]:
        """Record a use, and yield the tasks that it waits for, each with whether it only may make a parent."""
        tree = self
        for depth, step in enumerate(use.key):
            yield from tree.conflicts(use)
            if tree.maker is not None:
                yield tree.maker, True
            if use.parents and depth and use.key[:depth] not in _STANDARD and not tree.is_there():
                tree.maker = task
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
        return self.maker is not None and not self.maker.when

    def conflicts(self, use: Use) -> Iterator[tuple[Task, bool]]:
        if self.writer is not None:
            yield self.writer, False
        if use.writes:
            yield from ((reader, False) for reader in self.readers)


def resource_dependencies(tasks: Sequence[Task], uses: Mapping[Task, Sequence[Use]]) -> Iterator[Dependency]:
    """Yield what keeps tasks in this order where one of two changes what both touch."""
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
                yield Dependency(task, other, Reason.ORDER, use.origin, "it may make a directory above")
            else:
                name = "(hidden by no_log)" if task.no_log or other.no_log else use.name
                yield Dependency(task, other, reason, use.origin, detail.format(name))

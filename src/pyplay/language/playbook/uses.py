"""Work out what each task touches on its machine, and which tasks touch the same thing.

The graph strategy orders tasks by this, and a parallel loop its items.

Everything that a task can touch is identified by a *key*, such as `("path", "etc", "hosts")`, `("user", "alice")` or
`("packages",)`. Keys form a tree, and a key includes all keys below it. So `("path", "etc")` is all of /etc, and
`("user",)` is every user.

A module's *footprint* says which of its options name such things (see `footprints.py`).
"""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterator, Sequence
from typing import Any, NamedTuple, Protocol

from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.footprint import PACKAGES, Footprint
from pyplay.language.playbook.footprints import LOGIN_FILES, NETWORK_FILES, PACKAGE_TREES, footprint_of
lazy from pyplay.base.diagnostics.model import Origin
lazy from pyplay.language.playbook.model import Task

UNKNOWN = "\0"
"""The placeholder for a part of a string that is not known yet."""

FACT = "<ansible_"
"""The start of the placeholder for a fact that has not been gathered, such as `<ansible_hostname>`."""

PATH = "path"
_UNCERTAIN_CHARACTER = re.compile(f"[{UNKNOWN}*?[$,]")  # modules expand variables, wildcards and lists
_ACCOUNT_OPTIONS = {"owner": "user", "group": "group", "groups": "group"}
_MAX_KEY_DEPTH = 64  # The cost is quadratic in the depth, and a path may come from a host's facts.
_NETWORK = ("network",)
_MERGED_INTO_USR = ("bin", "lib", "lib64", "sbin")  # on most systems, /bin is a link to /usr/bin, and so on
_STANDARD_DIRS = frozenset(
    (PATH, *filter(None, path.split("/")))
    for path in "/ etc home mnt opt root run srv tmp usr usr/lib usr/local var var/lib var/log var/tmp".split()  # noqa: SIM905  # shorter than a list
)
"""The directories that are assumed to exist on every host."""


class OptionValues(Protocol):
    """Tells the values of a task's options, as far as they are known."""

    def texts(self, raw: Any, task: Task) -> list[str]:
        """Return the strings that the option value `raw` comes to."""
        ...

    def sources(self, name: str, task: Task, folder: str) -> list[str]:
        """Return the paths on the host at which `task` may find its source file `name`."""
        ...


class Use(NamedTuple):
    """A task's read or write of `key` and every key below it.

    Attributes:
        assumed: Whether the key is a cautious guess. The task may touch only part of it, or nothing.
        parents: Whether the task creates missing parent directories.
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


def uses_of(task: Task, preview: OptionValues) -> list[Use]:
    """Return what `task` reads and writes, according to its options and its module's footprint."""
    footprint = footprint_of(task)
    uses = [*_path_uses(task, footprint, preview), *_account_uses(task, footprint, preview)]
    if footprint.resource:
        names = preview.texts(task.args.get("name", UNKNOWN), task)
        uses += (
            _named_use(footprint.resource, name.removesuffix(".service"), task.origin, writes=True) for name in names
        )
    if footprint.database or footprint.programs:
        uses.append(Use((footprint.database or PACKAGES,), bool(footprint.database), task.origin, assumed=True))
    if footprint.database == PACKAGES:
        keys = [("user",), ("group",), ("service",), *(path_key(node)[0] for node in PACKAGE_TREES)]
        uses += (Use(key, writes=True, origin=task.origin, assumed=True) for key in keys)
    return list(dict.fromkeys([*uses, *_implied_uses(task, footprint, preview, uses)]))


def _implied_uses(task: Task, footprint: Footprint, preview: OptionValues, uses: Sequence[Use]) -> Iterator[Use]:
    """Yield what `task` touches without naming it: the network, logins, a home directory, packages' files."""
    reads, writes = (Use(_NETWORK, is_write, task.origin, assumed=True) for is_write in (False, True))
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


def _path_uses(task: Task, footprint: Footprint, preview: OptionValues) -> Iterator[Use]:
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


def _relative_source(task: Task, path: str, preview: OptionValues) -> Iterator[Use]:
    """Yield reads of the places where a relative `src` may be found."""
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


def _surely_creates_parents(task: Task) -> bool:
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
    """Return the key for `path`, and whether the key is exact.

    If part of the path is unknown, the key is that of the deepest known directory. For example, `/etc/*.conf` gives
    `(("path", "etc"), False)`.
    """
    if not path.startswith(("/", FACT)) or "," in path:
        return (PATH,), False
    prefix, *rest = _UNCERTAIN_CHARACTER.split(posixpath.normpath(path), maxsplit=1)
    steps = [*filter(None, (posixpath.dirname(prefix) if rest else prefix).split("/"))]
    if steps and steps[0] in _MERGED_INTO_USR:
        steps.insert(0, "usr")
    steps = steps[1:] if steps[:2] == ["var", "run"] else steps
    return (PATH, *steps[:_MAX_KEY_DEPTH]), not rest and len(steps) <= _MAX_KEY_DEPTH


def _account_uses(task: Task, footprint: Footprint, preview: OptionValues) -> Iterator[Use]:
    accounts = [("user", user, task.origin) for user in (task.become_user, task.remote_user)]
    if footprint.writes:
        options = [name for name in _ACCOUNT_OPTIONS if name in task.args]
        accounts += [
            (_ACCOUNT_OPTIONS[name], task.args[name], task.arg_origins.get(name, task.origin)) for name in options
        ]
    for kind, raw, origin in accounts:
        for name in preview.texts(raw, task) if raw else ():
            if name != "root" and not name.isdigit():
                yield _named_use(kind, name, origin, writes=False)
                if kind == "group":  # creating a user also creates a group of the same name
                    yield _named_use("user", name, origin, writes=False)


def _named_use(kind: str, name: str, origin: Origin | None, *, writes: bool) -> Use:
    return (
        Use((kind,), writes, origin, assumed=True)
        if _UNCERTAIN_CHARACTER.search(name)
        else Use((kind, name), writes, origin)
    )


class KeyTree:
    """A node in the tree of keys, with the tasks that most recently used the key.

    Attributes:
        below: The child nodes.
        writer: The last task that wrote the key.
        readers: The tasks that have read the key since that write.
        creator: The task that may have created the directory.
    """

    __slots__ = ("below", "creator", "readers", "tolerant_writers", "writer")

    def __init__(self) -> None:
        self.below: dict[str, KeyTree] = {}
        self.writer: Task | None = None
        self.creator: Task | None = None
        self.readers: list[Task] = []
        # Tasks that write in this directory, and are allowed to fail if it does not exist.
        self.tolerant_writers: list[Task] = []

    def record(self, task: Task, use: Use) -> Iterator[tuple[Task, bool]]:
        """Record a `use` by `task`, and yield `(earlier task, only_parent)` for each task that it must wait for.

        `only_parent` is true if the order matters only because one of the two tasks may create a parent directory.
        """
        node = self
        for depth, step in enumerate(use.key):
            yield from node.conflicts(use)
            if node.creator is not None:
                yield node.creator, True
            if depth and use.key[:depth] not in _STANDARD_DIRS and not node.surely_exists():
                if use.parents:
                    yield from ((writer, True) for writer in node.tolerant_writers)
                    node.creator, node.tolerant_writers = task, []
                elif use.writes and _may_fail(task):
                    node.tolerant_writers.append(task)
            node = node.below.get(step) or node.below.setdefault(step, KeyTree())
        pending = [node]
        while pending:
            inner = pending.pop()
            yield from inner.conflicts(use)
            pending += inner.below.values()
        if use.writes:
            node.writer, node.readers, node.below = task, [], {}
            node.creator = task if use.parents and not use.assumed else None
        else:
            node.readers.append(task)

    def surely_exists(self) -> bool:
        """Whether an earlier task is certain to have created this directory."""
        return self.creator is not None and _surely_creates_parents(self.creator)

    def conflicts(self, use: Use) -> Iterator[tuple[Task, bool]]:
        """Yield the earlier tasks whose use of this very key conflicts with `use`, in the form of `record`."""
        if self.writer is not None:
            yield self.writer, False
        if use.writes:
            yield from ((reader, False) for reader in self.readers)

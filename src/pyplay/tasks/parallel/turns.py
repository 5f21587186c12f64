"""Find the earlier items of a parallel loop that an item must wait for, by the rules of the graph strategy.

Package managers, accounts and edits of one file take turns, in the order of the items. The graph has to guess paths
before the run. Here the arguments are rendered, so they are known.
"""

from __future__ import annotations

import posixpath
from collections import defaultdict
from typing import TYPE_CHECKING, Any

from pyplay.base.dataclass import replace
from pyplay.base.source.booleans import read_boolean
from pyplay.base.source.shapes import is_list
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.footprints import database_of, footprint_of
from pyplay.language.playbook.uses import KeyTree, Use, uses_of

if TYPE_CHECKING:
    from collections.abc import Callable, Hashable, Iterator

    from pyplay.base.source.shapes import ModuleOptions
    from pyplay.language.playbook.model import Task


class Turns:
    """What the items of one loop have touched so far. `finishes` is as in `database_of`."""

    def __init__(self, finishes: Callable[[Task], bool]) -> None:
        self._finishes = finishes
        self._trees: defaultdict[Hashable, KeyTree] = defaultdict(KeyTree)  # by machine
        self._positions: dict[Task, int] = {}

    def add(self, position: int, machine: Hashable, task: Task, args: ModuleOptions) -> set[int]:
        """Note an item that runs `task` with `args`, and return the positions of those that it must wait for.

        Items must be added in their order.
        """
        # The item is known to run, and as whom does not order it among the others.
        item = replace(task, args=_with_full_paths(task, args), when=(), ignore_errors=None, failed_when=())
        item.become_user = item.remote_user = item.check_mode = None
        self._positions[item] = position
        tree = self._trees[machine]
        earlier = {self._positions[other] for use in self._uses(item) for other, _ in tree.record(item, use)}
        return {each for each in earlier if each < position}

    def _uses(self, item: Task) -> Iterator[Use]:
        traits = traits_of(item.resolved_action)
        for use in uses_of(item, _Rendered()):
            # Commands that work in one directory, each with a `creates` of its own, are what `parallel` is for.
            if use.writes or not traits.runs_command:
                yield use
        if database := database_of(item, self._finishes):
            yield Use((database,), writes=True, origin=None)
        if traits.fence or traits.name == "wait_for_connection":  # they close the connection that the others use
            yield Use(("connection",), writes=True, origin=None)
        if traits.name == "fetch":
            yield Use(("controller", _fetched_to(item.args)), writes=True, origin=None)


class _Rendered:
    """The `OptionValues` of an item whose arguments are rendered already."""

    def texts(self, raw: Any, task: Task) -> list[str]:
        if is_list(raw):
            return [text for member in raw for text in self.texts(member, task)]
        return [] if raw is None else [str(raw)]

    def sources(self, name: str, task: Task, folder: str) -> list[str]:
        del name, task, folder
        return []  # they are on the controller


def _with_full_paths(task: Task, args: ModuleOptions) -> dict[str, Any]:
    """Return `args` with a root before each relative path that is written, such as `~/app`.

    Otherwise such a path could be any file, and no two items would run at once. Those of one loop start from the same
    place, so they can be compared with each other.
    """
    full = dict(args)
    for option in footprint_of(task).writes:
        if isinstance(path := args.get(option), str):
            full[option] = posixpath.join("/", str(args.get("chdir") or ""), path)
    return full


def _fetched_to(args: ModuleOptions) -> str:
    """Return a name for the file that `fetch` writes. Items that may write the same file get the same name."""
    dest = str(args.get("dest"))
    if read_boolean(args.get("flat")) and not dest.endswith("/"):
        return dest
    return posixpath.join(dest, posixpath.basename(str(args.get("src"))))

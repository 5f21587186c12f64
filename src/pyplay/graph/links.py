"""Links that tasks create. Access through a link counts as access to its target."""

from __future__ import annotations

import posixpath
import re
from itertools import chain
from typing import TYPE_CHECKING, TypeAlias

from pyplay.graph.resources import PATH, Use, path_key
from pyplay.playbook.action_table import traits_of
from pyplay.playbook.arguments import RAW

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator

    from pyplay.graph.preview import Preview
    from pyplay.playbook.model import Task

Links: TypeAlias = list[tuple[tuple[str, ...], str]]
"""The key of each link, with the path of its target."""

_Index: TypeAlias = dict[tuple[str, ...], Links]
_LN = re.compile(r"""\bln (?:-\S+ )*['"]?([^\s'";&|]+)['"]? ['"]?([^\s'";&|]+)""")
_DESCENDS = frozenset({"follow", "recurse", "remote_src"})
_MOST_USES = 16  # the limit on expanding one use, since links may form a cycle
_MOST_LINKS = 64  # followed for one use, since a host's facts may list any number


def makes_link(task: Task) -> bool:
    """Whether `task` may make a link."""
    if traits_of(task.resolved_action).name == "file":
        return "src" in task.args
    return "ln " in str(_command(task))


def links_of(tasks: Iterable[Task], preview: Preview) -> Links:
    """Return the links that `tasks` make, as far as their paths are known."""
    links: Links = []
    for target, path in (pair for task in tasks for pair in _written(task, preview)):
        key, exact = path_key(path)
        if exact:
            relative = target[:1].isalnum() or target.startswith((".", "_"))
            links.append((key, posixpath.join(posixpath.dirname(path), target) if relative else target))
    return links


def through(links: Links, task: Task, uses: Iterable[Use]) -> list[Use]:
    """Return the `uses` of `task`, including those of the targets of `links`."""
    if not links:
        return list(uses)
    at: _Index = {}
    below: _Index = {}
    descends = not _DESCENDS.isdisjoint(task.args)
    for link in dict.fromkeys(links):
        key = link[0]
        at.setdefault(key, []).append(link)
        for depth in range(len(key)):
            below.setdefault(key[:depth], []).append(link)
    return list(dict.fromkeys(each for use in uses for each in _names(use, at, below, descends=descends)))


def _names(use: Use, at: _Index, below: _Index, *, descends: bool) -> list[Use]:
    """Return `use` under all its names. `at` holds the links by their key, and `below` by each directory above it."""
    names, followed = [use], 0
    for known in names:
        above = (at.get(known.key[: depth + 1], ()) for depth in range(len(known.key)))
        for link, target in chain(*above, below.get(known.key, ()) if descends or known.assumed else ()):
            key, exact = path_key("/".join((target, *known.key[len(link) :])))
            if (other := known._replace(key=key, assumed=known.assumed or not exact)) not in names:
                names.append(other)  # it may lead through another link
            followed += 1
            if len(names) > _MOST_USES or followed > _MOST_LINKS:
                return [use, use._replace(key=(PATH,), assumed=True)]
    return names


def _written(task: Task, preview: Preview) -> Iterator[tuple[str, str]]:
    """Yield the target and the path of each link of `task`."""
    if "src" not in task.args:
        yield from (pair for text in preview.texts(_command(task), task) for pair in _LN.findall(text))
        return
    path = task.args.get("path") or task.args.get("dest") or task.args.get("name")
    yield from ((row[0], row[1]) for row in preview.rows([task.args["src"], path], task) if len(row) == 2)


def _command(task: Task) -> object:
    return task.args.get(RAW) or task.args.get("cmd")

"""Track the symbolic and hard links that tasks create, so that access through a link counts for its target.

A *use* is a task's read or write of a path. Paths are represented as keys, such as `("path", "etc", "hosts")`. Both are
defined in `language.playbook.uses`.
"""

import posixpath
import re
from collections.abc import Iterable, Iterator
from itertools import chain

from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.arguments import RAW
from pyplay.language.playbook.model import Task
from pyplay.language.playbook.uses import PATH, Use, path_key
lazy from pyplay.scheduler.graph.preview import Preview

type Links = list[tuple[tuple[str, ...], str]]
"""The key of each link, with the path of its target."""

type _Index = dict[tuple[str, ...], Links]
_LN = re.compile(r"""\bln (?:-\S+ )*['"]?([^\s'";&|]+)['"]? ['"]?([^\s'";&|]+)""")
_RECURSIVE_OPTIONS = frozenset({"follow", "recurse", "remote_src"})
_MAX_ALIASES = 16  # the most alternative paths for one use, because links may form a cycle
_MAX_LINKS = 64  # the most links to follow for one use, because a host's facts may list any number of links


def makes_link(task: Task) -> bool:
    """Whether `task` may make a link."""
    if traits_of(task.resolved_action).name == "file":
        return "src" in task.args
    return "ln " in str(_command(task))


def links_of(tasks: Iterable[Task], preview: Preview) -> Links:
    """Return the links that `tasks` make, as far as their paths are known."""
    links: Links = []
    for target, path in (pair for task in tasks for pair in _link_pairs(task, preview)):
        key, exact = path_key(path)
        if exact:
            relative = target[:1].isalnum() or target.startswith((".", "_"))
            links.append((key, posixpath.join(posixpath.dirname(path), target) if relative else target))
    return links


def follow_links(links: Links, task: Task, uses: Iterable[Use]) -> list[Use]:
    """Return the `uses` of `task`, plus a use of the target for each path that goes through one of `links`."""
    if not links:
        return list(uses)
    links_at: _Index = {}
    links_below: _Index = {}
    descends = not _RECURSIVE_OPTIONS.isdisjoint(task.args)
    for link in dict.fromkeys(links):
        key = link[0]
        links_at.setdefault(key, []).append(link)
        for depth in range(len(key)):
            links_below.setdefault(key[:depth], []).append(link)
    return list(
        dict.fromkeys(alias for use in uses for alias in _aliases(use, links_at, links_below, descends=descends))
    )


def _aliases(use: Use, links_at: _Index, links_below: _Index, *, descends: bool) -> list[Use]:
    """Return `use`, and an equivalent use for every other path that reaches the same file through links.

    `links_at` indexes the links by their own key, and `links_below` indexes them by each parent directory. If there
    are too many links or aliases, the task is assumed to touch every path.
    """
    aliases, followed = [use], 0
    for alias in aliases:
        above = (links_at.get(alias.key[: depth + 1], ()) for depth in range(len(alias.key)))
        for link, target in chain(*above, links_below.get(alias.key, ()) if descends or alias.assumed else ()):
            key, exact = path_key("/".join((target, *alias.key[len(link) :])))
            if (other := alias._replace(key=key, assumed=alias.assumed or not exact)) not in aliases:
                aliases.append(other)  # it may lead through another link
            followed += 1
            if len(aliases) > _MAX_ALIASES or followed > _MAX_LINKS:
                return [use, use._replace(key=(PATH,), assumed=True)]
    return aliases


def _link_pairs(task: Task, preview: Preview) -> Iterator[tuple[str, str]]:
    """Yield the target and the path of each link of `task`."""
    if "src" not in task.args:
        yield from (pair for text in preview.texts(_command(task), task) for pair in _LN.findall(text))
        return
    path = task.args.get("path") or task.args.get("dest") or task.args.get("name")
    yield from ((row[0], row[1]) for row in preview.rows([task.args["src"], path], task) if len(row) == 2)


def _command(task: Task) -> object:
    return task.args.get(RAW) or task.args.get("cmd")

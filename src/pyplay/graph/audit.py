"""Finding pairs of tasks that seem to share something although no edge orders them."""

from __future__ import annotations

import re
from collections import defaultdict
from typing import TYPE_CHECKING, NamedTuple

from pyplay.graph.algorithms import ancestors
from pyplay.graph.kinds import kind_of
from pyplay.graph.resources import PATH, Use, path_key

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping, Sequence

    from pyplay.graph.analysis import HostGroup
    from pyplay.graph.build import Draft
    from pyplay.plan.model import Step
    from pyplay.playbook.model import Task

_PATH = re.compile(r"""(?:(?<![\w/:.\0~}-])/|<ansible_[^>]*>/)[^\s'"`;|&<>(),]+""")
_HARMLESS = ("/bin/", "/dev/", "/proc/", "/sbin/", "/usr/bin/", "/usr/sbin/")
_NETWORK = ("/etc/hosts", "/etc/resolv.conf", "/etc/ssl", "/etc/pki", "/etc/ssh", "/etc/gitconfig", "/root/.ssh")


class Finding(NamedTuple):
    """Two tasks that may run at the same time, and what they share."""

    first: Task
    second: Task
    shared: str


def audit(draft: Draft, group: HostGroup, steps: Mapping[Task, Sequence[Step]]) -> list[Finding]:
    """Return the findings in a built graph, by more evidence than edges are made of; `steps` are those of a plan."""
    uses = [(task, use) for task in draft.entries for use in _evidence(task, group, steps.get(task, ()))]
    uses += list(_through_links(uses, group))
    users: defaultdict[tuple[str, ...], list[tuple[Task, Use]]] = defaultdict(list)
    for task, use in uses:
        users[use.key].append((task, use))
    before = ancestors(draft.graph.needs)
    findings: dict[tuple[int, int], Finding] = {}
    for task, use in uses:
        for other, theirs in (each for depth in range(len(use.key)) for each in users.get(use.key[: depth + 1], ())):
            first, second = sorted((task, other), key=draft.entries.__getitem__)
            low, high = draft.entries[first], draft.entries[second]
            if low != high and (use.writes or theirs.writes) and not (before[high] >> low | before[low] >> high) & 1:
                shared = "(hidden by no_log)" if task.no_log or other.no_log else use.name
                findings.setdefault((low, high), Finding(first, second, shared))
    return [findings[pair] for pair in sorted(findings)]


def _evidence(task: Task, group: HostGroup, steps: Sequence[Step]) -> Iterator[Use]:
    kind = kind_of(task)
    yield from (use for use in group.uses[task] if not use.assumed)
    paths: dict[str, bool] = dict.fromkeys(_NETWORK if kind.downloads else (), False)
    if not kind.independent:
        values = [value for option, value in task.args.items() if option not in kind.reads]
        mentioned = (path for text in group.preview.texts(values, task) for path in _PATH.findall(text))
        writes = task.changed_when != (False,)
        paths.update((path, writes) for path in mentioned if not path.startswith(_HARMLESS))
    for resource in (each for step in steps for each in step.resources if not each.implied):
        paths.update(dict.fromkeys(resource.writes, True))
        if resource.id.kind == PATH:
            paths.setdefault(resource.id.identity, bool(kind.writes))
        else:
            yield Use(tuple(resource.id), resource.changes, task.origin)
    yield from (Use(path_key(path)[0], writes, task.origin) for path, writes in paths.items())


def _through_links(uses: Sequence[tuple[Task, Use]], group: HostGroup) -> Iterator[tuple[Task, Use]]:
    """Yield the uses of paths below links that the play makes, under the links' targets."""
    for maker, own in group.uses.items():
        if maker.args.get("state") in ("link", "hard"):
            links, targets = ([use.key for use in own if use.key[0] == PATH and use.writes is w] for w in (True, False))
            for link, target in zip(links, targets, strict=False):
                for task, use in uses:
                    if task is not maker and use.key[: len(link)] == link:
                        yield task, use._replace(key=(*target, *use.key[len(link) :]))

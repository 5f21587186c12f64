"""Find pairs of tasks that may run at the same time although they seem to share a file, name or variable.

This implements `pyplay graph --audit`. The findings are hints for the user, and never become edges of the graph.
A task's *footprint* says which options of its module name things that it reads or writes (see `footprints.py`).
"""

from __future__ import annotations

import posixpath
import re
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import NamedTuple

from pyplay.language.playbook.footprint import PACKAGES
from pyplay.language.playbook.footprints import footprint_of
from pyplay.language.playbook.model import Task
from pyplay.language.playbook.uses import PATH, UNKNOWN, Use, path_key
from pyplay.scheduler.graph.algorithms import ancestors
from pyplay.scheduler.graph.links import Links, follow_links
from pyplay.scheduler.graph.variables import templates_in
lazy from pyplay.ledger.resources.model import Resource
lazy from pyplay.scheduler.graph.analysis import HostGroup
lazy from pyplay.scheduler.graph.build import Draft
lazy from pyplay.scheduler.graph.profiles import Profile, Profiles

_PATH = re.compile(r"""(?:(?<![\w/:.\0~}-])/|<ansible_[^>]*>/)[^\s'"`;|&<>(),]+""")
_REDIRECTION = re.compile(r"""(?:>\s*|\b(?:tee|touch|mkdir|rm)\s+(?:-\S+\s+)*)['"]?([\w.~][\w./-]*)""")
_WORD = re.compile(r"[\w./+:~-]+")
_SYSTEM_DIRS = ("/bin/", "/dev/", "/proc/", "/sbin/", "/usr/bin/", "/usr/sbin/")
_NAME, _PRODUCT, _VARIABLE = "the name", "the software", "the variable"


class Finding(NamedTuple):
    """Two tasks that may run at the same time, and what they share."""

    first: Task
    second: Task
    shared: str


class _Clue(NamedTuple):
    """A word, such as a file name, that a task either creates or only mentions. `provides` is true if it creates it.

    A task that creates the word is related to each task that mentions it. Two tasks that create it are not related.
    """

    kind: str
    word: str
    provides: bool


def audit(
    draft: Draft, group: HostGroup, profiles: Profiles, planned: Mapping[Task, Sequence[Resource]], links: Links
) -> list[Finding]:
    """Return the suspicious pairs of tasks in `draft`, whose graph must already be built.

    The audit accepts weaker evidence than an edge does, such as a path inside a shell command. `planned` has the
    resources that a plan reports for the tasks, if there is a plan.
    """
    uses = {
        task: follow_links(links, task, _suspected_uses(task, group, planned.get(task, ()))) for task in draft.entries
    }
    clues = {
        task: [*_name_clues(task, group), *_variable_clues(task, profiles[task], profiles)] for task in draft.entries
    }
    before = ancestors(draft.graph.needs)
    findings: dict[tuple[int, int], Finding] = {}
    for pairs in (_sharing_resources(uses), _sharing_words(clues)):
        for task, other, what in pairs:
            first, second = sorted((task, other), key=draft.entries.__getitem__)
            low, high = draft.entries[first], draft.entries[second]
            # Report the pair only if neither task is an ancestor of the other. `before` holds bit sets.
            if low != high and not (before[high] >> low | before[low] >> high) & 1:
                shared = "(hidden by no_log)" if task.no_log or other.no_log else what
                findings.setdefault((low, high), Finding(first, second, shared))
    return [findings[pair] for pair in sorted(findings)]


def _sharing_resources(uses: Mapping[Task, Iterable[Use]]) -> Iterator[Finding]:
    all_uses = [(task, use) for task, task_uses in uses.items() for use in dict.fromkeys(task_uses)]
    users: defaultdict[tuple[str, ...], list[tuple[Task, Use]]] = defaultdict(list)
    for task, use in all_uses:
        users[use.key].append((task, use))
    for task, use in all_uses:
        above = (user for depth in range(len(use.key)) for user in users.get(use.key[: depth + 1], ()))
        yield from (Finding(task, other, use.name) for other, other_use in above if use.writes or other_use.writes)


def _sharing_words(clues: Mapping[Task, Iterable[_Clue]]) -> Iterator[Finding]:
    tasks: defaultdict[_Clue, list[Task]] = defaultdict(list)
    for task, clue in ((task, clue) for task, own in clues.items() for clue in own):
        tasks[clue].append(task)
    for clue in (clue for clue in tasks if clue.provides and clue.word):
        for other in tasks.get(clue._replace(provides=False), ()):
            yield from (Finding(task, other, f"{clue.kind} {clue.word}") for task in tasks[clue])


def _texts(task: Task, group: HostGroup) -> list[str]:
    """Return the texts in which a task may mention a file or name that its footprint does not cover.

    These are its lookups and some of its option values.
    """
    footprint = footprint_of(task)
    lookups = [text for text in templates_in((task.args, task.loop, task.vars)) if "lookup" in text or "query" in text]
    values = [
        value
        for option, value in task.args.items()
        if option == "validate" or not (footprint.independent or option in footprint.reads)
    ]
    return [*lookups, *group.preview.texts(values, task)]


def _suspected_uses(task: Task, group: HostGroup, planned: Sequence[Resource]) -> Iterator[Use]:
    """Yield what `task` may read or write, including paths that its options mention or that a plan reports."""
    footprint = footprint_of(task)
    yield from (use for use in group.uses[task] if not use.assumed)
    writes = task.changed_when != (False,) and not footprint.independent
    mentioned = (path for text in _texts(task, group) for path in _PATH.findall(text))
    paths = {path: writes and not path.startswith(_SYSTEM_DIRS) for path in mentioned}
    for resource in (reported for reported in planned if not reported.implied):
        paths.update(dict.fromkeys(resource.writes, True))
        if resource.id.kind == PATH:
            paths.setdefault(resource.id.identity, bool(footprint.writes))
        else:
            yield Use(tuple(resource.id), resource.changes, task.origin)
    yield from (Use(path_key(path)[0], writes, task.origin) for path, writes in paths.items())


def _name_clues(task: Task, group: HostGroup) -> Iterator[_Clue]:
    """Yield the names of files, packages, services and accounts that `task` makes or mentions."""
    footprint, texts = footprint_of(task), _texts(task, group)
    written_paths = [use.key[1:] for use in group.uses[task] if use.key[0] == PATH and use.writes and not use.assumed]
    created = [name for text in texts for name in _REDIRECTION.findall(text)]
    created += group.preview.texts([task.args.get(option) for option in footprint.writes], task)
    if footprint.resource or footprint.database == PACKAGES:
        names = [name.removesuffix(".service") for name in group.preview.texts(task.args.get("name"), task)]
        created += names
        yield from (_Clue(_PRODUCT, name, provides=True) for name in names if UNKNOWN not in name)
    yield from (_Clue(_PRODUCT, step.partition(".")[0], provides=False) for key in written_paths for step in key)
    urls = group.preview.texts(task.args.get("url"), task)  # the host may serve what another task writes
    url_names = {posixpath.basename(url) for url in urls}
    yield from (_Clue(_NAME, name, provides=True) for name in map(posixpath.basename, created) if name not in url_names)
    words = (word for text in (*texts, *urls) for word in _WORD.findall(text))
    bare_words = (word for word in words if not word.startswith("/") or word.startswith(_SYSTEM_DIRS))
    yield from (_Clue(_NAME, posixpath.basename(word), provides=False) for word in bare_words)


def _variable_clues(task: Task, profile: Profile, profiles: Profiles) -> Iterator[_Clue]:
    """Yield the variables that `task` sets. If it may read any variable, also yield those that other tasks set."""
    yield from (_Clue(_VARIABLE, name, provides=True) for name in profile.sets)
    if profile.reads_any and task.depends_on:
        yield from (_Clue(_VARIABLE, name, provides=False) for name in profiles.changing)

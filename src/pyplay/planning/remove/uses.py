"""Find the resources that a task relies on without managing them, such as the directory in which a command runs.

Say that the task which made `/srv/app` is deleted, but a command still has `chdir: /srv/app`. No task manages the
directory any more, yet pruning it would break the next run. So a prune keeps what is found here.
"""

from __future__ import annotations

import posixpath
import re
from fnmatch import fnmatchcase
from typing import TYPE_CHECKING

from pyplay.ledger.resources.kinds import kind_of
from pyplay.ledger.resources.model import Change, ResourceId
from pyplay.planning.remove.order import needs_of, users_of

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator

    from pyplay.ledger.model import LedgerEntry
    from pyplay.planning.model.steps import Step

_EXPANDED_ON_HOST = re.compile(r"^~[^/]*|\$\w+|\$\{\w+\}")
_MAX_LINKS = 8  # links that are followed in one path; they may form a cycle


class Uses:
    """Works out which recorded paths a step (a planned task or loop item) relies on.

    `entries` are the ledger's entries for one machine. The paths in `chdir` and `creates` are read from the step's
    arguments, because the plan may not have run the step in check mode. A part of a path that only the host could
    resolve, such as `~`, matches any text.
    """

    def __init__(self, entries: Iterable[LedgerEntry]) -> None:
        paths = [entry for entry in entries if kind_of(entry.key.kind).is_container]
        self._paths = [entry.key.identity for entry in paths]
        targets = {entry.key.identity: (entry.attributes or {}).get("target") for entry in paths}
        self._links = {path: target for path, target in targets.items() if isinstance(target, str)}

    def of(self, step: Step, *, unknown_prefix: bool = False) -> Iterator[ResourceId]:
        """Yield the user that `step` runs as, its sources and links, and the paths in its `chdir` and `creates`.

        The directories and checkouts that contain those paths are included. Set `unknown_prefix` if a path's start is
        unknown; `/app` then also matches `/srv/app`.
        """
        yield from users_of(step.route)
        patterns = _patterns(step, unknown_prefix=unknown_prefix)
        matched = [path for pattern in patterns for path in self._matches(pattern)]
        for path in (*_sources(step), *matched):
            resource = ResourceId("path", path)
            yield from (resource, ResourceId("checkout", path), *sorted(needs_of(resource, ())))

    def _matches(self, pattern: str) -> Iterator[str]:
        """Yield `pattern` and the recorded paths that it matches, before and after following each recorded link."""
        for _ in range(_MAX_LINKS):
            yield pattern
            if any(character in pattern for character in "*?["):
                yield from (path for path in self._paths if fnmatchcase(path, pattern))
            path_and_parents = (pattern[:end] for end, character in enumerate(f"{pattern}/") if character == "/")
            link = next((path for path in path_and_parents if path in self._links), None)
            if link is None:
                return
            target = posixpath.join(posixpath.dirname(link), self._links[link])
            pattern = posixpath.normpath(target + pattern.removeprefix(link))


def _sources(step: Step) -> Iterator[str]:
    """Yield the paths on the host that the resources of `step` are made from, or that its `creates` looks for."""
    creates = (step.arguments or {}).get("creates")
    for resource in step.resources:
        is_needed = creates if resource.change is Change.READ else resource.after is not None
        if kind_of(resource.id.kind).needs_its_reads and is_needed:
            yield from (path.rstrip("/") for path in resource.reads)


def _patterns(step: Step, *, unknown_prefix: bool) -> Iterator[str]:
    """Yield shell patterns for the `chdir` and `creates` of `step`.

    `chdir: ~/app` with `creates: build` gives `*/app` and `*/app/build`.
    """
    directory = "*"  # where a relative path starts: anywhere, until `chdir` has been read
    for option in ("chdir", "creates"):
        value = (step.arguments or {}).get(option)
        if not isinstance(value, str):
            continue
        text = _EXPANDED_ON_HOST.sub("*", value)
        is_anchored = text.startswith(("/", "*/"))
        pattern = posixpath.normpath(text if is_anchored else f"{directory}/{text}")
        if pattern.strip("*/."):  # one without any name in it could match every path
            directory = f"*{pattern}" if unknown_prefix else pattern
            yield directory
            yield pattern

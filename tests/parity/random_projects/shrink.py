"""Shrinks a project: parts are removed as long as the two implementations still differ in the same way."""

from __future__ import annotations

import copy
import time
from typing import TYPE_CHECKING, Any

from random_projects.generate import Project

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator

Place = tuple[Any, ...]  # keys and indexes from `files` down


def shrink(project: Project, still: Callable[[Project], bool], seconds: float) -> Project:
    """Return a smaller project for which `still` is true, found within `seconds`."""
    end = time.monotonic() + seconds
    smaller = True
    while smaller:
        smaller = False
        for candidate in _candidates(project):
            if time.monotonic() > end:
                return project
            if still(candidate):
                project, smaller = candidate, True
                break
    return project


def _candidates(project: Project) -> Iterator[Project]:
    """Yield projects with one part less, large parts first."""
    if project.arguments:
        yield Project(project.files, [])
    for keep in (0, 1):  # everything but the plays' core at once
        files = {
            k: v
            for k, v in project.files.items()
            if k in ("hosts.yml", "site.yml") or (keep and not k.startswith(("roles/", "group_vars/", "host_vars/")))
        }
        if len(files) < len(project.files):
            yield Project(files, project.arguments)
    places = sorted(_places(project.files, ()), key=lambda place: (len(place), -_size(_at(project.files, place))))
    for place in places:
        yield _without(project, place)
    for place in places:
        value = _at(project.files, place)
        if isinstance(value, dict) and "block" in value and len(place) > 1 and isinstance(place[-1], int):
            changed = copy.deepcopy(project)
            parent = _at(changed.files, place[:-1])
            parent[place[-1] : place[-1] + 1] = value["block"]
            yield changed


def _places(value: Any, place: Place) -> Iterator[Place]:
    items = value.items() if isinstance(value, dict) else enumerate(value) if isinstance(value, list) else ()
    for key, inner in items:
        here = (*place, key)
        if here not in (("hosts.yml",), ("site.yml",)) and key not in (
            "hosts",
            "all",
            "ansible_connection",
            "ansible_python_interpreter",
            "gather_facts",
        ):
            yield here
        if len(here) < 9:
            yield from _places(inner, here)


def _at(value: Any, place: Place) -> Any:
    for key in place:
        value = value[key]
    return value


def _size(value: Any) -> int:
    return len(str(value))


def _without(project: Project, place: Place) -> Project:
    changed = copy.deepcopy(project)
    del _at(changed.files, place[:-1])[place[-1]]
    return changed

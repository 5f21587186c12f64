"""Find the files that tasks name by a relative path, in roles and next to task files and the playbook.

For each directory of the search path, its subdirectory `files/` (or `templates/`, `vars/`) is tried first, and then the
directory itself. For a `tasks/` directory, its parent is searched before it.
Source: https://docs.ansible.com/ansible/latest/playbook_guide/playbook_pathing.html, and observation.
"""

# ruff: noqa: PTH117, PTH118, PTH119, PTH120  # pathlib would normalize the paths

import os
from collections.abc import Iterator, Sequence

from pyplay.base.source import inputs, read_log


def candidates(search_path: Sequence[str], basedir: str, subdir: str, name: str) -> Iterator[str]:
    """Yield the paths where the file `name` may be, best first, without looking at the disk."""
    name = inputs.expanduser(name)
    if os.path.isabs(name):
        yield os.path.normpath(name)
        return
    seen: set[str] = set()
    for directory in search_directories(search_path, basedir, subdir):
        path = os.path.normpath(os.path.join(directory, name))
        if path not in seen:
            seen.add(path)
            yield path


def search_directories(search_path: Sequence[str], basedir: str, subdir: str) -> Iterator[str]:
    """Yield the directories to search for files of the kind `subdir` (`files`, `templates`, …), best first."""
    for place in (*search_path, basedir or os.curdir):
        root = inputs.abspath(inputs.expanduser(place))
        if os.path.basename(root) == "tasks":
            parent = os.path.dirname(root)
            yield from _with_subdir(parent, subdir)
        yield from _with_subdir(root, subdir)


def _with_subdir(root: str, subdir: str) -> Iterator[str]:
    if subdir and os.path.basename(root) != subdir:
        yield os.path.join(root, subdir)
    yield root


def find_file(search_path: Sequence[str], basedir: str, subdir: str, name: str) -> str | None:
    """Return the absolute path of the first file (or directory) `name` that exists, or None if there is none."""
    path = next(filter(inputs.exists, candidates(search_path, basedir, subdir, name)), None)
    read_log.note(read_log.FILE, name, path or "")
    return path


def find_in_role_tasks(search_path: Sequence[str], basedir: str, name: str) -> str | None:
    """Return the path of the file `name` in a role's `tasks/` directory, or None.

    This applies only to task files in a subdirectory. For a task in `tasks/debian/main.yml`, lookups also search
    `tasks/`, although modules do not.
    Source: observed with ansible-core 2.21.
    """
    for place in search_path:
        tasks = os.path.dirname(place)
        role_directory = os.path.dirname(tasks)
        if os.path.basename(tasks) == "tasks" and role_directory != basedir and role_directory in search_path:
            path = os.path.normpath(os.path.join(tasks, name))
            if inputs.exists(path):
                return path
    return None

"""Locate task files, roles and playbooks.

Source: the Ansible documentation, "Search paths", and the observed behaviour of ansible-core 2.21.
"""

import os
from collections.abc import Iterator, Sequence

from pyplay.base.diagnostics.model import Origin
from pyplay.base.source import inputs
from pyplay.base.source.paths import suffix
from pyplay.language.collections.finder import owner_of, split_name
from pyplay.language.playbook.workspace import Workspace, similar_file
lazy from pyplay.language.playbook.context import Context

join, dirname = os.path.join, os.path.dirname
EXTENSIONS = (".yml", ".yaml", ".json", "")
_IMPLICIT_FILES = ("main", "argument_specs")  # role files that are loaded although the playbook does not name them


def find_tasks_file(workspace: Workspace, name: str, context: Context, *, static: bool) -> str | None:
    """Return the path of the task file `name`, or None. `static` is true for an import, and false for an include."""
    return workspace.first_existing(map(os.path.normpath, _tasks_candidates(workspace, name, context, static=static)))


def _tasks_candidates(workspace: Workspace, name: str, context: Context, *, static: bool) -> Iterator[str]:
    name = inputs.expanduser(name)
    if os.path.isabs(name):  # noqa: PTH117
        yield name
        return
    if collection := _collection_file(workspace, name, "tasks"):
        yield collection
    subdir = "handlers" if context.handler else "tasks"
    if context.role:
        own = [join(context.role.path, subdir, name), join(context.role.path, "tasks", name)]
        nested = [join(context.role.path, subdir, *parts, name) for parts in _nested_dirs(context.include_dirs)]
        yield from nested + own if static else own + nested
    else:
        for parts in _nested_dirs(context.include_dirs):
            yield join(context.play.basedir, *parts, name)
        if not static:
            yield join(context.play.basedir, name)
    yield join(dirname(context.file), name)
    if context.role:
        yield join(context.role.path, name)
    yield join(context.play.basedir, subdir, name)
    yield join(context.play.basedir, name)


def _nested_dirs(dirs: Sequence[str]) -> Iterator[tuple[str, ...]]:
    """Yield ever longer paths made of the directories of the enclosing includes, which are given nearest first.

    For example, `["c", "b", "a"]` yields `("c",)`, `("b", "c")` and `("a", "b", "c")`.
    """
    for depth in range(1, len(dirs) + 1):
        parts = tuple(part for part in reversed(dirs[:depth]) if part)
        if parts:
            yield parts


def searched_for_tasks(workspace: Workspace, name: str, context: Context, *, static: bool) -> list[str]:
    """Return the paths searched for the task file `name`, in order."""
    return list(dict.fromkeys(map(os.path.normpath, _tasks_candidates(workspace, name, context, static=static))))


def report_missing_tasks_file(workspace: Workspace, name: str, context: Context, origin: Origin | None) -> None:
    """Record that the task file `name` is missing, listing the paths searched."""
    searched = searched_for_tasks(workspace, name, context, static=True)
    hint = next((text for path in searched if (text := similar_file(path))), "")
    workspace.error(
        "missing-file", f"task file '{name}' not found", origin, length=len(name), hint=hint,
        notes=[f"searched: {', '.join(searched)}"],
    )  # fmt: skip


# roles


def find_role(
    workspace: Workspace, name: str, context: Context, *, sibling_dir: str | None = None
) -> tuple[str, str] | None:
    """Return the path and full name of the role `name`, or None if it is not found.

    `sibling_dir` is the directory that contains the calling role. It is searched, too. As in ansible-core, links in the
    path are resolved, unless the role is part of a collection.
    """
    for candidate in _role_candidates(workspace, name, context, sibling_dir):
        path, full = candidate
        if inputs.is_dir(path):
            if owner := owner_of(path):
                workspace.collections.find(owner)  # warns if the collection requires another version of ansible-core
                return os.path.normpath(path), full
            return inputs.realpath(path), full
    return None


def searched_for_role(workspace: Workspace, name: str, context: Context, sibling_dir: str | None) -> list[str]:
    """Return the directories that are searched for the role `name`."""
    return list(dict.fromkeys(dirname(path) for path, _ in _role_candidates(workspace, name, context, sibling_dir)))


def _role_candidates(
    workspace: Workspace, name: str, context: Context, sibling_dir: str | None
) -> Iterator[tuple[str, str]]:
    if os.path.isabs(name) or name.startswith("~"):  # noqa: PTH117
        yield inputs.expanduser(name), name
        return
    basedir = context.play.basedir
    if parts := split_name(name):
        *subdirs, own = parts[1].split(".")  # ansible-core omits the subdirectory from the role's name
        for root in workspace.collections.roots:
            yield join(root, *parts[0].split("."), "roles", *subdirs, own), f"{parts[0]}.{own}"
    for collection in context.fields.get("collections", ()):
        for root in workspace.collections.roots:
            yield join(root, *str(collection).split(".", 1), "roles", name), f"{collection}.{name}"
    places = [join(basedir, "roles"), *workspace.settings.roles_path]
    places += [sibling_dir] if sibling_dir else []
    places.append(basedir)
    for place in places:
        yield os.path.normpath(join(place, name)), name  # the directory before a `..` need not exist


def _collection_file(workspace: Workspace, name: str, kind: str) -> str | None:
    """If `name` has the form `namespace.collection.file`, return the path of that file. Otherwise return None.

    `kind` is the collection's subdirectory, "playbooks" or "tasks".
    """
    parts = split_name(name)
    collection = workspace.collections.find(parts[0]) if parts else None
    if parts is None or collection is None:
        return None
    base = join(collection.directory(kind), *parts[1].split("."))
    return workspace.first_existing(base + extension for extension in EXTENSIONS)


def find_playbook(workspace: Workspace, name: str, basedir: str) -> str:
    """Resolve the file name in an import_playbook. The returned path might not exist.

    `basedir` is the directory of the importing playbook.
    """
    name = inputs.expanduser(name)
    local = os.path.normpath(join(basedir, name))
    if workspace.find_file(local):
        return local
    return _collection_file(workspace, name, "playbooks") or local


def role_file(workspace: Workspace, role_path: str, kind: str, name: str) -> str | None:
    """Return the path of the file `name` in the role's directory `kind` (tasks, vars …), or None if it is missing.

    `name` may lack its extension. A name that the user gave, as with `tasks_from`, is first tried exactly as written.
    Source: observed with ansible-core 2.21.
    """
    if not inputs.is_dir(join(role_path, kind)) and not os.path.isabs(name):  # noqa: PTH117  # fast path
        return None
    base = os.path.normpath(join(role_path, kind, name))
    endings = EXTENSIONS if name in _IMPLICIT_FILES else ("", *EXTENSIONS[:-1])
    found = workspace.first_existing(base + ending for ending in endings)
    if not found and (unread := workspace.first_existing(_in_capitals(base, name))):
        message = f"{unread} is not read, because its name or extension is not in lower case"
        workspace.warn("role-file", message, Origin(unread), hint=f"rename it to {name}{suffix(unread).lower()}")
    return found


def _in_capitals(base: str, name: str) -> Iterator[str]:
    """Yield the paths of a role's file as people misspell them. `base` is its path without an extension."""
    others = (name.capitalize(), name.upper()) if name in _IMPLICIT_FILES else ()
    for ending in EXTENSIONS[:-1]:
        yield base + ending.upper()
        yield from (join(dirname(base), other + each) for other in others for each in (ending, ending.upper()))

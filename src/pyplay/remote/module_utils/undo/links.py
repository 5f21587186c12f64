"""Find the symbolic links that a removal would leave dangling, and remove or restore those that go with their target.

The controller decides which links go. It lists them in the `links` of the target's item, each as a path and its text.
"""

import os

from pyplay.remote.module_utils import json_text
from pyplay.remote.module_utils.mounts import Mounts, paths_on_the_way
from pyplay.remote.module_utils.undo.context import DONE, LeftInPlace, OpenPath, UndoContext
from pyplay.remote.module_utils.undo.packing import decode, encode, pack, unpack

TYPE_CHECKING = False  # `typing` is slow to import
if TYPE_CHECKING:
    from typing import Any, Callable

_MAX_ENTRIES = 200000


def find(context: UndoContext, item: dict) -> str:
    """Report the working links that lead to or through one of the `paths`, each with its text and that path.

    The `trees` are searched at any depth, and the `directories` only at the top.
    """
    mounts, removed, found = Mounts(), set(item["paths"]), []
    for link in _links_in(item["trees"], item["directories"], mounts):
        if mounts.blocking(link) or not os.path.exists(link) or removed.intersection(_at_and_above(link)):
            continue
        target = next((path for path in paths_on_the_way(link) if path in removed), None)
        if target:
            found.append([link, os.readlink(link), target])
    context.reports[item["id"]] = {"links": found}
    return DONE


def _at_and_above(path: str) -> list:
    return [path[:end] for end, character in enumerate(path + "/") if character == "/"]


def _links_in(trees: list, directories: list, mounts: Mounts) -> list:
    pending = [(path, False) for path in directories] + [(path, True) for path in trees]
    seen, links, count = set(), [], 0
    while pending and count < _MAX_ENTRIES:
        path, is_tree = pending.pop()
        directory = "" if mounts.blocking(path) else os.path.realpath(path)
        if not directory or directory in seen:
            continue
        seen.add(directory)
        try:
            entries = list(os.scandir(directory))
        except OSError:
            continue
        count += len(entries)
        links += [entry.path for entry in entries if entry.is_symlink()]
        if is_tree:
            local = (entry for entry in entries if entry.path not in mounts.doubtful)
            pending += [(entry.path, True) for entry in local if entry.is_dir(follow_symlinks=False)]
    return sorted(links)


def undo_with_links(undo: "Callable[[UndoContext, dict], object]", context: UndoContext, item: dict) -> object:
    """Call `undo` for `item`. Then remove the links that go with it, or restore those that went with it."""
    links = [[path, text] for path, text in item.get("links") or () if _has_text(context, path, text)]
    if not all(os.access(os.path.dirname(path), os.W_OK) for path, _ in links):
        raise LeftInPlace("a link points to it, and its task's user cannot remove that")
    outcome = undo(context, item)
    for path, _ in links:
        with OpenPath(context, path) as link:
            if link.file_stat is not None:
                link.remove()
    undo_data = context.reports.get(item["id"], {}).get("kept")
    if links and undo_data is not None:
        undo_data["linked"] = pack(encode(json_text.write(links, str)))
    if item.get("returns") and item["kept"].get("linked") and not context.check:
        saved: "Any" = json_text.read(decode(unpack(item["kept"]["linked"])))
        for path, text in saved:
            with OpenPath(context, path) as link:
                if link.parent is not None and link.file_stat is None:
                    os.symlink(text, link.name, dir_fd=link.parent)
    return outcome


def _has_text(context: UndoContext, path: str, text: str) -> bool:
    return path not in context.gone and os.path.islink(path) and os.readlink(path) == text

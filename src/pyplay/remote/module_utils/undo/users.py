"""Complete a user that the module `user` has recreated. `revert` lists the keys of an `item`."""

from typing import Any

from pyplay.remote.module_utils import accounts
from pyplay.remote.module_utils.undo.context import DONE


def undo(context: Any, item: dict) -> str:
    """Give a user the subordinate ids again that own the files of its containers. Return DONE, or why not."""
    arguments = []
    for kind, start, count in (text.split(":") for text in item["kept"]["subordinate_ids"].split()):
        first, last = int(start), int(start) + int(count) - 1
        for other_kind, user, other_first, other_count in accounts.subordinate_ids():
            if other_kind == kind and user != item["id"] and other_first <= last and first < other_first + other_count:
                return "cannot be undone: its subordinate IDs now belong to %s" % user
        arguments += ["--add-%ss" % kind, "%d-%d" % (first, last)]
    module = context.module
    module.run_command([module.find_program("usermod", required=True), *arguments, item["id"]], check=True)
    return DONE

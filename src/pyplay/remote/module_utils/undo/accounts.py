"""What the modules `group` and `user` cannot do when they remove an account, or bring it back.

An `item` describes one resource to undo. `take_back` lists its keys.
"""

import pwd

from pyplay.remote.module_utils import accounts
from pyplay.remote.module_utils.undo.context import DONE, GONE, LeftInPlace


def undo(context, item):
    """Check that a group may be removed, or complete a user that has come back."""
    return _check_group(item) if item["kind"] == "group" else _restore_ranges(context, item)


def _restore_ranges(context, item):
    """Give a user the subordinate ids again that own the files of its containers. Return DONE, or why not."""
    arguments = []
    for kind, start, count in (text.split(":") for text in item["kept"]["subordinate_ids"].split()):
        first, last = int(start), int(start) + int(count) - 1
        for other_kind, user, other_first, other_count in accounts.subordinate_ids():
            if other_kind == kind and user != item["id"] and other_first <= last and first < other_first + other_count:
                return "cannot be undone: its subordinate ids, which %s has now" % user
        arguments += ["--add-%ss" % kind, "%d-%d" % (first, last)]
    module = context.module
    module.run_command([module.find_program("usermod", required=True), *arguments, item["id"]], check=True)
    return DONE


def _check_group(item):
    """Return DONE if the group may be removed, or GONE if it does not exist. This changes nothing.

    Raises LeftInPlace if the group still has members. The users in `item["leaving"]` do not count, because they are
    being removed too.
    """
    group = accounts.find_group(item["id"], False)
    if group is None:
        return GONE
    members = {user.pw_name for user in pwd.getpwall() if user.pw_gid == group.gr_gid}.union(group.gr_mem)
    staying = sorted(members.difference(item["leaving"]))
    if staying:
        raise LeftInPlace("it still has members: " + ", ".join(staying[:3]))
    return DONE

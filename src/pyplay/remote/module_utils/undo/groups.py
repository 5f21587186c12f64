"""Whether a group may be removed. Its own module removes it."""

import pwd

from pyplay.remote.module_utils import accounts
from pyplay.remote.module_utils.undo.host_state import DONE, GONE, LeftError


def take_back(_world, item):
    """Return DONE or GONE, and change nothing. Raises LeftError if the group has members that are not `leaving`."""
    group = accounts.find_group(item["id"], False)
    if group is None:
        return GONE
    members = {user.pw_name for user in pwd.getpwall() if user.pw_gid == group.gr_gid}.union(group.gr_mem)
    staying = sorted(members.difference(item["leaving"]))
    if staying:
        raise LeftError("it still has members: " + ", ".join(staying[:3]))
    return DONE

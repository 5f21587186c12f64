"""Check whether a group may be removed. The removal itself is done afterwards by the module `group`.

An `item` describes one resource to undo. `revert` lists its keys.
"""

import pwd

from pyplay.remote.module_utils import accounts
from pyplay.remote.module_utils.undo.context import DONE, GONE, LeftInPlace


def undo(_context, item):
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
        raise LeftInPlace("it still has members", quote=", ".join(staying[:3]))
    return DONE

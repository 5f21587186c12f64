"""Read-only checks around the removal or return of a user or group. Their modules make the change itself.

An `item` has the account's name as its `id`.
"""

import os
from typing import Any

from pyplay.remote.module_utils import accounts, files
from pyplay.remote.module_utils.mounts import Mounts
from pyplay.remote.module_utils.undo.context import DONE, LeftInPlace


def report_home(context: Any, item: dict) -> str:
    """Report the `home` of a removed user if it remains, with its numeric owner. Return DONE."""
    home = item["home"]
    if Mounts().blocking(home):
        context.reports[item["id"]] = {"reason": "its home directory does not respond, and may remain", "quote": home}
    elif os.path.isdir(home) and os.path.realpath(home) not in context.gone:
        quote = "%s, owned by UID %d" % (home, os.stat(home).st_uid)
        context.reports[item["id"]] = {"reason": "its home directory remains", "quote": quote}
    return DONE


def check_id_is_free(_context: Any, item: dict) -> str:
    """Return DONE, or raise LeftInPlace if another account has the `number` with which this one is to be restored.

    `account` is "user" or "group". The accounts in `leaving` do not count, because the same undo reverts them.
    """
    kind, name, number = item["account"], item["id"], item["number"]
    if kind == "user":
        label, exists, holder = "UID", accounts.find_user(name), files.user_name(number)
    else:
        label, exists, holder = "GID", accounts.find_group(name), files.group_name(number)
    if exists or holder == str(number) or holder in item["leaving"]:
        return DONE
    quote = "%s %s has %s %d; to create %s with another %s, restore its task and apply it"
    raise LeftInPlace("its %s is in use" % label, quote=quote % (kind, holder, label, number, name, label))

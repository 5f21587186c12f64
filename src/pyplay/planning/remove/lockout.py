"""Find the removals that may end pyplay's own login or its sudo.

They get a warning and come last, but are still made: only the user knows whether there is another way in, and a key
that is being retired has to go.
"""

from __future__ import annotations

import re
from contextlib import suppress
from typing import TYPE_CHECKING

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import HostUnreachable, RunnerError
from pyplay.ledger.codec import dumps
from pyplay.ledger.drift import groups_of
from pyplay.planning.model.removals import Removal, RemovalAnswer, Status

if TYPE_CHECKING:
    from collections.abc import Sequence

    from pyplay.base.source.shapes import JsonObject
    from pyplay.planning.calls.direct_mode import DirectAccess

_SUDO_RULES = re.compile(r"(/usr/local)?/etc/(sudoers|doas\.conf|(sudoers|doas)\.d/.+)")
_SUDO_PACKAGES = ("sudo", "sudo-rs", "doas", "opendoas")
_KEYS = re.compile(r"([^/~]+)/\.ssh/authorized_keys2?$|authorized_keys(?:\.d)?/([^/]+)$")


async def with_lockouts(
    connect: DirectAccess, removals: Sequence[Removal], outcomes: Sequence[RemovalAnswer]
) -> list[RemovalAnswer]:
    """Return the `outcomes` of check mode, with `may_lock_out` set."""
    logins: dict[str, str] = {}  # by route
    marked = list(outcomes)
    for number, (removal, outcome) in enumerate(zip(removals, outcomes, strict=False)):
        account, route = _account_of(removal), removal.claim.route
        if outcome.status is not Status.DONE or removal.returns or not (account or _may_grant_sudo(removal)):
            continue
        if dumps(route) not in logins:
            logins[dumps(route)] = await _login_user(connect, route)
        login = logins[dumps(route)]
        marked[number] = replace(outcome, may_lock_out=login == account if account else login != "root")
    return marked


def _may_grant_sudo(removal: Removal) -> bool:
    if removal.key.kind == "package":
        return removal.former is None and removal.key.identity in _SUDO_PACKAGES
    return removal.key.kind == "sudoers_rule" or bool(_SUDO_RULES.fullmatch(removal.key.id.file))


def _account_of(removal: Removal) -> str:
    """Return the user from whom `removal` takes a key, a group, the password, the shell or the account, or ""."""
    if removal.key.kind != "user":
        match = _KEYS.search(removal.key.id.file)
        return (match[1] or match[2]) if match else ""
    applied, former = removal.entry.attributes or {}, removal.former or {}
    loses_login = not former or any(applied.get(name) != former.get(name) for name in ("password", "shell"))
    return removal.key.identity if loses_login or groups_of(applied) - groups_of(former) else ""


async def _login_user(connect: DirectAccess, route: JsonObject) -> str:
    """Ask the host, since the user may come from ssh's configuration or from a plugin. Return "" without an answer."""
    with suppress(HostUnreachable, RunnerError):  # the removal itself reports that
        result = await connect.probing({**route, "ansible_become": False}).raw("id -un")
        return str(result["stdout"]).strip().rpartition("\n")[2]
    return ""

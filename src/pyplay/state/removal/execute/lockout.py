"""Find the removals that may end pyplay's own login or its sudo.

They get a warning before the approval, but are still made: only the user knows whether there is another way in, and a
key that is being retired has to go. But such a resource that existed before the first apply is removed only if the user
names its exact key.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Sequence
from contextlib import suppress
from typing import NamedTuple

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import HostUnreachable, RunnerError
from pyplay.base.source.shapes import JsonObject
from pyplay.ledger.codec import dumps
from pyplay.ledger.drift import groups_of
from pyplay.state.plan.model.removals import Removal, RemovalAnswer, Status
from pyplay.state.removal.common.services import is_ssh_server, new_service_state
lazy from pyplay.state.calls.direct_mode import DirectAccess

_SUDO_RULES = re.compile(r"(/usr/local)?/etc/(sudoers|doas\.conf|(sudoers|doas)\.d/.+)")
_SUDO_PACKAGES = ("sudo", "sudo-rs", "doas", "opendoas")
_COMMENT = re.compile(r"$|#(?!include|\d)")
"""Matches an empty line or a comment of a sudoers file. `#include` is a directive, and `#1000` is a user id."""
_GRANTEE = re.compile(r"(%?[a-z_][\w.-]*)\s+[\w.-]+\s*=")
"""Captures the user or group of a sudo rule, such as `%admin` in `%admin ALL=…`. An alias, in capitals, is no match."""
_KEYS = re.compile(r"(?:[/~]([^/~]+)/\.ssh/authorized_keys2?|/authorized_keys(?:\.d)?/([^/]+))$")
"""Captures USER from `/home/USER/.ssh/authorized_keys` in group 1, or from `…/authorized_keys/USER` in group 2."""
_OWN_ACCOUNT = "pyplay cannot remove its own login account, so the account keeps its access; rerun as another user"


class _Login(NamedTuple):
    """The account that pyplay logs in with. `user` is "" if it is unknown."""

    user: str = ""
    groups: Sequence[str] = ()
    keys: Collection[str] | None = None  # the fingerprints of the SSH keys that were offered, if they are known

    def may_use(self, removal: Removal) -> bool:
        """Whether this login may rely on the resource, which belongs to its user. Another person's key is no risk."""
        # A key's identity has its fingerprint after a `#`. Unless the entry `is_named`, that cannot be decrypted.
        is_known_key = removal.key.kind == "authorized_key" and removal.entry.is_named
        return not is_known_key or self.keys is None or removal.key.identity.partition("#")[2] in self.keys


async def with_lockouts(
    connect: DirectAccess, removals: Sequence[Removal], outcomes: Sequence[RemovalAnswer]
) -> list[RemovalAnswer]:
    """Return the `outcomes` of check mode, with `may_lock_out` set on those of the risky removals.

    If the account that pyplay logs in with is itself to be removed, all risky removals fail instead.
    """
    logins: dict[str, _Login] = {}  # by route
    risky: dict[int, Removal] = {}  # by position in `removals`
    for number, (removal, outcome) in enumerate(zip(removals, outcomes, strict=False)):
        account = _account_of(removal, outcome)
        if outcome.status is not Status.DONE or removal.returns:
            continue
        # The SSH server is deleted (it has no former state) or stopped.
        removes_or_stops = removal.former is None or new_service_state(removal) == "stopped"
        if is_ssh_server(removal.key) and removes_or_stops:
            risky[number] = removal
        if not (account or may_grant_sudo(removal)):
            continue
        route_key = dumps(removal.claim.route)
        if route_key not in logins:
            logins[route_key] = await _login_of(connect, removal.claim.route)
        login = logins[route_key]
        loses_login = bool(account) and account == login.user and login.may_use(removal)
        loses_sudo = not account and _may_lose_sudo(login, outcome.diff or _rule_as_diff(removal))
        if loses_login or loses_sudo:
            risky[number] = removal
    # The only risky account is pyplay's own. It has `matched_by` if it is pre-existing and `--prune-existing` names it
    # by a role, task or pattern instead of its key. `probing_existing` then keeps the account, so it does not count.
    accounts = (removal for removal in risky.values() if removal.key.kind == "user" and not removal.matched_by)
    removes_own_account = any(removal.former is None for removal in accounts)
    result = list(outcomes)
    for number in risky:
        if removes_own_account:
            result[number] = RemovalAnswer(Status.FAILED, _OWN_ACCOUNT)
        else:
            result[number] = replace(outcomes[number], may_lock_out=True)
    return result


def may_grant_sudo(removal: Removal) -> bool:
    """Whether `removal` takes away sudo or doas, or changes their rules. Its `diff` then tells whom that affects."""
    if removal.key.kind == "package":
        return removal.former is None and removal.key.identity.partition(":")[0] in _SUDO_PACKAGES
    return removal.key.kind == "sudoers_rule" or bool(_SUDO_RULES.fullmatch(removal.key.id.file))


def _rule_as_diff(removal: Removal) -> JsonObject:
    """If `removal` is of a rule of the module `sudoers`, return a diff that shows whose rule goes."""
    rule = (removal.entry.attributes or {}) if removal.key.kind == "sudoers_rule" else {}
    grantee = rule.get("user") or f"%{rule.get('group')}"
    return {"before": f"{grantee} ALL=", "after": ""} if rule else {}


def _may_lose_sudo(login: _Login, diff: JsonObject) -> bool:
    """Whether `login` needs sudo, and `diff` does not show that only the rules of others change."""
    if login.user == "root":
        return False
    if not login.user or "before" not in diff:
        return True
    before = {line.strip() for line in str(diff.get("before")).splitlines()}
    after = {line.strip() for line in str(diff.get("after")).splitlines()}
    changed_rules = [line for line in before ^ after if not _COMMENT.match(line)]
    grantees = [_GRANTEE.match(line) for line in changed_rules]  # None if a line does not name one user or group
    own = {login.user, *(f"%{group}" for group in login.groups)}
    return any(grantee is None or grantee[1] in own for grantee in grantees)


def _account_of(removal: Removal, outcome: RemovalAnswer) -> str:
    """Return the user whose key, home, group, password, shell or account `removal` takes away, or ""."""
    applied = removal.entry.attributes or {}
    former = removal.former or {}
    if removal.key.kind == "user":
        loses_login = not former or any(applied.get(name) != former.get(name) for name in ("password", "shell"))
        loses_group = bool(groups_of(applied) - groups_of(former))
        return removal.key.identity if loses_login or loses_group else ""
    if outcome.contents and removal.rule.data:  # a directory that is removed with its data, such as a home
        return str(applied.get("owner", ""))
    match = _KEYS.search(removal.key.id.file)
    if match is None:
        return ""
    return match[1] or match[2]


async def _login_of(connect: DirectAccess, route: JsonObject) -> _Login:
    """Return the login of `route`. The host is asked, since the user may come from ssh's configuration or a plugin."""
    with suppress(HostUnreachable, RunnerError, ValueError):  # the login then counts as unknown
        remote = connect.probing({**route, "ansible_become": False})
        result = await remote.raw("id -un; id -Gn")
        *_, user, groups = str(result["stdout"]).splitlines()
        return _Login(user, groups.split(), await remote.offered_keys())
    return _Login()

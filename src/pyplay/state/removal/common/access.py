"""Recognize the resources that let somebody in: accounts, keys, sudo rules, logins and open ports."""

import re
from collections.abc import Callable

from pyplay.base.source.shapes import ModuleOptions
from pyplay.ledger.model import LedgerEntry, Ownership
from pyplay.ledger.resources.declarations import has_any_value
from pyplay.ledger.store.sql import Ledger
from pyplay.state.plan.render.access_lines import lists_logins
from pyplay.state.removal.common.existing import has_system_id, is_declared_whole

_PASSWORD_FILE = re.compile(r"htpasswd[^/]*$")
_GRANTS_NOTHING = re.compile(r"\s*($|Defaults\b|@include|#(?!\d))")  # a line of sudoers
_FIREWALLD_OPENINGS = ("service", "port", "port_forward", "protocol", "source")

_BY_KIND: dict[str, Callable[[ModuleOptions], bool]] = {
    **dict.fromkeys(("authorized_key", "sudoers_rule", "htpasswd_user", "mysql_user"), lambda _: True),
    "postgresql_role": lambda args: "NOLOGIN" not in str(args.get("role_attr_flags")).upper(),
    "ufw_rule": lambda args: not has_any_value(args, {"rule": ["deny", "reject"], "direction": ["out", "outgoing"]}),
    "iptables": lambda args: has_any_value(args, {"jump": ["ACCEPT"]}) and args.get("chain") != "OUTPUT",
    "firewalld_rule": lambda args: any(map(args.get, _FIREWALLD_OPENINGS)) or "accept" in str(args.get("rich_rule")),
}
"""Whether a resource grants access, from the arguments of its task."""


def can_log_in(user: LedgerEntry) -> bool:
    """Whether `user` is anything but a system account without a login shell."""
    return not (has_system_id(user) and str((user.attributes or {}).get("shell")).endswith(("/nologin", "/false")))


def grants_access(ledger: Ledger, entry: LedgerEntry) -> bool:
    """Whether the resource of `entry` lets somebody in, and its tasks have declared it and not merely adjusted it."""
    kind = entry.key.kind
    is_file_or_line = kind in ("path", "part")
    is_login_file = is_file_or_line and (lists_logins(entry.key.id) or _PASSWORD_FILE.search(entry.key.id.file))
    may_grant_access = kind in _BY_KIND or kind == "user" or is_login_file
    if entry.attributes is None or not may_grant_access:
        return False
    claims = [claim for claim in entry.last_claims if claim.present and not (claim.implied or claim.handler)]
    if not claims:
        return False
    if kind == "user":
        return can_log_in(entry) and (entry.ownership is Ownership.OWNED or is_declared_whole(ledger, entry, claims))
    if kind == "path":
        return entry.attributes.get("type") == "file" and is_declared_whole(ledger, entry, claims)
    arguments = ledger.arguments(claims[0].arguments) or {}
    if kind == "part":
        text = str(arguments.get("line") or arguments.get("block") or "")
        return not all(map(_GRANTS_NOTHING.match, text.splitlines()))
    return _BY_KIND[kind](arguments)

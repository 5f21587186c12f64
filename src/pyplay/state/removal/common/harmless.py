"""Recognize the orphans that may stay on a host without failing a prune.

Any other orphan may grant access, as a line in `pg_hba.conf` or a WireGuard peer does. No list of those could be
complete, so this module lists the opposite.
"""

from pyplay.ledger.model import LedgerEntry, Ownership
from pyplay.state.removal.common.existing import has_system_id, is_declared_whole
from pyplay.state.removal.common.services import is_ssh_server
lazy from pyplay.ledger.store.sql import Ledger
lazy from pyplay.state.removal.common.dispositions import Rules

_SOFTWARE = ("gem", "snap", "docker_image", "locale", "postgresql_extension")
_DATA = ("archive", "tree", "checkout", "filesystem", "logical_volume", "volume_group")
_SETTINGS = (
    "alternative", "debconf", "hostname", "mysql_variable", "patch", "seboolean", "selection", "selinux", "timezone",
)  # fmt: skip
"""The kinds that exist on every host, so that a task can only adjust them."""


def can_log_in(user: LedgerEntry) -> bool:
    """Whether `user` is anything but a system account without a login shell."""
    return not (has_system_id(user) and str((user.attributes or {}).get("shell")).endswith(("/nologin", "/false")))


def is_harmless(ledger: Ledger, rules: Rules, entry: LedgerEntry) -> bool:
    """Whether `entry` is of a package, data, a directory, a group, an account without a login, or is only adjusted."""
    kind = entry.key.kind
    claims = [claim for claim in entry.last_claims if claim.present and not (claim.implied or claim.handler)]
    if entry.attributes is None or not claims or kind in ("group", *_SOFTWARE, *_DATA, *_SETTINGS):
        return True
    if kind == "user" and entry.ownership is Ownership.OWNED:
        return not can_log_in(entry)
    is_edit = entry.key.identity.partition("#")[2].startswith("edit:")  # what a task such as `replace` manages
    if is_edit or is_ssh_server(entry.key) or not is_declared_whole(ledger, entry, claims):
        return True  # a package is never declared as a whole
    if kind == "user":
        return not can_log_in(entry)
    if kind == "postgresql_role":
        return "NOLOGIN" in str((ledger.arguments(claims[0].arguments) or {}).get("role_attr_flags")).upper()
    return entry.attributes.get("type") == "directory" or rules(entry, claims[0]).data

"""Warn before a rollback of the accounts, keys and secrets that it restores. They may have been revoked on purpose."""

from collections import defaultdict
from collections.abc import Iterable, Iterator

from pyplay.ledger.model import SECRET_TEXT
from pyplay.report.shown import join_names
from pyplay.state.plan.render.access_lines import controls_access
from pyplay.state.removal.common.dispositions import describe
lazy from pyplay.state.recording.api import Goal

_ACCOUNTS = ("user", "group")


def access_warnings(goals: Iterable[Goal]) -> Iterator[str]:
    """Yield a line for the accounts, keys, rules and secrets among `goals`, with hosts that have the same together."""
    names: defaultdict[str, list[str]] = defaultdict(list)
    for goal in goals:
        if name := _restored_access(goal):
            names[goal.claim.host].append(name)
    yield from by_hosts("Returns on", names)


def _restored_access(goal: Goal) -> str:
    """Return the words for the access that `goal` restores, or "" if it restores none."""
    last = goal.records[-1].entry
    if goal.state is None:
        return ""
    # Third-party modules have kinds such as `mysql_user` and `postgresql_role`.
    is_login = goal.key.kind in _ACCOUNTS or goal.key.kind.endswith(("_user", "_role", "_grant"))
    if is_login and last.attributes is None:
        return describe(last)
    if goal.key.kind == "user" and goal.altered & {"password", "password_lock", "groups", "expires", "shell"}:
        return f"the earlier {join_names(sorted(goal.altered))} of {describe(last)}"
    is_cron = goal.key.kind == "cron" or "/cron" in goal.key.id.file
    if controls_access(goal.key.id) and not is_cron:
        return describe(last) if last.attributes is None else f"the earlier {describe(last)}"
    entries = (entry for record in goal.records for entry in (record.entry, record.previous) if entry)
    has_secret = any(SECRET_TEXT in entry.secret for entry in entries)
    if (has_secret and "content" in goal.altered) or (is_login and not goal.is_visible):
        return f"any earlier secret in {describe(last)}"
    return ""


def by_hosts(heading: str, names: dict[str, list[str]]) -> Iterator[str]:
    """Yield `heading` with hosts and their `names`, once for all hosts that have the same."""
    hosts: defaultdict[str, list[str]] = defaultdict(list)
    for host, own in sorted(names.items()):
        hosts[", ".join(dict.fromkeys(own))].append(host)
    return (f"{heading} {join_names(group)}: {text}." for text, group in hosts.items())

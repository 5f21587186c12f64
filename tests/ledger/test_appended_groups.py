"""A task that appends groups to a user manages only those groups."""

from __future__ import annotations

import pytest

from pyplay.ledger.claims import Report, apply_report
from pyplay.ledger.drift import drifted_attributes, watched_attributes
from pyplay.ledger.model import Claim, Key, LedgerEntry
from pyplay.ledger.resources.model import Change, Resource

USER = Key("web1", "user", "ann")


def applied(entry: LedgerEntry | None, before: list[str], after: list[str], *, append: bool) -> LedgerEntry:
    change = Change.NONE if before == after else Change.UPDATE
    resource = Resource(id=USER.id, change=change, before={"groups": before}, after={"groups": after})
    watched = watched_attributes(resource, "user", {"groups": "audio,video", "append": append}, edits=False)
    claim = Claim(stack="site.yml", host="web1", address="ann", watched=watched)
    return apply_report(entry, Report(key=USER, claim=claim, resource=resource), "run", 1)


@pytest.mark.parametrize(
    ("append", "groups", "drifted"),
    [
        (True, ["adm", "audio", "video"], []),
        (True, ["audio"], ["groups"]),
        (False, ["adm", "audio", "video"], ["groups"]),
    ],
)
def test_only_the_appended_groups_can_drift(*, append: bool, groups: list[str], drifted: list[str]) -> None:
    entry = applied(None, [], ["audio", "video"], append=append)
    assert drifted_attributes(entry, {"groups": groups}) == drifted


def test_a_group_that_someone_else_added_is_not_recorded_as_applied() -> None:
    entry = applied(None, [], ["audio", "video"], append=True)
    entry = applied(entry, ["adm", "audio"], ["adm", "audio", "video"], append=True)
    assert entry.attributes == {"groups": ["audio", "video"]}


def test_putting_back_an_appended_group_leaves_the_user_observed() -> None:
    entry = applied(None, ["audio", "video"], ["audio", "video"], append=True)
    entry = applied(entry, ["adm", "audio"], ["adm", "audio", "video"], append=True)
    assert (entry.ownership, entry.original) == ("observed", None)

"""Renamed applications keep their resources, and a plan says what a sync would destroy."""

from __future__ import annotations

import json
from dataclasses import replace

import pytest
from playset_site import numbered

from pyplay.ledger.projects import has_resources
from pyplay.playset.errors import PlaysetError
from pyplay.playset.rollout.state import Job

OWN_HOSTS, SHOP = {"hosts": "h{{ n }}"}, {"name": "shop-{{ n }}"}
MOVED = {"moved": [{"from": "app-1", "to": "shop-1"}]}


def outcome(site):
    return {
        change.name: change.old_name + " held" * bool(change.held) if change.old_name else str(change.action)
        for change in site.reconcile().differences
    }


@pytest.mark.parametrize(("before", "after", "template", "keys", "expected"), [
    ((1, 2), (1, 2), SHOP, {}, {"shop-1": "app-1", "shop-2": "app-2"}),
    ((1,), (3,), {}, {}, {"app-3": "app-1"}),
    ((1,), (3,), {}, {"prune_resources": True}, {"app-3": "create", "app-1": "forget"}),
    ((1, 2), (3,), {}, {}, {"app-3": "create", "app-1": "forget", "app-2": "forget"}),
    ((1,), (1,), SHOP | {"hosts": "h2"}, {}, {"shop-1": "create", "app-1": "forget"}),
    ((1,), (1,), SHOP | {"hosts": "region_eu:!h2"}, {}, {"shop-1": "app-1"}),
    ((1,), (1,), SHOP | {"playbook": "app/other.yml"}, {}, {"shop-1": "create", "app-1": "forget"}),
    ((1,), (1,), SHOP | {"playbook": "app/other.yml"}, MOVED, {"shop-1": "app-1"}),
    ((1,), (1,), SHOP | {"hosts": "h2"}, {"moved": [{"from": "app-1", "to": "x"}, {"from": "x", "to": "shop-1"}]}, {"shop-1": "app-1"}),
    ((1,), (1,), SHOP, {"prune": False}, {"shop-1": "create", "app-1": "forget"}),
], ids=["told apart by parameters", "other parameters", "that would prune", "ambiguous", "other hosts", "another pattern", "another playbook",
        "moved", "moved twice", "the old one stays"])  # fmt: skip
def test_what_counts_as_a_rename(site, before, after, template, keys, expected):
    site.write({"app/other.yml": "[]"})
    site.define(numbered(*before))
    site.reconcile()
    site.define(numbered(*after), template=template, **keys)
    assert outcome(site) == expected
    assert site.rollout.renaming == {old: new for new, old in expected.items() if old.startswith("app-")}
    assert not any(change.old_name for change in site.reconcile().differences)


@pytest.mark.parametrize(("generated", "target", "reason"), [
    ((2, 3), "app-33", "app-33 is not a new application"),
    ((2,), "app-2", "app-2 exists already"),
    ((1, 2, 3), "app-3", "app-1 is still generated"),
])  # fmt: skip
def test_a_move_that_cannot_be_made_removes_nothing(site, generated, target, reason):
    site.define(numbered(1, 2))
    site.reconcile()
    site.define(numbered(*generated), moved=[{"from": "app-1", "to": target}])
    with pytest.raises(PlaysetError, match=reason):
        site.reconcile()


def test_a_busy_application_is_renamed_later(site):
    site.define(numbered(1))
    site.reconcile()
    with site.open() as project:
        project.stores["shop"].change(lambda old: old.updated([replace(old.members["app-1"], job=Job.SYNC)]))
    site.define(numbered(1), template=SHOP)
    assert outcome(site) == {"app-1": "none", "shop-1": "app-1 held"}
    assert [(name, member.removal) for name, member in site.rollout.members.items()] == [("app-1", "")]


@pytest.mark.long
@pytest.mark.full
def test_resources_follow_a_rename_and_are_listed_before_they_are_destroyed(site, monkeypatch):
    task = f"{{copy: {{dest: '{site.root}/file{{{{ n }}}}', content: x}}}}"
    site.write({"app/site.yml": f"[{{hosts: all, gather_facts: false, tasks: [{task}]}}]"})
    site.define(numbered(1, 2), template=OWN_HOSTS, preserve_on_deletion=False)
    site.run("playset sync")
    inode = (site.root / "file1").stat()
    site.define(numbered(1), template=OWN_HOSTS | SHOP, preserve_on_deletion=False)
    plan = json.loads(site.run("playset plan --json"))
    assert {"name": "shop-1", "action": "rename", "fields": [], "held": "", "old_name": "app-1"} in plan["compare"]
    (doomed,) = plan["destroy"]
    assert (doomed["name"], doomed["hosts"]) == ("app-2", ["h2"])
    assert f"{site.root}/file2" in "\n".join(doomed["removals"])
    assert (site.root / "file2").exists()
    site.run("playset sync")
    assert ((site.root / "file1").stat().st_ctime_ns, (site.root / "file2").exists()) == (inode.st_ctime_ns, False)
    monkeypatch.setenv("PYPLAY_KEY", site.environ["PYPLAY_KEY"])
    with site.open() as project:
        assert [has_resources(project.ledger, name) for name in ("app-1", "shop-1")] == [False, True]
        assert not project.stores["shop"].read().renaming


@pytest.mark.long
@pytest.mark.full
def test_a_plan_sees_no_conflict_with_an_application_that_it_destroys_first(site):
    site.write(
        {"app/site.yml": f"[{{hosts: all, gather_facts: false, tasks: [copy: {{dest: {site.root}/f, content: x}}]}}]"}
    )
    site.define(numbered(1), template={"hosts": "h1"}, preserve_on_deletion=False)
    site.run("playset sync")
    site.define(numbered(1), template=SHOP | {"hosts": "h1:h2"}, preserve_on_deletion=False)
    plan = json.loads(site.run("playset plan --json"))
    assert ([each["name"] for each in plan["destroy"]], "error" in plan["apply"][0]) == (["app-1"], False)

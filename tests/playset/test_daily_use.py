"""Moved hosts, rollbacks, status, requests to a running controller, and cleaning up."""

import json
import os
import threading
from functools import partial
from pathlib import Path

import pytest
from playset_site import INVENTORY, numbered, read_until

from pyplay.playset.rollout.gates import compute_status
from pyplay.playset.rollout.orders import Order
from pyplay.playset.rollout.state import Health, Job, JobEnd
from pyplay.playset.rollout.transitions import refresh
from pyplay.playset.sync.controller import Controller, ManagedPlayset
from pyplay.playset.sync.syncer import clean_up

REGIONS = {"inventory": {"groups": "region_*"}}
BY_REGION = {"name": "{{ name }}", "hosts": "{{ name }}"}
MOVED = INVENTORY.replace("h[1:2]", "h[1:3]").replace("h3 size=3", "")  # region_us has lost its only host


def playbook(site, *names):
    tasks = [
        {"name": n, "copy": {"dest": f"{site.root}/out-{n}", "content": "{{ playset_application }}"}} for n in names
    ]
    return json.dumps([{"hosts": "all", "gather_facts": False, "tasks": tasks}])


def files():
    return {path.name[4:]: path.read_text() for path in Path().glob("out-*")}


class Jobs:
    def __init__(self, on_job=lambda _: None):
        self.on_job = on_job

    def run(self, playset, member):
        self.on_job(member)
        return JobEnd()


def controller_of(project, jobs, emit=lambda *_: None):
    store = project.stores["shop"]
    return Controller([ManagedPlayset(project.playsets[0], store, store.read())], jobs, emit)


def settle(site):
    """Reconcile, and run jobs that succeed. Return the jobs."""
    site.reconcile()
    done = []
    with site.open() as project:
        controller_of(project, Jobs(lambda member: done.append(f"{member.job} {member.name}"))).run(list)
    return done


@pytest.mark.long
@pytest.mark.full
def test_a_host_is_handed_over_before_its_old_application_is_destroyed(site):
    site.write({"app/site.yml": playbook(site, "{{ inventory_hostname }}", "{{ inventory_hostname }}-{{ name }}")})
    site.write({"hosts.ini": INVENTORY.replace("h[1:2]", "h1")})
    on_delete = [{"copy": {"dest": f"{site.root}/out-deleted", "content": ""}}]
    site.define(REGIONS, template=BY_REGION, drop_without_hosts=True, preserve_on_deletion=False, on_delete=on_delete)
    site.run("playset sync")
    site.write({"hosts.ini": MOVED.replace("h[1:3]", "h[1:3:2]")})
    plan = site.run("playset sync --check")
    assert "region_eu takes over h3 first" in plan
    assert "on_delete" not in plan
    probed = site.run("playset plan")
    for line in (
        f"= path {site.root}/out-h3, not removed",
        f"- path {site.root}/out-h3-region_us",
        "1 to remove, 1 not removed",
    ):
        assert line in probed
    took_over = f"Took over h3 from region_us, which still has path:{site.root}/out-h3-region_us there."
    assert took_over in site.run("playset sync")
    assert files() == dict.fromkeys(("h1", "h1-region_eu", "h3", "h3-region_eu"), "region_eu")


@pytest.mark.long
@pytest.mark.full
def test_a_host_moves_there_and_back(site):
    site.write({"app/site.yml": playbook(site, "{{ inventory_hostname }}")})
    site.define(REGIONS, template=BY_REGION)
    site.run("playset sync")
    site.write({"hosts.ini": INVENTORY.replace("h[1:2]", "h1").replace("h3 size=3", "h[2:3]")})
    assert "both manage" not in site.run("playset plan")
    site.run("playset sync")
    site.write({"hosts.ini": INVENTORY})
    assert "Took over h2 from region_us" in site.run("playset sync")
    site.run("playset delete --app region_eu --cascade --auto-approve")
    assert files() == {"h3": "region_us"}


def test_a_rollback_names_the_hosts_that_it_leaves(site):
    for hosts in ("h1", "h1:h2"):
        site.define(numbered(1), template={"hosts": hosts})
        settle(site)
    assert "app-1 leaves h2, where nothing is reverted" in site.run("playset rollback")


@pytest.mark.parametrize(("drops", "expected"), [(False, ["region_eu", "region_us"]), (True, ["region_eu"])])
def test_applications_without_hosts_can_be_dropped(site, drops, expected):
    site.write({"hosts.ini": MOVED})
    site.define(REGIONS, template=BY_REGION, drop_without_hosts=drops)
    assert list(site.reconcile().applications) == expected


def test_dropping_every_application_removes_none(site):
    site.define(numbered(1), drop_without_hosts=True)
    site.reconcile()
    site.write({"hosts.ini": "other"})
    assert "allow_empty" in site.reconcile().differences[0].held


@pytest.mark.long
@pytest.mark.full
def test_a_rollback_names_what_it_leaves_and_prunes_it_on_request(site):
    site.define(numbered(1))
    for names in (["a"], ["a", "b"]):
        site.write({"app/site.yml": playbook(site, *names)})
        site.run("playset sync")
    site.run("playset rollback")
    left = f"left path:{site.root}/out-b on localhost; to revert that too, run `pyplay playset rollback --prune"
    assert left in site.run("playset sync")
    assert left in site.run("playset status")
    assert "will prune path:" in site.run("playset rollback --prune")
    assert "left" not in site.run("playset sync")
    assert list(files()) == ["a"]


@pytest.mark.long
def test_status_shows_commits_and_notices_changes(site):
    def status():
        return json.loads(site.run("playset status --json"))

    site.commit({"site.yml": "[]"})
    first = site.git("rev-parse", "HEAD")
    template = {"playbook": {"repo": "repo", "path": "site.yml"}}
    site.define(numbered(1), template=template)
    settle(site)
    assert (status()["sync"], site.status()["app-1"]["live_commit"]) == ("Synced", first)
    site.commit({"new": ""})
    site.define(numbered(1, 2), template=template)
    second, text = site.git("rev-parse", "--short=8", "HEAD"), site.run("playset status")
    assert f"~ app-1: files (commit {second})\n    + app-2" in text
    assert f"(commit {first[:8]})  since" in text
    Path("repo").rename("gone")
    blind = json.loads(site.run("playset status --json", code=1))
    assert (blind["status"], blind["sync"]) == ("Complete", "Unknown")
    assert "--no-refresh was given" in site.run("playset status --no-refresh")


@pytest.mark.long
def test_a_revision_whose_sync_failed_is_not_shown_as_live(site):
    class FailingJobs:
        def run(self, playset, member):
            return JobEnd(Health.DEGRADED, "a task failed", final=True)

    def fail(release):
        site.define(numbered(1, release=release))
        site.reconcile()
        with site.open() as project:
            controller_of(project, FailingJobs()).run(list)
        return site.status()["app-1"]

    assert fail(1)["live_revision"] is None
    site.define(numbered(1, release=2))
    settle(site)
    good = site.status()["app-1"]["revision"]
    failed = fail(3)
    assert failed["live_revision"] == good != failed["revision"]


@pytest.mark.long
def test_history_is_bounded_and_follows_a_rename(site):
    for number in range(22):
        site.define(numbered(1, release=number))
        settle(site)
    site.define(numbered(1, release=number), template={"name": "new"})
    settle(site)
    history = json.loads(site.run("playset history --json --app new"))["history"]
    assert [entry["syncs"] for entry in history] == [1] * 19 + [2]
    assert len({entry["revision"] for entry in history}) == 20


def test_completed_is_announced_while_periodic_checks_never_pause(site):
    site.define(numbered(1, 2), template={"hosts": "h{{ n }}"}, health={"tasks": [{"ping": None}]})
    site.reconcile()
    completed, checked = threading.Event(), set()

    def check_slowly(member):
        if member.job is Job.CHECK and member.name in checked:
            assert completed.wait(120)
        checked.update([member.name] * (member.job is Job.CHECK))

    def emit(_, event):
        if event.event == "completed":
            completed.set()
            controller.stop()

    with site.open() as project:
        controller = controller_of(project, Jobs(check_slowly), emit)
        poll = partial(controller.change, controller.managed[0], partial(refresh, playset=project.playsets[0]))
        controller.run(poll, forever=True)
    assert completed.is_set()


def test_a_requested_application_needs_no_step(site):
    site.define(numbered(1, 2), template={"labels": {"n": "{{ n }}"}}, strategy={"rolling": [{"match": {"n": 1}}]})
    order = Order(playset := site.reconcile().playset, 2, ["app-2"])
    rollout = order.serve(order.request(site.rollout))
    assert ([m.name for m in compute_status(rollout, playset, 2).admitted], rollout.requests) == (
        ["app-1", "app-2"],
        (),
    )


@pytest.mark.long
@pytest.mark.full
def test_sync_app_asks_the_running_controller(site):
    site.write({"app/site.yml": playbook(site, "a")})
    site.define(numbered(1))
    with site.start("playset sync --watch --interval 1h") as controller:
        try:
            read_until(controller, "completed")
            Path("out-a").write_text("edited")
            assert "shop: 1 healthy" in site.run("playset sync --app app-1")
            assert files() == {"a": "app-1"}
            site.write({"app/site.yml": "[{hosts: all, gather_facts: false, tasks: [command: 'false']}]"})
            assert "Degraded" in site.run("playset sync --app app-1", 1)
            site.define(numbered(1, 2))
            assert "send the controller SIGHUP" in site.run("playset sync --app app-2", 1)
        finally:
            controller.terminate()
            controller.communicate()


def test_only_old_and_unused_files_are_cleaned_up(site):
    site.commit({"site.yml": "[]"})
    site.define(numbered(1), template={"playbook": {"repo": "repo", "path": "site.yml"}})
    site.reconcile()
    top = Path(".pyplay/playsets/default")
    kept = [
        *top.glob("shop/snapshots/*/"),
        *top.glob(".repositories/*/"),
        top / "shop/applications/app-1",
        top / "blog/snapshots/a",
    ]
    gone = [
        top / name for name in ("shop/snapshots/a", "shop/applications/a", "blog/applications/a", ".repositories/a")
    ]
    for path in (*kept, *gone):
        path.mkdir(parents=True, exist_ok=True)
        os.utime(path, (0, 0))
    (recent := top / "shop/applications/recent").mkdir()
    clean_up(
        top, ["shop"], lambda name: site.rollout if name == "shop" else type(site.rollout)(), recent.stat().st_mtime
    )
    assert [path for path in (*kept, *gone, recent) if path.exists()] == [*kept, recent]
    assert len(kept) == 4

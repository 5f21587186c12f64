"""Whole commands with real plans and applies. The hosts are local, and the resources are files in the test's directory."""

from __future__ import annotations

import json
import os
import shutil
import signal
import socket
import subprocess
from pathlib import Path
from unittest.mock import patch

import pytest
from playset_site import INVENTORY, answering, numbered, read_until
from postgres import server

from pyplay.ledger.kinds.revision import REVISION
from pyplay.ledger.revisions import load_revision

RINGS = {"rolling": [{"match": {"n": 1}}, {"match": {"n": 2}}], "deletion_order": "reverse"}
COPY = "{name: Write, copy: {dest: '{{ out }}/file{{ n }}', content: '%s'}}"


def playbook(*tasks):
    return f"[{{hosts: all, gather_facts: false, tasks: [{', '.join(tasks)}]}}]"


def define(site, generator, template=None, **keys):
    variables = {"out": str(site.root), "n": "{{ n }}", "late": "{{ inventory_hostname }}"}
    site.define(
        generator,
        template={"hosts": "h{{ n }}", "labels": {"n": "{{ n }}"}, "vars": variables, **(template or {})},
        **keys,
    )


def files():
    return [path.read_text() for path in sorted(Path().glob("file*"))]


@pytest.mark.long
@pytest.mark.full
def test_a_bad_revision_is_degraded_and_rolled_back(site):
    site.commit(
        {"site.yml": playbook(COPY % "good {{ text }} {{ late }} {{ n + 1 }}"), "c.yml": "{n: 1, text: '{{ 6 * 7 }}'}"}
    )
    check = {"assert": {"that": "'good' in lookup('file', out ~ '/file1')", "fail_msg": "not good"}}
    keys = {
        "health": {"progress_deadline": 0, "tasks": [check]},
        "notify": [{"command": ["sh", "-c", "cat >> events"], "events": ["degraded"]}],
    }
    define(
        site, {"git": {"repo": "repo", "files": "c.yml"}}, {"playbook": {"repo": "repo", "path": "site.yml"}}, **keys
    )
    assert "shop: 1 healthy" in site.run("playset sync")
    site.commit({"site.yml": playbook(COPY % "bad")})
    assert "app-1: Degraded: h1: not good" in site.run("playset sync", 1)
    assert json.loads(Path("events").read_text())["application"] == "app-1"
    assert ".pyplay-" not in site.run("runs")  # no later check could end such a failure in `pyplay status`
    assert "app-1 goes back to" in site.run("playset rollback")
    Path("repo").rename("gone")  # a rollback needs neither the generators nor the repository
    assert "shop: generate:" in site.run("playset sync", 1)
    assert files() == ["good {{ 6 * 7 }} h1 2"]
    assert site.status(code=1)["app-1"]["hosts"] == {"h1": "ok"}


@pytest.mark.long
@pytest.mark.full
def test_the_ledger_has_only_the_ignored_files_that_an_apply_has_read(site):
    site.write({"app/site.yml": playbook(COPY % '{{ lookup("file", "read.key") }}'), ".gitignore": "*.key"})
    site.write({"app/read.key": "first", "app/unread.key": "canary"})
    subprocess.run(["git", "init", "-q"], check=True)
    define(site, numbered(1))
    site.run("playset sync")
    site.write({"app/read.key": "second"})
    site.run("playset sync")
    with patch.dict(os.environ, site.environ), site.open() as project:
        revisions = [load_revision(project.ledger, each.name) for each in project.ledger.documents(REVISION.stored_as)]
    stored = {content for revision in revisions for content in revision.contents.values()}
    assert stored - {Path("app/site.yml").read_bytes()} == {b"first", b"second"}
    site.run("ledger rekey --new-key-file new-key")
    site.environ["PYPLAY_KEY"] = Path("new-key").read_text()
    shutil.rmtree(".pyplay/playsets")  # as in another checkout
    Path("app/unread.key").unlink()
    assert "lacks the ignored files unread.key" in site.run("playset rollback")
    site.write({"app/unread.key": "canary"})
    assert "rolled back: app-1" in site.run("playset sync")
    assert files() == ["first"]


@pytest.mark.long
@pytest.mark.full
def test_a_second_project_cannot_use_a_playset_of_the_same_name(site):
    other = type(site)(site.root / "other")
    for project, number in ((site, 1), (other, 2)):
        project.environ["PYPLAY_LEDGER_URL"] = str(site.root / "ledger.db")
        project.write({"app/site.yml": playbook(COPY % "text"), "ansible.cfg": ""})
        define(project, numbered(number), preserve_on_deletion=False)
    site.run("playset sync")
    assert "adopts the playset shop" in other.run("playset adopt --check")
    for line in ("playset sync", "playset delete --auto-approve", "playset pause"):
        assert f"belongs to the project {site.root}," in other.run(line, 1)
    assert files() == ["text"]
    other.run("playset adopt")
    assert "app-1" in other.status()
    assert f"belongs to the project {other.root}," in site.run("playset status", 1)


@pytest.mark.long
@pytest.mark.full
def test_two_applications_cannot_manage_one_resource(site):
    site.write({"app/site.yml": playbook(COPY.replace("{{ n }}", "") % "{{ late }}-{{ n }}")})
    define(site, numbered(1, 2), {"hosts": "h1"})
    assert f"app-2 and app-1 both manage path:{site.root}/file" in site.run("playset sync", 1)
    assert files() == ["h1-1"]


@pytest.mark.long
@pytest.mark.full
def test_a_killed_controller_continues_after_its_children_have_ended(site):
    os.mkfifo("gate")
    wait = "{shell: 'cd {{ out }}; echo begin {{ n }} >> trace; if [ {{ n }} = 2 -a -p gate ]; then cat gate; rm gate; fi; echo end >> trace'}"
    site.write({"app/site.yml": playbook(wait)})
    define(site, numbered(1, 2), strategy=RINGS)
    with site.start("playset sync") as first:
        read_until(first, "app-2: syncing")
        with Path("gate").open("w"):
            assert "one controller" in site.run("playset sync", 1)
            first.kill()
            first.wait()
            second = site.start("playset sync")
            read_until(second, "apply")
    with second:
        read_until(second, "shop: 2 healthy")
    assert Path("trace").read_text().splitlines() == ["begin 1", "end", "begin 2", "end", "begin 2", "end"]


@pytest.mark.long
@pytest.mark.full
def test_the_controller_takes_orders_heals_rereads_and_prunes(site):
    site.write({"app/site.yml": playbook(COPY % "text")})
    define(site, numbered(1), self_heal=True, strategy={"rolling": [{"match": {}, "pause": True}]})
    with site.start("playset sync --watch --interval 1h --json") as controller:
        try:
            read_until(controller, "playset promote")
            assert site.run("playset promote") == "shop: step 1 may start\n"
            read_until(controller, '"completed"')
            Path("file1").write_text("edited")
            controller.send_signal(signal.SIGHUP)
            assert "drift: path:" in read_until(controller, '"completed"')
            site.write({"playset.yml": "["})
            controller.send_signal(signal.SIGHUP)
            read_until(controller, "remain in use")
            define(site, numbered(2))
            controller.send_signal(signal.SIGHUP)
            assert '"removed"' in read_until(controller, '"completed"')
        finally:
            controller.terminate()
            controller.communicate()
    assert (controller.returncode, files()) == (0, ["text", "text"])


@pytest.mark.long
@pytest.mark.full
def test_plan_adopt_and_requirements(site):
    site.commit({"tasks/main.yml": f"[{COPY % 'role'}]", "meta/main.yml": "{}"})
    site.write(
        {
            "plain.yml": playbook(COPY % "plain"),
            "app/site.yml": playbook("{import_role: {name: r}}"),
            "app/r.yml": f"[{{name: r, src: 'git+file://{site.root}/repo'}}]",
        }
    )
    site.run(f"apply plain.yml --stack app-1 -l h1 -e n=1 -e out={site.root} --auto-approve")
    define(site, numbered(1), {"requirements": "app/r.yml"})
    assert "belongs to a stack" in site.run("playset sync", 1)
    site.run("playset adopt")
    assert "+role" in site.run("playset plan --exit-code", 2)
    assert files() == ["plain"]
    site.run("playset sync")
    assert "hosts are left alone" in site.run("playset delete")
    assert (site.status(), files()) == ({}, ["role"])
    assert "1 to create" in site.run("playset sync --check")


@pytest.mark.long
@pytest.mark.full
def test_pruning_resources_and_cascading(site):
    site.write(
        {"app/site.yml": playbook(COPY % "text", "{name: Old, copy: {dest: '{{ out }}/file{{ n }}old', content: old}}")}
    )
    define(
        site,
        numbered(1, 2),
        strategy=RINGS,
        prune_resources=True,
        on_delete=[{"shell": "cd {{ out }}; ls file{{ n }} >> trace"}],
    )
    site.run("playset sync")
    site.write({"app/site.yml": playbook(COPY % "text")})
    assert "app-2: waiting for step 1" in site.run("playset sync --app app-2", 3)
    site.run("playset sync --app app-1")
    assert files() == ["text", "text", "old"]
    assert "--auto-approve" in site.run("playset delete --cascade", 5)
    site.run("playset delete --cascade --auto-approve")
    assert (files(), Path("trace").read_text()) == ([], "file2\nfile1\n")


@pytest.mark.long
@pytest.mark.full
def test_each_failure_has_its_reason(site):
    site.write(
        {"hosts.ini": INVENTORY.replace("size=3", "ansible_connection=ssh ansible_host=127.0.0.1 ansible_port=1")}
    )
    site.write(
        {
            "app/1.yml": playbook("{command: 'false'}"),
            "app/2.yml": playbook("{cpy: }"),
            "app/3.yml": playbook(COPY % "a"),
        }
    )
    define(site, numbered(1, 2, 3), {"playbook": "app/{{ n }}.yml"})
    site.run("playset sync", 1)
    assert [(each["health"], each["reason"][:2], *each["hosts"].values()) for each in site.status().values()] == [
        ("Degraded", "h1", "failed"), ("Degraded", "mo", None), ("Unknown", "pl", "unreachable"),
    ]  # fmt: skip


@pytest.mark.long
@pytest.mark.full
def test_vars_see_parameters_of_their_own_name_and_the_playbook_keeps_its_vars(site):
    variables = {
        "port": "{{ port + 1 }}",
        "size": "{{ size | default(2) }}",
        "zone": "{{ vars.zone }}",
        "h": "h {{ 1 }}",
    }
    site.write({"app/site.yml": playbook(COPY % '{{ [port, size, zone, h, name, vars["n"]] | to_json }}')})
    site.define(
        {"matrix": [numbered(1, port=80, **{"odd key": 1}), {"inventory": {"groups": "region_eu"}}]},
        template={"hosts": "h3", "vars": {"out": str(site.root), **variables}},
    )
    site.run("playset sync")
    assert json.loads(files()[0]) == [81, 2, "west", "h 1", "region_eu", 1]
    assert "reserved-name" not in Path(".pyplay/playsets/default/shop/applications/app-1/sync.log").read_text()


@pytest.mark.long
@pytest.mark.full
def test_windows_orders_retries_and_notifications(site):
    site.write({"app/site.yml": playbook("{command: 'test {{ n }} = 2'}"), "token": "s3cret"})
    with answering(lambda _: (200, {}, {})) as (url, requests):
        notify = [{"url": f"{url}/hook", "token_file": "token"}]
        keys = {"windows": [{"kind": "deny"}], "retry": {"limit": 1, "delay": 0.1}, "notify": notify}
        define(site, numbered(1, 2), strategy=RINGS, **keys)
        for line, code, words in (
            ("playset sync", 3, "outside its sync windows"),
            ("playset sync", 3, "outside its sync windows"),
            ("playset pause", 0, "paused"),
            ("playset sync --ignore-windows", 3, "until `pyplay playset resume`"),
            ("playset status", 0, "Suspended"),
            ("playset resume", 0, "resumed"),
            ("playset abort", 0, "app-2 is aborted"),
            ("playset sync --ignore-windows", 3, "aborted, until"),
            ("playset retry", 0, "tried again"),
            ("playset sync --ignore-windows", 1, "retry 1 of 1 in 0.1s"),
            ("playset skip --app app-1", 0, "skipped"),
            ("playset sync --ignore-windows", 0, "1 healthy; skipped: app-1"),
        ):
            assert words in site.run(line, code)
    assert [json.loads(each.body)["event"] for each in requests] == ["held", "degraded", "held", "completed"]
    assert {(each.path, each.token) for each in requests} == {("/hook", "Bearer s3cret")}


@pytest.mark.long
def test_a_silent_receiver_delays_the_end_only_once(site):
    with socket.create_server(("127.0.0.1", 0)) as silent:
        receiver = {"url": f"http://127.0.0.1:{silent.getsockname()[1]}", "timeout": 3, "events": ["waiting"]}
        site.define(numbered(*range(20)), windows=[{"kind": "deny"}], notify=[receiver])
        assert site.run("playset sync", 3).count("did not answer") == 1


@pytest.mark.long
def test_a_sync_that_takes_too_long_is_ended(site):
    os.mkfifo("gate")
    site.write({"app/site.yml": playbook("{command: 'cat {{ out }}/gate'}")})
    define(site, numbered(1), timeout="10s")
    assert "`pyplay apply` took more than 10 s" in site.run("playset sync", 1)
    with pytest.raises(OSError, match="No such device"):  # nobody reads it any more
        os.open("gate", os.O_WRONLY | os.O_NONBLOCK)


@pytest.mark.long
@pytest.mark.full
def test_refresh_interval_and_cascade_on_postgresql(site):
    site.commit({"site.yml": playbook("{command: 'true'}", COPY % "one")})
    define(site, numbered(1, 2), {"playbook": {"repo": "repo", "path": "site.yml"}}, self_heal=True)
    with server() as site.environ["PYPLAY_LEDGER_URL"]:
        site.run("playset sync")
        Path("file1").write_text("edited")
        assert site.run("playset sync --refresh").count("syncing") == 1
        assert files() == ["one", "one"]
        define(site, numbered(1, 2), {"playbook": {"repo": "repo", "path": "site.yml"}})
        with site.start("playset sync --watch --interval 1s") as controller:
            try:
                read_until(controller, "completed")
                site.commit({"site.yml": playbook(COPY % "two")})
                read_until(controller, "completed")
            finally:
                controller.terminate()
                controller.communicate()
        assert files() == ["two", "two"]
        site.run("playset delete --cascade --auto-approve")
    assert (files(), Path(".pyplay/ledger.db").exists()) == ([], False)


@pytest.mark.long
@pytest.mark.full
def test_resources_on_a_host_that_left_the_inventory_are_not_called_removed(site):
    site.write({"app/site.yml": playbook(COPY % "text")})
    define(site, numbered(3), preserve_on_deletion=False)
    site.run("playset sync")
    site.write({"hosts.ini": INVENTORY.replace("h3", "h4")})
    assert "not in the inventory: h3" in site.run("playset delete --auto-approve", 1)
    assert "hosts are left alone" in site.run("playset delete --no-cascade")
    assert files() == ["text"]

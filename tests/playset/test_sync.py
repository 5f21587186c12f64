"""Whole commands with real plans and applies. The hosts are local, and the resources are files in the test's directory."""

from __future__ import annotations

import json
import os
import signal
from pathlib import Path

import pytest
from playset_site import INVENTORY, numbered, read_until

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
    assert "app-1 goes back to" in site.run("rollout rollback")
    Path("repo").rename("gone")  # a rollback needs neither the generators nor the repository
    assert "shop: generate:" in site.run("playset sync", 1)
    assert files() == ["good {{ 6 * 7 }} h1 2"]
    assert site.status()["app-1"]["hosts"] == {"h1": "ok"}


def test_two_applications_cannot_manage_one_resource(site):
    site.write({"app/site.yml": playbook(COPY.replace("{{ n }}", "") % "{{ late }}-{{ n }}")})
    define(site, numbered(1, 2), {"hosts": "h1"})
    assert f"app-2 and app-1 both manage path:{site.root}/file" in site.run("playset sync", 1)
    assert files() == ["h1-1"]


@pytest.mark.slow
def test_a_killed_controller_goes_on_after_its_children_have_ended(site):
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


@pytest.mark.slow
def test_the_controller_takes_orders_heals_rereads_and_prunes(site):
    site.write({"app/site.yml": playbook(COPY % "text")})
    define(site, numbered(1), self_heal=True, strategy={"rolling": [{"match": {}, "pause": True}]})
    with site.start("playset sync --watch --interval 1h --json") as controller:
        try:
            read_until(controller, "rollout promote")
            assert site.run("rollout promote") == "shop: step 1 may start\n"
            read_until(controller, '"completed"')
            Path("file1").write_text("edited")
            controller.send_signal(signal.SIGHUP)
            assert "drift: path:" in read_until(controller, '"completed"')
            site.write({"playset.yml": "["})
            controller.send_signal(signal.SIGHUP)
            read_until(controller, "stay as they were")
            define(site, numbered(2))
            controller.send_signal(signal.SIGHUP)
            assert '"removed"' in read_until(controller, '"completed"')
        finally:
            controller.terminate()
            controller.communicate()
    assert (controller.returncode, files()) == (0, ["text", "text"])


@pytest.mark.slow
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
    assert "+role" in site.run("playset plan --detailed-exitcode", 2)
    assert files() == ["plain"]
    site.run("playset sync")
    assert "hosts are left alone" in site.run("playset delete")
    assert (site.status(), files()) == ({}, ["role"])
    assert "1 to create" in site.run("playset sync --dry-run")


@pytest.mark.slow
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
    assert "app-2: waits for step 1" in site.run("playset sync --app app-2", 3)
    site.run("playset sync --app app-1")
    assert files() == ["text", "text", "old"]
    assert "--auto-approve" in site.run("playset delete --cascade", 5)
    site.run("playset delete --cascade --auto-approve")
    assert (files(), Path("trace").read_text()) == ([], "file2\nfile1\n")


@pytest.mark.slow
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
        ("Degraded", "h1", "failed"), ("Degraded", "th", None), ("Unknown", "pl", "unreachable"),
    ]  # fmt: skip

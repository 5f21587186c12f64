"""A whole story over SSH: applications in three rings, on the lab's fleet. Run it with -s to watch."""

from __future__ import annotations

import re
import uuid
from itertools import product

import pytest
from hosts import LAB, LAB_DIR, lab_exec
from playset_site import read_until
from seeds import SEED

REGIONS = 6 if SEED else 2  # with more, this test alone would outlast a short search
RINGS = {"dev": "canary", "staging": "early", "prod": "late"}
FLEET = LAB_DIR / "fleet.ini"
PLAYBOOK = """
- hosts: all
  gather_facts: false
  tasks:
    - {name: Directory, file: {path: "{{ home }}", state: directory}}
    - {name: Release, copy: {dest: "{{ home }}/release", src: release}}
"""

pytestmark = [
    pytest.mark.lab,
    pytest.mark.skipif(not LAB or not FLEET.exists(), reason="needs `lab fleet 60`"),
    pytest.mark.full,
]


@pytest.fixture
def root():
    path = f"/srv/playset-{uuid.uuid4().hex[:8]}"
    yield path
    lab_exec("fleet", f"rm -rf {path}")


def synced(output):
    return re.findall(r"shop-(\S+): syncing", output)


@pytest.mark.generated
def test_applications_roll_out_ring_by_ring(site, root):
    def define(name="shop-{{ env }}-{{ name }}", groups="region_*"):
        site.define(
            {"matrix": [{"list": [{"env": env, "ring": ring} for env, ring in RINGS.items()]}, {"inventory": {"groups": groups}}]},
            template={"name": name, "labels": {"ring": "{{ ring }}"}, "playbook": {"repo": "repo", "path": "site.yml"}, "hosts": "{{ name }}:&{{ env }}", "vars": {"home": root + "/{{ inventory_hostname }}"}},
            strategy={"rolling": [{"match": {"ring": "canary"}, "max_update": 1}, {"match": {"ring": "early"}, "max_update": "25%"}, {"match": {"ring": "late"}, "max_update": "25%"}]},
            health={"interval": "3s", "progress_deadline": "5s", "tasks": [{"command": "grep good {{ home }}/release"}]},
            max_parallel=3,
        )  # fmt: skip

    def run(line, code=0):
        output = site.run(line, code)
        print(f"$ pyplay {line}\n{output}")  # noqa: T201
        return output

    def releases():
        return sorted(lab_exec("fleet", f"cat {root}/*/release").split())

    site.environ["ANSIBLE_TIMEOUT"] = "120"  # one sshd serves the whole fleet
    places = enumerate(product(RINGS, range(REGIONS)), 1)
    site.write(
        {
            "hosts.ini": FLEET.read_text()
            + "".join(f"\n[{env}]\nfleet{n:04}\n[region_{region:02}]\nfleet{n:04}" for n, (env, region) in places)
        }
    )
    site.commit({"site.yml": PLAYBOOK, "release": "good-1\n"})
    total = len(RINGS) * REGIONS
    define()
    assert [name.split("-")[0] for name in synced(run("playset sync"))] == [
        env for env in RINGS for _ in range(REGIONS)
    ]

    site.commit({"release": "bad\n"})
    assert synced(run("playset sync", 1)) == ["dev-region_00"]
    assert releases() == ["bad"] + ["good-1"] * (total - 1)
    assert "held by shop-dev-region_00 (Degraded)" in run("playset status")
    run("playset rollback")
    assert synced(run("playset sync")) == ["dev-region_00"]
    assert releases() == ["good-1"] * total

    define(name="shop-{{ env }}")
    assert "two parameter sets produce the application shop-dev" in run("playset sync", 1)
    define(groups="nowhere_*")
    assert f"{total} held back" in run("playset sync", 1)

    define()
    site.commit({"release": "good-2\n"})
    with site.start("playset sync") as controller:
        try:
            output = read_until(controller, "shop-staging-region_01: syncing")
            print(f"$ pyplay playset sync\n{output}(killed)")  # noqa: T201
        finally:
            controller.kill()
    assert {name.split("-")[0] for name in synced(run("playset sync"))} == {"staging", "prod"}
    assert releases() == ["good-2"] * total

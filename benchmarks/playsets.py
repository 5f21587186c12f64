"""CPU time of reconciling four applications for each region, of 10 hosts each. No host is asked.

python benchmarks/playsets.py [REGIONS]
"""

from __future__ import annotations

import contextlib
import os
import subprocess
import sys
import tempfile
import time
from dataclasses import replace
from pathlib import Path

from pyplay.playset.project import PlaysetRequest, Project
from pyplay.playset.rollout.schedule import schedule
from pyplay.playset.rollout.state import Health, Phase
from pyplay.run.request import Caller

ENVIRONMENTS = ("dev", "test", "staging", "prod")
REGIONS = int(sys.argv[1]) if sys.argv[1:] else 500
PLAYSET = """
playsets:
  - name: shop
    generators:
      - matrix:
          - list: [{env: dev, ring: 1}, {env: test, ring: 1}, {env: staging, ring: 2}, {env: prod, ring: 3}]
          - inventory: {groups: "region_*"}
    template:
      name: "shop-{{ env }}-{{ name }}"
      labels: {env: "{{ env }}", ring: "{{ ring }}"}
      playbook: app/site.yml
      hosts: "{{ name }}:&{{ env }}"
      vars: {listen: "{{ ansible_facts.default_ipv4.address }}"}
    strategy:
      rolling: [{match: {ring: 1}, max_update: 1}, {match: {ring: 2}, max_update: 25%}, {match: {ring: 3}}]
"""


def write_project() -> None:
    groups = {f"region_{n}": [f"{env}-{n}-[0:9]" for env in ENVIRONMENTS] for n in range(REGIONS)}
    groups |= {env: [f"{env}-[0:{REGIONS - 1}]-[0:9]"] for env in ENVIRONMENTS}
    Path("hosts.ini").write_text("".join("\n".join([f"[{name}]", *hosts, ""]) for name, hosts in groups.items()))
    Path("playset.yml").write_text(PLAYSET)
    Path("app").mkdir()
    Path("app/site.yml").write_text("[]")


def command(title: str, words: str) -> None:
    before = sum(os.times()[2:4])
    subprocess.run([sys.executable, "-m", "pyplay", "playset", *words.split()], check=True, stdout=subprocess.DEVNULL)
    print(f"{sum(os.times()[2:4]) - before:5.2f} s  {title}")


def reconcile(title: str, project: Project) -> None:
    before, playset = time.process_time(), project.playsets[0]
    result = project.reconcile(playset)
    schedule(project.stores["shop"].change(lambda rollout: result.enter(rollout, 1)), playset, 1)
    print(f"{time.process_time() - before:5.2f} s  {title}")


def main() -> None:
    write_project()
    command("first reconcile: the command `sync --check`", "sync --check -i hosts.ini")
    with Project(PlaysetRequest.of({"file": "playset.yml", "inventory": ("hosts.ini",)}), Caller()) as project:
        reconcile("first reconcile, stored: in a controller", project)
        synced = [
            replace(each, live=each.desired, synced_at=1, phase=Phase.HEALTHY, health=Health.HEALTHY)
            for each in project.stores["shop"].read().members.values()
        ]
        project.stores["shop"].change(lambda rollout: rollout.updated(synced))
        reconcile("unchanged reconcile: in a controller", project)
    command("unchanged reconcile: the command `sync`", "sync -i hosts.ini")


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as directory, contextlib.chdir(directory):
        main()

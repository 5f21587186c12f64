"""What changes by itself between a plan and its apply does not excuse a change from outside."""

import json

import pytest
from plan_steps import resource, step

from pyplay.state.plan.model.approvals import Approvals
from pyplay.state.plan.model.steps import HostPlan, Plan

pytestmark = pytest.mark.long
READ = {"register": "r", "changed_when": False, "check_mode": False}


def plan(pyplay, *tasks):
    pyplay.write({"site.yml": json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": tasks}])})
    assert pyplay("plan", "site.yml", "-o", "saved").code == 0


def test_a_clock_in_an_answer_excuses_only_its_own_word(pyplay):
    pyplay.write({"role": "primary", "data/rows": "1"})
    wipe = {"file": {"path": "data", "state": "absent"}, "when": "'replica' in r.stdout"}
    plan(pyplay, {"shell": "date +%s%N; cat role"} | READ, wipe)
    pyplay.write({"role": "replica"})
    assert (pyplay("apply", "saved").code, (pyplay.root / "data/rows").exists()) == (6, True)


@pytest.mark.full
def test_a_date_need_not_change_within_a_second(pyplay):
    pyplay.environ["TZ"] = "AAA+12"
    plan(pyplay, {"command": "date +%Y%m%d"} | READ, {"file": {"path": "backup-{{ r.stdout }}", "state": "directory"}})
    pyplay.environ["TZ"] = "BBB-12"  # a day later
    applied = pyplay("apply", "saved")
    assert (applied.code, "not shown as a change" in applied.out) == (0, True), applied


@pytest.mark.parametrize(
    ("name", "expected"),
    [
        ("part /home/a/.bashrc#line:1", True),
        ("path /home/a/.ssh/environment", True),
        ("path /opt/tools/env.sh", True),
        ("path /etc/environment", True),
        ("path /srv/index.html", False),
    ],
)
def test_which_files_may_change_the_facts_that_are_gathered_later(name, expected):
    steps = step(resource(None, {}, name)), step(verdict="read")
    assert Approvals(Plan(hosts={"h": HostPlan(steps=steps)})).follows_own_work("h", steps[1]) is expected

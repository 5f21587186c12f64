"""A rollback restores a package's version, whether the bad release or the package's repository chose the new one.

`state/removal/test_random_rollbacks.py` draws longer histories, without packages.
"""

import json
from random import Random

import pytest
from seeds import seeds

pytestmark = [pytest.mark.lab, pytest.mark.usefixtures("h3_is_reset_afterwards")]
PIN = "/etc/apt/preferences.d/demo"
HOLD_BACK = rf"printf 'Package: demo\nPin: version 1.0\nPin-Priority: 990\n' >{PIN}"
STATE = "demo; cat /etc/demo.conf /etc/demo.settings /etc/demo.users; systemctl is-active demo; apt-mark showhold"
PACKAGES = {
    "present": {"name": "demo"},
    "latest": {"name": "demo", "state": "latest"},
    "1.0": {"name": "demo=1.0"},
    "2.0": {"name": "demo=2.0"},
}
RELEASES = [("latest", "latest"), ("1.0", "2.0"), ("present", "latest"), ("1.0", "latest"), ("present", "2.0")]


def site(package, settings, users):
    deploy = [
        {"name": "Package", "apt": PACKAGES[package], "notify": "Restart"},
        {"name": "Settings", "copy": {"dest": "/etc/demo.settings", "content": f"{settings}\n"}, "notify": "Restart"},
        {"name": "Start", "systemd": {"name": "demo", "state": "started"}},
    ]
    tasks = [
        {"block": deploy, "tags": "deploy"},
        {"name": "Users", "copy": {"dest": "/etc/demo.users", "content": f"{users}\n"}, "tags": "users"},
        {"name": "Check", "command": f"test {settings} != broken", "changed_when": False, "tags": "always"},
    ]
    handlers = [{"name": "Restart", "systemd": {"name": "demo", "state": "restarted"}}]
    return json.dumps([{"hosts": "all", "become": True, "gather_facts": False, "tasks": tasks, "handlers": handlers}])


@pytest.mark.gate_cases("0")
@pytest.mark.parametrize("seed", seeds(range(3), 20))
def test_a_rollback_restores_the_version_of_a_package(lab, seed):
    def call(*words, code=0):
        run = lab.pyplay(*words)
        story.append(f"$ pyplay {' '.join(words)}  # exit code {run.code}")
        assert run.code == code, "\n".join([*story, run.out, run.err])

    def ship(package, settings, *words):
        story.append(f"    package: {package}, settings: {settings}, users: {users}")
        lab.write("site.yml", site(package, settings, users))
        call(*words, "-i", inventory, "site.yml", code=2 if settings == "broken" else 0)

    random, story, users = Random(f"packages {seed}"), [], "ann bob"
    (good, bad), apply = RELEASES[seed % len(RELEASES)], ("apply", "--auto-approve")
    lab("reset", "h3")
    inventory = lab.inventory(hosts="h3")
    lab.exec("h3", HOLD_BACK, check=True)
    for words in random.choice([[apply], [(), apply]]):
        ship(good, "good", *words)
    lab.exec("h3", f"rm {PIN}", check=True)
    story.append("Version 2.0 is published.")
    if random.random() < 0.5:
        users = "ann"
        ship(good, "good", *apply, "--tags", "users")
    before = lab.exec("h3", STATE)

    options = random.choice([(), ("--tags", "deploy")])
    for settings in random.choice([["good"], ["bad"], ["broken"], ["broken", "bad"]]):
        ship(bad, settings, *apply, *options)
    assert "2.0" in lab.exec("h3", "demo")
    call("rollback", "--auto-approve")
    assert lab.exec("h3", STATE) == before, "\n".join(story)

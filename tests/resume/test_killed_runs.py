"""Resuming after `kill -9`, from the run's log."""

from __future__ import annotations

import pytest
from stopping_site import RUN, gate, play, say

pytestmark = pytest.mark.long


def kill(name, **keywords):
    """A task that kills the controller the first time, and changes nothing the second time."""
    command = f"touch {name}; kill -9 $(cat controller)"
    return {"name": name, "shell": {"cmd": command, "creates": name}, **keywords}


@pytest.fixture
def killed(site):
    """Run the plays until they kill the run. An inventory script notes the controller's pid."""
    site.pyplay.write({"pid.sh": """#!/bin/sh\necho $PPID > controller; echo '{"_meta": {"hostvars": {}}}'\n"""})

    def run(*plays, **environ):
        site.write(*plays)
        assert site.pyplay(*RUN, "-i", "pid.sh", **environ).code == -9
        site.log()

    return run


@pytest.mark.parametrize("history", ["true", "false"])
def test_a_killed_run_goes_on_and_so_does_a_killed_resume(site, killed, history):
    first = {"command": "echo a-result", "register": "out"}
    tasks = first, say("one"), kill("first", notify="restart"), say("two"), kill("second"), say("{{ out.stdout }}")
    killed(play(*tasks, hosts="a"), PYPLAY_HISTORY=history)
    (log,) = site.files("checkpoints")
    assert (log.stat().st_mode & 0o777, b"a-result" in log.read_bytes()) == (0o600, False)
    with log.open("ab") as file:
        file.write(b'[["progress",3,"cut of')
    assert "a: the outcome of 'first' is unknown" in site.refusal()
    assert (site.pyplay("resume", "--auto-approve").code, site.log()) == (-9, {"a": ["two"]})
    site.resume("--auto-approve", "--done", "a")
    assert site.log() == {"a": ["a-result", "restart"]}
    assert site.files("checkpoints") == site.files("pending-handlers") == []


def test_failed_finished_and_waiting_hosts_each_go_on_in_their_place(site, killed):
    (site.root / "broken-b").touch()
    guarded = {"block": [say("one"), gate(), say("two")], "always": [say("cleanup")]}
    killed(play(guarded, hosts="a,b"), play(kill("first"), hosts="a"), play(say("three"), hosts="c"))
    site.mend()
    site.resume("--auto-approve", "--limit", "a,b")
    assert site.log() == {"b": ["two", "cleanup"]}
    site.resume()
    assert site.log() == {"c": ["three"]}


def test_edits_and_a_lost_line_are_noticed(site, killed):
    site.pyplay.write({"conf.j2": "old"})
    configure = {"name": "configure", "template": {"src": "conf.j2", "dest": "{{ playbook_dir }}/conf"}}
    killed(play(configure, say("one"), kill("first"), hosts="a"))
    site.pyplay.write({"conf.j2": "new"})
    site.write(play(configure, say("one", register="out"), kill("first"), hosts="a"))
    text = site.refusal()
    assert "'configure' already ran, but has changed since (file conf.j2)" in text
    assert "'one' already ran, but has changed since (definition)" in text
    (log,) = site.files("checkpoints")
    lines = [line for line in log.read_text().splitlines(keepends=True) if "progress" in line[:12]]
    log.write_text("".join(lines[:2] + lines[3:]))
    assert "damaged" in site.refusal("--auto-approve")


@pytest.mark.parametrize("strategy", ["free", "graph"])
def test_a_kill_in_a_rescue_under_other_strategies(site, killed, strategy):
    guarded = {"block": [say("one"), {"command": "false"}], "rescue": [say("two"), kill("first"), say("three")]}
    killed(play(guarded, hosts="a", strategy=strategy))
    site.resume("--auto-approve")
    assert site.log() == {"a": ["three"]}

"""An undo that has nothing to revert fails, and names the last run that has changes."""

import json
import re

import pytest
from command_line import LOCAL_HOSTS

pytestmark = pytest.mark.long

SITE = """
    - hosts: all
      gather_facts: false
      tasks:
        - {name: Configure, copy: {dest: "{{ inventory_hostname }}.conf", content: "{{ value }}"}}
        - {name: Refresh, shell: "date +%N >>watched/cache", changed_when: false, tags: refresh}
"""
UNDO = ("undo", "--auto-approve")


@pytest.fixture
def site(pyplay):
    hosts = f"a\nb\n{LOCAL_HOSTS}"
    settings = f"[defaults]\ninventory = hosts\n[pyplay]\nwatched_directories = {pyplay.root}/watched\n"
    pyplay.write({"ansible.cfg": settings, "hosts": hosts, "site.yml": SITE, "watched/cache": ""})
    apply(pyplay, "good")
    return pyplay


def apply(site, value, *options):
    """Return the name of the run."""
    assert site("apply", "site.yml", "--auto-approve", "-e", f"value={value}", *options).code == 0
    return max(re.findall(r"\d{8}-\d{6}-\w+", site("runs", "applied").out))


@pytest.mark.full
@pytest.mark.parametrize(
    ("options", "words"),
    [
        pytest.param((), (*UNDO, "last"), id="a command changed a file"),
        pytest.param((), ("undo", "last", "--check"), id="preview"),
        pytest.param(("--skip-tags", "refresh"), (*UNDO, "{run}"), id="by name"),
    ],
)
def test_the_undo_of_a_run_without_changes_fails(site, options, words):
    bad = apply(site, "bad")
    idle = apply(site, "bad", "--limit", "a", *options)
    done = site(*(word.format(run=idle) for word in words))
    assert (done.code, f"the latest with changes is {bad}" in done.out) == (2, True), done
    assert site(*UNDO, idle).code == 2
    assert (site(*UNDO, bad).code, (site.root / "a.conf").read_text()) == (0, "good")


def test_an_undo_on_hosts_that_the_run_left_alone_fails(site):
    run = apply(site, "bad", "--limit", "a")
    done = site(*UNDO, "last", "--limit", "b")
    assert (done.code, f"run {run} changed no resource on the selected hosts" in done.out) == (2, True), done


@pytest.mark.full
def test_an_undo_succeeds_if_the_changes_are_reverted_already(site):
    run = apply(site, "bad")
    site.write({"b.conf": "good"})
    limits = ("a", "a", "b", "all")
    assert [site(*UNDO, run, "--limit", limit).code for limit in limits] == [0, 0, 0, 0]


@pytest.mark.full
@pytest.mark.parametrize(
    ("task", "code"),
    [
        pytest.param({"command": "touch made", "args": {"creates": "made"}}, 0, id="creates"),
        pytest.param({"shell": "rm absent", "args": {"removes": "absent"}}, 0, id="removes"),
        pytest.param({"command": "touch made"}, 2, id="it runs"),
        pytest.param({"command": "false", "ignore_errors": True}, 2, id="it fails"),
    ],
)
def test_only_a_command_that_has_run_makes_an_undo_incomplete(site, task, code):
    site.write({"site.yml": SITE.replace("- {name: Refresh,", f"- {json.dumps(task)}\n        - {{name: Refresh,")})
    apply(site, "good", "--skip-tags", "refresh")
    apply(site, "bad", "--skip-tags", "refresh")
    done = site(*UNDO, "last")
    assert (done.code, (site.root / "a.conf").read_text()) == (code, "good"), done

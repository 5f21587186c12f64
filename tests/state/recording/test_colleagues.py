"""What other commands do and say while a colleague's apply is running, and after it has crashed."""

import json
import os
import signal
import subprocess
from contextlib import closing, contextmanager

import pytest
from ledger_rows import ledger_at
from pretended_hosts import pretend_hosts
from starts import PYPLAY
from waiting import shell_wait, wait_until

from pyplay.ledger.kinds.intent import INTENT

pytestmark = pytest.mark.long
APPLY = ("apply", "site.yml", "--auto-approve")


def write_site(pyplay, delegated):
    pretend_hosts(pyplay, 2)
    root = pyplay.root
    tasks = [
        {"name": "Delegated", "delegate_to": "localhost", **delegated},
        {
            "name": "Configure",
            "copy": {"dest": f"{root}/{{{{ inventory_hostname }}}}", "content": "x"},
            "notify": "Reload",
        },
        {"name": "Migrate", "shell": f"touch '{root}/begun'; {shell_wait(root / 'go')}", "when": "holds is defined"},
    ]
    play = {"hosts": "all", "gather_facts": False, "tasks": tasks, "handlers": [{"name": "Reload", "debug": {}}]}
    pyplay.write({"site.yml": json.dumps([play])})


@contextmanager
def applying_to_web1(pyplay):
    """Within the block, an apply is held in the middle of a task."""
    words = [*PYPLAY, *APPLY, "--limit=web1", "-eholds=1"]
    with subprocess.Popen(
        words, cwd=pyplay.root, env=pyplay.environ, stdout=subprocess.DEVNULL, start_new_session=True
    ) as process:
        try:
            assert wait_until((pyplay.root / "begun").exists)
            yield process
        finally:
            (pyplay.root / "go").touch()


@pytest.mark.full
@pytest.mark.parametrize(
    ("delegated", "waits"),
    [
        pytest.param({"file": {"path": "reports", "state": "directory"}}, False, id="only the first changes it"),
        pytest.param({"copy": {"dest": "{{ inventory_hostname }}.txt", "content": "x"}}, False, id="different files"),
        pytest.param({"copy": {"dest": "last", "content": "{{ inventory_hostname }}"}}, True, id="one file"),
        pytest.param(
            {"lineinfile": {"path": "pool", "line": "{{ inventory_hostname }}"}}, True, id="lines of one file"
        ),
    ],
)
def test_applies_to_other_hosts_wait_only_if_both_change_one_thing(pyplay, delegated, waits):
    write_site(pyplay, delegated)
    pyplay.write({"pool": ""})
    with applying_to_web1(pyplay) as first:
        second = pyplay(*APPLY, "--limit=web2")
    assert (first.returncode, second.code, (pyplay.root / "web2").exists()) == (0, int(waits), not waits), second
    assert (f"(process {first.pid}) has locked resources on host localhost" in second.err) == waits
    assert pyplay("drift").code == 0


@pytest.mark.gate_cases("edits")
@pytest.mark.parametrize(("pool", "waits"), [("web1\nweb2\n", False), ("web1\n", True)], ids=["checks", "edits"])
def test_a_file_in_which_an_apply_checks_a_line_can_be_checked_but_not_edited(pyplay, pool, waits):
    write_site(pyplay, {"lineinfile": {"path": "pool", "line": "{{ inventory_hostname }}"}})
    pyplay.write({"pool": pool})
    with applying_to_web1(pyplay) as first:
        second = pyplay(*APPLY, "--limit=web2")
    assert (first.returncode, second.code, "has locked" in second.err) == (0, int(waits), waits), second


@pytest.mark.full
def test_a_plan_leaves_the_intents_of_a_running_apply_on_a_shared_delegate(pyplay):
    pyplay.write({"validate": f"#!/bin/sh\ntouch begun\n{shell_wait(pyplay.root / 'go')}\n"})
    copy = {"dest": "{{ inventory_hostname }}.txt", "content": "x", "validate": f"{pyplay.root}/validate %s"}
    write_site(pyplay, {"copy": copy})
    with applying_to_web1(pyplay) as first, closing(ledger_at(pyplay.root / ".pyplay/ledger.db")) as ledger:
        assert pyplay("plan", "site.yml", "--limit=web2,localhost").code == 0
        assert [document.name for document in ledger.documents(INTENT.stored_as)] == ["localhost"]
    assert first.returncode == 0


@pytest.mark.full
def test_commands_tell_a_running_apply_from_a_crashed_one(pyplay):
    write_site(pyplay, {"file": {"path": "reports", "state": "directory"}})
    commands = {
        "plan": ("plan", "site.yml"),
        "regular run": ("site.yml", "--check"),
        "destroy plan": ("plan", "site.yml", "--destroy"),
        "drift": ("drift",),
        "undo preview": ("undo", "last", "--check"),
        "status": ("status",),
        "runs": ("runs", "applied"),
    }

    def outputs():
        done = {name: pyplay(*words) for name, words in commands.items()}
        return {name: each.out + each.err for name, each in done.items()}

    with applying_to_web1(pyplay) as process:
        running = outputs()
        lock = pyplay("ledger", "unlock").out.split()[0]
        os.killpg(process.pid, signal.SIGKILL)
    crashed = outputs()
    for name in ("plan", "regular run", "destroy plan", "drift"):
        assert f"(process {process.pid}) has locked" in running[name], name
        assert "has locked" not in crashed[name], name
    for name in ("plan", "regular run"):
        assert ("was interrupted" in running[name], "was interrupted" in crashed[name]) == (False, True), name
    assert "The run was interrupted" not in running["undo preview"]
    assert "The run was interrupted" in crashed["undo preview"]
    for name in ("status", "runs"):
        assert f"running, holds the lock {lock}" in running[name], name
        assert "running" not in crashed[name], name


@pytest.mark.full
@pytest.mark.parametrize(
    "words", [("destroy", "site.yml", "--auto-approve"), ("undo", "last", "--auto-approve"), ("drift",)]
)
def test_an_unreachable_host_gets_the_hint_to_forget_it(pyplay, words):
    write_site(pyplay, {"file": {"path": "reports", "state": "directory"}})
    assert pyplay(*APPLY).code == 0
    pyplay.write({"down.web2": ""})
    done = pyplay(*words)
    assert (done.code != 0, "no longer exists, remove its records with `pyplay ledger forget" in done.out) == (
        True,
        True,
    )
    assert pyplay("ledger", "forget", "web2:*").code == 0
    pyplay.write({"hosts": (pyplay.root / "hosts").read_text().replace("web2\n", "")})
    assert "ledger forget" not in pyplay(*words).out


@pytest.mark.full
def test_a_limited_prune_finds_its_orphans_on_a_host_outside_the_limit(pyplay):
    write_site(pyplay, {"copy": {"dest": f"{pyplay.root}/for-{{{{ inventory_hostname }}}}", "content": "x"}})
    play = json.loads((pyplay.root / "site.yml").read_text())[0]
    play["tasks"][0] |= {"delegate_to": "web2", "when": "inventory_hostname == 'web1'"}
    pyplay.write({"site.yml": json.dumps([play])})
    assert pyplay(*APPLY).code == 0
    pyplay.write({"site.yml": json.dumps([{**play, "tasks": play["tasks"][1:]}])})
    done = pyplay(*APPLY, "--prune", "--limit=web1")
    assert (done.code, (pyplay.root / "for-web1").exists(), (pyplay.root / "web2").exists()) == (0, False, True), done

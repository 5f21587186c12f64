"""Before a host's first task, an apply compares what the plan saw there, also if a command comes first."""

from __future__ import annotations

import json
import re
import sys
from typing import Any

import pytest

OWN = "{{ playbook_dir }}/{{ inventory_hostname }}"
COMMAND = {"command": f"touch {OWN}.ran"}


def plan(pyplay: Any, hosts: str, *tasks: Any, **keywords: Any) -> str:
    pyplay.write({"site.yml": json.dumps([{"hosts": "all", "gather_facts": False, "tasks": tasks, **keywords}])})
    done = pyplay("plan", "-i", hosts, "-c", "local", "site.yml", "-o", "saved")
    assert done.code == 0, done.out + done.err
    return done.out


def stopped(out: str) -> set[str]:
    return set(re.findall(r"^(\w+) no longer matches", out, re.MULTILINE))


@pytest.mark.long
@pytest.mark.full
def test_a_difference_stops_only_its_host_and_before_any_task(pyplay: Any) -> None:
    hosts = ["content", "mode", "created", "line", "edit", "guard", "neighbour", "touched"]
    for host in hosts:
        pyplay.write({f"{host}/{name}": "a=1\n" for name in ("conf", "lines", "text", "done")})
    plan(
        pyplay,
        ",".join(hosts),
        COMMAND,
        {"copy": {"dest": f"{OWN}/conf", "content": "a=2\n", "mode": "u+rw"}},
        {"copy": {"dest": f"{OWN}/new", "content": ""}},
        {"lineinfile": {"path": f"{OWN}/lines", "regexp": "^a=", "line": "a=1"}},
        {"replace": {"path": f"{OWN}/text", "regexp": "=.*", "replace": "=2"}},
        {"command": {"cmd": "false", "creates": f"{OWN}/done"}},
    )
    pyplay.write({"content/conf": "hotfix\n", "created/new": "theirs", "line/lines": "a=3\n", "edit/text": "a=3\n"})
    pyplay.write({"neighbour/lines": "a=1\nb=1\n", "touched/conf": "a=1\n"})
    (pyplay.root / "mode/conf").chmod(0o600)
    (pyplay.root / "guard/done").unlink()
    done = pyplay("apply", "saved")
    assert (done.code, stopped(done.out)) == (6, set(hosts[:-2])), done.out + done.err
    assert {path.stem for path in pyplay.root.glob("*.ran")} == {"neighbour", "touched"}
    assert "\n    +hotfix\n" in done.out
    assert done.out.count("hotfix") == 1
    assert done.out.count("no longer matches") == len(hosts[:-2])


@pytest.mark.long
@pytest.mark.parametrize("ledger", ["apply", "never"])
def test_later_batches_are_compared_but_not_with_the_work_of_earlier_ones(pyplay: Any, ledger: str) -> None:
    pyplay.environ["PYPLAY_LEDGER"] = ledger
    pyplay.write({"pool": "", "state": "idle", **dict.fromkeys(("a", "b", "c"), "old")})
    shared = [
        {"shell": "echo busy >{{ playbook_dir }}/state"},
        {"copy": {"dest": "{{ playbook_dir }}/state", "content": "{{ inventory_hostname }}"}},
        {"lineinfile": {"path": "{{ playbook_dir }}/pool", "line": "{{ inventory_hostname }}"}},
    ]
    own = {"copy": {"dest": OWN, "content": "new"}}
    plan(pyplay, "a,b,c", COMMAND, {"block": shared, "delegate_to": "localhost"}, own, serial=1)
    pyplay.write({"c": "hotfix"})
    done = pyplay("apply", "saved")
    assert (done.code, stopped(done.out)) == (6, {"c"}), done.out + done.err
    assert [(pyplay.root / name).read_text() for name in ("a", "b", "c", "pool")] == ["new", "new", "hotfix", "a\nb\n"]


@pytest.mark.long
def test_a_change_during_the_rollout_stops_the_later_batch(pyplay: Any) -> None:
    pyplay.write({"a": "old", "b": "old"})
    plan(
        pyplay,
        "a,b",
        {"shell": "printf hotfix >{{ playbook_dir }}/b"},
        {"copy": {"dest": OWN, "content": ""}},
        serial=1,
    )
    done = pyplay("apply", "saved")
    assert (stopped(done.out), (pyplay.root / "b").read_text()) == ({"b"}, "hotfix")


@pytest.mark.long
def test_a_directory_shows_its_size_and_must_not_gain_files(pyplay: Any) -> None:
    hosts = ["gains", "meanwhile", "loses", "cache", "own"]
    pyplay.write({f"{host}/{name}": "12345" for host in hosts for name in ("a", "sub/b")})
    shown = plan(
        pyplay,
        ",".join(hosts),
        {"copy": {"dest": f"{OWN}/ours", "content": ""}, "when": "inventory_hostname == 'own'"},
        {"command": f"touch {OWN}/sub/late", "changed_when": False, "when": "inventory_hostname == 'meanwhile'"},
        {
            "file": {"path": OWN, "state": "absent"},
            "lifecycle": {"force_destroy": "{{ inventory_hostname == 'cache' }}"},
        },
    )
    assert shown.count("a directory with 2 files (10 bytes) and 1 subdirectory; cannot be undone") == len(hosts)
    pyplay.write({"gains/sub/new": "", "cache/new": ""})
    for name in ("gains/a", "loses/a"):
        (pyplay.root / name).unlink()
    done = pyplay("apply", "saved")
    assert stopped(done.out) == {host for host in hosts if (pyplay.root / host).exists()} == {"gains"}
    assert "added or changed since the plan: sub/new" in done.out
    assert "force_destroy: true" in done.out


@pytest.mark.long
def test_the_files_of_a_directory_to_remove_must_not_change(pyplay: Any) -> None:
    hosts = ["grown", "replaced", "cache", "task", "command", "quiet"]
    pyplay.write({f"{host}/sub/db": "old" for host in hosts})
    append = f"echo more >>{OWN}/sub/db"
    plan(
        pyplay,
        ",".join(hosts),
        {"copy": {"dest": f"{OWN}/sub/db", "content": "ours"}, "when": "inventory_hostname == 'task'"},
        {"shell": append, "when": "inventory_hostname == 'command'"},
        {"shell": append, "changed_when": False, "when": "inventory_hostname == 'quiet'"},
        {
            "file": {"path": OWN, "state": "absent"},
            "lifecycle": {"force_destroy": "{{ inventory_hostname == 'cache' }}"},
        },
    )
    pyplay.write({"grown/sub/db": "old and new", "cache/sub/db": "old and new", "other": "new"})
    (pyplay.root / "other").replace(pyplay.root / "replaced/sub/db")
    done = pyplay("apply", "saved")
    assert stopped(done.out) == {host for host in hosts if (pyplay.root / host).exists()} == {"grown", "replaced"}
    assert "added or changed since the plan: sub/db" in done.out


@pytest.mark.long
@pytest.mark.full
@pytest.mark.parametrize("ledger", ["apply", "never"])
def test_the_files_of_undecided_tasks_are_compared(pyplay: Any, ledger: str) -> None:
    pyplay.environ["PYPLAY_LEDGER"] = ledger
    edits = {name: name for name in ("copied", "rendered", "lines", "text")} | {"gains": "old/new", "grows": "old/a"}
    hosts = [*edits, "same"]
    names = ("copied", "rendered", "lines", "text", "old/a", "cache/a")
    pyplay.write({f"{host}/{name}": "a=1\n" for host in hosts for name in names})
    lookup = "{{ lookup('pipe', 'touch ' ~ playbook_dir ~ '/looked-up') }}"
    pyplay.write({"conf.j2": lookup})
    undecided = [
        {"copy": {"dest": f"{OWN}/copied", "content": "a=2"}},
        {"template": {"dest": f"{OWN}/rendered", "src": "conf.j2"}},
        {"lineinfile": {"path": f"{OWN}/lines", "regexp": "^a=", "line": "a=2"}},
        {"replace": {"path": f"{OWN}/text", "regexp": "=.*", "replace": "=2"}},
        {"file": {"path": f"{OWN}/old", "state": "absent"}},
        {"file": {"path": f"{OWN}/cache", "state": "absent"}, "lifecycle": {"force_destroy": True}},
        {"lineinfile": {"path": f"{OWN}/made", "line": "its probe fails"}},
        {"copy": {"dest": f"{OWN}/argument", "content": lookup}},
        {"copy": {"dest": f"{OWN}/keyword", "content": ""}, "environment": {"A": lookup}},
    ]
    command = {"shell": f"cd {OWN}; echo ours | tee made old/ours old/a copied", "register": "ran"}
    shown = plan(pyplay, ",".join(hosts), command, {"block": undecided, "when": "ran.stdout == 'ours'"})
    assert f"{len(undecided) * len(hosts)} known after apply; {len(hosts)} actions" in shown
    assert "if run, removes a directory with 1 file (4 bytes); cannot be undone" in shown
    assert not (pyplay.root / "looked-up").exists()
    pyplay.write({f"{host}/{name}": "a=hotfix\n" for host, name in edits.items()} | {"same/cache/new": ""})
    done = pyplay("apply", "saved", "--strict")
    assert (done.code, stopped(done.out)) == (6, set(edits)), done.out + done.err
    assert all((pyplay.root / host / name).read_text() == "a=hotfix\n" for host, name in edits.items())
    assert [host for host in hosts if (pyplay.root / host / "keyword").exists()] == ["same"]


@pytest.mark.long
@pytest.mark.gate_cases("linear")
@pytest.mark.parametrize("strategy", ["linear", "free", "graph"])
def test_every_strategy_stops_the_host_first(pyplay: Any, strategy: str) -> None:
    plan(pyplay, "a,b", COMMAND, {"copy": {"dest": OWN, "content": ""}}, strategy=strategy)
    pyplay.write({"a": "hotfix"})
    done = pyplay("apply", "saved")
    assert (stopped(done.out), [path.name for path in pyplay.root.glob("*.ran")]) == ({"a"}, ["b.ran"]), done.err


@pytest.mark.long
def test_no_other_host_takes_over_a_run_once_task_whose_resource_differs(pyplay: Any) -> None:
    once = {"copy": {"dest": "{{ playbook_dir }}/shared", "content": ""}, "run_once": True, "delegate_to": "localhost"}
    plan(pyplay, "a,b", COMMAND, once)
    pyplay.write({"shared": "hotfix"})
    assert (stopped(pyplay("apply", "saved").out), (pyplay.root / "shared").read_text()) == ({"a", "b"}, "hotfix")


@pytest.mark.long
def test_a_host_whose_comparison_is_lost_with_its_worker_is_not_applied(pyplay):
    python = f"""#!/bin/sh
        pid=$PPID
        while [ "$(ps -o comm= -p $pid)" = sh ]; do pid=$(ps -o ppid= -p $pid); done
        rm {pyplay.root}/crash 2>/dev/null && kill -9 $pid
        exec {sys.executable} "$@"
    """
    pyplay.write({"python": python})
    variables = {"ansible_python_interpreter": str(pyplay.root / "python")}
    plan(pyplay, "web,", COMMAND, {"copy": {"dest": f"{OWN}.conf", "content": "new"}}, vars=variables)
    pyplay.write({"crash": ""})
    done = pyplay("apply", "saved")
    assert (done.code, "died or disconnected" in done.out, list(pyplay.root.glob("web.*"))) == (6, True, []), done


def test_a_plan_without_work_still_lets_a_quiet_command_cause_a_change(pyplay):
    tasks = [
        {"shell": "touch flag", "changed_when": False},
        {"stat": {"path": "flag"}, "register": "flag"},
        {"copy": {"dest": "out", "content": "x"}, "when": "flag.stat.exists"},
    ]
    pyplay.write({"site.yml": json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": tasks}])})
    done = pyplay("apply", "site.yml", "--auto-approve")
    assert (done.code, (pyplay.root / "out").exists()) == (0, True), done.out

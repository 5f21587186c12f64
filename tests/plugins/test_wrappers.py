"""ansible-runner and ARA, unmodified, with pyplay's links first on the PATH."""

from __future__ import annotations

import importlib.util
import json
import os
import shutil
import sqlite3
import subprocess
import sys
from contextlib import closing
from itertools import groupby
from pathlib import Path

import pytest

from pyplay.cli.commands.links import make_links

PROJECT = Path(__file__).with_name("events")
PLAYBOOKS = sorted(path.name for path in PROJECT.glob("[0-9]*.yml"))
EXPECTED = PROJECT / "expected.txt"  # `described` of a run of all playbooks under ansible-core 2.21.5
FIELDS = ("host", "remote_addr", "play_pattern", "name", "task", "task_action", "resolved_action", "task_path", "role", "handler",
          "included_file", "event_loop", "ignore_errors", "varname", "ok", "changed", "dark", "failures", "ignored", "rescued",
          "skipped", "processed", "artifact_data")  # fmt: skip


def run_runner(root: Path, *words: str, programs: str = "") -> tuple[int, list[dict]]:
    if importlib.util.find_spec("ansible_runner") is None:
        pytest.skip("ansible-runner is not installed")
    shutil.copytree(PROJECT, root / "project")
    (root / "env").mkdir()
    prompts = (r"Answer.*:\s*?$", r"^SSH password:\s*?$", r"^BECOME password.*:\s*?$", r"^Vault password:\s*?$")
    (root / "env/passwords").write_text(json.dumps(dict.fromkeys(prompts, "typed-in")))
    make_links(root / "bin", Path(sys.executable).with_name("pyplay"), force=False)
    environ = {"HOME": str(root), "LANG": "C.UTF-8", "PATH": f"{programs or root / 'bin'}:{os.environ['PATH']}"}
    environ["ANSIBLE_ASYNC_DIR"] = str(root / "async")
    argv = [sys.executable, "-m", "ansible_runner", "run", root, "-i", "x", *words]
    subprocess.run(argv, env=environ, check=False, timeout=90)
    texts = (path.read_text().replace(f"{root}/project/", "") for path in root.glob("artifacts/x/job_events/*"))
    return int((root / "artifacts/x/rc").read_text()), sorted(map(json.loads, texts), key=lambda e: e["counter"])


def described(events: list[dict]) -> list[str]:
    """Return a line per event. Hosts race each other within a task, and the number of polls depends on the load."""
    names = {e["uuid"]: e["event_data"].get("name", e["event"]) for e in events if "event_data" in e}
    kept = [
        e for e in events if e["event"].startswith(("playbook_", "runner_")) and e["event"] != "runner_on_async_poll"
    ]
    lines = []
    for _, group in groupby(kept, lambda e: "host" in e["event_data"]):
        for event in sorted(group, key=lambda e: e["event_data"].get("host", "")):
            data = event["event_data"]
            keys = set(data.get("res", ()))
            keys -= {"msg"} if "attempts" in keys else set()  # pyplay says why an `until` failed
            values = [data[name] for name in FIELDS if data.get(name) is not None]
            lines.append(
                json.dumps([event["event"], names.get(event.get("parent_uuid")), *values, sorted(keys)], sort_keys=True)
            )
    return lines


@pytest.mark.long
@pytest.mark.full
def test_runner_gets_the_events_of_core(tmp_path: Path) -> None:
    code, events = run_all(tmp_path)
    assert described(events) == EXPECTED.read_text().splitlines()
    assert code == 4
    assert "hidden-text" not in json.dumps(events)
    assert "changed: [a]" in next(
        e["stdout"] for e in events if e["event"] == "runner_on_ok" and "Say" in e["event_data"]["task"]
    )
    assert [e["event"] for e in events if "matches no host" in e["stdout"]] == ["warning"]


@pytest.mark.long
def test_a_runner_that_lags_loses_no_event(pyplay) -> None:
    if importlib.util.find_spec("ansible_runner") is None:
        pytest.skip("ansible-runner is not installed")
    pyplay.write({"project/p.yml": """
        - hosts: localhost
          gather_facts: false
          tasks: [&notify {assert: {that: true}, changed_when: true, notify: h}, meta: flush_handlers, *notify]
          handlers: [{name: h, debug: }]
    """, "lag.py": """
        import ansible_runner, time
        def lag(event):
            print(event.get("event", "lost"))
            time.sleep(1 if event.get("event") == "playbook_on_notify" else 0)  # the lag is what is tested
        ansible_runner.run(private_data_dir=".", playbook="p.yml", event_handler=lag, quiet=True)
    """})  # fmt: skip
    make_links(pyplay.root / "bin", Path(sys.executable).with_name("pyplay"), force=False)
    done = pyplay._run([sys.executable, "lag.py"], "", {"PATH": f"{pyplay.root}/bin:{os.environ['PATH']}"})
    assert (done.out.count("playbook_on_task_start"), "lost" in done.out) == (5, False), done.out + done.err


def run_all(root: Path, programs: str = "") -> tuple[int, list[dict]]:
    words = " ".join(["-k", "-K", "--ask-vault-pass", "-i", "hosts", *PLAYBOOKS[:-1]])
    return run_runner(root, "-p", PLAYBOOKS[-1], f"--cmdline={words}", programs=programs)


@pytest.mark.parity
@pytest.mark.full
def test_the_expected_events_are_those_of_core(tmp_path: Path) -> None:
    code, events = run_all(tmp_path, os.environ.get("PYPLAY_ORACLE") or pytest.skip("PYPLAY_ORACLE is not set"))
    (tmp_path / EXPECTED.name).write_text("\n".join(described(events)) + "\n")  # to copy when the playbooks change
    assert (code, described(events)) == (4, EXPECTED.read_text().splitlines())


@pytest.mark.long
def test_runner_runs_an_ad_hoc_command(tmp_path: Path) -> None:
    code, events = run_runner(
        tmp_path, "-m", "command", "-a", "echo hi", "--hosts", "a", f"--cmdline=-i '{PROJECT}/hosts'"
    )
    assert [e["event"] for e in events] == ["playbook_on_start", "runner_on_start", "runner_on_ok", "playbook_on_stats"]
    assert (code, "a | CHANGED | rc=0" in events[2]["stdout"]) == (0, True)


@pytest.mark.long
@pytest.mark.full
def test_ara_records_a_run(pyplay) -> None:
    spec = importlib.util.find_spec("ara") or pytest.skip("ara[server] is not installed")
    plugins = Path(next(iter(spec.submodule_search_locations)), "plugins/callback")
    done = pyplay("-i", f"{PROJECT}/hosts", f"{PROJECT}/01_results.yml", ANSIBLE_CALLBACK_PLUGINS=str(plugins))
    assert (done.code, "warning[" in done.err) == (0, False), done.err
    with closing(sqlite3.connect(pyplay.root / "home/.ara/server/ansible.sqlite")) as database:
        assert database.execute("select status from playbooks").fetchall() == [("completed",)]
        counts = database.execute("select status, count(*) from results group by status")
        assert dict(counts) == {"ok": 7, "failed": 1, "skipped": 1}

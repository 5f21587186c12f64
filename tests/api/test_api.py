"""The Python API, as a program with threads or an event loop uses it."""

import asyncio
import os
import re
import signal
import subprocess
import sys
import sysconfig
import threading
from pathlib import Path
from typing import get_type_hints

import pytest

from pyplay import api
from pyplay.api import values
from pyplay.run.request import REQUEST_FIELDS

MANUAL = (Path(__file__).parents[2] / "docs/reference/python-api.md").read_text()
SITE = """
- name: Site
  hosts: all
  gather_facts: false
  tasks:
    - {name: Write, copy: {content: "{{ port }}", dest: "{{ playbook_dir }}/port{{ suffix | default('') }}"}}
    - {name: Hidden, debug: {msg: hunter2}, no_log: true}
    - {name: Stop, fail: {msg: stopped}, when: port == 0}
"""


@pytest.fixture(autouse=True)
def project(tmp_path, monkeypatch):
    (tmp_path / "site.yml").write_text(SITE)
    (tmp_path / "hosts").write_text("one ansible_connection=local\n")
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("HOME", str(tmp_path))


@pytest.mark.long
@pytest.mark.full
def test_calls_overlap_beside_an_event_loop_and_leave_the_program_alone(tmp_path, capfd):
    events, handlers = [], [signal.getsignal(number) for number in (signal.SIGINT, signal.SIGTERM)]

    async def both():
        return await asyncio.gather(
            asyncio.to_thread(api.run, "site.yml", inventory="hosts", extra_vars={"port": 80}),
            asyncio.to_thread(
                api.run, [tmp_path / "site.yml"], inventory=["hosts"], extra_vars={"port": 0, "suffix": "b"},
                on_event=events.append,
            ),
        )  # fmt: skip

    good, bad = asyncio.run(both())
    assert (good.ok, good.hosts["one"].changed, (tmp_path / "port").read_text()) == (True, 1, "80")
    assert (bad.ok, bad.exit_code, bad.hosts["one"].failed) == (False, 2, 1)
    assert "PLAY RECAP" in good.stdout
    results = [event for event in events if event.kind == "result"]
    assert [(each.play, each.task, each.host, each.status) for each in results] == [
        ("Site", "Write", "one", "changed"), ("Site", "Hidden", "one", "ok"), ("Site", "Stop", "one", "failed"),
    ]  # fmt: skip
    assert results[2].result["msg"] == "stopped"
    assert "hunter2" not in repr(events)
    assert tuple(capfd.readouterr()) == ("", "")
    assert handlers == [signal.getsignal(number) for number in (signal.SIGINT, signal.SIGTERM)]


@pytest.mark.long
@pytest.mark.full
def test_the_example_of_the_manual_plans_and_applies_once(tmp_path, capsys):
    exec(re.search(r"```python\n(.*?)```", MANUAL, re.DOTALL)[1], {})
    assert (tmp_path / "port").read_text() == "8080"
    assert "result one changed" in capsys.readouterr().out
    with pytest.raises(api.Error, match="applied"):
        api.apply("site.plan")


@pytest.mark.long
def test_an_invalid_playbook_raises_with_its_place(tmp_path):
    (tmp_path / "site.yml").write_text("- hosts: all\n  taks: []\n")
    with pytest.raises(api.Error, match=r"site\.yml:2") as raised:
        api.run("site.yml", inventory="hosts")
    assert raised.value.exit_code == 4


@pytest.mark.long
@pytest.mark.full
def test_an_exception_of_the_callback_or_an_event_cancels_the_run(tmp_path):
    tasks = "[{command: sleep 200}, {file: {path: late, state: touch}}]"
    (tmp_path / "site.yml").write_text(f"- {{hosts: all, gather_facts: false, tasks: {tasks}}}")

    def refuse(event):
        if event.kind == "task":
            raise LookupError

    with pytest.raises(LookupError):
        api.run("site.yml", inventory="hosts", on_event=refuse)
    cancel = threading.Event()
    with pytest.raises(api.Error, match="cancelled"):
        api.run("site.yml", inventory="hosts", cancel=cancel, on_event=lambda event: event.task and cancel.set())
    assert not (tmp_path / "late").exists()


@pytest.mark.parametrize("options", [{"limit": ""}, {"tags": []}])
def test_an_empty_selection_does_not_mean_everything(options):
    with pytest.raises(ValueError, match="is empty"):
        api.run("site.yml", **options)


@pytest.mark.parametrize(
    "options",
    [
        {"chek": True},
        {"check": "no"},
        {"extra_vars": "a=b"},
        {"tags": [1]},
        {"prune": True},
        {"on_event": asyncio.sleep},
        {"extra_vars": {"v": b"x"}},
        {"env": {"A": 1}},
    ],
)
def test_a_wrong_argument_is_refused(options):
    with pytest.raises(TypeError, match=next(iter(options))):
        api.run("site.yml", **options)


def test_every_option_has_an_effect_and_is_in_the_manual():
    names = {
        name for kind in (values.RunOptions, values.PlanOptions, values.ApplyOptions) for name in get_type_hints(kind)
    }
    assert names - set(REQUEST_FIELDS) == {
        "on_event",
        "cancel",
        "cwd",
        "env",
        "out",
        "strict",
        "allow_newer",
        "allow_unplanned_commands",
    }
    assert not [name for name in names if f"`{name}`" not in MANUAL]


@pytest.mark.long
@pytest.mark.full
def test_a_stopped_run_is_resumed_by_its_id(tmp_path):
    events = []
    stopped = api.run("site.yml", inventory="hosts", extra_vars={"port": 0})
    with pytest.raises(api.Error, match="'Write' already ran, but has changed since") as refusal:
        api.resume(stopped.run_id, extra_vars={"port": 1})
    assert refusal.value.run_id is None
    resumed = api.resume(stopped.run_id, extra_vars={"port": 1}, start="Write", on_event=events.append)
    assert (resumed.ok, (tmp_path / "port").read_text(), resumed.run_id > stopped.run_id) == (True, "1", True)
    assert [event.task for event in events if event.kind == "result"] == ["Write", "Hidden", "Stop"]
    with pytest.raises(ValueError, match="run_id is empty"):
        api.resume("")


@pytest.mark.long
@pytest.mark.full
def test_a_program_that_has_pyplay_only_on_its_path_can_call_it(tmp_path):
    subprocess.run([sys.executable, "-m", "venv", "--without-pip", "bare"], check=True)
    (tmp_path / "program").mkdir()
    (tmp_path / "program/cryptography.py").write_text("raise SystemExit('a module of the program was imported')")
    (tmp_path / "program/main.py").write_text(
        "import site, sys\n"
        "site.addsitedir(sys.argv[1])\n"
        "sys.executable = '/usr/bin/uwsgi'\n"
        "from pyplay import api\n"
        "print(api.plan('site.yml', inventory='hosts', extra_vars={'port': 1}, out='plan').has_work)\n"
    )
    words = ["bare/bin/python", "program/main.py", sysconfig.get_path("purelib")]
    done = subprocess.run(words, env={"HOME": str(tmp_path), "PATH": os.defpath}, capture_output=True, check=False)
    assert done.stdout == b"True\n", done.stderr

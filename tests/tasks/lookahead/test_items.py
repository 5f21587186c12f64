"""Items of a loop that are sent ahead: only the timing differs."""

from __future__ import annotations

import asyncio
import json
import re
import subprocess
import sys
import time
from pathlib import Path
from types import SimpleNamespace
from typing import TYPE_CHECKING, Any

import pytest
from bench import Bench
from hosts import SharedDiskConnector, builder, call_in_pipeline, drive, runner
from profiled import calls_of
from starts import run_command
from waiting import shell_wait, wait_for_age

from pyplay.base.diagnostics.errors import RunnerEnded
from pyplay.base.diagnostics.model import Origin
from pyplay.language.playbook.model import LoopControl, Task, TaskKind
from pyplay.tasks.lookahead.guard import TIMESTAMP_LAG_NS
from pyplay.tasks.lookahead.items import may_send_items_ahead
from pyplay.transport.shipping.module_call import CallHeld, PipelinePlace
from pyplay.transport.shipping.session import RunnerSession
from pyplay.transport.shipping.upload import Upload

if TYPE_CHECKING:
    from collections.abc import Iterator

ROOT = Path(__file__).parents[3]

PLAYBOOK = """
- hosts: all
  gather_facts: false
  vars:
    indirect: "{{ said.stdout | default('none') }}"
    words: [one, two, three, four, five, six]
  tasks:
    - name: in their order, one after another
      ansible.builtin.shell: 'echo {{ item }} >> {{ work }}/order; cat {{ work }}/order | tr "\\n" " "'
      loop: "{{ words }}"
      register: said
    - &show
      ansible.builtin.debug:
        msg: "{{ said.results | map('dict2items') | map('selectattr', 'key', 'in', keys) | map('items2dict') | list }}"
      vars:
        keys: [item, stdout, rc, failed, changed, skipped, msg, attempts, idx, ansible_loop_var, state, dest, checksum]
    - name: reads what the one before left, by way of a variable
      ansible.builtin.command: "echo {{ indirect }}{{ item }}"
      loop: "{{ words }}"
      register: said
    - *show
    - name: one fails, the others run
      ansible.builtin.command: "test {{ item }} != three"
      loop: "{{ words }}"
      loop_control: {index_var: idx, label: "{{ idx }} {{ said.rc | default('-') }}"}
      register: said
      ignore_errors: true
    - *show
    - name: some are skipped, some cannot be rendered
      ansible.builtin.command: "echo {{ item }} {{ nothing if item == 'five' else '' }}"
      loop: "{{ words }}"
      when: item != 'two' and (item != 'four' or said is defined)
      register: said
      ignore_errors: true
    - *show
    - name: judged by their own result
      ansible.builtin.command: "echo {{ item }}"
      loop: "{{ words }}"
      register: said
      changed_when: said.stdout == 'two'
      failed_when: said.stdout is match('s')
      ignore_errors: true
    - *show
    - name: a lookup is called when its turn has come
      ansible.builtin.command: "echo {{ lookup('env', 'HOME') is string }} {{ item }}"
      loop: "{{ words }}"
      register: said
    - *show
    - name: contents
      ansible.builtin.copy: {content: "{{ item * 3 }}\\n", dest: "{{ work }}/{{ item }}.txt"}
      loop: "{{ words }}"
      register: said
    - *show
    - name: environment differs
      ansible.builtin.shell: 'echo $WORD'
      environment: {WORD: "{{ item }}"}
      loop: "{{ words }}"
      register: said
    - *show
"""


@pytest.fixture(scope="module")
def inventory(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Path]:
    directory = tmp_path_factory.mktemp("hosts")
    command = [sys.executable, str(ROOT / "examples/embedded_hosts.py"), "--hosts", "1", "--dir", str(directory)]
    with subprocess.Popen([*command, "--until-eof"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as hosts:
        assert hosts.stdout is not None
        assert hosts.stdout.readline().strip() == "ready"
        yield directory / "inventory.ini"
        assert hosts.stdin is not None
        hosts.stdin.close()


def play(inventory: str, work: Path) -> str:
    work.mkdir()
    path = work.parent / "site.yml"
    path.write_text(PLAYBOOK)
    command = [sys.executable, "-m", "pyplay", "-i", inventory, "-e", f"work={work}", str(path)]
    done = run_command(command)
    assert done.returncode in (0, 2), done.stdout + done.stderr
    return done.stdout


def tidy(text: str, host: str) -> str:
    """Remove what differs between two runs: the host's name and times."""
    text = re.sub(r'"(start|end|delta)": "[^"]*"', r'"\1": ""', text.replace(host, "HOST"))
    return re.sub(r"HOST +:", "HOST :", text)


@pytest.mark.long
@pytest.mark.full
def test_results_equal_those_of_sequential_items(inventory: Path, tmp_path: Path) -> None:
    host = next(line.split()[0] for line in inventory.read_text().splitlines() if "ansible_port" in line)
    (tmp_path / "ssh").mkdir()
    (tmp_path / "near").mkdir()
    over_ssh = play(str(inventory), tmp_path / "ssh" / "w")
    (tmp_path / "near.ini").write_text(f"{host} ansible_connection=local ansible_python_interpreter=/usr/bin/python3\n")
    near = play(str(tmp_path / "near.ini"), tmp_path / "near" / "w")
    assert tidy(over_ssh, host).replace("/ssh/", "/X/") == tidy(near, host).replace("/near/", "/X/")
    assert (tmp_path / "ssh/w/order").read_text().split() == ["one", "two", "three", "four", "five", "six"]


def test_a_pipeline_is_sent_at_once_and_runs_in_order(tmp_path: Path) -> None:
    async def scene() -> None:
        log: list[str] = []
        path = tmp_path / "order"
        module = builder().build("ansible.builtin.command")
        line = f"sleep 0.0$(( 5 - %d )); echo %d >> {path}"

        async def call(number: int) -> None:
            args = {"_raw_params": line % (number, number), "_uses_shell": True}
            pending = (await client.session()).send(client.prepare(module, args), PipelinePlace(1))
            log.append("sent")
            answer = await pending
            assert json.loads(answer.stdout)["rc"] == 0
            log.append(f"done {number}")

        async with runner() as client:
            other = asyncio.create_task(client.call(module, {"_raw_params": "true"}))
            begin = time.monotonic()
            await asyncio.gather(*(call(number) for number in range(5)))
            assert time.monotonic() - begin >= 0.05 + 0.04 + 0.03 + 0.02
            await other
        assert log == ["sent"] * 5 + [f"done {number}" for number in range(5)]
        assert path.read_text().split() == list("01234")

    drive(scene())


@pytest.mark.long
def test_a_file_that_an_item_writes_on_the_controller_is_seen_by_the_next(tmp_path: Path) -> None:
    """As on a host that shares a disk with the controller, or is the controller."""
    for name in ("0", "1", "2"):
        (tmp_path / name).write_text(f"old {name}")
    wait_for_age(tmp_path / "2", 2 * TIMESTAMP_LAG_NS)
    task = (
        "{ansible.builtin.copy: {src: 'DIR/{{ item }}', dest: 'DIR/{{ item | int + 1 }}'}, loop: ['0', '1', '2', '3']}"
    )
    bench = Bench(str(tmp_path), {"ansible_connection": "ssh"}, connector=SharedDiskConnector)
    found = bench.run(task.replace("DIR", str(tmp_path)))
    assert [item["failed"] for item in found.result["results"]] == [False] * 4
    assert (tmp_path / "4").read_text() == "old 0"


def test_when_a_runner_dies_only_the_running_call_fails(tmp_path: Path) -> None:
    async def scene() -> None:
        module = builder().build("ansible.builtin.command")

        def call(line: str, pipeline: int) -> Any:
            return call_in_pipeline(client, module, {"_raw_params": line, "_uses_shell": True}, PipelinePlace(pipeline))

        async with runner() as client:
            ends = f"{shell_wait(tmp_path / 'all-sent')}; kill -9 $(sed -n s/PPid://p /proc/$PPID/status); sleep 9"
            last = f"touch {tmp_path}/all-sent; sleep 9"
            calls = [call("true", 1), call(ends, 1), call("true", 1), call("true", 1), call(last, 2)]
            answers = await asyncio.gather(*calls, return_exceptions=True)
        assert [type(answer) for answer in answers[1:]] == [RunnerEnded, CallHeld, CallHeld, RunnerEnded]

    drive(scene())


@pytest.mark.parametrize(("setting", "ahead"), [("true", 3), ("false", 0)])
def test_the_setting_switches_it_off(tmp_path: Path, setting: str, ahead: int) -> None:
    bench = Bench(str(tmp_path), {"ansible_connection": "ssh"}, connector=SharedDiskConnector)
    bench.settings = bench.settings.changed(send_ahead=setting == "true")
    with calls_of(RunnerSession.send, lambda arguments: arguments["place"]) as places:
        assert not bench.run("{ansible.builtin.ping: {}, loop: [1, 2, 3, 4]}").failed
    assert len(places) == 4
    assert len([place for place in places if place and place.follows is not None]) == ahead


@pytest.mark.long
def test_content_goes_with_the_calls_once_a_file_has_needed_it(tmp_path: Path) -> None:
    for number in range(1, 40, 2):
        (tmp_path / str(number)).write_text("text")
    bench = Bench(str(tmp_path), {"ansible_connection": "ssh"}, connector=SharedDiskConnector)
    task = f"{{ansible.builtin.copy: {{content: text, dest: '{tmp_path}/{{{{ item }}}}'}}, loop: {list(range(40))}}}"
    with calls_of(Upload.start) as requests:  # each costs a round trip
        found = bench.run(task)
    assert [item["changed"] for item in found.result["results"]] == [True, False] * 20
    assert len(requests) == 1


@pytest.mark.long
def test_items_after_one_that_ended_the_runner_run_in_a_new_one(tmp_path: Path) -> None:
    kill = "kill -9 $(sed -n s/PPid://p /proc/$PPID/status); sleep 9"
    line = f"echo {{{{ item }}}} >> {tmp_path}/log; {{{{ '{kill}' if item == 1 else 'true' }}}}"
    bench = Bench(str(tmp_path), {"ansible_connection": "ssh"}, connector=SharedDiskConnector)
    found = bench.run(f'{{ansible.builtin.shell: "{line}", loop: [0, 1, 2, 3]}}')
    assert [item["failed"] for item in found.result["results"]] == [False, True, False, False]
    assert (tmp_path / "log").read_text().split() == list("0123")


def test_no_module_that_sets_facts_goes_ahead() -> None:
    settings: Any = SimpleNamespace(task_timeout=0)
    setters = [path.stem for path in (ROOT / "modules").glob("*.py") if "ansible_facts" in path.read_text()]
    assert "setup" in setters
    assert [name for name in setters if may_send_items_ahead(make_task(action=name), settings)] == []


def make_task(action: str = "command", **fields: Any) -> Task:
    return Task(
        id=1, play_id=1, action=action, resolved_action=f"ansible.builtin.{action}", origin=Origin("x"), **fields
    )


@pytest.mark.parametrize(
    ("changes", "expected"),
    [
        ({}, True),
        ({"action": "copy"}, True),
        ({"action": "template"}, True),
        ({"action": "shell"}, True),
        ({"kind": TaskKind.HANDLER}, True),
        ({"loop_control": LoopControl(index_var="n", extended=True)}, True),
        ({"loop_control": LoopControl(pause=1)}, False),
        ({"loop_control": LoopControl(break_when=("x",))}, False),
        ({"until": ("x",)}, False),
        ({"retries": 2}, False),
        ({"timeout": 3}, False),
        ({"delegate_to": "other"}, False),
        ({"async_seconds": 3}, False),
        ({"action": "set_fact"}, False),
        ({"action": "setup"}, False),
        ({"action": "fetch"}, False),
        ({"action": "include_tasks", "kind": TaskKind.INCLUDE_TASKS}, False),
    ],
)
def test_which_tasks(changes: dict[str, Any], expected: bool) -> None:  # noqa: FBT001  # a table
    settings: Any = SimpleNamespace(task_timeout=0)
    assert may_send_items_ahead(make_task(**changes), settings) is expected

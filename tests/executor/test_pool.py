"""The forked pool, with real processes."""

from __future__ import annotations

import os
import select
import signal
import socket
import subprocess
import sys
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING, Any

import pytest
from bench import Bench, make_task, setup_of, started  # helpers are beside the tests
from waiting import shell_wait, wait_until

from pyplay.executor.frames import frame
from pyplay.executor.wire import PromptRequest, RunRound
from pyplay.executor.worker import run_worker
from pyplay.executor.zygote import Zygote
from pyplay.tasks.contract.executor import Progress, WorkerLost
from pyplay.tasks.contract.messages import ItemResult, Round, TaskResult

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator

    from pyplay.executor.pool import WorkerPool
    from pyplay.language.playbook.model import Task

Make = "Callable[..., WorkerPool]"


def numbered(number: int, text: str) -> Task:
    task = make_task(text)
    task.id = number
    return task


@pytest.fixture
def make_pool(tmp_path: Path) -> Iterator[Any]:
    pools: list[WorkerPool] = []

    def make(*texts: str, size: int = 2, terminal: Any = None, **more: Any) -> WorkerPool:
        setup = setup_of(Bench(str(tmp_path)), {n: numbered(n, text) for n, text in enumerate(texts)}, **more)
        pool = started(setup, size=size, terminal=terminal)
        pools.append(pool)
        return pool

    yield make
    for pool in pools:
        pool.close()


def answers(pool: WorkerPool, count: int) -> list[Any]:
    found: list[Any] = []

    def has_all() -> bool:
        found.extend(pool.receive(1.0))
        return sum(isinstance(answer, (TaskResult, WorkerLost)) for answer in found) >= count

    assert wait_until(has_all)
    return found


def waiting_task(directory: Path) -> str:
    """Return a task that runs until `directory` has a file `go`, and has a file there for as long as it runs."""
    own = f"{directory}/running-$$"
    return f"shell: 'touch {own}; {shell_wait(directory / 'go')}; rm {own}'"


def has_running(pool: WorkerPool, directory: Path, count: int) -> bool:
    """Wait until `count` of those tasks run. The pool sends what it has queued only while it receives."""
    return wait_until(lambda: not list(pool.receive(0)) and len(list(directory.glob("running-*"))) == count)


def results(pool: WorkerPool, count: int) -> dict[str, TaskResult]:
    return {answer.host: answer for answer in answers(pool, count) if isinstance(answer, TaskResult)}


@pytest.mark.long
def test_a_round_runs_on_every_host(make_pool: Callable[..., WorkerPool]) -> None:
    pool = make_pool("command: echo {{ item }}\nloop: [a, b]")
    pool.dispatch(Round(0, ("h1", "h2", "h3"), 0))
    found = answers(pool, 3)
    assert sorted(answer.host for answer in found if isinstance(answer, TaskResult)) == ["h1", "h2", "h3"]
    items = [answer.result["stdout"] for answer in found if isinstance(answer, ItemResult) and answer.host == "h1"]
    assert items == ["a", "b"]


@pytest.mark.long
def test_a_host_stays_with_its_worker_and_hosts_are_spread(make_pool: Callable[..., WorkerPool]) -> None:
    pool = make_pool("debug: {msg: \"{{ lookup('pipe', 'echo $PPID') }}\"}", size=2)
    hosts = ("h1", "h2", "h3", "h4")
    owners: list[dict[str, Any]] = []
    for _ in range(2):
        pool.dispatch(Round(0, hosts, 0))
        owners.append({host: result.result["msg"] for host, result in results(pool, 4).items()})
    assert owners[0] == owners[1]
    assert sorted(list(owners[0].values()).count(pid) for pid in set(owners[0].values())) == [2, 2]


@pytest.mark.long
def test_tasks_that_are_defined_later_are_known(make_pool: Callable[..., WorkerPool]) -> None:
    pool = make_pool("debug: {msg: first}")
    pool.dispatch(Round(0, ("h1",), 0))
    results(pool, 1)
    pool.define([numbered(9, "debug: {msg: later}")])
    pool.dispatch(Round(9, ("h1", "h2"), 0))
    assert {result.result["msg"] for result in results(pool, 2).values()} == {"later"}


@pytest.mark.long
def test_a_worker_that_dies_is_replaced(make_pool: Callable[..., WorkerPool], tmp_path: Path) -> None:
    pool = make_pool("debug: {msg: \"{{ lookup('pipe', 'echo $PPID') }}\"}", waiting_task(tmp_path), size=1)
    pool.dispatch(Round(0, ("h1",), 0))
    pid = int(results(pool, 1)["h1"].result["msg"])
    pool.dispatch(Round(1, ("h1", "h2"), 0))
    assert has_running(pool, tmp_path, 2)
    os.kill(pid, signal.SIGKILL)
    (lost,) = (answer for answer in answers(pool, 1) if isinstance(answer, WorkerLost))
    assert sorted(lost.hosts) == [("h1", 1), ("h2", 1)]
    assert "SIGKILL" in lost.reason
    (tmp_path / "go").touch()  # the commands outlive the worker
    assert has_running(pool, tmp_path, 0)
    pool.define([numbered(5, "debug: {msg: again}")])
    pool.dispatch(Round(5, ("h1",), 0))
    assert results(pool, 1)["h1"].result["msg"] == "again"


@pytest.mark.long
def test_cancelling_answers_forevery_host(make_pool: Callable[..., WorkerPool], tmp_path: Path) -> None:
    pool = make_pool(waiting_task(tmp_path))
    pool.dispatch(Round(0, ("h1", "h2"), 0))
    assert has_running(pool, tmp_path, 2)
    assert sorted((task.host, task.state) for task in pool.cancel()) == [("h1", "cancelled"), ("h2", "cancelled")]


def test_progress_is_reported_when_a_host_begins(make_pool: Callable[..., WorkerPool]) -> None:
    pool = make_pool("debug: {msg: x}", progress=True)
    pool.dispatch(Round(0, ("h1",), 0))
    assert isinstance(answers(pool, 1)[0], Progress)


def test_prompts_are_answered_by_the_controller(make_pool: Callable[..., WorkerPool]) -> None:
    class Terminal:
        interactive = True

        def show(self, text: str) -> None:
            raise AssertionError(text)

        def pause(self, text: str, *, echo: bool, seconds: float | None) -> str | None:
            return f"{text}|{echo}|{seconds}"

    pool = make_pool("pause: {prompt: who has hunter2}", terminal=Terminal())
    pool._secrets.add("hunter2")
    pool.dispatch(Round(0, ("h1",), 0))
    assert results(pool, 1)["h1"].result["user_input"].startswith("[pause]\nwho has ********:")


def test_no_prompt_appears_before_earlier_results_are_delivered(make_pool: Callable[..., WorkerPool]) -> None:
    said: list[str] = []

    class Terminal:
        interactive = True

        def show(self, text: str) -> None:
            said.append(text)

        def ask(self, text: str, *, echo: bool) -> str | None:
            said.append(text)
            return ""

    pool = make_pool("debug:", terminal=Terminal())
    pool.dispatch(Round(0, ("h1",), 0))
    (result,) = answers(pool, 1)
    (worker,) = pool._workers
    for message in (PromptRequest(1, "Pausing", "show"), result, PromptRequest(2, "who", echo=True)):
        pool._handle_message(worker, message)
    assert list(pool.receive()) == [result]
    assert said == []
    assert list(pool.receive(0.01)) == []
    assert said == ["Pausing", "who"]


def test_a_remembered_prompt_is_asked_once(make_pool: Callable[..., WorkerPool]) -> None:
    class Terminal:
        interactive = True
        asked = 0

        def show(self, text: str) -> None:
            raise AssertionError(text)

        def ask(self, text: str, *, echo: bool) -> str | None:
            assert not echo
            self.asked += 1
            return f"{text}{self.asked}"

    terminal = Terminal()
    prompt = make_pool(terminal=terminal)._prompt  # the receiver of workers' messages
    kept = [prompt(PromptRequest(1, text, echo=False, keep=True)).text for text in ("a", "a", "b")]
    plain = [prompt(PromptRequest(1, "c", echo=False)).text for _ in range(2)]
    assert (kept, plain) == (["a1", "a1", "b2"], ["c3", "c4"])


def test_receive_gives_nothing_when_time_is_up(make_pool: Callable[..., WorkerPool]) -> None:
    pool = make_pool("debug:")
    assert list(pool.receive(0.01)) == []


KILLED = """
import glob, os, sys
sys.path.insert(0, {tests!r})
from bench import Bench, make_task, setup_of, started
from pyplay.tasks.contract.messages import Round
from pyplay.executor.wire import PromptRequest
task = make_task({task!r})
task.id = 0
setup = setup_of(Bench({base!r}), {{0: task}})
pool = started(setup)
pool.dispatch(Round(0, ("h1", "h2"), 0))
while len(glob.glob({base!r} + "/running-*")) < 2:
    pool.receive(0.02)
os.kill(os.getpid(), 9)
"""


def test_a_worker_ends_quietly_if_its_answers_are_not_read(tmp_path: Path) -> None:
    setup = setup_of(Bench(tmp_path), {0: numbered(0, "debug:")})
    zygote = Zygote(lambda: None, lambda _: partial(run_worker, setup=setup))
    zygote.send_setup([])
    worker = zygote.fork()
    worker.socket.sendall(frame(setup.shared_tasks.codec.encode(RunRound(Round(0, ("h1", "h2"), 0)))))
    assert select.select([worker.socket], [], [], 60)[0]
    worker.socket.close()
    assert zygote.reap(worker.pid) == "exit status 0"
    zygote.close()


@pytest.mark.long
def test_nothing_outlives_a_killed_controller(tmp_path: Path) -> None:
    support = Path(__file__).parents[1] / "support"
    script = KILLED.format(tests=str(support), base=str(tmp_path), task=waiting_task(tmp_path))
    ours, theirs = socket.socketpair()
    process = subprocess.Popen([sys.executable, "-c", script], pass_fds=[theirs.fileno()])
    theirs.close()
    assert process.wait() == -signal.SIGKILL
    # every process that the controller left behind holds the other end open, so EOF means that all are gone
    with ours:
        ours.settimeout(60)
        assert ours.recv(1) == b""
    (tmp_path / "go").touch()  # only the commands run to their end
    assert wait_until(lambda: not list(tmp_path.glob("running-*")))

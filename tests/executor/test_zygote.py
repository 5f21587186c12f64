"""The zygote by itself."""

from __future__ import annotations

import os
import resource
import select
import signal
import socket
from contextlib import suppress
from pathlib import Path
from typing import Any

import pytest
from private_system import in_child
from waiting import wait_until

from pyplay.base.diagnostics.errors import WorkerError
from pyplay.executor.zygote import Zygote, _send
from pyplay.transport.connection.login.shared_file import open_shared_file


@pytest.mark.long
def test_the_zygote_ends_quietly_when_the_controller_is_gone_before_its_answer(tmp_path: Path) -> None:
    gone = tmp_path / "gone"

    def slowly(_: object) -> Any:
        assert wait_until(gone.exists)
        return lambda _socket: None

    before, after = os.pipe()  # the other end is closed when the zygote is gone
    zygote = Zygote(lambda: None, slowly)
    os.close(after)
    zygote.send_setup([])
    ours, theirs = socket.socketpair()
    _send(zygote._socket, "fork", [theirs.fileno()])
    theirs.close()
    zygote._socket.close()
    gone.touch()
    assert ours.recv(1) == b""  # the worker had nothing to do
    ours.close()
    assert os.read(before, 1) == b""
    assert os.waitstatus_to_exitcode(os.waitpid(zygote._pid, 0)[1]) == 0
    os.close(before)


def test_the_zygote_loads_settles_and_forks_in_this_order() -> None:
    ours, theirs = os.pipe()

    def work(channel: socket.socket) -> None:
        os.write(theirs, b"w")
        channel.close()

    def send_setup(_: object) -> Any:
        os.write(theirs, b"s")
        return work

    zygote = Zygote(lambda: os.write(theirs, b"l"), send_setup)
    zygote.send_setup([])
    workers = [zygote.fork() for _ in range(2)]
    for worker in workers:
        assert worker.socket.recv(1) == b""
        worker.socket.close()
        assert zygote.reap(worker.pid) == "exit status 0"
    zygote.close()
    zygote.close()
    assert os.read(ours, 9) == b"lsww"
    os.close(ours)
    os.close(theirs)


def test_an_expected_worker_is_forked_before_it_is_requested() -> None:
    ours, theirs = os.pipe()
    before = files()
    zygote = Zygote(nothing, lambda _: lambda _: os.write(theirs, b"w"))
    zygote.send_setup([])
    zygote.expect()
    assert os.read(ours, 9) == b"w"
    first, second = zygote.fork(), zygote.fork()
    assert os.read(ours, 9) == b"w"
    for worker in (first, second):
        assert worker.socket.recv(1) == b""
        worker.socket.close()
        assert zygote.reap(worker.pid) == "exit status 0"
    zygote.close()
    assert files() <= before
    os.close(ours)
    os.close(theirs)


def test_an_unused_worker_ends_with_the_zygote(capfd: pytest.CaptureFixture[str]) -> None:
    ours, theirs = os.pipe()
    before = files()
    zygote = Zygote(nothing, lambda _: lambda channel: os.write(theirs, channel.recv(1) or b"end"))
    zygote.send_setup([])
    zygote.expect()
    assert select.select([zygote._socket], [], [], 60)[0]  # it has answered
    zygote.close()
    assert capfd.readouterr() == ("", "")
    assert os.read(ours, 9) == b"end"
    assert files() <= before
    os.close(ours)
    os.close(theirs)


def nothing(*_: object) -> Any:
    return nothing


def buggy(*_: object) -> Any:
    raise ZeroDivisionError("a bug")


def forbid_processes() -> None:
    """Make the kernel refuse every fork of this process."""
    resource.setrlimit(resource.RLIMIT_NPROC, (0, 0))
    if os.geteuid() == 0:
        os.setuid(65534)  # the limit does not apply to root


def files() -> set[str]:
    """Return this process's open pipes and sockets. Leftovers of earlier tests may close at any time."""
    open_shared_file()  # the first zygote would open it, for the life of the process
    found = set[str]()
    for entry in Path("/proc/self/fd").iterdir():
        with suppress(FileNotFoundError):
            found.add(str(entry.readlink()))
    return found


@pytest.mark.parametrize(
    ("end", "told"), [(signal.SIGKILL, "killed by SIGKILL"), (signal.SIGTERM, "killed by SIGTERM")]
)
@pytest.mark.parametrize("when", ["before settle", "before fork", "expecting", "after fork"])
def test_a_zygote_that_is_killed_at_any_time_is_reported_as_killed(end: signal.Signals, told: str, when: str) -> None:
    before = files()
    zygote = Zygote(nothing, nothing)
    if when != "before settle":
        zygote.send_setup([])
    if when == "expecting":  # stopped, so that it cannot answer before it is killed
        os.kill(zygote._pid, signal.SIGSTOP)
        os.waitpid(zygote._pid, os.WUNTRACED)
        zygote.expect()
    if when == "after fork":
        zygote.fork().socket.close()
    os.kill(zygote._pid, end)
    os.kill(zygote._pid, signal.SIGCONT)
    zygote.send_setup([])
    with pytest.raises(WorkerError, match=f"has exited: {told}") as caught:
        zygote.fork()
    assert not caught.value.is_bug
    assert zygote.reap(1) == "its parent process has exited"
    zygote.close()
    assert files() <= before


def test_a_zygote_that_dies_of_a_bug_reports_it_once(capfd: pytest.CaptureFixture[str]) -> None:
    zygote = Zygote(nothing, buggy)
    zygote.send_setup([])
    with pytest.raises(WorkerError, match="has exited: exit status 70") as caught:
        zygote.fork()
    zygote.close()
    assert caught.value.is_bug
    assert (
        capfd.readouterr().err.count("internal error in pyplay: ZeroDivisionError: a bug; please report this bug") == 1
    )


def test_a_process_that_the_system_refuses_is_not_a_bug() -> None:
    before = files()
    zygote = Zygote(forbid_processes, nothing)
    zygote.send_setup([])
    with pytest.raises(WorkerError, match=r"out of system resources.*Resource temporarily unavailable"):
        zygote.fork()
    zygote.close()
    assert files() <= before

    def start_a_zygote() -> None:
        forbid_processes()
        before = files()
        with pytest.raises(WorkerError, match=r"out of system resources.*Resource temporarily unavailable"):
            Zygote(nothing, nothing)
        assert files() <= before

    in_child(start_a_zygote)


def test_a_zygote_and_its_workers_end_while_a_later_one_lives() -> None:
    def start():
        zygote = Zygote(nothing, lambda _: lambda channel: channel.recv(1))
        zygote.send_setup([])
        return zygote, zygote.fork()

    for zygote, worker in [start(), start()]:
        worker.socket.close()
        assert zygote.reap(worker.pid) == "exit status 0"
        zygote.close()

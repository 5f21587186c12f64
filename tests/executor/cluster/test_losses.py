"""What a run does when a worker, the broker or a connection to it goes away."""

from __future__ import annotations

import math
import os
import signal
import socket
import subprocess
import threading
import time
from contextlib import contextmanager, suppress
from itertools import takewhile

import pytest
from clusters import cluster_with, is_running, play, running, start_worker
from starts import PYPLAY
from waiting import shell_wait, wait_until

pytestmark = pytest.mark.long
ONCE = ["first", "second", "third"]
SOUTH = {"host_vars/demo1.yml": "pyplay_zone: south"}


@pytest.fixture
def logged(run):
    """Write a play whose hosts log each task, and wait in the second. Return a function that reads a host's log."""
    log = "echo {} >> {{{{ playbook_dir }}}}/{{{{ inventory_hostname }}}}.log"
    wait = {"name": "Wait", "shell": f"{log.format('second')}; {shell_wait(run.root / 'go')}"}
    tasks = [
        {"shell": log.format("first")},
        {"block": [wait], "rescue": [{"shell": log.format("rescue")}]},
        {"shell": log.format("third")},
    ]
    run.write({"site.yml": play(*tasks), "demo1.log": "", "demo2.log": ""})
    return lambda host: (run.root / f"{host}.log").read_text().split()


@pytest.fixture
def add_worker(cluster, tmp_path_factory):
    """Return a function that starts the worker `extra` for some zones."""

    def add(zones):
        start_worker(cluster, "extra", tmp_path_factory.getbasetemp(), "--queues", zones)
        cluster.wait_for_workers()
        return cluster.workers["extra"]

    yield add
    if "extra" in cluster.workers:
        cluster.kill_worker("extra")


@pytest.mark.full
@pytest.mark.parametrize("loss", [signal.SIGKILL, signal.SIGSTOP])
def test_the_hosts_of_a_lost_worker_are_unreachable_and_resume_asks(run, logged, add_worker, loss):
    worker = add_worker("south")
    run.write(SOUTH)
    run.environ["PYPLAY_EXECUTOR_TIMEOUT"] = "12"

    with running(run, "site.yml") as first:
        assert wait_until(lambda: "second" in logged("demo1"))
        os.killpg(worker.pid, loss)
        (run.root / "go").touch()
        printed = first.communicate()[0]

    assert first.returncode == 4, printed
    assert '"msg": "outcome unknown; lost the worker extra@local: it was silent' in printed
    assert (logged("demo1"), logged("demo2")) == (ONCE[:2], ONCE)
    run.write({"host_vars/demo1.yml": "pyplay_zone: east"})
    refused = run("resume")
    assert "the outcome of 'Wait' is unknown" in refused.out + refused.err
    assert logged("demo1") == ONCE[:2]
    assert run("resume", "--auto-approve").code == 0
    assert (logged("demo1"), logged("demo2")) == (["first", "second", "second", "third"], ONCE)


@pytest.mark.full
def test_a_thawed_worker_does_not_start_the_task_that_waited_for_it(run, cluster, add_worker):
    worker = add_worker("south")
    wait = {"shell": shell_wait(run.root / "go"), "when": "inventory_hostname == 'demo2'"}
    run.write(
        {"site.yml": play({"ping": {}}, wait, {"raw": "touch {{ playbook_dir }}/{{ inventory_hostname }}"}), **SOUTH}
    )
    run.environ |= {"PYPLAY_EXECUTOR_TIMEOUT": "12", "PYTHONUNBUFFERED": "1"}
    with running(run, "site.yml") as process:
        assert "skipping: [demo1]\n" in process.stdout
        os.killpg(worker.pid, signal.SIGSTOP)
        (run.root / "go").touch()
        assert "outcome unknown" in process.stdout.read()
    os.killpg(worker.pid, signal.SIGCONT)
    os.kill(worker.pid, signal.SIGTERM)
    worker.wait()
    assert [path.name for path in run.root.glob("demo?")] == ["demo2"]


@pytest.mark.full
@pytest.mark.parametrize("how", ["SIGTERM", "SIGINT", "shutdown"])
def test_a_worker_that_is_stopped_finishes_its_runs_and_takes_no_other(run, cluster, logged, add_worker, how):
    worker, before = add_worker("south"), set(cluster.directory.glob("pyplay-worker-*"))
    run.write(SOUTH)
    with running(run, "site.yml") as first:
        assert wait_until(lambda: "second" in logged("demo1"))
        if how == "shutdown":
            words = [PYPLAY[0], "-m", "celery", "-A", "pyplay.executor.cluster.app", "control", "shutdown"]
            subprocess.run([*words, "-d", "extra@local"], env=run.environ, check=False, capture_output=True)
        else:
            os.killpg(worker.pid, getattr(signal, how))  # every process, as systemd and a terminal do
        assert wait_until(lambda: "extra@local is not used: it is stopping" in run("adhoc", "demo2", "-m", "debug").err)
        (run.root / "go").touch()
        printed = first.communicate()[0]
    assert (first.returncode, logged("demo1")) == (0, ONCE), printed
    worker.wait()
    assert len(before - set(cluster.directory.glob("pyplay-worker-*"))) == 1


@pytest.mark.full
def test_idle_hosts_of_a_lost_worker_go_to_it_again_once_it_is_back(run, cluster, add_worker):
    add_worker("south")
    wait = {"shell": shell_wait(run.root / "go"), "when": "inventory_hostname == 'demo2'"}
    tasks = {"set_fact": {"kept": "{{ 0 | worker }}"}}, wait, {"ping": {}}, {"debug": {"msg": "{{ kept }} is back"}}
    run.write({"site.yml": play(*tasks), **SOUTH})
    run.environ |= {"PYPLAY_EXECUTOR_TIMEOUT": "12", "PYTHONUNBUFFERED": "1"}
    with running(run, "site.yml") as process:
        list(takewhile("skipping: [demo1]\n".__ne__, process.stdout))
        cluster.kill_worker("extra")
        add_worker("south")
        assert any("lost the worker extra@local" in line for line in process.stdout)
        (run.root / "go").touch()
        after = process.stdout.read()
        assert process.wait() == 0, after
    assert "extra is back" in after


@pytest.mark.full
def test_tasks_go_elsewhere_if_their_worker_went_before_it_got_any(run, cluster, add_worker):
    add_worker("west")
    wait = f"touch {run.root}/waiting; {shell_wait(run.root / 'go')}"
    plays = (
        play({"shell": wait}, hosts="demo2")[:-1]
        + ","
        + play({"debug": {"msg": "on {{ 0 | worker }}"}}, hosts="demo1")[1:]
    )
    run.write(
        {"site.yml": plays, "host_vars/demo1.yml": "pyplay_zone: west", "host_vars/demo2.yml": "pyplay_zone: east"}
    )
    with running(run, "site.yml") as process:
        assert wait_until((run.root / "waiting").exists)
        cluster.kill_worker("extra")
        (run.root / "go").touch()
        printed = process.communicate()[0]
    assert process.returncode == 0, printed
    assert "on w2" in printed


@pytest.mark.full
@pytest.mark.parametrize("broker", ["cluster", pytest.param("rabbitmq", marks=pytest.mark.heavy)])
def test_a_restart_of_the_broker_loses_and_repeats_nothing(run, logged, broker, request):
    cluster = request.getfixturevalue(broker)
    run.environ |= {"PYPLAY_EXECUTOR": cluster.url, "PYPLAY_EXECUTOR_TIMEOUT": "30" if broker == "cluster" else "120"}
    with running(run, "site.yml") as process:
        assert wait_until(lambda: "second" in logged("demo1") and "second" in logged("demo2"))
        cluster.kill_server()
        (run.root / "go").touch()
        cluster.start_server()
        printed = process.communicate()[0]
    assert process.returncode == 0, printed
    assert logged("demo1") == logged("demo2") == ONCE


@pytest.mark.full
def test_a_worker_that_is_stopped_without_its_broker_cleans_up(tmp_path):
    with cluster_with(tmp_path, alone="default") as cluster:
        worker, log = cluster.workers["alone"], cluster.directory / "alone.log"
        assert any(cluster.directory.glob("pyplay-worker-*"))
        cluster.kill_server()
        assert wait_until(lambda: "Cannot reach" in log.read_text())
        worker.terminate()
        worker.wait()
        assert not any(cluster.directory.glob("pyplay-worker-*"))
        assert "NoneType" not in log.read_text()


@contextmanager
def firewall(port, rate=math.inf):
    """Yield a port that leads to `port`, and a function after which the connections that are open carry nothing.

    All connections share `rate` bytes a second.
    """
    known, sockets, line = set(), [], threading.Lock()

    def copy(source, sink):
        with suppress(OSError):
            while data := source.recv(4096):
                with line:
                    time.sleep(len(data) / rate)
                if sink in known:
                    sink.sendall(data)
            if sink in known:
                sink.shutdown(socket.SHUT_RDWR)

    def accept():
        with suppress(OSError):
            while pair := (listener.accept()[0], socket.create_connection(("127.0.0.1", port))):
                known.update(pair)
                sockets.extend(pair)
                for ends in pair, pair[::-1]:
                    threading.Thread(target=copy, args=ends, daemon=True).start()

    with socket.create_server(("127.0.0.1", 0)) as listener:
        threading.Thread(target=accept, daemon=True).start()
        try:
            yield listener.getsockname()[1], known.clear
        finally:
            for each in listener, *sockets:
                with suppress(OSError), each:
                    each.shutdown(socket.SHUT_RDWR)


@pytest.mark.full
@pytest.mark.parametrize("broker", ["redis", pytest.param("rabbitmq", marks=pytest.mark.heavy)])
def test_connections_that_die_in_silence_lose_nothing(run, logged, broker, tmp_path):
    with cluster_with(tmp_path, broker=broker) as cluster, firewall(cluster.port) as (port, forget):
        worker_url = cluster.url_of("worker").replace(f":{cluster.port}?", f":{port}?")
        start_worker(cluster, "far", tmp_path, PYPLAY_EXECUTOR=worker_url)
        cluster.wait_for_workers()
        run.environ["PYPLAY_EXECUTOR"] = cluster.url.replace(f":{cluster.port}?", f":{port}?")
        with running(run, "site.yml") as process:
            assert wait_until(lambda: "second" in logged("demo1") and "second" in logged("demo2"))
            forget()
            (run.root / "go").touch()
            printed = process.communicate()[0]
        assert process.returncode == 0, printed + (cluster.directory / "far.log").read_text()
        assert logged("demo1") == logged("demo2") == ONCE


@pytest.mark.full
@pytest.mark.parametrize("broker", ["redis", pytest.param("rabbitmq", marks=pytest.mark.heavy)])
def test_an_idle_worker_replaces_all_its_dead_connections(run, broker, tmp_path):
    with cluster_with(tmp_path, broker=broker) as cluster, firewall(cluster.port) as (port, forget):
        start_worker(
            cluster, "far", tmp_path, PYPLAY_EXECUTOR=cluster.url_of("worker").replace(f":{cluster.port}?", f":{port}?")
        )
        cluster.wait_for_workers()
        forget()
        assert wait_until(lambda: run("adhoc", "demo", "-m", "debug", "--executor", cluster.url).code == 0)


@pytest.mark.needs("ps")
def test_a_worker_lets_go_if_the_controller_falls_silent(run):
    wait = f"ps -o ppid= -p $PPID > {run.root}/runner; touch {run.root}/waiting; {shell_wait(run.root / 'go')}"
    run.write({"site.yml": play({"shell": wait}, {"ping": {}}, hosts="demo1")})
    run.environ["PYPLAY_EXECUTOR_TIMEOUT"] = "12"
    options = {"cwd": run.root, "env": run.environ, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
    with subprocess.Popen([*PYPLAY, "site.yml"], text=True, start_new_session=True, **options) as controller:
        assert wait_until((run.root / "waiting").exists)
        os.killpg(controller.pid, signal.SIGSTOP)
        (run.root / "go").touch()
        has_let_go = wait_until(lambda: not is_running(run.root / "runner"), 120)
        os.killpg(controller.pid, signal.SIGCONT)
        printed = controller.communicate()[0]
    assert has_let_go
    assert "lost the worker w1@local" in printed


@pytest.mark.full
@pytest.mark.parametrize("broker", ["redis", pytest.param("rabbitmq", marks=pytest.mark.heavy)])
def test_a_narrow_line_carries_files_both_ways_and_repeats_no_task(run, broker, tmp_path):
    tasks = [
        {"copy": {"src": "large", "dest": "~/narrow"}},
        {"shell": "echo ran >> {{ playbook_dir }}/log"},
        {"fetch": {"src": "~/narrow", "dest": "back", "flat": True}},
    ]
    run.write({"site.yml": play(*tasks, hosts="demo1")})
    (run.root / "large").write_bytes(large := os.urandom(600_000))
    with cluster_with(tmp_path, broker=broker) as cluster, firewall(cluster.port, rate=50_000) as (port, _):
        url = cluster.url_of("worker").replace(f":{cluster.port}?", f":{port}?")
        start_worker(cluster, "far", tmp_path, PYPLAY_EXECUTOR=url, PYPLAY_EXECUTOR_TIMEOUT="10")
        cluster.wait_for_workers()
        done = run("site.yml", PYPLAY_EXECUTOR=cluster.url, PYPLAY_EXECUTOR_TIMEOUT="10")
    assert done.code == 0, done.out + done.err
    assert ((run.root / "back").read_bytes(), (run.root / "log").read_text()) == (large, "ran\n")


@pytest.mark.full
def test_a_second_interrupt_does_not_wait_for_a_frozen_worker(run, logged, add_worker):
    worker = add_worker("south")
    run.write(SOUTH)
    run.environ["PYPLAY_EXECUTOR_TIMEOUT"] = "300"
    with running(run, "site.yml") as process:
        assert wait_until(lambda: "second" in logged("demo1"))
        os.killpg(worker.pid, signal.SIGSTOP)
        process.send_signal(signal.SIGINT)
        assert not wait_until(process.poll, 2)
        process.send_signal(signal.SIGINT)
        has_exited = wait_until(process.poll)
        os.killpg(worker.pid, signal.SIGCONT)
        (run.root / "go").touch()
        printed = process.communicate()[0]
    assert has_exited
    assert "may still be running: [demo1]" in printed

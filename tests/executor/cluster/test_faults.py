"""A fault of the broker or of a worker's machine is mended or named, by a run and by the doctor."""

from __future__ import annotations

import shutil
import tempfile
from pathlib import Path

import pytest
from clusters import cluster_with, play, redis_client, running, start_worker
from waiting import shell_wait, wait_until

pytestmark = pytest.mark.long


def test_the_doctor_lists_the_workers_and_finds_a_zone_without_one(run, cluster):
    run.write({"site.yml": play({"ping": {}}), "host_vars/demo1.yml": "pyplay_zone: east"})
    healthy = run("doctor", "--executor", cluster.url, "site.yml")
    assert healthy.code == 0, healthy.out + healthy.err
    for words in (
        "and serves default, west",
        "every zone has a worker: default, east",
        "broker's certificate expires on",
    ):
        assert words in healthy.out
    lacking = run("doctor", "--executor", cluster.url, "-e", "pyplay_zone=north", PYPLAY_EXECUTOR_TIMEOUT="10")
    assert lacking.code == 1
    assert "no worker serves the zone 'north' of demo1" in lacking.out
    assert "the cluster, since --executor was not given" in run("doctor").out


def test_a_redis_that_refuses_messages_is_named(run, tmp_path):
    with cluster_with(tmp_path) as cluster, redis_client(cluster) as client:
        for setting, words in ("maxmemory", "maxmemory"), ("min-replicas-to-write", "replicas"):
            client.config_set(setting, 1)
            doctor = run("doctor", "--executor", cluster.url)
            assert doctor.code == 1
            assert words in doctor.out.partition("refuses: ")[2]
            client.config_set(setting, 0)


@pytest.mark.full
@pytest.mark.parametrize("broker", ["redis", pytest.param("rabbitmq", marks=pytest.mark.heavy)])
def test_a_broker_that_fills_up_is_blamed_and_not_the_worker(run, broker, tmp_path):
    run.write({"site.yml": play({"shell": f"touch {run.root}/waiting; {shell_wait(run.root / 'go')}"})})
    with cluster_with(tmp_path, broker=broker, w="default") as cluster:
        run.environ |= {"PYPLAY_EXECUTOR": cluster.url, "PYPLAY_EXECUTOR_TIMEOUT": "10" if broker == "redis" else "45"}
        with running(run, "site.yml") as process:
            assert wait_until((run.root / "waiting").exists)
            if broker == "redis":
                with redis_client(cluster) as client:
                    client.config_set("maxmemory", 1)
            else:
                cluster.kill_server()
                cluster.start_server("vm_memory_high_watermark.absolute = 1MB")
            printed = process.communicate()[0]
        (run.root / "go").touch()
        for text in printed, run("site.yml").err:
            assert "memory" in text.partition("refuses: ")[2], text
            assert "silent" not in text


@pytest.mark.full
def test_a_second_worker_of_a_name_says_why_rabbitmq_refuses_it(rabbitmq, tmp_path):
    start_worker(rabbitmq, "namesake", tmp_path, "--hostname", "w1@local")
    has_exited = wait_until(rabbitmq.workers["namesake"].poll)
    rabbitmq.kill_worker("namesake")
    assert has_exited
    assert "a worker named w1@local is already running" in (rabbitmq.directory / "namesake.log").read_text()


@pytest.mark.full
def test_a_worker_outlives_a_cleaner_of_its_directories(run, cluster, tmp_path):
    top = Path(tempfile.mkdtemp(dir=cluster.directory))
    start_worker(cluster, "swept", tmp_path, "--queues", "south", PYPLAY_WORKER_FILES=str(top), TMPDIR=str(top))
    copies = [{"copy": {"src": "file", "dest": f"{run.root}/{name}"}} for name in ("first", "second")]
    run.write({"site.yml": play(copies[0], {"command": f"rm -r {top}"}, copies[1], hosts="demo1"), "file": "kept"})
    try:
        cluster.wait_for_workers()
        shutil.rmtree(top)
        done = run("site.yml", "-e", "pyplay_zone=south")
        shutil.rmtree(top)
        top.touch()
        blocked = run("adhoc", "demo1", "-m", "debug")
    finally:
        cluster.kill_worker("swept")
    assert done.code == 0, done.out + done.err
    assert (run.root / "second").read_text() == "kept"
    assert "swept@local is not used: it cannot keep files in" in blocked.err


def test_certificates_are_not_blamed_for_a_password_or_a_stopped_broker(run, tmp_path):
    with cluster_with(tmp_path) as cluster:
        with redis_client(cluster) as client:
            client.config_set("requirepass", "secret")
        assert "remove `requirepass`" in run("doctor", "--executor", cluster.url).out
        cluster.kill_server()
        assert "start the broker" in run("doctor", "--executor", cluster.url).out

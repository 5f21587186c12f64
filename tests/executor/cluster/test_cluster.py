"""What only a cluster does: zones, refusals, and what it leaves on its machines."""

from __future__ import annotations

import base64
import hashlib
import os
import re
import shutil
import subprocess
import sys
import textwrap
from contextlib import suppress
from pathlib import Path

import pytest
from clusters import cluster_with, play, redis_client, running, start_worker
from waiting import shell_wait, wait_until

from pyplay.base.source.vault import VaultSecret, encrypt


@pytest.mark.long
@pytest.mark.full
def test_hosts_go_to_their_zones_and_two_runs_share_the_cluster(run, cluster):
    content = os.urandom(8).hex()
    meet = "touch {{ playbook_dir }}/{{ me }}; " + shell_wait("{{ playbook_dir }}/{{ other }}")
    tasks = [
        {"shell": meet + "; test -e {{ playbook_dir }}/{{ other }}"},
        {"copy": {"src": "{{ 'file' }}", "dest": "~/{{ me }}"}},
        {"debug": {"msg": "{{ inventory_hostname }} on {{ 0 | worker }} for {{ me }}"}},
    ]
    zones = {"host_vars/demo1.yml": "pyplay_zone: west", "host_vars/demo2.yml": "pyplay_zone: east"}
    run.write({"site.yml": play(*tasks), "file": content, "unused": content * 2, **zones})

    with running(run, "site.yml", "-e", "me=a other=b") as first:
        second = run("site.yml", "-e", "me=b other=a")
        printed = first.communicate()[0]

    assert (first.returncode, second.code) == (0, 0), printed + second.out + second.err
    assert sorted(re.findall(r"demo\d on \w+ for \w", printed)) == ["demo1 on w2 for a", "demo2 on w1 for a"]
    assert sorted(re.findall(r"demo\d on \w+ for \w", second.out)) == ["demo1 on w2 for b", "demo2 on w1 for b"]
    stored = {path: path.read_bytes() for path in cluster.directory.glob("pyplay-worker-*/*")}
    assert [path.name for path in stored if content.encode() in stored[path]] == [
        hashlib.sha256(content.encode()).hexdigest()
    ] * 2
    assert not any(b"PRIVATE KEY" in data for data in stored.values())
    with redis_client(cluster) as client:
        assert [key for key in client.scan_iter() if client.ttl(key) == -1 and b"_kombu.binding" not in key] == []


TOUCH = {"shell": "touch {{ playbook_dir }}/touched"}
EAST, WEST = "pyplay_zone: east\n", "pyplay_zone: west\n"
REFUSALS = {
    "no worker serves the zone 'north' of demo2": ({"host_vars/demo2.yml": "pyplay_zone: north"}, [], {}),
    "pyplay_zone belongs to a host": ({}, [], {"vars": {"pyplay_zone": "east"}}),
    "ansible-core, which would execute the tasks of demo2,": (
        {"host_vars/demo2.yml": EAST + "pyplay_ansible: /bin/true"},
        [],
        {},
    ),
    "it uses the connection 'own'": (
        {"connection_plugins/own.py": "", "host_vars/demo2.yml": EAST},
        [{"ping": {}, "connection": "own"}],
        {},
    ),
    "ansible_private_key, which would reach": ({"host_vars/demo2.yml": "ansible_private_key: x"}, [], {}),
    "it uses ProxyCommand": ({"host_vars/demo2.yml": EAST + "ansible_ssh_extra_args: -o ProxyCommand=false"}, [], {}),
    "it uses the connection 'docker'": ({"host_vars/demo2.yml": EAST + "ansible_connection: docker"}, [], {}),
    "no worker that serves both zones, delegating from demo1 to demo2": (
        {"host_vars/demo1.yml": WEST, "host_vars/demo2.yml": EAST},
        [{"ping": {}, "delegate_to": "demo2"}],
        {},
    ),
}


@pytest.mark.long
@pytest.mark.gate_cases(
    "no worker serves the zone 'north' of demo2",
    "pyplay_zone belongs to a host",
    "ansible_private_key, which would reach",
)
@pytest.mark.parametrize("message", REFUSALS)
def test_what_cannot_work_is_refused_before_any_host_is_touched(run, message):
    files, tasks, keywords = REFUSALS[message]
    run.write({"site.yml": play(TOUCH, *tasks, **keywords), **files})
    done = run("site.yml")
    assert done.code
    assert message in " ".join(done.err.split())
    assert not (run.root / "touched").exists()


@pytest.mark.long
@pytest.mark.full
def test_a_filter_reads_the_controllers_files_and_the_advice_for_a_host_key_works_there(run, tmp_path_factory):
    code = """
        import os

        def data(path):
            path = path or __file__[:-2] + "dat"
            return os.path.isfile(path) and open(path).read()

        class FilterModule:
            def filters(self):
                return {"data": data}
    """
    (outside := tmp_path_factory.mktemp("outside") / "named").write_text("there")
    read = f"['', 'filter_plugins/a.dat', '{outside}', 'none'] | map('data') == ['here', 'here', 'there', false]"
    tasks = {"ping": {}}, {"assert": {"that": read}}
    run.write({"site.yml": play(*tasks, hosts="demo1"), "filter_plugins/a.py": code, "filter_plugins/a.dat": "here"})
    known = f"ansible_ssh_common_args='-F none -o UserKnownHostsFile={run.root}/known -o StrictHostKeyChecking=yes'"
    advice = re.search(r"run on the controller: (echo .*?/known)", run("site.yml", "-e", known).out)
    subprocess.run(["sh", "-c", advice[1]], check=True)
    done = run("site.yml", "-e", known)
    assert done.code == 0, done.out + done.err


@pytest.mark.long
@pytest.mark.full
@pytest.mark.parametrize("playbook", ["become.yml", "connections.yml"])
def test_become_and_connection_plugins_run_on_the_controller(run, playbook):
    shutil.copytree(Path(__file__).parents[2] / "plugins/tasks/project", run.root, dirs_exist_ok=True)
    hosts = "".join(f"{name} ansible_connection={name}\n" for name in ("plain", "piped", "kept"))
    run.write({"hosts": hosts, "group_vars/all.yml": f"work: {run.root}"})
    done = run(playbook, "-i", "hosts")
    assert done.code == 0, done.out + done.err
    assert "sesame" not in done.out + done.err
    assert (run.root / "was_reset").exists() == (playbook == "connections.yml")


@pytest.mark.parity
@pytest.mark.full
def test_a_host_of_the_controllers_zone_is_handed_over_there(run):
    oracle = os.environ.get("PYPLAY_ORACLE") or pytest.skip("PYPLAY_ORACLE is not set")
    tasks = [{"shell": "echo $0 > {{ playbook_dir }}/{{ inventory_hostname }}"}]
    tasks.append({"debug": {"msg": "on {{ 0 | worker }}"}, "when": "inventory_hostname == 'demo1'"})
    run.write({"site.yml": play(*tasks), "host_vars/demo2.yml": f"pyplay_ansible: {oracle}/ansible-playbook"})
    done = run("site.yml")
    assert (done.code, (run.root / "demo2").exists(), "on w" in done.out) == (0, True, True), done.out + done.err


@pytest.mark.long
def test_a_url_with_a_password_is_refused_and_stored_nowhere(run, cluster):
    done = run("adhoc", "demo1", "-m", "ping", "--executor", cluster.url.replace("//", "//me:hush-hush@", 1))
    assert "certificates are the only login" in done.err
    assert not any(b"hush-hush" in path.read_bytes() for path in run.root.rglob("*") if path.is_file())


@pytest.mark.long
def test_a_redis_without_scripts_gets_advice_about_them(pyplay, tmp_path):
    with cluster_with(tmp_path) as cluster, redis_client(cluster) as client:
        client.execute_command("ACL", "SETUSER", "default", "-@scripting")
        assert "+@scripting" in pyplay("adhoc", "localhost", "-m", "ping", "--executor", cluster.url).err


@pytest.mark.long
def test_what_is_found_late_fails_its_task(run):
    tasks = [
        {"synchronize": {"src": ".", "dest": "x"}, "delegate_to": "localhost"},
        {"ping": {}, "vars": {"pyplay_ansible": "/bin/true"}},
        {"ping": {}, "delegate_to": "demo2"},
        {"ping": {}, "vars": {"ansible_ssh_extra_args": "-o ProxyCommand=false"}},
    ]
    included = str([{**task, "ignore_errors": True, "ignore_unreachable": True} for task in tasks])
    zones = {"host_vars/demo1.yml": WEST, "host_vars/demo2.yml": EAST}
    run.write({"site.yml": play({"include_tasks": "more.yml"}, hosts="demo1"), "more.yml": included, **zones})
    done = run("site.yml")
    assert "ignored=4" in done.out, done.out + done.err
    for words in (
        "which the controller cannot reach: remove delegate_to",
        "ansible-core, which would execute the tasks of demo1",
        "it is in the zone 'east', which the delegating host's worker lacks",
        "only the controller can make its connection: it uses ProxyCommand",
    ):
        assert words in done.out


@pytest.mark.long
@pytest.mark.full
def test_the_controller_judges_host_keys_and_workers_may_differ_in_key_but_not_in_version(
    run, cluster, inventory, tmp_path_factory
):
    key = cluster.directory / "own_key"
    key.write_bytes(Path(inventory).with_name("id_ed25519").read_bytes())
    old = cluster.directory / "old"
    old.mkdir()
    (old / "sitecustomize.py").write_text("import pyplay\npyplay.VERSION = '0.0.1'\n")
    start_worker(cluster, "keyed", tmp_path_factory.getbasetemp(), "--queues", "south", PYPLAY_WORKER_KEY=str(key))
    cluster.wait_for_workers()
    start_worker(cluster, "old", tmp_path_factory.getbasetemp(), "--queues", "north", PYTHONPATH=str(old))
    known = f"-F none -o IdentityAgent=none -o UserKnownHostsFile={run.root}/known -o StrictHostKeyChecking="
    ping = ("adhoc", "demo1", "-m", "ping", "-e", "pyplay_zone=south ansible_ssh_private_key_file=/nowhere", "-e")
    try:
        assert "is not known" in run(*ping, f"ansible_ssh_common_args='{known}yes'").out
        assert run(*ping, f"ansible_ssh_common_args='{known}accept-new'").code == 0
        assert "ssh-ed25519" in (run.root / "known").read_text()
        in_north = ("adhoc", "demo1", "-m", "ping", "-e", "pyplay_zone=north")
        assert wait_until(lambda: "old@local is not used: it runs pyplay 0.0.1" in run(*in_north).err)
        assert "no worker serves the zone 'north'" in run(*in_north).err
    finally:
        cluster.kill_worker("keyed")
        cluster.kill_worker("old")


@pytest.mark.long
@pytest.mark.full
def test_workers_of_the_same_name_do_not_both_run_a_task(run, cluster, tmp_path_factory):
    start_worker(cluster, "namesake", tmp_path_factory.getbasetemp(), "--queues", "east", "--hostname", "w1@local")
    cluster.wait_for_workers()
    run.write({"site.yml": play({"shell": "echo {{ 0 | worker }} >> {{ playbook_dir }}/log"})})
    done = run("site.yml", "-e", "pyplay_zone=east")
    cluster.kill_worker("namesake")
    assert done.code == 0, done.out + done.err
    assert sorted((run.root / "log").read_text().split()) == ["namesake", "w1"]


@pytest.mark.long
@pytest.mark.parametrize("named", [("demo2", "{{ other }}"), ()])
def test_a_host_goes_to_a_worker_that_also_serves_its_delegate(run, named):
    tasks = [{"command": "pwd", "delegate_to": name} for name in named]
    tasks.append({"command": "pwd", "delegate_to": "{{ item }}", "loop": ["demo2"]})
    run.write({"site.yml": play(*tasks, hosts="demo1"), "host_vars/demo2.yml": WEST})
    done = run("site.yml", "-e", "other=demo2")
    assert done.code == 0, done.out + done.err


MEMORY_FILTER = """
    import contextlib, re

    def held(names):
        found = set()
        with open("/proc/self/maps") as maps, open("/proc/self/mem", "rb", buffering=0) as memory:
            for span, rights, *_ in map(str.split, maps.readlines()):
                start, end = (int(edge, 16) for edge in span.split("-"))
                with contextlib.suppress(OSError, OverflowError):
                    memory.seek(start)
                    found.update(re.findall(rb"hush-([a-z]+)-hush", memory.read(end - start if rights[1] == "w" else 0)))
        return b" ".join(sorted(found)).decode()

    class FilterModule:
        def filters(self):
            return {"held": held}
"""


@pytest.mark.long
@pytest.mark.skipif(sys.platform != "linux", reason="reads /proc")
def test_a_worker_learns_only_what_its_tasks_read(run):
    def vaulted(text):
        return encrypt(text.encode(), VaultSecret("", b"hush-vault-hush"))

    inline = "!vault |\n" + textwrap.indent(vaulted("hush-inline-hush"), "  ")
    west = {
        "hosts": "demo2",
        "gather_facts": False,
        "vars": {"a": "hush-play-hush"},
        "vars_files": ["west.yml"],
        "roles": ["west"],
        "tasks": [
            {"set_fact": {"b": "{{ 'hush-fact' }}-hush", "shared": "{{ 'hush-shared' }}-hush"}},
            {"add_host": {"name": "added", "c": "{{ 'hush-added' }}-hush"}},
            {"include_role": {"name": "late"}},
        ],
    }
    reads = "[mine, inline, included, hostvars.demo2.shared, hostvars.demo2.public] | select('search', '^hush')"
    east = [
        {"include_vars": "east.yml"},
        {"assert": {"that": [f"{reads} | length == 5", "'added' in groups.all"]}},
        {"copy": {"content": "{{ 0 | held }}", "dest": "{{ playbook_dir }}/held"}},
    ]
    files = {
        "site.yml": str([west, {"hosts": "demo1", "gather_facts": False, "tasks": east}]),
        "password": "hush-vault-hush",
        "filter_plugins/memory.py": MEMORY_FILTER,
        "host_vars/demo1.yml": vaulted(EAST + "mine: hush-mine-hush"),
        "host_vars/demo2.yml": vaulted(WEST + "public: hush-public-hush\nansible_become_password: hush-become-hush"),
        "west.yml": vaulted("d: hush-file-hush"),
        "east.yml": f"included: {inline}\ninline: {inline}",
        "roles/west/vars/main.yml": vaulted("e: hush-role-hush"),
        "roles/late/defaults/main.yml": "f: hush-late-hush",
        "roles/late/tasks/main.yml": "- debug:",
    }
    run.write(files)
    done = run("site.yml", "--vault-password-file", "password", TOKEN="hush-environment-hush")
    assert done.code == 0, done.out + done.err
    assert (run.root / "held").read_text() == "inline mine public shared"


@pytest.mark.long
def test_monitors_see_the_rounds_but_nothing_of_their_content(run, cluster):
    run.write({"site.yml": play({"name": "plain-name", "debug": {"msg": "plain-text"}}, hosts="demo1")})
    with redis_client(cluster) as client, client.monitor() as monitor:
        assert run("site.yml").code == 0
        commands = [monitor.next_command()["command"]]
        while not any("task-received" in text and "pyplay.close" in text for text in decoded(commands[-1])):
            commands.append(monitor.next_command()["command"])
    seen = [text for command in commands for text in decoded(command)]
    assert any("task-received" in text and "pyplay.round" in text and "round=1, hosts=1" in text for text in seen)
    assert not any(word in text for text in seen for word in ("plain-name", "plain-text", "demo1"))


def decoded(text):
    """Yield `text`, and whatever it holds in base64, at any depth."""
    yield text
    for word in re.findall(r"[\w+/]{24,}", text, re.ASCII):
        with suppress(ValueError):
            yield from decoded(base64.b64decode(word + "==").decode("latin-1"))


@pytest.mark.long
def test_a_run_without_an_executor_imports_no_cluster(pyplay):
    done = pyplay.play("- ping:", "--ex", "a=1", PYTHONPROFILEIMPORTTIME="1")
    assert done.code == 0
    assert "pyplay.executor.pool" in done.err
    assert not re.search(r"executor\.cluster|celery|redis", done.err)

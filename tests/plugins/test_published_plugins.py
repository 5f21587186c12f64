"""Callback, vars and cache plugins of the `ansible` package, with real programs and servers.

PYPLAY_ORACLE_COLLECTIONS names the directory that holds its `ansible_collections`.
"""

from __future__ import annotations

import os
import shutil
import socket
import subprocess
import zipfile
from contextlib import contextmanager
from pathlib import Path

import pytest

pytestmark = pytest.mark.long
PROJECT = Path(__file__).with_name("events")
RUN = ("-i", f"{PROJECT}/hosts", *map(str, sorted(PROJECT.glob("0[1-467]*.yml"))))


@pytest.fixture(autouse=True)
def _collections(pyplay) -> None:
    path = os.environ.get("PYPLAY_ORACLE_COLLECTIONS", "")
    if not Path(path, "ansible_collections/community/general").is_dir():
        pytest.skip("PYPLAY_ORACLE_COLLECTIONS does not hold community.general")
    pyplay.environ["ANSIBLE_COLLECTIONS_PATH"] = path


def program(name: str) -> str:
    return shutil.which(name) or pytest.skip(f"{name} is not installed")


@pytest.mark.gate_cases(
    "community.general.counter_enabled-TASK 2/", "community.general.timestamp-*** stamp", "ansible.posix.debug-MSG:"
)
@pytest.mark.parametrize(("name", "text"), [
    ("community.general.counter_enabled", "TASK 2/"), ("community.general.diy", "diy: Say hello"),
    ("community.general.selective", "STATS"), ("community.general.tasks_only", "TASK [Say hello]"),
    ("community.general.timestamp", "*** stamp"),
    ("community.general.unixy", "Say hello..."), ("community.general.default_without_diff", "PLAY RECAP"),
    ("community.general.oneline", "a | CHANGED"), ("ansible.posix.json", '"stats"'), ("ansible.posix.debug", "MSG:"),
])  # fmt: skip
def test_published_stdout_callbacks_write_their_output(pyplay, name: str, text: str) -> None:
    """Each is wrapped as ansible-runner does it, so that it runs even where a pyplay reporter has its name."""
    pyplay.write({"more/wrapper.py": f"""
        from ansible.plugins.loader import callback_loader
        class CallbackModule(callback_loader.get("{name}", class_only=True)):
            def set_options(self, **options):
                self._load_name = "{name}"
                super().set_options(**options)
    """})  # fmt: skip
    done = pyplay(*RUN, ANSIBLE_CALLBACK_PLUGINS="more", ANSIBLE_STDOUT_CALLBACK="wrapper", ANSIBLE_CALLBACK_TIMESTAMP_FORMAT_STRING="stamp",
                  ANSIBLE_CALLBACK_DIY_PLAYBOOK_ON_TASK_START_MSG="diy: {{ ansible_callback_diy.task.name }}")  # fmt: skip
    assert (done.code, text in done.out, "plugin" in done.err) == (0, True, False), done.err


def test_published_notification_callbacks_deliver(pyplay) -> None:
    names = ",".join(f"community.general.{name}" for name in ("context_demo", "log_plays", "print_task", "syslog_json"))
    with socket.socket(type=socket.SOCK_DGRAM) as syslog:
        syslog.bind(("127.0.0.1", 0))
        done = pyplay(*RUN, ANSIBLE_CALLBACKS_ENABLED=f"{names},amazon.aws.aws_resource_actions", ANSIBLE_LOG_FOLDER="logs",
                      SYSLOG_SERVER="127.0.0.1", SYSLOG_PORT=str(syslog.getsockname()[1]))  # fmt: skip
        assert (done.code, "plugin" in done.err) == (0, False), done.err
        assert b"task execution OK" in syslog.recv(9999, socket.MSG_DONTWAIT)
    assert "Say hello" in (pyplay.root / "logs/a").read_text()


def test_sops_variables_are_decrypted_and_masked(pyplay) -> None:
    key = pyplay.root / "key"
    subprocess.run([program("age-keygen"), "-o", key], check=True)
    recipient = subprocess.check_output(["age-keygen", "-y", key], text=True).strip()
    pyplay.write({"group_vars/all.sops.yml": "password: sesame-99\nport: 5", "group_vars/all.yml": "password: weaker"})
    subprocess.run(
        [program("sops"), "-e", "-i", "--age", recipient, pyplay.root / "group_vars/all.sops.yml"], check=True
    )
    pyplay.environ["ANSIBLE_VARS_ENABLED"] = "host_group_vars,community.sops.sops"
    tasks = "- copy: {content: '{{ password }} {{ port + 1 }}', dest: '{{ playbook_dir }}/out'}\n- debug: var=password"
    done = pyplay.play(tasks, SOPS_AGE_KEY_FILE=str(key))
    assert (done.code, "sesame" in done.out) == (0, False), done.err
    assert (pyplay.root / "out").read_text() == "sesame-99 6"
    (pyplay.root / "out").unlink()
    export = "-i", "web,", "--playbook-dir", ".", "--list"
    assert '"password": "********"' in pyplay("inventory", *export, SOPS_AGE_KEY_FILE=str(key)).out
    assert "sesame-99" in pyplay.called("ansible-inventory", *export, SOPS_AGE_KEY_FILE=str(key)).out
    assert pyplay("plan", "site.yml", "--output", "saved", SOPS_AGE_KEY_FILE=str(key)).code == 0
    with zipfile.ZipFile(pyplay.root / "saved") as plan:
        assert not any(b"sesame" in plan.read(name) for name in plan.namelist())
    applied = pyplay("apply", "saved")  # without the key: the plan has the answers
    assert (applied.code, "sesame" in applied.out) == (0, False), applied.err
    assert (pyplay.root / "out").read_text() == "sesame-99 6"
    assert "the vars plugin 'community.sops.sops' failed" in pyplay.play(tasks).err


def test_the_pickle_cache_keeps_facts(pyplay) -> None:
    pyplay.environ |= {"ANSIBLE_CACHE_PLUGIN": "pickle", "ANSIBLE_CACHE_PLUGIN_CONNECTION": "facts"}
    pyplay.play("- set_fact: {kept: 1, cacheable: true}")
    assert pyplay.play("- assert: {that: ansible_facts.kept == 1}").code == 0


@contextmanager
def cache_server(name: str, root: Path):
    if name == "yaml":
        yield str(root / "facts")
        return
    pytest.importorskip({"memcached": "memcache"}.get(name, name))
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = str(free.getsockname()[1])
    words, ready, database = {
        "redis": (["redis-server", "--bind", "127.0.0.1", "--save", "", "--port", port], "Ready to accept", ":0"),
        "memcached": (["memcached", "-vv", "-u", "nobody", "-l", "127.0.0.1", "-p", port], "server listening", ""),
    }[name]
    with subprocess.Popen(
        [program(words[0]), *words[1:]], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True
    ) as server:
        try:
            assert any(ready in line for line in server.stdout)
            yield f"127.0.0.1:{port}{database}"
        finally:
            server.kill()


@pytest.mark.full
@pytest.mark.parametrize("name", ["yaml", "redis", "memcached"])
def test_facts_are_shared_with_core(pyplay, name: str) -> None:
    oracle = os.environ.get("PYPLAY_ORACLE") or pytest.skip("PYPLAY_ORACLE is not set")
    tasks = (
        "- set_fact: {runs: '{{ ansible_facts.runs | default(0) + 1 }}', cacheable: true}\n- debug: msg=run{{ runs }}"
    )
    with cache_server(name, pyplay.root) as connection:
        pyplay.environ |= {"ANSIBLE_CACHE_PLUGIN": name, "ANSIBLE_CACHE_PLUGIN_CONNECTION": connection}
        done = pyplay.play(tasks)
        assert ("run1" in done.out, "cache" in done.err) == (True, False), done.err
        environ = {**os.environ, **pyplay.environ}
        assert "run2" in subprocess.check_output(
            [f"{oracle}/ansible-playbook", "site.yml"], cwd=pyplay.root, env=environ, text=True
        )
        assert "run3" in pyplay.play(tasks).out
        assert "run1" in pyplay.play(tasks, "--flush-cache").out

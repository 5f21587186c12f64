"""Faults at a chosen moment: inside a transfer, inside sudo's prompt, on a full disk. And what other users can read."""

from __future__ import annotations

import subprocess
import sys

import pytest

pytestmark = [pytest.mark.lab, pytest.mark.full]
VICTIM, OTHER = "h3", "h1"
SIZE = 100 << 20
RELAY = """
import os, socket, subprocess, sys, threading
link = socket.create_connection((sys.argv[1], 22))
def carry(read, write):
    count = 0
    while data := read(1 << 16):
        if count < 20 << 20 <= count + len(data):
            subprocess.run(sys.argv[2:], stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL)
        count += len(data)
        write(data)
    os._exit(0)
threading.Thread(target=carry, args=(sys.stdin.buffer.read1, link.sendall), daemon=True).start()
carry(link.recv, lambda data: (sys.stdout.buffer.write(data), sys.stdout.flush()))
"""
SPY = """
import ctypes, os, sys
for pid in sys.argv[1:]:
    print("ptrace", ctypes.CDLL(None).ptrace(0x4206, int(pid), 0, 0))  # PTRACE_SEIZE
    for name in ("mem", "environ", "fd/0", "fd/3", "cmdline"):
        try:
            with open(f"/proc/{pid}/{name}", "rb") as file:
                print("opened", name, name == "cmdline" and b"wombat" in file.read())
        except OSError:
            pass
"""


def words(lab, tasks: str, hosts: str = VICTIM) -> list[str]:
    site = lab.write("site.yml", f"- hosts: {hosts}\n  gather_facts: false\n  tasks:\n    {tasks.strip()}\n")
    return ["-i", str(lab.state / "inventory.ini"), str(site)]


def wait_for_file(lab, path: str) -> None:
    lab.exec(VICTIM, f"until test -s {path}; do sleep 0.2; done", check=True)


@pytest.fixture(params=["freeze", "kill"])
def fault(request, lab):
    yield request.param
    lab("thaw", VICTIM, check=False)
    lab("reset", VICTIM)


@pytest.mark.parametrize("direction", ["copy", "fetch"])
def test_a_host_fails_a_fifth_into_a_transfer(lab, fault: str, direction: str) -> None:
    relay = f"{sys.executable} {lab.write('relay.py', RELAY)} %h {lab.command} {fault} {VICTIM}"
    lab.write(
        f"host_vars/{VICTIM}",
        f"ansible_ssh_extra_args: -o Compression=no -o ServerAliveInterval=5 -o ProxyCommand='{relay}'",
    )
    with lab.write("large", "").open("r+") as file:
        file.truncate(SIZE)
    lab.exec(VICTIM, f"truncate -s {SIZE} /tmp/large; echo old > /srv/target")
    args = "src=large dest=/srv/target" if direction == "copy" else "src=/tmp/large dest=fetched/"
    tasks = f"- {{{direction}: {args}, when: inventory_hostname == '{VICTIM}'}}\n    - ping:"
    run = lab.pyplay(*words(lab, tasks, f"{VICTIM},{OTHER}"), "-e", "ansible_user=root")
    assert (run.code, run.recap[VICTIM]["unreachable"], run.recap[OTHER]["ok"]) == (4, 1, 1), run.out
    assert not any(path.is_file() for path in (lab.directory / "fetched").rglob("*"))
    if fault == "freeze":
        lab("thaw", VICTIM)
        assert lab.exec(VICTIM, "while ls -A /srv | grep -q '^[.]'; do sleep 1; done; cat /srv/target") == "old\n"


def test_a_host_fails_while_sudo_checks_the_password(lab, fault: str) -> None:
    rule = "auth required pam_exec.so expose_authtok /bin/sh -c [echo > /tmp/asked; sleep 100]"
    lab.exec(VICTIM, f"sed -i '1i {rule}' /etc/pam.d/sudo", check=True)
    login = "ansible_user=ops ansible_become_password=ops-pass"
    with lab.start(*words(lab, "- ping:", f"{VICTIM},{OTHER}"), "-b", "-e", login, quiet=False) as process:
        wait_for_file(lab, "/tmp/asked")
        lab(fault, VICTIM)
        out, _ = process.communicate(timeout=90)
    assert f"fatal: [{VICTIM}]" in out
    assert f"ok: [{OTHER}]" in out
    assert "ops-pass" not in out


@pytest.fixture
def small_disk(lab):
    """A file system of 64 KB on the controller."""
    path = lab.directory / "small"
    path.mkdir()
    subprocess.run(["mount", "-t", "tmpfs", "-o", "size=64k,mode=700", "none", path], check=True)
    yield path
    subprocess.run(["umount", path], check=True)


def test_full_disks_leave_the_old_files_and_nothing_else(lab, small_disk) -> None:
    lab.write("large", "a" * (2 << 20))
    subprocess.run(["tar", "czf", "large.tgz", "large"], cwd=lab.directory, check=True)
    (small_disk / "old").write_text("o" * (64 << 10))
    lab.exec(VICTIM, "rm -rf /mnt/small/*; echo old > /mnt/small/large")
    tasks = """
    - ignore_errors: true
      block:
      - copy: src=large dest=/mnt/small/large
      - template: src=large dest=/mnt/small/large
      - lineinfile: path=/mnt/small/large line={{ lookup('file', 'large') }}
      - unarchive: src=large.tgz dest=/mnt/small
      - fetch: src=/etc/passwd dest=small/old flat=true
    - setup: gather_subset=min
    """
    places = {"ANSIBLE_CACHE_PLUGIN_CONNECTION": str(small_disk), "ANSIBLE_LOG_PATH": str(small_disk / "log")}
    run = lab.pyplay(*words(lab, tasks), "-b", ANSIBLE_CACHE_PLUGIN="jsonfile", **places)
    assert (run.code, run.recap[VICTIM]["ignored"]) == (0, 5), run.out
    assert run.err.count("No space left on device") == 2, run.err
    assert lab.exec(VICTIM, "cd /mnt/small; ls -A; cat large; rm large") == "large\nold\n"
    assert {path.name: path.stat().st_size for path in small_disk.iterdir()} == {"old": 64 << 10, "log": 0}


def family(pid: int) -> list[str]:
    children = subprocess.run(["pgrep", "-P", str(pid)], capture_output=True, text=True, check=False).stdout.split()
    return [str(pid), *(each for child in children for each in family(int(child)))]


def test_other_users_can_neither_read_nor_trace_runners_and_workers(lab) -> None:
    line = "ulimit -c > /run/spied; while test -e /run/spied; do sleep 0.2; done"
    with lab.start(*words(lab, f"- shell: {{cmd: '{line}', stdin: wombat}}"), "-b") as process:
        try:
            wait_for_file(lab, "/run/spied")
            assert lab.exec(VICTIM, "cat /run/spied") == "0\n", "no core files"
            runners, spy = lab.exec(VICTIM, "pgrep -u root python").split(), ["/usr/bin/python3", "-c", SPY]
            seen = [
                lab("exec", VICTIM, "--", "runuser", "-u", user, "--", *spy, *runners) for user in ("plain", "deploy")
            ]
            seen.append(subprocess.check_output([*spy, *family(process.pid)], user="nobody", cwd="/", text=True))
        finally:
            lab.exec(VICTIM, "rm /run/spied")
    assert [set(each.splitlines()) for each in seen] == [{"ptrace -1", "opened cmdline False"}] * 3

"""An undo is whole if only caches stay. It gives packages their marks back, and names a kernel value that stays."""

from __future__ import annotations

from typing import Any

import pytest

pytestmark = [pytest.mark.lab, pytest.mark.full]

HOST = "h3"
UNDO = ("undo", "last", "--auto-approve")
FILE = "copy: {dest: /srv/file, content: x}"
TTL = "net.ipv4.ip_default_ttl"
MARKS = "apt-mark showmanual; dpkg-query -W"


@pytest.fixture(autouse=True)
def _reset(lab: Any) -> None:
    lab("reset", HOST)


def run(lab: Any, *words: str, code: int = 0) -> str:
    ended = lab.pyplay(*words, "-i", lab.inventory(hosts=HOST))
    assert ended.code == code, ended.out + ended.err
    return ended.out


def apply(lab: Any, *tasks: str) -> str:
    load = "{name: Load, shell: cat /etc/sysctl.d/a.conf | sysctl -p -}"
    play = f"hosts: all, become: true, gather_facts: false, handlers: [{load}]"
    lab.write("site.yml", f"[{{{play}, tasks: [{', '.join(f'{{{task}}}' for task in tasks)}]}}]")
    return run(lab, "apply", "site.yml", "--auto-approve", "--prune")


def test_caches_are_nothing_to_take_back(lab: Any) -> None:
    lab.exec(HOST, "rm -f /var/lib/apt/lists/*Packages* /var/cache/apt/*.bin", check=True)
    apply(lab, "package: {update_cache: true}", "apt: {clean: true}", FILE)
    assert "ot undone" not in run(lab, *UNDO)


@pytest.mark.parametrize("mark", ["auto", "manual"])
def test_a_package_comes_back_with_its_mark(lab: Any, mark: str) -> None:
    lab.exec(HOST, f"apt-get install -y demo=1.0 && apt-mark {mark} demo", check=True)
    before = lab.exec(HOST, MARKS)
    for task in "apt: {name: demo, state: absent}", "apt: {name: demo=2.0}":
        apply(lab, task)
        run(lab, *UNDO)
        assert lab.exec(HOST, MARKS) == before


def test_a_pruned_package_comes_back_with_its_mark(lab: Any) -> None:
    apply(lab, "apt: {name: demo}")
    lab.exec(HOST, "apt-mark auto demo", check=True)
    before = lab.exec(HOST, MARKS)
    apply(lab, FILE)
    run(lab, *UNDO)
    assert lab.exec(HOST, MARKS) == before


def sysctl(value: int, file: str) -> str:
    return f"sysctl: {{name: {TTL}, value: {value}, sysctl_file: /etc/sysctl.d/{file}.conf}}"


LOADED = f"copy: {{dest: /etc/sysctl.d/a.conf, content: '{TTL} = 70'}}"
KERNEL = {  # the tasks, what is done by hand afterwards, the kernel's value after the undo, and what the undo says
    "two tasks": ([sysctl(70, "a"), sysctl(71, "b")], "true", 64, ""),
    "a file that is not loaded": ([LOADED], "true", 64, ""),
    "a file that a handler loads": (
        [LOADED + ", notify: Load"],
        "true",
        70,
        f"remain set in the running kernel: {TTL}",
    ),
    "another file": ([sysctl(70, "a")], f"echo {TTL}=70 >/etc/sysctl.d/b.conf", 70, "another file sets it"),
    "by hand": ([sysctl(70, "a")], f"sysctl {TTL}=72", 72, "it differs from the value that pyplay set"),
}


@pytest.mark.parametrize(("tasks", "by_hand", "value", "words"), KERNEL.values(), ids=KERNEL)
def test_a_kernel_value_that_stays_is_named(lab: Any, tasks: list[str], by_hand: str, value: int, words: str) -> None:
    lab.exec(HOST, f"sysctl {TTL}=64", check=True)
    apply(lab, *tasks)
    lab.exec(HOST, by_hand, check=True)
    said = run(lab, *UNDO, "--run-handlers", code=2 if words else 0)
    assert (words in said, "running kernel" in said) == (True, bool(words)), said
    assert int(lab.exec(HOST, f"sysctl -n {TTL}")) == value

"""The workloads: their contestants, their command lines, and the checks that the work was done."""

from __future__ import annotations

import filecmp
import re
import shlex
import shutil
import sys
from dataclasses import dataclass, replace
from pathlib import Path
from typing import TYPE_CHECKING

import contestants as by
import generate
from large_project import ENABLED, PROJECTS, large_project
from sshd import ROUND_TRIP, Hosts

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator

DIRECTORY = Path(__file__).parent / "workloads"
FLEET = (1, 50, 500)
"""How many hosts are pinged."""
FILES = 10 + 8 + 4 + 1
"""The number of files that W1 leaves on a host."""
LIKE_PYENV = "mkdir -p ~/shims; PATH=~/shims:$PATH; sh -c 'touch ~/shims/.lock; sleep 0.1; rm ~/shims/.lock'"
"""A line for `.bashrc` where pyenv is not installed."""


@dataclass(frozen=True)
class Workload:
    """One line of the table."""

    name: str
    title: str
    calls: dict[str, by.Call]
    check: Callable[[str], bool] = lambda _output: True
    fresh: bool = False  # the hosts are emptied before each run
    runs: int = 0  # instead of --runs
    big: bool = False  # it transfers the large file, so the hosts' memory is sampled
    beside: str = ""  # the preceding workload; the two are interleaved, and their ratio is a mark
    profile: str = ""  # the hosts' ~/.bashrc


@dataclass(frozen=True)
class Field:
    """What the workloads run with: the hosts, a directory for generated files, and the installed rivals."""

    hosts: Hosts
    directory: Path
    core: Path | None  # of ansible-playbook
    rivals: Path | None  # of ansible-playbook with Mitogen, and of pyinfra
    collections: Path | None = None  # holds community.general and community.crypto
    rust: Path | None = None  # of the program `ansible` of ansible-core-rs

    def over_ssh(
        self, playbook: Path, count: int, *words: str, floor: str = "", far: bool = False, rivals: str = ""
    ) -> dict[str, by.Call]:
        """Return the calls of the floor, pyplay and the named `rivals` for `count` hosts."""
        inventory, forks = self.hosts.first(count, far=far), max(5, count)
        calls = {"floor": by.floor(inventory, floor)} if floor else {}
        calls["pyplay"] = by.pyplay(playbook, inventory, forks, *words)
        if self.core and "core" in rivals:
            calls["ansible-core"] = by.ansible(self.core, playbook, inventory, forks, *words)
        if self.rust and "rust" in rivals:
            calls["ansible-core-rs"] = by.ansible_rs(self.rust, playbook, inventory, forks, *words)
        if self.rivals and "mitogen" in rivals:
            calls["mitogen"] = by.mitogen(self.rivals, playbook, inventory, forks, *words)
        if self.rivals and "pyinfra" in rivals:
            deploy = playbook.with_name("deploy.py")
            calls["pyinfra"] = by.pyinfra(self.rivals, deploy, self.hosts, count, far=far)
        return calls

    def here(self, playbook: Path, count: int, *words: str, groups: int = 1, core: bool = True) -> dict[str, by.Call]:
        """Return the calls for `count` local hosts."""
        inventory = generate.local_hosts(self.directory, count, groups=groups)
        calls = {"pyplay": by.pyplay(playbook, inventory, 50, *words)}
        if self.core and core:
            calls["ansible-core"] = by.ansible(self.core, playbook, inventory, 50, *words)
        return calls


def workloads(field: Field) -> Iterator[Workload]:
    """Yield all workloads, the quick ones first."""
    yield from start()
    yield from listings(field)
    yield from thirty_tasks(field)
    yield from plans(field)
    yield from changes(field)
    yield from other_work(field)
    yield from large(field)
    yield from collections(field)
    yield from profiles(field)
    yield from trees(field)
    yield from accumulations(field)
    yield from controller_only(field)
    yield from pings(field)


def start() -> Iterator[Workload]:
    """Yield the workloads that measure start-up alone."""
    bare = by.Call([sys.executable, "-c", "import click, yaml"])
    for word in ("--version", "--help"):
        own = by.Call([sys.executable, "-m", "pyplay", word])
        yield Workload(
            f"start{word}", f"`{word}`; floor: `import click, yaml`", {"floor": bare, "pyplay": own}, runs=20
        )


def listings(field: Field) -> Iterator[Workload]:
    """Yield W7, 50 roles and 1,000 tasks."""
    roles = generate.roles(field.directory)
    for word in ("--list-tasks", "--syntax-check"):
        last = says("role 49 task 19" if word == "--list-tasks" else "playbook: ")
        yield Workload(f"w7{word}", f"W7, {word} of 50 roles, 1,000 tasks", field.here(roles, 1, word), last)
    few = generate.roles(field.directory, count=5)
    thousand = field.here(roles, 1, core=False)
    yield Workload("w7-run", "W7, 1,000 tasks whose `when` is false", thousand, says("skipped=1000"), runs=15)
    hundred = field.here(few, 1, core=False)
    yield Workload("w7-run100", "W7, 100 of these tasks", hundred, says("skipped=100"), beside="w7-run")


def thirty_tasks(field: Field) -> Iterator[Workload]:
    """Yield W1."""
    playbook = DIRECTORY / "w1" / "site.yml"
    for count in (1, 10):
        done, where = files_done(field.hosts, count, FILES), f"{count} host{'s' * (count > 1)}"
        warm = field.over_ssh(playbook, count, floor="w1", rivals="core rust mitogen pyinfra")
        yield Workload(f"w1-warm@{count}", f"W1, 30 tasks, warm, {where}", warm, done)
        if count == 10:
            ten_times = generate.repeated(field.directory, DIRECTORY / "w1", 10)
            long = field.over_ssh(ten_times, count, floor="w1x10")
            title = f"W1 ten times over, 300 tasks, {where}"
            yield Workload("w1x10@10", title, long, done, beside="w1-warm@10")
        rivals = "core mitogen pyinfra" if count == 1 else ""  # they are slow, and the ratios follow from the others
        if count == 1:
            cold = field.over_ssh(playbook, count, floor="w1", rivals=rivals)
            yield Workload("w1-cold@1", f"W1, 30 tasks, cold, {where}", cold, done, fresh=True)
        far = field.over_ssh(playbook, count, floor="w1", far=True, rivals=rivals)
        yield Workload(f"w1-far@{count}", f"W1, 30 tasks, warm, {where}, {ROUND_TRIP} ms away", far, done)
    done = files_done(field.hosts, 50, FILES)
    fifty = field.over_ssh(playbook, 50, floor="w1")
    yield Workload("w1-warm@50", "W1, 30 tasks, warm, 50 hosts", fifty, done)


def plans(field: Field) -> Iterator[Workload]:
    """Yield W1 as a run, in check mode, as a plan and as an apply. They run in turns, in this order.

    Plan and apply use the ledger, as they do by default.
    """
    playbook, saved = DIRECTORY / "w1" / "site.yml", str(field.directory / "w1.plan")
    words = field.over_ssh(playbook, 10)["pyplay"].command[3:]
    steps = {
        "run": ("a run", words, answered(10)),
        "diff": ("--check --diff", ["--check", "--diff", *words], answered(10)),
        "plan": ("plan", ["plan", *words], says("10 hosts")),
        "save": ("plan -o FILE", ["plan", "-o", saved, *words], says("Saved")),
        "apply": ("apply FILE", ["apply", saved], says("Applied: ")),
    }
    for name, (title, arguments, check) in steps.items():
        calls = {"pyplay": by.with_ledger(field.directory / "w1.db", *arguments)}
        yield Workload(f"w1-{name}@10", f"W1, warm, 10 hosts: {title}", calls, check, beside="w1-run@10")


def changes(field: Field) -> Iterator[Workload]:
    """Yield runs, plans and applies that change everything: W11 near and far, and W1 on 50 empty hosts."""
    loop, w11 = generate.new_files(field.directory), "W11, a loop that copies 500 new files"
    cases = (
        ("w11", w11, loop, 1, False, 500),
        ("w11-far", f"{w11}, {ROUND_TRIP} ms away", loop, 1, True, 500),
        ("w1-cold", "W1, cold, 50 hosts", DIRECTORY / "w1" / "site.yml", 50, False, FILES),
    )
    ledger, saved = field.hosts.work / "ledger.db", str(field.directory / "cold.plan")  # emptied with the hosts
    for name, title, playbook, count, far, files in cases:
        run, first = field.over_ssh(playbook, count, far=far), f"{name}-run@{count}"
        done = files_done(field.hosts, count, files)
        plan = {"pyplay": by.with_ledger(ledger, "plan", "-o", saved, *run["pyplay"].command[3:])}
        apply = {"pyplay": by.with_ledger(ledger, "apply", saved)}
        yield Workload(first, f"{title}: a run", run, done, fresh=True)
        yield Workload(f"{name}-save@{count}", f"{title}: plan -o FILE", plan, says("Saved"), fresh=True, beside=first)
        yield Workload(f"{name}-apply@{count}", f"{title}: apply FILE", apply, done, beside=first)


def other_work(field: Field) -> Iterator[Workload]:
    """Yield W2, W3 and W6."""
    facts = field.over_ssh(DIRECTORY / "facts" / "site.yml", 10, floor="facts", rivals="core mitogen pyinfra")
    yield Workload("w2@10", "W2, facts, 10 hosts", facts, answered(10, "Ready: "))
    copies = field.over_ssh(DIRECTORY / "copies" / "site.yml", 1, floor="w3", rivals="mitogen")
    yield Workload("w3@1", "W3, one copy over 100 items, 1 host", copies, files_done(field.hosts, 1, 100))
    big = field.over_ssh(DIRECTORY / "big" / "site.yml", 1, rivals="core pyinfra")
    yield Workload("w6@1", "W6, 100 MB there and back, 1 host", big, carried(field.hosts), fresh=True, big=True)


def large(field: Field) -> Iterator[Workload]:
    """Yield W12, beside W1 as a yardstick that needs no rival."""
    playbook = large_project(field.directory)

    def done(count: int) -> Callable[[str], bool]:
        return lambda _: len([*field.hosts.work.glob("*/large/*/service.ini")]) == count * PROJECTS * ENABLED

    one, ten = field.over_ssh(playbook, 1, rivals="core"), field.over_ssh(playbook, 10)
    yield Workload("w12@1", "W12, a large project with plugins, 1 host", one, done(1), fresh=True)
    yield Workload("w12@10", "W12, 10 hosts", ten, done(10), fresh=True, beside="w12@1")
    small = field.over_ssh(DIRECTORY / "w1" / "site.yml", 1)
    yield Workload("w12-w1@1", "W1, cold, 1 host, beside W12", small, answered(1), fresh=True, beside="w12@1")


def collections(field: Field) -> Iterator[Workload]:
    """Yield W13. The hosts use this Python, since it has `cryptography`."""
    if field.collections is None:
        return
    python = f"ansible_python_interpreter={shlex.quote(sys.executable)}"
    calls = field.over_ssh(DIRECTORY / "collections" / "site.yml", 1, "-e", python, rivals="core mitogen")
    path = {"ANSIBLE_COLLECTIONS_PATH": str(field.collections.resolve())}
    calls = {name: replace(call, environment=call.environment | path) for name, call in calls.items()}
    title = "W13, 30 ini_file and 20 openssl_privatekey, cold, 1 host"
    yield Workload("w13@1", title, calls, files_done(field.hosts, 1, 50), fresh=True)


def profiles(field: Field) -> Iterator[Workload]:
    """Yield W1 for a user whose `.bashrc` starts pyenv."""
    what, profile = "a stand-in for pyenv", LIKE_PYENV
    if pyenv := shutil.which("pyenv"):
        what, profile = "pyenv", f'PATH={shlex.quote(str(Path(pyenv).parent))}:$PATH; eval "$(pyenv init -)"'
    calls = field.over_ssh(DIRECTORY / "w1" / "site.yml", 1, rivals="core mitogen")
    done, title = files_done(field.hosts, 1, FILES), f"W1 with {what} in `.bashrc`, 1 host"
    yield Workload("w1-profile-cold@1", f"{title}, cold", calls, done, fresh=True, profile=profile)
    yield Workload("w1-profile@1", f"{title}, warm", calls, done, beside="w1-profile-cold@1", profile=profile)


def trees(field: Field) -> Iterator[Workload]:
    """Yield W9. Its floor is rsync."""
    playbook, saved = generate.tree(field.directory), str(field.directory / "w9.plan")
    calls = {"floor": by.rsync(playbook.with_name("tree"), field.hosts), **field.over_ssh(playbook, 1)}
    done, title = files_done(field.hosts, 1, 5000), "W9, copy of 5,000 small files"
    yield Workload("w9-cold@1", f"{title}, cold; floor: `rsync -rc`", calls, done, fresh=True)
    yield Workload("w9-warm@1", f"{title}, warm; floor: `rsync -rc`", calls, done)
    ledger = field.directory / "w9.db"
    plan = {"pyplay": by.with_ledger(ledger, "plan", "-o", saved, *calls["pyplay"].command[3:])}
    yield Workload("w9-save@1", "W9, warm: plan -o FILE", plan, says("Saved"), beside="w9-warm@1")
    apply = {"pyplay": by.with_ledger(ledger, "apply", saved)}
    yield Workload("w9-apply@1", "W9, warm: apply FILE", apply, answered(1), beside="w9-warm@1")


def accumulations(field: Field) -> Iterator[Workload]:
    """Yield W10. ansible-core would take many minutes."""
    for kind, how in (("list", "`acc + [item]`"), ("mapping", "`combine`")):
        calls = field.here(generate.accumulation(field.directory, kind), 1, core=False)
        yield Workload(f"w10-{kind}", f"W10, set_fact with {how} over 3,000 items", calls, says("3000 members"))


def controller_only(field: Field) -> Iterator[Workload]:
    """Yield W5 and W8, which send nothing to a host."""
    pure, few = generate.pure(field.directory), generate.pure(field.directory, tasks=30)
    calls = field.here(pure, 50, core=False)
    yield Workload("w5@50", "W5, 300 set_fact/debug, 50 local hosts", calls, says("skipped=100", 50))
    thirty = field.here(few, 50)
    yield Workload("w5x30@50", "W5, 30 of these tasks", thirty, says("skipped=10", 50), beside="w5@50")
    many = generate.many(field.directory)
    for count in (1000, 10_000):
        calls = field.here(many, count, groups=100, core=count == 1000)
        yield Workload(f"w8@{count}", f"W8, debug, {count:,} hosts", calls, says("ok=1", count))


def pings(field: Field) -> Iterator[Workload]:
    """Yield W4."""
    for count in FLEET:
        rivals = "core mitogen pyinfra" if count == 50 else "pyinfra" if count > 50 else ""
        calls = field.over_ssh(DIRECTORY / "ping" / "site.yml", count, floor="ping", rivals=rivals)
        title = f"W4, ping, {count} host{'s' * (count > 1)}"
        yield Workload(f"w4@{count}", title, calls, answered(count), runs=1 if count > 50 else 0)


def says(text: str, times: int = 1) -> Callable[[str], bool]:
    """Return a check that the output contains `text` at least `times` times."""
    return lambda output: output.count(text) >= times


def answered(count: int, words: str = "Success|No changes") -> Callable[[str], bool]:
    """Return a check that the output reports success for `count` hosts; `words` is how pyinfra reports it."""
    well = re.compile(rf"^(?:ok$|\S+ +: ok=[1-9].*\bunreachable=0 +failed=0|    .*(?:{words}))", re.MULTILINE)
    return lambda output: len(well.findall(output)) >= count


def files_done(hosts: Hosts, count: int, least: int) -> Callable[[str], bool]:
    """Return a check that each host has at least `least` files."""

    def check(_output: str) -> bool:
        roots = [hosts.work / f"bench{n:04}" for n in range(count)]
        return all(sum(1 for _ in root.rglob("*")) >= least for root in roots)

    return check


def carried(hosts: Hosts) -> Callable[[str], bool]:
    """Return a check that the large file is on the host and came back; it is removed for the next one."""

    def check(_output: str) -> bool:
        there, back = hosts.work / "bench0000" / "big.bin", hosts.big.with_name("big.bin.back")
        same = all(path.exists() and filecmp.cmp(hosts.big, path, shallow=False) for path in (there, back))
        back.unlink(missing_ok=True)
        return same

    return check

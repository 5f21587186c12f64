"""The marks: pyplay's performance targets, and how each is computed from the figures."""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator

    from figures import Figures


@dataclass(frozen=True)
class Mark:
    """One target. `asked` is an upper bound, or a lower bound if `least` is set."""

    title: str
    asked: float
    read: Callable[[Figures], float]
    least: bool = False
    unit: str = ""
    of_floor: Callable[[Figures], float] | None = None  # what the floor would reach

    def row(self, figures: Figures) -> str:
        """Return its line of the table."""
        wanted = f"{'≥' if self.least else '≤'} {self.asked:g}{self.unit}"
        try:
            measured = self.read(figures)
        except KeyError:
            return f"| {self.title} | {wanted} | not measured | | |"
        reached = measured >= self.asked if self.least else measured <= self.asked
        bound = _figure(self.of_floor, figures)
        return f"| {self.title} | {wanted} | {measured:.3g}{self.unit} | {'yes' if reached else '**no**'} | {bound} |"


def _figure(read: Callable[[Figures], float] | None, figures: Figures) -> str:
    try:
        return f"{read(figures):.3g}" if read else ""
    except KeyError:
        return ""


def floor(title: str, asked: float, workload: str, key: str = "wall") -> Mark:
    """Return a mark against the floor."""
    return Mark(f"{title}: pyplay : floor", asked, lambda f: f.over_floor(workload, key))


def rival(title: str, who: str, asked: float, workload: str, key: str = "wall") -> Mark:
    """Return a mark against a rival."""
    return Mark(
        f"{title}: {who} : pyplay",
        asked,
        lambda f: f.against(workload, who, key),
        least=True,
        of_floor=lambda f: f.against(workload, who, key, "floor"),
    )


def per_task(title: str, asked: float, small: str, large: str, more: int) -> Mark:
    """Return a mark on what one host-task costs the controller."""
    return Mark(title, asked, lambda f: f.slope(small, large, more), unit=" ms")


def first_result(count: int) -> Mark:
    """Return the mark on how soon one of many hosts answers."""
    name = f"w4@{count}"
    return Mark(
        f"W4, {count} hosts: first result after the floor's",
        0.15,
        lambda f: f.one(name, "first") - f.one(name, "first", "floor"),
        unit=" s",
    )


def plan_and_apply(count: int) -> Iterator[Mark]:
    """Yield the marks for the overhead of planning and applying over a plain run."""
    title = f"W1, {count} hosts, wall"
    yield Mark(f"{title}: plan : --check --diff", 1.1, lambda f: f.over(f"w1-plan@{count}", f"w1-diff@{count}", "wall"))
    yield Mark(f"{title}: apply : run", 1.2, lambda f: f.over(f"w1-apply@{count}", f"w1-run@{count}", "wall"))


def many_changes() -> Iterator[Mark]:
    """Yield the marks for plans and applies of many files."""

    def far(step: str) -> Mark:
        return Mark(f"W11, 40 ms away, wall: {step}", 6, lambda f: f.one(f"w11-far-{step}@1", "wall"), unit=" s")

    def over_run(title: str, asked: float, workload: str, run: str) -> Mark:
        return Mark(f"{title} : run", asked, lambda f: f.over(workload, run, "wall"))

    yield from map(far, ("run", "save", "apply"))
    yield over_run("W11, wall: apply", 1.3, "w11-apply@1", "w11-run@1")
    yield over_run("W1, cold, 50 hosts, wall: apply", 1.3, "w1-cold-apply@50", "w1-cold-run@50")
    yield over_run("W9, warm, wall: plan", 2, "w9-save@1", "w9-warm@1")
    yield over_run("W9, warm, wall: apply", 2, "w9-apply@1", "w9-warm@1")


def accumulation(kind: str) -> Iterator[Mark]:
    """Yield the marks for building up a list or a mapping in a loop."""
    yield Mark(f"W10, {kind}, wall", 3, lambda f: f.one(f"w10-{kind}", "wall"), unit=" s")
    yield Mark(f"W10, {kind}, peak memory", 150, lambda f: f.peak(f"w10-{kind}"), unit=" MB")


MARKS = (
    floor("W1, 1 host, wall", 2.5, "w1-warm@1"),
    floor("W1, 10 hosts, wall", 2.0, "w1-warm@10"),
    floor("W1 ten times over, 10 hosts, wall", 2.0, "w1x10@10"),
    floor("W1, 10 hosts 40 ms away, wall", 1.5, "w1-far@10"),
    rival("W1, 1 host, wall", "pyinfra", 3, "w1-warm@1"),
    rival("W1, 1 host, wall", "mitogen", 3, "w1-warm@1"),
    rival("W1, 1 host, wall", "ansible-core", 8, "w1-warm@1"),
    rival("W1, 10 hosts, wall", "pyinfra", 4, "w1-warm@10"),
    rival("W1, 10 hosts, wall", "mitogen", 10, "w1-warm@10"),
    rival("W1, 10 hosts, wall", "ansible-core", 40, "w1-warm@10"),
    floor("W1, 50 hosts, controller CPU", 2.5, "w1-warm@50", "cpu"),
    floor("W1, 50 hosts, hosts' CPU", 2.0, "w1-warm@50", "hosts_cpu"),
    per_task("steady remote task, controller CPU per host (W1, 30 to 300 tasks)", 0.8, "w1-warm@10", "w1x10@10", 2700),
    per_task("debug, set_fact or skipped task per host (W5, 30 to 300 tasks)", 0.15, "w5x30@50", "w5@50", 270 * 50),
    per_task("skipped task on one host (W7, 100 to 1,000 tasks)", 0.15, "w7-run100", "w7-run", 900),
    rival("W5, 30 tasks, controller CPU", "ansible-core", 100, "w5x30@50", "cpu"),
    rival("W2, wall", "pyinfra", 5, "w2@10"),
    rival("W2, wall", "ansible-core", 6, "w2@10"),
    floor("W3, wall", 2.0, "w3@1"),
    rival("W3, wall", "mitogen", 5, "w3@1"),
    rival("W4, 500 hosts, controller CPU", "pyinfra", 1, "w4@500", "cpu"),
    rival("W4, 500 hosts, wall", "pyinfra", 1, "w4@500"),
    first_result(500),
    rival("W6, wall", "pyinfra", 1, "w6@1"),
    Mark("W6, peak memory of the controller", 100, lambda f: f.peak("w6@1"), unit=" MB"),
    Mark("W6, peak memory on the host", 100, lambda f: f.peak("w6@1", "hosts_peak_mb"), unit=" MB"),
    rival("W7, --list-tasks, wall", "ansible-core", 10, "w7--list-tasks"),
    rival("W7, --syntax-check, wall", "ansible-core", 10, "w7--syntax-check"),
    rival("W8, 1,000 hosts, wall", "ansible-core", 10, "w8@1000"),
    Mark(
        "W8, memory per host, 10,000 against 1,000 hosts",
        1,
        lambda f: f.peak("w8@10000") / 10_000 / (f.peak("w8@1000") / 1000),
    ),
    rival("W12, 1 host, controller CPU", "ansible-core", 20, "w12@1", "cpu"),
    Mark("W12, controller CPU: 10 hosts : 1 host", 3, lambda f: f.over("w12@10", "w12@1", "cpu")),
    Mark("W12 : W1, 1 host, controller CPU", 2.5, lambda f: f.over("w12@1", "w12-w1@1", "cpu")),
    *plan_and_apply(10),
    *many_changes(),
    floor("W9, cold, wall", 3, "w9-cold@1"),
    floor("W9, warm, wall", 3, "w9-warm@1"),
    *accumulation("list"),
    *accumulation("mapping"),
    floor("`--version`, wall, floor `import click, yaml`", 1.5, "start--version"),
    floor("`--help`, wall, floor `import click, yaml`", 1.5, "start--help"),
)


def table(figures: Figures) -> Iterator[str]:
    """Yield the table of marks. Marks against rivals also show what the floor would reach."""
    yield "| mark | target | measured | reached | with the floor |"
    yield "|---|---:|---:|---|---:|"
    for mark in MARKS:
        yield mark.row(figures)

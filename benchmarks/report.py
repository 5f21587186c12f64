"""Print all figures that `run.py` saved, and put a few of them into docs/reference/performance.md.

    python benchmarks/report.py [benchmarks/results.json] [docs/reference/performance.md]

The text between `<!-- NAME: begin -->` and `<!-- NAME: end -->` is replaced for `tools` and `plans`. The chart is
updated only if matplotlib is installed.
"""

from __future__ import annotations

import importlib.util
import itertools
import json
import re
import sys
from pathlib import Path
from typing import TYPE_CHECKING, Any

import forks
import marks
from figures import Figures, middle

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator, Mapping, Sequence

ROOT = Path(__file__).parent.parent
ORDER = ("floor", "pyplay", "baseline", "ansible-core-rs", "pyinfra", "mitogen", "ansible-core")
TOOLS = {
    "pyplay": "pyplay",
    "ansible-core-rs": "ansible-core-rs",
    "pyinfra": "pyinfra",
    "mitogen": "Mitogen",
    "ansible-core": "ansible-core",
}
COMPARED = {"30 tasks, 1 host": "w1-warm@1", "30 tasks, 10 hosts": "w1-warm@10", "`ping`, 500 hosts": "w4@500"}
CHARTED = ("30 tasks, 1 host", "30 tasks, 10 hosts")
PLANNED = {
    "30 tasks, 10 hosts, unchanged": "w1-run@10 w1-save@10 w1-apply@10",
    "30 tasks, 50 empty hosts": "w1-cold-run@50 w1-cold-save@50 w1-cold-apply@50",
    "a loop that copies 500 new files": "w11-run@1 w11-save@1 w11-apply@1",
    "the same, 40 ms away": "w11-far-run@1 w11-far-save@1 w11-far-apply@1",
    "a tree of 5,000 unchanged files": "w9-warm@1 w9-save@1 w9-apply@1",
}


def lines(kept: Mapping[str, Any]) -> Iterator[str]:
    """Yield the table of all workloads and contestants."""
    machine, versions = kept["machine"], kept.get("versions", {})
    yield f"{machine['cores']} cores, {machine['system']}, Python {machine['python']}; medians; ratios are to pyplay."
    if versions:
        yield "Other tools: " + ", ".join(f"{name}: {version}" for name, version in versions.items()) + "."
    yield ""
    yield "| | tool | wall s | first result s | CPU s | hosts' CPU s | peak MB | wall : pyplay | CPU : pyplay |"
    yield "|---|---|---:|---:|---:|---:|---:|---:|---:|"
    for name, workload in kept["workloads"].items():
        title = workload["title"]
        for who in sorted(workload["figures"], key=ORDER.index):
            yield f"| {title} | {who} | {' | '.join(cells(Figures(kept), name, who))} |"
            title = ""


def cells(figures: Figures, workload: str, who: str) -> Iterator[str]:
    """Yield a contestant's figures for a workload."""
    runs = figures.runs(workload, who)
    yield f"{middle(runs, 'wall'):.2f}"
    yield f"{middle(runs, 'first'):.2f}" if all("first" in run for run in runs) else ""
    for key in ("cpu", "hosts_cpu"):
        yield f"{middle(runs, key):.2f}"
    there = max(run.get("hosts_peak_mb", 0) for run in runs)
    yield f"{max(run['peak_mb'] for run in runs):.0f}" + (f" (hosts {there:.0f})" if there else "")
    for key in ("wall", "cpu"):
        yield f"{figures.against(workload, who, key):.2f}"


def grown(table: Mapping[str, list[dict[str, float]]]) -> Iterator[str]:
    """Yield the growth table, with the marginal cost at each size."""
    yield "| growth of | number | wall s | CPU s | CPU ms per extra unit | peak MB |"
    yield "|---|---:|---:|---:|---:|---:|"
    for kind, rows in table.items():
        for before, row in itertools.pairwise([None, *rows]):
            more = (row["cpu"] - before["cpu"]) / (row["size"] - before["size"]) * 1000 if before else None
            each = "" if more is None else f"{more:.3f}"
            yield f"| {kind} | {row['size']:,} | {row['wall']:.2f} | {row['cpu']:.2f} | {each} | {row['peak_mb']:.0f} |"


def put(text: str, name: str, content: str) -> str:
    """Return the page with a part replaced. Raises SystemExit if the page has no such part."""
    begin, end = f"<!-- {name}: begin -->", f"<!-- {name}: end -->"
    updated, count = re.subn(f"{begin}.*?{end}", lambda _: f"{begin}\n\n{content}\n\n{end}", text, flags=re.DOTALL)
    if count != 1:
        raise SystemExit(f"the page needs one part between {begin} and {end}")
    return updated


def seconds(kept: Mapping[str, Any], workload: str, who: str = "pyplay") -> float | None:
    """Return the median wall time of a contestant, or None if it was not measured."""
    runs = kept["workloads"].get(workload, {}).get("figures", {}).get(who)
    return middle(runs, "wall") if runs else None


def short_table(columns: Sequence[str], rows: Mapping[str, Iterable[float | None]]) -> str:
    """Return a table of seconds."""
    lines = [f"| seconds | {' | '.join(columns)} |", "|---|" + "---:|" * len(columns)]
    for title, row in rows.items():
        lines.append(f"| {title} | {' | '.join('' if each is None else f'{each:.1f}' for each in row)} |")
    return "\n".join(lines)


def main(figures: Path, page: Path) -> None:
    """Print the long tables, and put the short ones and the chart into the page."""
    kept = json.loads(figures.read_text())
    tables = lines(kept), forks.rows(kept.get("forks", {})), grown(kept.get("growth", {})), marks.table(Figures(kept))
    print("\n\n".join("\n".join(table) for table in tables))
    compared = {title: [seconds(kept, name, who) for who in TOOLS] for title, name in COMPARED.items()}
    planned = {title: [seconds(kept, name) for name in names.split()] for title, names in PLANNED.items()}
    text = put(page.read_text(), "tools", short_table(list(TOOLS.values()), compared))
    page.write_text(put(text, "plans", short_table(("run", "plan", "apply"), planned)))
    if importlib.util.find_spec("matplotlib"):
        import plots  # noqa: PLC0415 - matplotlib is in the benchmark extra only

        bars = {title: dict(zip(TOOLS.values(), compared[title], strict=True)) for title in CHARTED}
        plots.draw(bars, page.with_name("performance.svg"))


if __name__ == "__main__":
    given = [Path(word) for word in sys.argv[1:]]
    main(*(given + [ROOT / "benchmarks" / "results.json", ROOT / "docs/reference/performance.md"][len(given) :]))

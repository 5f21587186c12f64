"""Draw the chart of docs/reference/performance.md: a panel for each workload, a bar for each tool."""

from __future__ import annotations

from typing import TYPE_CHECKING

import matplotlib as mpl
from matplotlib.figure import Figure

if TYPE_CHECKING:
    from collections.abc import Mapping
    from pathlib import Path


def draw(table: Mapping[str, Mapping[str, float | None]], path: Path) -> None:
    """Write the chart (SVG) of seconds by workload and tool to `path`; the same figures make the same file."""
    mpl.rcParams.update({"svg.hashsalt": "chart", "font.size": 10, "svg.fonttype": "none"})
    figure = Figure(figsize=(8, 1.8), layout="constrained")
    for (title, by_tool), axes in zip(table.items(), figure.subplots(1, len(table), squeeze=False).flat, strict=True):
        seconds = {tool: each for tool, each in by_tool.items() if each is not None}
        colours = ["tab:blue" if tool == "pyplay" else "darkgrey" for tool in seconds]
        axes.bar_label(axes.barh(list(seconds), list(seconds.values()), color=colours), fmt="%.1f s", padding=3)
        axes.set(title=title, xticks=[], xmargin=0.25)
        axes.invert_yaxis()
        axes.tick_params(left=False)
        axes.spines[:].set_visible(False)
    figure.savefig(path, format="svg", metadata={"Date": None})

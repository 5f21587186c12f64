"""Render the rows of the live view. This is the only module that imports rich."""

from collections.abc import Sequence
from typing import TextIO

from rich.cells import cell_len, set_cell_size
from rich.console import Console
from rich.progress_bar import ProgressBar
from rich.text import Text

from pyplay.report.shown import printable
lazy from pyplay.report.live.rows import Row

_BAR_WIDTH = 16
_MIN_NAME_WIDTH = 8
_GAP = "  "


class Painter:
    """Renders rows for the terminal `stream`, without writing to it."""

    def __init__(self, stream: TextIO, *, coloured: bool) -> None:
        self._console = Console(
            file=stream, force_terminal=True, color_system="standard" if coloured else None, no_color=not coloured
        )

    def render(self, rows: Sequence[Row], width: int) -> list[str]:
        """Return one line for each row, with its escape sequences. None is wider than `width`."""
        console = self._console
        console.size = width, len(rows)
        with console.capture() as capture:
            for row in rows:
                console.print(self._line(row, width), no_wrap=True, overflow="crop")
        return capture.get().removesuffix("\n").split("\n")

    def _line(self, row: Row, width: int) -> Text:
        head, name, detail = map(_flatten, (row.head, row.name, row.detail))
        free = width - cell_len(head) - len(_GAP)
        text = head
        if free >= _MIN_NAME_WIDTH:
            detail = _shorten(detail, free - (min(cell_len(name), _MIN_NAME_WIDTH) + len(_GAP) if name else 0))
            name = _shorten(name, free - (cell_len(detail) + len(_GAP) if detail else 0))
            text = _GAP.join(filter(None, (head, name, detail)))
        line = Text(text, row.style)
        if row.bar is not None and line.cell_len + len(_GAP) + _BAR_WIDTH <= width:
            return Text.assemble(line, _GAP, self._bar(*row.bar))
        return line

    def _bar(self, done: int, total: int) -> Text:
        bar = ProgressBar(total, done, _BAR_WIDTH, style="bright_black", complete_style="cyan", finished_style="green")
        return Text.assemble(*((segment.text, segment.style or "") for segment in self._console.render(bar)))


def _flatten(text: str) -> str:
    return printable(text.replace("\n", " ").replace("\t", " "))


def _shorten(text: str, width: int) -> str:
    if cell_len(text) <= width:
        return text
    return set_cell_size(text, width - 1) + "…" if width > 1 else ""

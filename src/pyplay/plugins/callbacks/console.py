"""The output of callback plugins, and `ansible.utils.color`."""

from __future__ import annotations

import re
import sys
from collections.abc import Callable, Mapping
from typing import Any

from pyplay.base.dataclass import dataclass
from pyplay.report.colour import colour_code, paint
lazy from pyplay.base.config.settings import Settings
lazy from pyplay.report.output import Output

_COLOUR = re.compile(r"(\x1b\[[0-9;]*m)")
_HOST_COLUMNS = 26


@dataclass(frozen=True, slots=True)
class Console:
    """The destination of everything that a callback plugin prints through `Display`.

    `output` writes only to the screen, and `log` only to the log file. They are separate because a plugin can choose
    either or both.
    """

    output: Output
    settings: Settings
    log: Callable[[str], None]

    def write(self, text: str, colour: str | None, *, error: bool, screen: bool, log: bool) -> None:
        """Write `text` to the screen, the log or both, with secrets masked.

        The text may come from a host, so all control codes except colours are escaped when writing to a terminal.
        """
        output = self.output
        safe = output.safe_error if error else output.safe
        parts = _COLOUR.split(output.mask_all(text))
        text = "".join(part if number % 2 else safe(part) for number, part in enumerate(parts))
        if log:
            self.log(text)
        if screen:
            (output.err if error else output.out)(self.stringc(text, colour))
            (sys.stderr if error else sys.stdout).flush()

    def stringc(self, text: str, color: str | None, **_: Any) -> str:
        """Return `text` in the named colour, if the output has colours."""
        code = colour_code(color) if color and self.output.colour else ""
        return paint(text, code) if code else text

    def colorize(self, lead: str, num: int, color: str | None) -> str:
        """Return one counter of the recap, such as `ok=3`. It is coloured unless it is zero."""
        return self.stringc(f"{lead}={num!s:<4}", color if num else None)

    def hostcolor(self, host: str, stats: Mapping[str, int], color: bool = True) -> str:  # noqa: FBT001, FBT002
        """Return the host's column of the recap."""
        state = "error" if stats["failures"] or stats["unreachable"] else "changed" if stats["changed"] else "ok"
        return self.stringc(host, self.colour_of(state) if color else None) + " " * (_HOST_COLUMNS - len(host))

    def colour_of(self, state: str) -> str:
        """Return the name of the colour for `ok`, `changed`, `skip` and so on."""
        return getattr(self.settings, f"color_{state}")

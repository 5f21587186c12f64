"""Count the warnings of a kind that has been shown once. An old project may have the same one in fifty places."""

from collections.abc import Callable
lazy import textwrap

_MAX_MESSAGE = 70  # characters


class RepeatedWarnings:
    """The kinds of warning that a command has shown. `log` gets the text of those that are only counted.

    A kind is a heading, such as `warning[reserved-name]`, and what the messages have in common.
    """

    def __init__(self, log: Callable[[str], None]) -> None:
        self.log: Callable[[str], None] = log
        self.is_counting = False  # only while somebody will ask for the `counts`
        self._repeats: dict[tuple[str, str], int] = {}

    def is_repeat(self, kind: tuple[str, str]) -> bool:
        """Note a warning of `kind`, and return whether it is counted instead of shown."""
        if kind not in self._repeats or not self.is_counting:
            self._repeats.setdefault(kind, 0)
            return False
        self._repeats[kind] += 1
        return True

    def take_counts(self) -> list[str]:
        """Return a line for each kind that has had repeats since the last call."""
        lines: list[str] = []
        for (heading, message), count in self._repeats.items():
            if not count:
                continue
            places = "1 more place" if count == 1 else f"{count} more places"
            example = f' as "{textwrap.shorten(message, _MAX_MESSAGE, placeholder=" …")}"' if message else ""
            lines.append(f"{heading}: the same{example} in {places}; -v names them")
        self._repeats = dict.fromkeys(self._repeats, 0)
        return lines

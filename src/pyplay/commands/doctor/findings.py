"""What the doctor has found, and its text."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Literal

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.libraries import library_command
from pyplay.base.diagnostics.model import Severity
from pyplay.base.source.paths import without_cwd

if TYPE_CHECKING:
    from collections.abc import Iterator

    from pyplay.base.diagnostics.model import Diagnostic, Origin

Section = Literal["cluster", "blocker", "unportable", "if_reached", "difference", "setting", "warning", "not_checked"]
_TITLES: dict[Section, str] = {
    "cluster": "The cluster",
    "blocker": "In the way",
    "unportable": "ansible-core would refuse",
    "if_reached": "In the way only if a run gets there",
    "difference": "Differences from ansible-core that can change a host",
    "setting": "Settings without effect",
    "warning": "Warnings",
    "not_checked": "Not checked",
}
_INSTALL = re.compile(r"pyplay install (\w+\.\w+)")
_SHOWN_PLACES = 5


@dataclass(frozen=True, slots=True)
class Finding:
    """One message, however many places it concerns."""

    section: Section
    message: str
    help: str = ""


class Findings:
    """The findings, each with its places. `libraries` are the missing Python packages."""

    def __init__(self) -> None:
        self.places: dict[Finding, dict[str, None]] = {}
        self.libraries: dict[str, None] = {}

    def add(self, section: Section, message: str, place: Origin | str | None = None, hint: str = "") -> None:
        """Add a finding, or another place to an equal one."""
        places = self.places.setdefault(Finding(section, message, hint), {})
        if place:
            places[place if isinstance(place, str) else str(place._replace(column=0))] = None

    def add_diagnostic(self, diagnostic: Diagnostic, *, certain: bool = True) -> None:
        """Add an error or a warning. `certain` is whether every run would meet it."""
        if diagnostic.severity is Severity.ERROR or diagnostic.code == "unparsed-inventory":
            section = "blocker" if certain else "if_reached"
        elif diagnostic.severity is Severity.WARNING:
            section = "warning"
        else:
            return
        self.add(section, diagnostic.message, diagnostic.origin, diagnostic.help)

    @property
    def blockers(self) -> int:
        """How many findings stand in the way."""
        return sum(finding.section in ("blocker", "unportable") for finding in self.places)

    def as_text(self, *, verbose: bool) -> str:
        """Return the report. Unless `verbose`, a finding lists only its first places."""
        return "".join(f"{line}\n" for line in self._lines(verbose=verbose))

    def _lines(self, *, verbose: bool) -> Iterator[str]:
        for section, title in _TITLES.items():
            findings = [finding for finding in self.places if finding.section == section]
            yield from [title] if findings else ()
            for finding in findings:
                places = list(self.places[finding])
                shown = places if verbose else places[:_SHOWN_PLACES]
                yield f"  - {finding.message}"
                yield from (f"      {without_cwd(place)}" for place in shown)
                if len(shown) < len(places):
                    yield f"      and {len(places) - len(shown)} more; -v lists them"
                yield from [f"    {finding.help}"] if finding.help else ()
            yield from [""] if findings else ()
        if commands := list(self._commands()):
            yield from ("To install what is missing", *(f"  {command}" for command in commands), "")
        if self.blockers:
            yield f"{self.blockers} thing{'s stand' if self.blockers > 1 else ' stands'} in the way."
        else:
            may_be = any(finding.section == "if_reached" for finding in self.places)
            yield f"Nothing that {'every run needs' if may_be else 'was checked'} stands in the way."
            yield "Preview the first run with --check --diff."

    def _commands(self) -> Iterator[str]:
        if collections := sorted({name for finding in self.places for name in _INSTALL.findall(finding.help)}):
            yield f"pyplay install {' '.join(collections)}"
        if self.libraries:
            yield library_command(*sorted(self.libraries))

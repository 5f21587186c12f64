"""What the doctor has found, its verdict, and its text."""

from __future__ import annotations

import re
from textwrap import shorten
from typing import TYPE_CHECKING, Literal

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.model import Severity
from pyplay.base.source.paths import without_cwd
from pyplay.remote.module_utils.core_version import COMPAT_NOTE

if TYPE_CHECKING:
    from collections.abc import Iterator, Sequence

    from pyplay.base.diagnostics.model import Diagnostic, Origin

Section = Literal[
    "blocker", "unportable", "step", "step_if_reached", "if_reached", "handed_over", "cluster", "difference",
    "setting", "warning", "found", "not_checked",
]  # fmt: skip
_TITLES: dict[Section, str] = {
    "blocker": "In the way",
    "unportable": "ansible-core would refuse",
    "step": "Steps",
    "step_if_reached": "Steps that only some tasks need",
    "if_reached": "In the way only if a run gets there",
    "handed_over": "Executed by ansible-core",
    "cluster": "The cluster",
    "difference": "Differences from ansible-core that can change a host",
    "setting": "Settings without effect",
    "warning": "Warnings",
    "found": "Taken from the installed Ansible",
    "not_checked": "Not checked",
}
"""The sections, the most serious first."""
_SHOWN_FINDINGS: dict[Section, int] = {"blocker": 8, "if_reached": 4, "setting": 3, "warning": 4}
_HINT_WIDTH = 160
_COLLECTION = re.compile(r"pyplay install (\w+\.\w+)")
_NOT_FOUND = re.compile(r"(role|module) '(.*)' not found")


@dataclass(frozen=True, slots=True)
class Finding:
    """One message, however many places it concerns. A step has a command as `message`, and its reason as `help`."""

    message: str
    help: str = ""


SET_COMPAT = Finding(
    "set compat = 2.16 under [pyplay] in ansible.cfg (2.18 if you come from 2.19 or newer)", "old syntax"
)
NO_PLAYBOOK = Finding("tasks and roles, since no playbook was named")


class Findings:
    """The findings, each in the most serious section that it was added to.

    `missing` holds what is not installed, by kind and name, with whether every run needs it. `installs` turns these
    into steps.
    """

    def __init__(self) -> None:
        self.sections: dict[Finding, Section] = {}
        self.places: dict[Finding, dict[str, None]] = {}
        self.missing: dict[str, dict[str, bool]] = {"role": {}, "module": {}, "collection": {}, "library": {}}
        self.not_found: dict[tuple[str, str], Diagnostic] = {}  # the first error for each missing role and module
        self.first_uses: dict[str, str] = {}  # of each missing collection, whose name may be mistyped
        self.library_users: dict[str, None] = {}

    def add(self, section: Section, message: str, place: Origin | str | None = None, hint: str = "") -> None:
        """Add a finding, or another place to an equal one. The places of its most serious section come first."""
        finding = Finding(message, hint)
        earlier, places = self.sections.setdefault(finding, section), self.places.setdefault(finding, {})
        new = dict.fromkeys([shown_place(place)] if place else ())
        if min(earlier, section, key=list(_TITLES).index) != earlier:
            self.sections[finding], self.places[finding] = section, new | places
        else:
            places |= new

    def add_fault(self, message: str, place: Origin | str | None, hint: str = "", *, certain: bool) -> None:
        """Add something that fails. `certain` is whether every run would meet it."""
        if match := _COLLECTION.search(hint):
            self.add_missing("collection", match[1], certain=certain)
            self.first_uses.setdefault(match[1], f"{message} ({shown_place(place)})" if place else message)
        else:
            self.add("blocker" if certain else "if_reached", message, place, hint)

    def add_missing(self, kind: str, name: str, *, certain: bool) -> None:
        """Note a role, module, collection or library that is not installed."""
        self.missing[kind][name] = certain or self.missing[kind].get(name, False)

    def add_step(self, step: Finding, place: Origin | str | None, *, certain: bool) -> None:
        """Add a command to run or a setting to make."""
        self.add("step" if certain else "step_if_reached", step.message, place, step.help)

    def add_diagnostic(self, diagnostic: Diagnostic, *, certain: bool = True, warning: Section = "warning") -> None:
        """Add an error, or a warning to the section `warning`."""
        if COMPAT_NOTE in (diagnostic.help, *diagnostic.notes):  # the team's Ansible takes it, so it counts anywhere
            self.add_step(SET_COMPAT, diagnostic.origin, certain=True)
        elif (match := _NOT_FOUND.fullmatch(diagnostic.message)) and (
            match[1] == "role" or not _COLLECTION.search(diagnostic.help)
        ):
            self.add_missing(match[1], match[2], certain=certain)
            self.not_found.setdefault((match[1], match[2]), diagnostic)
        elif diagnostic.severity is Severity.ERROR or diagnostic.code == "unparsed-inventory":
            self.add_fault(diagnostic.message, diagnostic.origin, diagnostic.help, certain=certain)
        elif diagnostic.severity is Severity.WARNING:
            self.add(warning, diagnostic.message, diagnostic.origin, diagnostic.help)

    def of(self, *sections: Section) -> list[Finding]:
        """Return the findings of `sections`."""
        return [finding for finding, section in self.sections.items() if section in sections]

    @property
    def is_ready(self) -> bool:
        """Whether every run can start as things are."""
        return not self.of("blocker", "unportable", "step")

    def as_text(self, *, verbose: bool) -> str:
        """Return the report, whose first line is the verdict. Unless `verbose`, long lists are cut."""
        parts = [[self._verdict()], *(list(self._lines(section, verbose=verbose)) for section in _TITLES)]
        return "\n".join("".join(f"{line}\n" for line in lines) for lines in parts if lines)

    def _verdict(self) -> str:
        if count := len(self.of("blocker", "unportable")):
            return f"Blocked by {f'these {count} things' if count > 1 else 'this'}."
        if count := len(self.of("step")):
            return f"Ready after {f'these {count} steps' if count > 1 else 'this step'}."
        if NO_PLAYBOOK in self.sections:
            return "The settings and the inventory are ready. Name a playbook to check its tasks and roles."
        if self.of("step_if_reached", "if_reached"):
            return "Ready, except for tasks that a run may never reach."
        return "Ready. Preview the first run with --check --diff."

    def _lines(self, section: Section, *, verbose: bool) -> Iterator[str]:
        findings, is_step = self.of(section), section.startswith("step")
        shown = findings if verbose else findings[: _SHOWN_FINDINGS.get(section)]
        yield from [_TITLES[section]] if findings else ()
        for finding in shown:
            places = list(self.places[finding])
            listed = "" if verbose else _some(places, 2 if is_step else 1)
            if is_step:
                yield f"  {finding.message}  # {finding.help}: {listed}".rstrip()
            else:
                yield f"  - {finding.message}" + (listed and f" ({listed})")
            yield from (f"      {place}" for place in places if verbose)
            if finding.help and not is_step:
                yield f"    {finding.help if verbose else shorten(finding.help, _HINT_WIDTH, placeholder=' …')}"
        if len(shown) < len(findings):
            yield f"  and {len(findings) - len(shown)} more; -v lists them"


def shown_place(place: Origin | str) -> str:
    """Return a place as the report shows it."""
    return without_cwd(place if isinstance(place, str) else str(place._replace(column=0)))


def _some(names: Sequence[str], count: int) -> str:
    return ", ".join(names[:count]) + (f" and {len(names) - count} more" if len(names) > count else "")

"""What the doctor has found, its verdict, and its text.

Only what ansible-core would run and pyplay would not is *in the way*. What a clone lacks for both programs is a *step*,
and a mistake that both report is an *error*.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from pathlib import Path
from textwrap import shorten
from typing import Any, Literal

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.deprecated import OLD_FORMS
from pyplay.base.diagnostics.model import Diagnostic, Origin, Severity
from pyplay.base.source.paths import without_cwd
from pyplay.commands.doctor.pins import NATIVE_VALUES, Pin
from pyplay.commands.doctor.plugin_imports import source_of
from pyplay.remote.module_utils.core_version import COMPAT_NOTE, COMPATIBLE
from pyplay.report.shown import join_names

Section = Literal[
    "blocker", "unportable", "error", "step", "step_if_reached", "if_reached", "error_if_reached", "handed_over",
    "cluster", "mistake", "difference", "setting", "warning", "found", "not_checked",
]  # fmt: skip
_TITLES: dict[Section, str] = {
    "blocker": "Blockers",
    "unportable": "ansible-core would refuse",
    "error": "Errors that Ansible reports too",
    "step": "Steps",
    "step_if_reached": "Steps that only some tasks need",
    "if_reached": "Blockers, only if a run reaches these tasks",
    "error_if_reached": "Errors that Ansible reports too, only if a run reaches these tasks",
    "handed_over": "Executed by ansible-core",
    "cluster": "The cluster",
    "mistake": "Likely mistakes",
    "difference": "Differences from ansible-core that can change a host",
    "setting": "Settings without effect",
    "warning": "Warnings",
    "found": "Taken from the installed Ansible",
    "not_checked": "Not checked",
}
"""The sections, the most serious first."""
_SHOWN_FINDINGS: dict[Section, int] = {
    "blocker": 8, "error": 8, "if_reached": 4, "error_if_reached": 4, "setting": 3, "warning": 4,
}  # fmt: skip
_HINT_WIDTH = 160
_COLLECTION = re.compile(r"pyplay install '?(\w+\.\w+(?::<\d+)?)")
_NOT_FOUND = re.compile(r"(role|module) '(.*)' not found")
REMOVED_IN = {code: form[0] for code, form in OLD_FORMS.items() if code != "unknown-option"} | dict.fromkeys(
    ("broken-condition", "condition-not-boolean", "empty-condition", "template-syntax"), "2.19"
)
"""By code, the release of ansible-core that has removed an old form. Modules have lost their options at other times."""
_COLLECTION_PLAYBOOK = re.compile(r"playbook '(\w+\.\w+)\.(?!ya?ml')\w+' not found")
_OUR_CODES = frozenset({
    "ambiguous-filter", "ambiguous-lookup", "ambiguous-module", "ambiguous-test", "bad-lifecycle", "bad-resource",
    "cycle", "duplicate-id", "executor", "host-pattern", "host-range", "ignored-change", "input-too-large",
    "later-task", "limit-exceeded", "missing-library", "nested-too-deep", "no-ansible-core", "no-break-space",
    "not-on-cluster", "plugin-timeout", "template-timeout", "unknown-task", "unsafe-directory", "unsafe-template",
    "unsupported-plugin", "windows-module", "writable-by-all", "zone",
})  # fmt: skip
"""The errors that ansible-core does not have: pyplay's limits, its refusals, and the mistakes in its own features."""
_OUR_OPTION_ERRORS = re.compile(r"copy' has no option 'raw'|\b(fetch|template|include_vars): .*\bbool")
_NAME_CODES = ("unknown-filter", "unknown-group", "unknown-lookup", "unknown-strategy", "unknown-test")
_PASSWORD_CODES = ("no-vault-password", "wrong-vault-password")


@dataclass(frozen=True, slots=True)
class Finding:
    """One message, however many places it concerns. A step has a command as `message`, and its reason as `help`."""

    message: str
    help: str = ""


NEEDED_BY_BOTH = "Ansible needs these too"
GIVE_PASSWORD = Finding("give the vault's password, with -J or --vault-password-file", "Ansible needs it too")
ASK_AGAIN = "content that the steps above add; run doctor again afterwards"
_ADD_FILES = Finding("add the missing files", NEEDED_BY_BOTH)
NO_PLAYBOOK = Finding("tasks and roles, since no playbook was named")


class Findings:
    """The findings, each in the most serious section that it was added to.

    `missing` holds what is not installed, by kind and name, with whether every run needs it. `installs` turns these
    into steps. The advice fits the `pin`.
    """

    def __init__(self, pin: Pin | None) -> None:
        self.pin = pin
        self.is_pinned_old = pin is not None and pin.minor < NATIVE_VALUES
        self.is_pinned_new = pin is not None and not self.is_pinned_old
        otherwise = "" if pin else " (2.18 if you are migrating from 2.19 or newer)"
        compat = "2.18" if self.is_pinned_new else "2.16"
        self.set_compat = Finding(f"set compat = {compat} under [pyplay] in ansible.cfg{otherwise}", "old syntax")
        version = f"2.{pin.minor}.0" if pin else "one that it accepts"
        self.version_advice = f"set compatible_version under [pyplay] to {version}"
        self.installable: list[Finding] = []  # those that a missing role or collection may explain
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

    def add_fault(
        self, message: str, place: Origin | str | None, hint: str = "", *, certain: bool, is_ours: bool = False
    ) -> None:
        """Add something that fails. `certain` is whether every run would meet it, `is_ours` whether only pyplay's."""
        if match := _COLLECTION.search(hint):
            self.add_missing("collection", match[1], certain=certain)
            self.first_uses.setdefault(match[1], f"{message} ({shown_place(place)})" if place else message)
        elif is_ours:
            self.add("blocker" if certain else "if_reached", message, place, hint)
        else:
            self.add("error" if certain else "error_if_reached", message, place, hint)

    def add_lack(self, step: Finding, place: Origin | str | None, *, certain: bool = True) -> None:
        """Add a step that brings a part of the project, which is therefore not checked."""
        self.add_step(step, place, certain=certain)
        self.add("not_checked", ASK_AGAIN)

    def may_be_installed(self, message: str, hint: str) -> None:
        """Note that a finding is about a name which a missing role or collection may define."""
        self.installable.append(Finding(message, hint))

    def add_missing(self, kind: str, name: str, *, certain: bool) -> None:
        """Note a role, module, collection or library that is not installed."""
        self.missing[kind][name] = certain or self.missing[kind].get(name, False)

    def add_step(self, step: Finding, place: Origin | str | None, *, certain: bool) -> None:
        """Add a command to run or a setting to make."""
        self.add("step" if certain else "step_if_reached", step.message, place, step.help)

    def add_diagnostic(
        self, diagnostic: Diagnostic, *, certain: bool = True, warning: Section = "warning", is_ours: bool = False
    ) -> None:
        """Add an error, or a warning to the section `warning`."""
        message, place, hint = diagnostic.message, diagnostic.origin, diagnostic.help.replace(COMPAT_NOTE, "")
        is_error = diagnostic.severity is Severity.ERROR
        is_refused = self.pin and self.pin.minor >= int(REMOVED_IN.get(diagnostic.code, COMPATIBLE).split(".")[1])
        if COMPAT_NOTE in (diagnostic.help, *diagnostic.notes) and not is_refused:
            self.add_step(self.set_compat, place, certain=True)  # the team's Ansible takes it, so it counts anywhere
        elif diagnostic.code in _PASSWORD_CODES:
            self.add_lack(GIVE_PASSWORD, place, certain=certain)
        elif is_error and place and source_of(Path(place.path)).startswith("\0GITCRYPT"):
            self.add_lack(Finding("git-crypt unlock", NEEDED_BY_BOTH), place.path, certain=certain)
        elif match := _COLLECTION_PLAYBOOK.fullmatch(message):
            self.add_fault(message, place, f"pyplay install {match[1]}", certain=certain)
        elif diagnostic.code == "missing-file" and not hint.startswith("did you mean"):
            where = f" ({shown_place(place)})" if place else ""
            self.add_step(_ADD_FILES, f"{message}{where}", certain=certain and is_error)
        elif (match := _NOT_FOUND.fullmatch(diagnostic.message)) and (
            match[1] == "role" or not _COLLECTION.search(diagnostic.help)
        ):
            self.add_missing(match[1], match[2], certain=certain)
            self.not_found.setdefault((match[1], match[2]), diagnostic)
        elif is_error or _COLLECTION.search(hint):
            is_ours |= diagnostic.code in _OUR_CODES or bool(_OUR_OPTION_ERRORS.search(message))
            self.add_fault(message, place, hint, certain=certain and is_error, is_ours=is_ours)
            if diagnostic.code in _NAME_CODES:
                self.may_be_installed(message, hint)
        elif diagnostic.severity is Severity.WARNING:
            self.add(warning, message, place, hint)

    def of(self, *sections: Section) -> list[Finding]:
        """Return the findings of `sections`."""
        return [finding for finding, section in self.sections.items() if section in sections]

    @property
    def is_ready(self) -> bool:
        """Whether every run can start as things are."""
        return not self.of("blocker", "unportable", "error", "step")

    def document(self) -> dict[str, Any]:
        """Return the report as JSON."""
        return {
            "ready": self.is_ready,
            "verdict": self._verdict(),
            "pinned": self.pin and {"version": f"2.{self.pin.minor}", "file": shown_place(self.pin.file)},
            "findings": [
                {"section": section, "message": each.message, "help": each.help, "places": [*self.places[each]]}
                for section in _TITLES
                for each in self.of(section)
            ],
        }

    def as_text(self, *, verbose: bool) -> str:
        """Return the report, whose first line is the verdict. Unless `verbose`, long lists are cut."""
        parts = [[self._verdict()], *(list(self._lines(section, verbose=verbose)) for section in _TITLES)]
        return "\n".join("".join(f"{line}\n" for line in lines) for lines in parts if lines)

    def _verdict(self) -> str:
        if count := len(self.of("blocker")):
            return f"Blocked by {f'these {count} things' if count > 1 else 'this'}."
        if self.of("unportable"):
            return "Not portable."
        if count := len(self.of("error")):
            return f"Correct {f'these {count} errors' if count > 1 else 'this error'} first, for Ansible as well."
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
            listed = "" if verbose else join_names(places, 2 if is_step else 1)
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

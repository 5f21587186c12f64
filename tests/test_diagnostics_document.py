"""The tables of docs/reference/diagnostics.md are made from the source."""

from __future__ import annotations

import os
import re
from collections import defaultdict
from functools import cache
from itertools import groupby
from pathlib import Path

import pytest
from diagnostic_codes import CODE, UNKNOWN, Report, Source

from pyplay.base.diagnostics.deprecated import OLD_FORMS, SPELLINGS

pytestmark = pytest.mark.long

ROOT = Path(__file__).parents[1]
DOCUMENT = ROOT / "docs/reference/diagnostics.md"
MARK = "<!-- generated: PYPLAY_WRITE_DOCS=1 pytest tests/test_diagnostics_document.py -->\n"
MAX_MESSAGES = 3

PAGES = (  # the first pattern that is found in `CODE FILE` names the page that explains a diagnostic
    (r"^(not-utf8|no-break-space|second-bom|curly-quotes|vault-header|input-too-large|too-deep|out-of-memory|too-many-\S+|template-(timeout|bom)) ", "[Limits](limits.md)"),
    (r"deprecated\.py", "[Old projects](old-projects.md)"),
    (r"^(become|bug|runner|runner-ended|host-unreachable|task-failed) ", "[Troubleshooting](../guides/trouble.md)"),
    (r"^(handed-over|no-ansible-core|untested-ansible-core|windows-module) ", "[A mixed fleet](../guides/mixed-fleet.md)"),
    (r"^fact-cache ", "[Facts](facts.md#caching)"),
    (r"^missing-role ", "[Installing](../guides/install.md)"),
    (r"cluster", "[Cluster](../guides/cluster.md)"),
    (r"playset", "[Playsets](../guides/playsets.md)"),
    (r"resume|run/pending_work", "[Resume](../guides/resume.md)"),
    (r"lifecycle|prevent-destroy|replac", "[Lifecycle](../guides/lifecycle.md)"),
    (r"^stale-plan ", "[Plans](../guides/plan.md)"),
    (r"^read-only-task ", "[Plans](plans.md#commands-that-only-read)"),
    (r"^key |^plan-file ", "[Plan files](plan-format.md)"),
    (r"^bad-resource ", "[Resources](resources.md#third-party-modules)"),
    (r"ledger|recording|^unrecorded|two-stacks|commands/unrecorded", "[Ledger](../guides/ledger.md)"),
    (r"^git-failed |removal|revert|commands/(undo|destroy)", "[Removing](../guides/removing.md)"),
    (r"(?<![\w/])state/|^plan-|^no-approval ", "[Plans](../guides/plan.md)"),
    (r"graph|target", "[Graph](../guides/graph.md)"),
    (r"mirror", "[Mirrors](../guides/mirror.md)"),
    (r"galaxy|collections/|install", "[Installing](../guides/install.md)"),
    (r"history", "[History](../guides/history.md)"),
    (r"pull", "[Pull](../guides/pull.md)"),
    (r"vault", "[Vault](../guides/trouble.md#vault)"),
    (r"^(data-as-option|rejected-module|plugin-filters|unmasked-secret) ", "[Security](security.md)"),
    (r"^silent-host ", "[Reliability](reliability.md#silent-hosts)"),
    (r"connection|tasks/hosts", "[Connections](connections.md)"),
    (r"plugins/", "[Plugins](plugins.md)"),
    (r"templating/", "[Templates](variables-and-templates.md)"),
    (r"config", "[Settings](settings.md)"),
    (r"run/checks|module_utils/options", "[Checks](differences.md#what-is-checked-before-any-host-is-touched)"),
    (r"shipping/|single_module", "[Modules](../guides/modules-guide.md)"),
    (r"report/", "[Output](output.md)"),
    (r"repl/", "[Console](../guides/console.md)"),
    (r"cli/", "[Command line](command-line.md)"),
)  # fmt: skip

IN_PAIRS = ("base/source/vault.py", "base/source/yaml_errors.py")
COMPUTED = {
    "cli/edge.py": "worker runner runner-ended become host-unreachable",
    "galaxy/repository.py": "git hg no-git no-hg",
    "language/inventory/ini.py": "host-range",
    "plugins/loading/collection_plugins.py": "ambiguous-filter ambiguous-test ambiguous-lookup",
    "report/warner.py": "task-deprecation",
    "language/templating/errors.py": "unknown-filter unknown-test",
}
"""The files that compute a code, with the results."""
FORWARDING = (
    "base/diagnostics/deprecated.py", "language/inventory/parsers.py", "language/inventory/tree.py", "language/playbook/workspace.py", "report/places.py",
    "remote/module_utils/options.py", "resume/codec.py", "run/checks/options.py", "run/checks/roles.py", "base/source/yaml.py",
    "tasks/ansible_core/remote.py",
)  # fmt: skip
"""The files that pass on the code of another diagnostic."""

MEANINGS = {
    "action-failed": "A destroy action failed during a replacement. The replacement continued.",
    "ambiguous-filter": "Several collections have a filter of this name. Write its full name.",
    "ambiguous-lookup": "Several collections have a lookup of this name. Write its full name.",
    "ambiguous-test": "Several collections have a test of this name. Write its full name.",
    "bad-choice": "An option has a value that is not among its choices. `pyplay doc MODULE` lists them.",
    "bad-yaml": "The file is not valid YAML. The mistake may be above the line that is shown.",
    "become": "Becoming another user was refused.",
    "bug": "A bug in pyplay. Report it with the file that the message names.",
    "connection-unknown": "No connection, or no plugin for the device, has this name. Correct it, or install its collection.",
    "cycle": "Tasks wait for each other. Remove one of the dependencies that the message lists.",
    "deprecated-plugin": "The collection has deprecated this module or plugin.",
    "error": "In the log file: an error that ended the run and has no location in your files.",
    "git": "git could not fetch a role or collection. Try its URL and version with `git clone`.",
    "hg": "Mercurial could not fetch a role. Try its URL and version with `hg clone`.",
    "host-range": "A range of hosts is malformed. Write it as `web[01:20]` or `db-[a:f]`.",
    "host-unreachable": "The connection to a host could not be opened, or was lost.",
    "ledger-locked": "Another command has locked these hosts. Wait with `--lock-timeout`; if that command has crashed, use `pyplay ledger unlock`.",
    "loop-variable": "`loop_var` or `index_var` is not a valid name. Use letters, digits and underscores.",
    "needed": "Another package of the mirror depends on this version. Remove that one first, or use `--force`.",
    "no-checkpoint": "No single stopped run matches. `pyplay resume --list` shows those that can be resumed.",
    "no-hg": "A role is in a Mercurial repository. Install `hg`.",
    "owed": "An apply, prune or undo has left unfinished work on the host. See [pending work](status.md#pending-work).",
    "parallel-loop": "Each item of this loop needs the one before it, so they cannot run at once. See [parallel loops](graph.md#parallel-loops).",
    "plan-file": "A plan file cannot be written or used, for example because it was altered or made with another key.",
    "playset-notify": "A notification could not be sent. It is not retried.",
    "plugin-deprecation": "A plugin says that you use something deprecated.",
    "plugin-error": "A plugin has reported an error.",
    "plugin-message": "A plugin prints a message.",
    "plugin-warning": "A plugin has issued a warning.",
    "removed-plugin": "The installed version of the collection no longer has this module or plugin.",
    "rollout-order": "The command is not valid in the rollout's current state. `pyplay playset status` shows the state.",
    "runner": "The host was reached, but pyplay's code could not start there. Check its Python.",
    "runner-ended": "pyplay's process on a host was killed, or the host is shutting down.",
    "server": "A server has answered with an error. Try again later.",
    "silent-host": "A host has not answered for 15 seconds. pyplay keeps waiting.",
    "ssh": "A step of a login, shown with `-vvv`.",
    "ssh-word": "An SSH option is unknown, or cannot be used as it is written.",
    "stale-plan": "The plan was already applied, or the ledger has changed since. Make a new plan.",
    "task-deprecation": "A module says that the task uses something deprecated.",
    "task-warning": "A module has issued a warning. Under `no_log`, its text is hidden.",
    "task-failed": "A task has failed on a host. `-v` shows its whole result.",
    "template-failed": "An operation in a template has failed, such as a filter that got the wrong type.",
    "undefined-attribute": "A value lacks this key or attribute. Check the spelling, or use `default`.",
    "undefined-variable": "The variable has no value here. `pyplay explain HOST VARIABLE PLAYBOOK` shows its definitions.",
    "unknown-filter": "There is no such filter. Check the spelling, or install its collection.",
    "unknown-test": "There is no such test. Check the spelling, or install its collection.",
    "unmatched-pattern": "A host pattern matches no host or group. `pyplay inventory --graph` lists them.",
    "vault-file": "`pyplay vault` cannot read or write the file.",
    "worker": "A worker process could not be started.",
}
"""For the codes whose messages are put together at run time."""


@cache
def reports() -> list[Report]:
    source = Source(ROOT / "src/pyplay")
    found = [*source.reports(), *(report for file in IN_PAIRS for report in source.pairs_in(file))]
    found += (Report(code, UNKNOWN, "", file, file) for file, codes in COMPUTED.items() for code in codes.split())
    for code, texts in {**SPELLINGS, **{code: row[1:] for code, row in OLD_FORMS.items()}}.items():
        message, hint = (text.format_map(defaultdict(lambda: UNKNOWN)) for text in texts)
        found.append(Report(code, message, hint, "base/diagnostics/deprecated.py", ""))
    return found


def by_code() -> dict[str, list[Report]]:
    known = sorted(report for report in reports() if CODE.fullmatch(report.code))
    return {code: [*group] for code, group in groupby(known, lambda report: report.code)}


def _words(text: str) -> int:
    return len(re.findall(r"[A-Za-z]{2,}", text))


def _markdown(text: str) -> str:
    parts = re.split("(`[^`]*`)", re.sub(f"{UNKNOWN}( ?{UNKNOWN})+", UNKNOWN, " ".join(text.split())))
    parts[::2] = (re.sub(r"[\\*\[]|\b_|_\b", r"\\\g<0>", part).replace("<", "&lt;") for part in parts[::2])
    return "".join(parts).replace("|", "\\|")


def _meaning(code: str, group: list[Report]) -> str:
    if code in MEANINGS:
        return MEANINGS[code]
    hints = {each.message: each.help if _words(each.help) > 1 else "" for each in group if _words(each.message) > 1}
    clearest = sorted(hints, key=lambda message: (not hints[message], message.count(UNKNOWN) / _words(message)))
    lines = [_markdown(f"{text} → {hints[text]}" if hints[text] else text) for text in clearest[:MAX_MESSAGES]]
    return "<br>".join(lines + ["and others"] * (len(hints) > MAX_MESSAGES))


def _pages(group: list[Report]) -> str:
    places = (f"{each.code} {each.file} {each.maker}" for each in group)
    pages = {next((page for pattern, page in PAGES if re.search(pattern, place)), "") for place in places}
    return ", ".join(sorted(pages - {""}))


def tables() -> str:
    """Return a table for each initial letter."""
    text = ""
    for letter, groups in groupby(by_code().items(), lambda item: item[0][0]):
        text += f"\n## {letter.upper()}\n\n| code | message → what to do | see |\n|---|---|---|\n"
        text += "".join(f"| `{code}` | {_meaning(code, group)} | {_pages(group)} |\n" for code, group in groups)
    return text


@pytest.mark.full
def test_the_index_is_current_and_complete() -> None:
    computing = {report.maker for report in reports() if not CODE.fullmatch(report.code)}
    assert computing - {*IN_PAIRS, *COMPUTED, *FORWARDING} == set(), "list the codes of this file in COMPUTED"
    codes = by_code()
    assert [code for code, group in codes.items() if not _meaning(code, group)] == [], "explain it in MEANINGS"
    assert MEANINGS.keys() - codes.keys() == set()
    text, _, written = DOCUMENT.read_text().partition(MARK)
    if "PYPLAY_WRITE_DOCS" in os.environ:
        DOCUMENT.write_text(text + MARK + tables())
        return
    assert written == tables(), "write it anew: PYPLAY_WRITE_DOCS=1 pytest tests/test_diagnostics_document.py"


def test_the_index_has_every_code_that_other_tests_expect() -> None:
    """This does not depend on how the source is read, so it finds a way of reporting that the reader has missed."""
    expected = re.compile(r'(?:\b(?:error|warning)\[|\.code == ")([a-z0-9]+(?:-[a-z0-9]+)+)[\]"]')
    codes = {code for path in ROOT.glob("tests/**/*.py") for code in expected.findall(path.read_text())}
    assert codes
    assert codes - set(re.findall(r"^\| `(.*?)`", DOCUMENT.read_text(), re.MULTILINE)) == set()

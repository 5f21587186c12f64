"""What a release has made public is lost only on purpose: commands, flags, settings, exit codes, JSON keys, Python names."""

from __future__ import annotations

import re
import subprocess
import sys
from pathlib import Path

import public_surface
import pytest
from stored_data import can_mount

RELEASED = public_surface.parse("".join(map(Path.read_text, Path(__file__).with_name("surface").glob("*.txt"))))

# What was removed on purpose. The changelog gives the upgrade step of each.
REMOVED_SUBJECTS = re.compile(r"command workspace( new| select)?")
REMOVED_NAMES = {
    "command apply": {"--in-playset"},  # it is hidden, only playsets pass it, and it now takes a value
    "modules ansible.module_utils.facts.ansible_collector": {"AllFactsCollector"},
    "modules ansible.module_utils.facts.default_collectors": {"AllFactsCollector", "ansible_facts"},
    "modules ansible.module_utils.facts.system.service_mgr": {"Root"},
    "plugins ansible.inventory.data": {"EarlierVars", "PluginHost", "PluginHosts", "short_hostname"},
    "plugins ansible.inventory.group": {"safe_group_name"},
    "plugins ansible.playbook.play": {"DEFAULTS"},
    "plugins ansible.plugins.inventory": {
        *("CacheBackend", "Constructor", "InventoryTemplar", "JsonCache", "Trusted"),
        *("may_be_evaluated", "safe_group_name"),
    },
    "plugins ansible.plugins.lookup": {"read_ini"},
    "run ledger runs --json": {".operation", ".run", ".seen", ".seen.web1", ".who"},
    # The file of that plan is private, so its old text takes --diff to be shown or hidden.
    "run plan site.yml -e port=81 --prune --json --detailed-exitcode": {".hides_old_text"},
}
REPLACEMENTS = {"ledger runs": "runs applied", "rollout": "playset", "workspace list": "ledger workspaces"}
"""Each removed command, and the command that must have its options, exit codes and JSON keys."""
REMOVED_FLAGS = {"--detailed-exitcode", "--dry-run", "--format=table", "--out=", "--yes"}


def successor(subject: str) -> str:
    subject = subject.replace("--detailed-exitcode", "--exit-code")
    return re.sub(rf"^(command|run) ({'|'.join(REPLACEMENTS)})\b", lambda m: f"{m[1]} {REPLACEMENTS[m[2]]}", subject)


def promised() -> dict[str, set[str]]:
    """Return the released names of each subject, without those that were removed on purpose."""
    removed_classes = {f"{subject}.{name}" for subject, names in REMOVED_NAMES.items() for name in names}
    promises: dict[str, set[str]] = {}
    for subject, names in RELEASED.items():
        if subject not in removed_classes and not REMOVED_SUBJECTS.fullmatch(subject):
            remaining = names - REMOVED_NAMES.get(subject, set()) - REMOVED_FLAGS
            promises.setdefault(successor(subject), set()).update(remaining)
    return promises


def test_a_format_whose_content_has_changed_has_a_new_number() -> None:
    today = public_surface.parse("".join(f"{name}: {' '.join(fields)}\n" for name, fields in public_surface.formats()))
    assert {
        name: fields ^ RELEASED[name] for name, fields in today.items() if fields != RELEASED.get(name, fields)
    } == {}


def lost(today, kinds) -> dict[str, list[str]]:
    """Return the released names that are not in the listing `today`, of the subjects that begin with one of `kinds`."""
    names = public_surface.parse(today)
    released = {subject: names for subject, names in promised().items() if subject.startswith(kinds)}
    assert released
    return {subject: sorted(gone) for subject in released if (gone := released[subject] - names.get(subject, set()))}


def listing(part: str) -> str:
    return subprocess.check_output([sys.executable, public_surface.__file__, part], text=True)


@pytest.mark.long
def test_no_public_name_is_lost() -> None:
    kinds = ("api", "command", "environment", "modules", "plugins", "programs", "section")
    assert not lost(listing("names"), kinds), "a release has made these public: keep them, or list them as removed"


@pytest.mark.long
@pytest.mark.full
@pytest.mark.skipif(not can_mount(), reason="needs mount namespaces")
def test_no_exit_code_or_json_key_is_lost() -> None:
    assert not lost(listing("runs"), "run ")

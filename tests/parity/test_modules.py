"""Each module gives the same results, diffs and files under ansible-core and under pyplay.

The cases are files of `modules/`; `module_cases` describes their format. Two environment variables apply:

- PYPLAY_ORACLE: the directory of ansible-playbook
- PYPLAY_ORACLE_COLLECTIONS: the directory that holds its collection ansible.posix
"""

from __future__ import annotations

import contextlib
import os
import re
import shutil
import sys
import tempfile
from typing import TYPE_CHECKING

import pytest
from agreed import Comparison, contents, rules
from cores import OLD, both
from hosts import LAB
from module_cases import CASES, Case, differences, inventory, kinder, load, playbook, read, tasks_by_name, tree
from projects import cheaper
from seeds import SEED
from starts import run_command
from web import plain_web

from pyplay.language.playbook.action_table import SHORT_NAMES, traits_of
from pyplay.language.playbook.builtin import BUILTIN
from pyplay.language.playbook.statements import STATEMENTS

if TYPE_CHECKING:
    from pathlib import Path

ORACLE = os.environ.get("PYPLAY_ORACLE")
COLLECTIONS = os.environ.get("PYPLAY_ORACLE_COLLECTIONS")
HOSTS = ["h1", "h2"]
POSIX = SHORT_NAMES.keys() - BUILTIN
LAB_DIRECTORY = "/var/tmp/parity"

pytestmark = [
    pytest.mark.parity,
    pytest.mark.skipif(not ORACLE, reason="PYPLAY_ORACLE names no directory with ansible-playbook"),
]


def cases() -> list[object]:
    """Return the cases; those that need real hosts are marked, those of ansible.posix skipped without the collection."""
    given: list[object] = []
    for path in sorted(CASES.glob("*.yml")):
        case = read(path)
        marks = [pytest.mark.skipif(not COLLECTIONS, reason="no ansible.posix for ansible-core")] * (path.stem in POSIX)
        marks += [
            pytest.mark.skipif(shutil.which(program) is None, reason=f"{program} is not installed")
            for program in case.needs
        ]
        if case.own_network:
            marks.append(pytest.mark.skipif(os.geteuid() != 0, reason="only root makes a network of its own"))
        if case.where == "lab":
            marks += [pytest.mark.lab, pytest.mark.skipif(not LAB, reason="PYPLAY_LAB names no lab command")]
        given.append(pytest.param(case, id=case.name, marks=marks))
    return given


def run(
    command: list[str], case: Case, directory: Path, host: str, web: str, *, is_handed_over: bool = False
) -> tuple[str, list[str]]:
    """Run the case's playbook in `directory`; return the output, and the names under which results were written."""
    (directory / "work").mkdir(parents=True)
    (directory / "home").mkdir()
    if (CASES / "files").exists():
        shutil.copytree(CASES / "files", directory / "files")
    where = str(directory / "work") if case.where == "local" else LAB_DIRECTORY
    text, names = playbook(case, {"d": where, "web": web}, directory / "results.json")
    (directory / "site.yml").write_text(text)
    (directory / "inventory.ini").write_text(inventory(case.where, host))
    kept = {name: value for name, value in os.environ.items() if not name.startswith(("ANSIBLE_", "PYPLAY_"))}
    kept |= {"HOME": str(directory / "home"), "ANSIBLE_NOCOLOR": "1", "LC_ALL": "C.UTF-8"} | cheaper(command)
    if COLLECTIONS and case.name in POSIX and (is_handed_over or "pyplay" not in command):
        kept["ANSIBLE_COLLECTIONS_PATH"] = COLLECTIONS
    with tempfile.TemporaryDirectory(prefix="cp") as sockets:  # their names must be short
        kept |= {
            "ANSIBLE_PIPELINING": "1",
            "ANSIBLE_SSH_CONTROL_PATH_DIR": sockets,
            "ANSIBLE_SSH_ARGS": "-o ControlMaster=auto -o ControlPersist=3s",
        }
        done = run_command([*command, "-i", "inventory.ini", "site.yml"], cwd=directory, env=kept)
    output = done.stdout + done.stderr
    if not is_handed_over:
        assert "Traceback (most recent" not in output, output
        assert done.returncode == 0, output
    return output, names


@pytest.mark.gate_cases("add_host", "apt_key", "assemble", "yum_repository")
@pytest.mark.parametrize("case", cases())
def test_a_module_does_what_it_does_under_ansible_core(case: Case, tmp_path: Path) -> None:
    theirs, ours = tmp_path / "core" / "case", tmp_path / "pyplay" / "case"
    alone = ["unshare", "--net"] if case.own_network else []
    with plain_web() if case.web else contextlib.nullcontext("") as web:
        _, names = run([*alone, sys.executable, "-m", "pyplay"], case, ours, HOSTS[1], web)
        actual = load(ours / "results.json", words(ours, HOSTS[1]), case)
        facts = repr([case, actual, tree(ours / "work", str(ours))]).replace(web.rpartition("/")[2] or "WEB", "WEB")
        comparison = Comparison(ORACLE or "", facts, contents(CASES / "files"), rules(kinder, differences))
        if comparison.has_agreed:
            return
        their_output, _ = run([*alone, f"{ORACLE}/ansible-playbook"], case, theirs, HOSTS[0], web)
    expected = load(theirs / "results.json", words(theirs, HOSTS[0]), case)
    for name, task in tasks_by_name(case).items():
        result = expected.get(name)
        if result is not None and not {"ignore_errors", "failed_when"} & task.keys():
            failed = bool(result.get("failed"))
            assert failed == name.startswith("errors"), f"under ansible-core {name} ends so: {result}\n{their_output}"
    told = [
        line for name in names for line in differences(kinder(actual[name], expected[name], name), expected[name], name)
    ]
    if case.where == "local":
        told += differences(tree(ours / "work", str(ours)), tree(theirs / "work", str(theirs)), "work")
    assert told == [], "pyplay for ansible-core\n" + "\n".join(told)
    comparison.agrees()


STANDARD_KEYS = (
    ".changed: False for nothing",
    ".failed: False for nothing",
    ".failed: False for 0",
    ".stdout_lines: [] for nothing",
    "._ansible_facts_gathered: True for nothing",
    ".warnings: not there for []",
    ".deprecations: not there for []",
)
"""A handed-over task's result has these keys as on any other host. 2.16 treats them differently in a few actions."""
VARYING = re.compile(r'(_payload_|/sub/x|/\.\./x|/nope/ansible\.)\w+|(?<=If-Modified-Since": ")[^"]+')
"""The random names and the time that only the results of 2.16 have."""


def handed_over_cases() -> list[object]:
    """Return two cases, or in a search all that need a host. pyplay hands no others over."""
    chosen = (lambda name: traits_of(name).contacts_host) if SEED else ("async_status", "ping").__contains__
    return [each for each in cases() if chosen(each.id)]


@pytest.mark.sweep
@both
@pytest.mark.parametrize("case", handed_over_cases())
def test_a_module_that_is_handed_over_does_what_it_does_in_a_direct_run(case: Case, core: str, tmp_path: Path) -> None:
    """A case that is too new for the release ends early, and must do so on both sides."""
    program, alone, ends = f"{core}/ansible-playbook", ["unshare", "--net"] if case.own_network else [], []
    compat = ["env", "PYPLAY_COMPAT=2.16"] * (core == OLD)  # on both sides, since the facts show it
    handed_over = [sys.executable, "-m", "pyplay", "-e", f"pyplay_ansible={program}"]
    with plain_web() if case.web else contextlib.nullcontext("") as web:
        for side, command, host in (("pyplay", handed_over, HOSTS[1]), ("core", [program], HOSTS[0])):
            directory = tmp_path / side / "case"
            run([*alone, *compat, *command], case, directory, host, web, is_handed_over=True)
            file = directory / "results.json"
            results = None
            if file.exists():
                text = VARYING.sub(r"\1", file.read_text())
                file.write_text(text.replace("AnsibleUnsafeText", "AnsibleUnicode"))  # pyplay sends all text as data
                results = load(file, words(directory, host), case)
            work = tree(directory / "work", str(directory))
            ends.append({"results": results, "work": {name: VARYING.sub(r"\1", repr(work[name])) for name in work}})
    assert ends[1]["results"] or core == OLD
    if core == OLD and case.name == "mount_facts":  # it refuses the playbook; pyplay can only fail each task
        assert all(result["failed"] for result in ends[0]["results"].values())
        return
    standard_keys = STANDARD_KEYS if core == OLD else ()
    assert [line for line in differences(*ends, case.name) if not line.endswith(standard_keys)] == []


def words(directory: Path, host: str) -> dict[str, str]:
    """Return the run-specific paths and names, each with its placeholder for comparisons."""
    return {str(directory): "@", host: "HOST", f"198.18.0.1{host[1:]}": "ADDRESS"}


WITHOUT = {
    **dict.fromkeys(("import_playbook", "import_tasks", "include_tasks"), "the case includes of tests/parity/cases"),
    **dict.fromkeys(("import_role", "include_role"), "the case roles of tests/parity/cases"),
    "meta": "the cases flow and inventory_changes of tests/parity/cases",
    **dict.fromkeys(("firewalld", "firewalld_info"), "names that lead to ansible.posix, but no modules of ours"),
}
"""Modules without a case file, and how each is tested instead."""


def test_every_module_has_a_case() -> None:
    names = BUILTIN | POSIX | STATEMENTS.keys()
    have = {path.stem for path in CASES.glob("*.yml")}
    assert names - have == WITHOUT.keys()
    assert have <= names

"""apt and apt_repository, with small programs in the place of apt-get and dpkg."""

from __future__ import annotations

from types import SimpleNamespace
from typing import TYPE_CHECKING, Any

import pytest
from standins import program

if TYPE_CHECKING:
    from pathlib import Path

    from conftest import RunModule


def test_apt_without_a_request_only_warns(module: RunModule, programs: Path) -> None:
    program(programs, "apt-get", "exit 1")
    result = module("apt")
    assert (result["changed"], result["cache_updated"], "nothing to do" in result["warnings"][0]) == (
        False,
        False,
        True,
    )


@pytest.mark.parametrize(
    ("args", "action"),
    [
        ({"name": "demo=1.0", "state": "absent"}, ""),
        ({"name": "demo=2*", "state": "absent"}, "remove demo"),
        ({"name": "demo=1.0", "state": "absent", "purge": True}, "--purge remove demo"),
        ({"name": "other", "state": "absent", "autoremove": True}, ""),
        ({"name": "demo", "state": "absent", "autoremove": True}, "--auto-remove remove demo"),
        ({"name": "demo", "autoremove": True}, ""),
    ],
)
def test_what_apt_removes(module: RunModule, programs: Path, args: dict[str, Any], action: str) -> None:
    program(programs, "dpkg-query", r"printf 'demo\tall\t2.0\tinstalled\n'")
    program(programs, "apt-get", 'printf %s "$*"')
    program(programs, "apt-mark", "")
    result = module("apt", **args)
    assert (result["changed"], result.get("stdout", "").rpartition("confold ")[2]) == (bool(action), action)


@pytest.mark.parametrize(("lines", "mode"), [(["deb a b"], 0o644), (["# deb a b", "deb c d"], 0o600)])
def test_only_an_added_source_sets_the_mode(load: Any, tmp_path: Path, lines: list[str], mode: int) -> None:
    path = tmp_path / "a.list"
    path.write_text("# deb a b\n")
    path.chmod(0o644)
    load("apt_repository").write_changes(SimpleNamespace(args={"mode": "0600"}), {str(path): lines}, {})
    assert (path.read_text().splitlines(), path.stat().st_mode & 0o777) == (lines, mode)


def test_a_commented_source_is_enabled(load: Any) -> None:
    lines = {"a.list": ["# c", "# deb file:/p stable main # note"]}
    changes = load("apt_repository").compute_changes(lines, "deb file:/p stable main", "b.list", "present")
    assert changes == {"a.list": ["# c", "deb file:/p stable main # note"]}


def test_a_new_source_loses_its_comment(load: Any) -> None:
    changes = load("apt_repository").compute_changes({}, "deb file:/p stable main # mine", "b.list", "present")
    assert changes == {"b.list": ["deb file:/p stable main"]}


@pytest.mark.long
@pytest.mark.parametrize(("name", "action"), [("demo=1.*", "install demo=1.5"), ("demo=1.0*", ""), ("demo=1.0", "")])
def test_a_version_pattern_asks_for_its_newest_match(module: RunModule, programs: Path, name: str, action: str) -> None:
    table = r"     2.0 500\n     1.5 500\n *** 1.0 100\n"
    program(programs, "apt-cache", rf"printf 'demo:\n  Installed: 1.0\n  Candidate: 2.0\n  Version table:\n{table}'")
    program(programs, "dpkg-query", r"printf 'demo\tall\t1.0\tinstalled\n'")
    program(programs, "apt-get", 'printf %s "$*"')
    program(programs, "apt-mark", "")
    result = module("apt", name=name)
    assert (result["changed"], result.get("stdout", "").rpartition("confold ")[2]) == (bool(action), action)


@pytest.mark.parametrize("option", ["autoremove", "autoclean"])
def test_a_task_without_packages_ends_after_the_update(module: RunModule, programs: Path, option: str) -> None:
    program(programs, "apt-get", f'echo "$*" >> {programs}/calls')
    result = module("apt", update_cache=True, **{option: True})
    assert [call.split()[-1] for call in (programs / "calls").read_text().splitlines()] == ["update"]
    assert f"{option} has no effect" in result["warnings"][0]


@pytest.mark.parametrize("state", ["present", "absent"])
def test_a_star_names_no_package_unless_all_are_upgraded(module: RunModule, programs: Path, state: str) -> None:
    program(programs, "apt-get", "exit 1")
    result = module("apt", name="*", state=state)
    assert (result["changed"], "no effect" in result["warnings"][0]) == (False, True)


@pytest.mark.parametrize(("replaces", "fails"), [("", True), ("old (<< 2)", False)])
def test_a_package_file_removes_only_what_it_replaces(
    module: RunModule, programs: Path, replaces: str, *, fails: bool
) -> None:
    program(programs, "dpkg-deb", rf"printf 'new\tall\t1\thello\t{replaces}'")
    program(programs, "dpkg-query", "")
    program(
        programs, "apt-get", 'case "$*" in *--simulate*) echo "Remv old [1]"; echo "Inst new (1)";; *) exit 1;; esac'
    )
    program(programs, "dpkg", "echo unpacked")
    result = module("apt", deb=programs / "dpkg")
    assert (result.get("failed", False), result.get("stdout") == "unpacked\n") == (fails, not fails)


@pytest.mark.parametrize(
    ("error", "calls"),
    [
        ("E: Could not get lock /var/lib/apt/lists/lock. It is held by process 9 (apt)", 2),
        ("dpkg: error: dpkg frontend lock was locked by another process with pid 9", 2),
        ("E: Failed to fetch http://mirror.example/InRelease", 2),
        ("E: Could not open lock file lock - open (13: Permission denied)\nE: Unable to lock directory lists/", 1),
        ("E: Unable to acquire the dpkg frontend lock (lock-frontend), are you root?", 1),
        ("E: Malformed entry 1 in list file a.list\nE: The list of sources could not be read.", 1),
    ],
)
@pytest.mark.long
def test_only_a_temporary_failure_is_retried(module: RunModule, programs: Path, error: str, calls: int) -> None:
    log = programs / "calls"
    program(programs, "apt-get", f"[ -e {log} ] && echo >>{log} && exit\necho >{log}; echo '{error}' >&2; exit 100")
    result = module("apt", update_cache=True, update_cache_retry_max_delay=0)
    assert (log.read_text().count("\n"), bool(result.get("failed"))) == (calls, calls == 1)

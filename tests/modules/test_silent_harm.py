"""A task changes only what it names, and reports what it has changed.

Numbers are public reports of ansible/ansible; `posix` marks those of ansible-collections/ansible.posix.
"""

from __future__ import annotations

import os
import pwd
import subprocess
from typing import TYPE_CHECKING, Any

import pytest
from private_system import in_private_system
from standins import program

if TYPE_CHECKING:
    from pathlib import Path

    from conftest import RunModule

needs = pytest.mark.needs
ROOT = pytest.mark.skipif(os.geteuid() != 0, reason="needs root")
KEY = {"user": pwd.getpwuid(os.geteuid()).pw_name, "key": "ssh-rsa NEW n", "manage_dir": False}
TWICE = 'from="1" ssh-rsa  A a\nfrom="2" ssh-rsa A\r\n'
BEGIN, END = "# BEGIN ANSIBLE MANAGED BLOCK\n", "# END ANSIBLE MANAGED BLOCK\n"
REPOSITORY = {"name": "a", "description": "A", "baseurl": "u"}
SECTION, OTHER = "[a]\nbaseurl = u\nname = A\n\n", "# about b\n[b]\nName=B\n#enabled=1\n"
SCAN = "# h:22 SSH-2.0\nh ssh-rsa R\nh ssh-ed25519 E\n"
EDITS = {
    "33974": ("sysctl", {"name": "a", "value": "1", "reload": False}, "c = 1\n # x\nc = 0\n", "c = 1\n # x\nc = 0\na=1\n"),
    "posix 457": ("authorized_key", KEY, TWICE, TWICE + "ssh-rsa NEW n\n"),
    "a comment with U+2028": ("authorized_key", KEY, "# a\u2028ssh-rsa B\n", "# a\u2028ssh-rsa B\nssh-rsa NEW n\n"),
    "a form feed in fstab": ("mount", {"path": "/none", "state": "absent_from_fstab"}, "# a\fb\nx /none y z 0 0\n", "# a\fb\n"),
    "a form feed in a job": ("cron", {"name": "n", "state": "absent"}, "@daily r a\fb\n#Ansible: n\nx\n", "@daily r a\fb\n"),
    "a name without a job": ("cron", {"name": "n", "state": "absent"}, "#Ansible: n\n#Ansible: m\nx\n", "#Ansible: m\nx\n"),
    "a stray marker": ("blockinfile", {"block": "b"}, f"{BEGIN}a\n{END}mine\n{BEGIN}", f"{BEGIN}b\n{END}mine\n{BEGIN}"),
    "swapped markers": ("blockinfile", {"block": "b"}, f"{END}mine\n{BEGIN}", f"{END}mine\n{BEGIN}{BEGIN}b\n{END}"),
    "CRLF": ("replace", {"regexp": "^b$", "replace": r"c\nd"}, "a\r\nb\r\ne\r\n", "a\r\nc\r\nd\r\ne\r\n"),
    "mixed endings": ("replace", {"regexp": r"b\n", "after": "a"}, "b\r\na\nb\r\nc\r\nb\n", "b\r\na\nc\r\n"),
    "to CRLF": ("replace", {"regexp": r"\r?\n", "replace": r"\r\n"}, "a\nb\r\n", "a\r\nb\r\n"),
    "to CRLF, with no CR in the pattern": ("replace", {"regexp": r"\n", "replace": r"\r\n"}, "a\nb\r\n", "a\r\nb\r\n"),
    "to CRLF, around a group": ("replace", {"regexp": r"(\n)", "replace": r"\r\1"}, "a\n", "a\r\n"),
    "a CR at the end of a line": ("replace", {"regexp": "^a=.*$", "replace": r"a=2\r"}, "a=1\r\nb\r\n", "a=2\r\nb\r\n"),
    "a dot before an optional CR": ("replace", {"regexp": r"^(.+)\r?$", "replace": r"\1\r"}, "a\nb\r\n", "a\r\nb\r\n"),
    "to LF": ("replace", {"regexp": r"\r\n", "replace": r"\n"}, "a\r\nb\r\n", "a\nb\n"),
    "to LF, in a section": ("replace", {"regexp": "[ \r]+$", "after": r"a\n"}, "a\r\nb \r\nc\r\n", "a\r\nb\nc\n"),
    "a pattern that avoids the CR": ("replace", {"regexp": r"^a=[^\r\n]*$", "replace": "b"}, "a=1\r\nc\r\n", "b\r\nc\r\n"),
    "a backslash before an r": ("replace", {"regexp": r"C:\\root.*", "replace": "x"}, "C:\\root\r\nc\r\n", "x\r\nc\r\n"),
    "both endings are spelled out": ("replace", {"regexp": "^a$", "replace": r"b\r\nc\nd"}, "a\r\ne\r\n", "b\r\nc\nd\r\ne\r\n"),
    "a group keeps its CRLF": ("replace", {"regexp": r"(a\n)b", "replace": r"\1c\r\nd"}, "a\r\nb\r\n", "a\r\nc\r\nd\r\n"),
    "a new repository": ("yum_repository", REPOSITORY, OTHER, f"{OTHER}\n{SECTION}"),
    "a changed repository": ("yum_repository", REPOSITORY, f"[a]\nname=old\n\n{OTHER}", f"{OTHER}\n{SECTION}"),
    "a removed repository": ("yum_repository", {"name": "a", "state": "absent"}, SECTION + OTHER, OTHER),
    "85637": ("known_hosts", {"name": "h", "key": SCAN}, "h ssh-rsa R\nh ssh-ed25519 OLD\n", "h ssh-rsa R\nh ssh-ed25519 E\n"),
    "85637 absent": ("known_hosts", {"name": "h", "key": SCAN, "state": "absent"}, SCAN, "# h:22 SSH-2.0\n"),
    "85637 one type": ("known_hosts", {"name": "h", "key": "h ssh-rsa A\nh ssh-rsa B\ni ssh-rsa A"}, "", "h ssh-rsa A\nh ssh-rsa B\ni ssh-rsa A\n"),
    "70339": ("known_hosts", {"name": "h.e", "key": "h.e ssh-rsa A"}, "@cert-authority *.e ssh-rsa C\n", "@cert-authority *.e ssh-rsa C\nh.e ssh-rsa A\n"),
}  # fmt: skip


def sh(directory: Path, script: str) -> str:
    return subprocess.check_output(["sh", "-ec", script], cwd=directory, text=True).strip()


def warnings(result: dict[str, Any]) -> str:
    assert not result.get("failed"), result
    return " ".join(result.get("warnings", ()))


@pytest.mark.parametrize(("name", "args", "before", "after"), EDITS.values(), ids=EDITS)
def test_an_edit_leaves_the_other_lines_alone(
    module: RunModule, tmp_path: Path, name: str, args: dict[str, Any], before: str, after: str
) -> None:
    path = tmp_path / "a.repo"
    path.write_bytes(before.encode())
    option = {"sysctl": "sysctl_file", "cron": "cron_file", "mount": "fstab"}.get(name, "path")
    place = {"reposdir": tmp_path} if name == "yum_repository" else {option: path}
    assert [module(name, **place, **args)["changed"] for _ in range(2)] == [True, False]
    assert path.read_bytes().decode() == after


def test_removing_a_block_makes_no_directory(module: RunModule, tmp_path: Path) -> None:
    assert not module("blockinfile", path=tmp_path / "n/t", state="absent", create=True)["changed"]
    assert not (tmp_path / "n").exists()


def test_a_failed_reload_reports_the_written_file(module: RunModule, programs: Path) -> None:
    program(programs, "sysctl", "exit 1")
    result = module("sysctl", name="no.such", value="1", sysctl_file=programs / "t")
    assert (result["failed"], result["changed"]) == (True, True)


@pytest.mark.parametrize(
    ("anchors", "warning"),
    [({"after": "^b"}, "(?m)"), ({"before": "z"}, "no match for before"), ({"after": "(?m)^b"}, "")],
)
def test_82720_replace_warns_of_an_anchor_without_a_match(
    module: RunModule, tmp_path: Path, anchors: dict[str, str], warning: str
) -> None:
    (tmp_path / "t").write_text("a\nb\n")
    said = warnings(module("replace", path=tmp_path / "t", regexp="x", **anchors))
    assert (warning in said, bool(said)) == (True, bool(warning))


def test_replace_warns_once_for_a_loop_over_files(pyplay) -> None:
    task = "{replace: {path: '{{ item }}', after: section, regexp: a}, loop: [one, two]}"
    pyplay.write({"site.yml": f"[{{hosts: localhost, gather_facts: false, tasks: [{task}]}}]", "one": "", "two": ""})
    assert pyplay("site.yml", "-v").err.count("no match for") == 1


@pytest.mark.parametrize(
    ("follow", "mode", "warns"),
    [({}, "777", True), ({"follow": True}, "777", False), ({"follow": False}, "600", False)],
)
def test_86013_a_link_warns_if_it_changes_its_target(module, tmp_path, follow, mode, warns) -> None:
    sh(tmp_path, "touch private; chmod 600 private")
    given = {"src": tmp_path / "private", "dest": tmp_path / "link", "state": "link", "mode": "0777", **follow}
    assert ("follow=false" in warnings(module("file", **given))) == warns
    assert sh(tmp_path, "stat -c %a private") == mode
    assert not warnings(module("file", **given))


@pytest.mark.parametrize("pattern", ["shop is (ready)", "(?s)shop.*(ready)"])
def test_85244_wait_for_skips_its_own_log_entry(module: RunModule, tmp_path: Path, pattern: str) -> None:
    own = "ansible-wait_for[1]: Invoked with path=/log search_regex=shop is ready timeout=0\n"
    given = {"path": tmp_path / "log", "search_regex": pattern, "timeout": 0}
    given["path"].write_text(own + own.strip())
    assert module("wait_for", **given)["failed"]
    given["path"].write_text(own + "shop is ready\n")
    assert module("wait_for", **given)["match_groups"] == ["ready"]


@needs("rsync")
@pytest.mark.parametrize("option", ["link_dest", "quiet"])
def test_posix_716_synchronize_reports_each_change(module: RunModule, tmp_path: Path, option: str) -> None:
    sh(tmp_path, "mkdir app old; echo 1 > app/a; echo 2 > app/b")
    given = {"src": f"{tmp_path}/app/", "dest": f"{tmp_path}/new/"}
    given |= {"quiet": True} if option == "quiet" else {"link_dest": [f"{tmp_path}/old"]}
    for change in ("true", "echo 333 > app/b", "chmod 700 app/a"):
        sh(tmp_path, change)
        results = [module("synchronize", **given) for _ in range(2)]
        assert [result["changed"] for result in results] == [True, False], change
        assert bool(results[0]["msg"]) == (option != "quiet")


def test_at_takes_no_longer_command_for_its_job(module: RunModule, programs: Path) -> None:
    program(programs, "atq", "echo 1 Mon")
    program(programs, "at", "printf 'cd /\\nbackup --full\\n'")
    assert not module("at", command="backup", state="absent")["changed"]
    assert module("at", command="backup", unique=True, count=1, units="days")["changed"]
    assert module("at", command="backup --full", state="absent")["changed"]


@pytest.mark.parametrize(
    ("line", "changed"), [("U    f", True), ("UU   f", True), (" U   f", True), ("At revision 2.", False)]
)
def test_subversion_counts_properties(load: Any, line: str, *, changed: bool) -> None:
    assert load("subversion").changes_files(f"Updating '.':\n{line}\n") == changed


def test_59002_a_locked_table_proves_no_rule_absent(module: RunModule, programs: Path) -> None:
    program(programs, "iptables", "echo the lock is held >&2; exit 4")
    assert module("iptables", chain="INPUT", jump="ACCEPT", state="absent")["msg"] == "the lock is held"


def test_74918_recurse_warns_where_a_link_leads_out(module: RunModule, tmp_path: Path) -> None:
    sh(tmp_path, "mkdir d; touch d/f d-secret; ln -s f d/inside")
    assert not warnings(module("file", path=tmp_path / "d", recurse=True, mode="0750"))
    sh(tmp_path, "ln -s ../d-secret d/outside")
    assert not warnings(module("file", path=tmp_path / "d", recurse=True, mode="0750", follow=False))
    assert "follow=false" in warnings(module("file", path=tmp_path / "d", recurse=True, mode="0750"))
    assert not warnings(module("file", path=tmp_path / "d", recurse=True, mode="0750"))


@pytest.mark.parametrize(("mode", "warns"), [("0700", True), ("u=rwX,go=", True), ("0755", False), ("preserve", False)])
def test_81126_a_copied_tree_warns_of_files_that_mode_does_not_hide(
    module: RunModule, tmp_path: Path, mode: str, *, warns: bool
) -> None:
    sh(tmp_path, "mkdir s; touch s/a; chmod 644 s/a")
    result = module("copy", src=f"{tmp_path}/s/", dest=tmp_path / "t", remote_src=True, mode=mode)
    assert bool(warnings(result)) == warns


@ROOT
def test_79725_a_copied_tree_warns_if_other_files_change_their_owner(module: RunModule, tmp_path: Path) -> None:
    sh(tmp_path, "mkdir s t; touch s/a t/a")
    given = {"src": f"{tmp_path}/s/", "dest": tmp_path / "t", "remote_src": True, "owner": "1"}
    assert not warnings(module("copy", check=True, **given))
    sh(tmp_path, "touch t/mine")
    assert "not in the source" in warnings(module("copy", **given))


@pytest.mark.parametrize(("mode", "warns"), [("1777", True), ("755", False)])
def test_29543_unarchive_warns_if_a_shared_directory_loses_its_mode(
    module: RunModule, tmp_path: Path, mode: str, *, warns: bool
) -> None:
    sh(tmp_path, f"mkdir -m 700 s; mkdir -m {mode} t; touch s/a; tar cf a.tar -C s .")
    assert bool(warnings(module("unarchive", src=tmp_path / "a.tar", dest=tmp_path / "t", remote_src=True))) == warns


def with_volume(module: RunModule, directory: Path, *steps: str | dict[str, str]) -> list[Any]:
    """Mount `m` in a private system. Return the outcome of each step: a script, or options of `mount`."""
    given = {"path": directory / "m", "fstab": directory / "fstab", "src": "x", "fstype": "tmpfs", "opts": "nosuid"}

    def work() -> list[Any]:
        assert module("mount", state="mounted", **given)["changed"]
        return [sh(directory, step) if isinstance(step, str) else module("mount", **given | step) for step in steps]

    return in_private_system(directory, ("/run",), work)


@ROOT
def test_48313_a_busy_volume_is_unmounted_by_the_retry(module: RunModule, tmp_path: Path) -> None:
    busy, absent = "mkdir m/in; mount -t tmpfs in m/in", {"state": "absent"}
    _, first, _, second, left = with_volume(module, tmp_path, busy, absent, "umount m/in", absent, "cat fstab")
    assert (first["failed"], second["changed"], left, (tmp_path / "m").exists()) == (True, True, "", False)


@ROOT
def test_a_mount_point_with_files_stays_with_a_warning(module: RunModule, tmp_path: Path) -> None:
    _, result = with_volume(module, tmp_path, "umount m; touch m/mine", {"state": "absent"})
    assert ("stays" in warnings(result), result["changed"]) == (True, True)


@ROOT
def test_refused_options_leave_the_volume_mounted(module: RunModule, tmp_path: Path) -> None:
    result, options = with_volume(module, tmp_path, {"state": "mounted", "opts": "sise=1m"}, "findmnt -no OPTIONS m")
    assert (result["failed"], "nosuid" in options) == (True, True)


@ROOT
def test_30848_a_lifted_restriction_is_named(module: RunModule, tmp_path: Path) -> None:
    mounted = {"state": "mounted"}
    before, _, after = with_volume(module, tmp_path, mounted, "mount -o remount,suid $PWD/m", mounted)
    assert (warnings(before), "without nosuid" in warnings(after)) == ("", True)

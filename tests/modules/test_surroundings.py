"""What replacing and staging assume about volumes, names, attributes and archives. `parity/random_modules` draws more."""

from __future__ import annotations

import io
import os
import struct
import subprocess
import tarfile
import tempfile
import zipfile
from pathlib import Path
from typing import TYPE_CHECKING, Any

import pytest
from private_system import in_child, in_private_system

from pyplay.remote.module_utils.module import call

if TYPE_CHECKING:
    from conftest import RunModule

CAPABILITY, ACL = "security.capability", "system.posix_acl_access"
LOW_PORTS = struct.pack("<5I", 0x2000001, 1 << 10, 0, 0, 0)
as_root = pytest.mark.skipif(os.geteuid() != 0, reason="needs root")


def sh(script: str, directory: Path) -> None:
    subprocess.run(["sh", "-ec", script], cwd=directory, check=True, capture_output=True)


def unpack(module: RunModule, top: Path, **more: Any) -> dict[str, Any]:
    (top / "t").mkdir(exist_ok=True)
    return module("unarchive", src=next(top.glob("x*")), dest=top / "t", remote_src=True, **more)


@pytest.mark.parametrize(
    ("name", "command"),
    [
        ("a.service", """sh -c 'test "${0##*.}" = service' %s"""),
        ("a", "%s"),
        ("it's a.conf", "sh -c 'grep -q true %s'"),
        ("a", """sh -c 'test "$0" = %% -a ${#0} = 1' %% %s"""),
        ("a", "$CHECKER %s"),
        ("長" * 83 + ".conf", "test -s %s"),
        ("a." + "b" * 253, "test -s %s"),
    ],
    ids=["extension", "executed", "odd name in a script", "percent sign", "variable", "long name", "long extension"],
)
def test_validate_gets_a_file_that_checkers_accept(
    module: RunModule, tmp_path: Path, monkeypatch, name, command
) -> None:
    monkeypatch.setenv("CHECKER", "cat")
    result = module("copy", content="#!/bin/sh\ntrue\n", dest=tmp_path / name, mode="0755", validate=command)
    assert not result.get("failed"), result
    assert [path.name for path in tmp_path.iterdir()] == [name]


def test_what_a_checker_writes_beside_the_file_does_not_stay(module: RunModule, tmp_path: Path) -> None:
    result = module("copy", content="new", dest=tmp_path / "f", validate="cp %s %s.cache")
    assert not result.get("failed"), result
    assert [path.name for path in tmp_path.iterdir()] == ["f"]


@pytest.mark.parametrize("command", ["sed -i s/longer/new/ %s", "sh -c 'echo new > %s'"])
def test_a_checkers_edits_are_installed(module: RunModule, tmp_path: Path, command: str) -> None:
    module("copy", content="longer\n", dest=tmp_path / "f", mode="0640", validate=command)
    assert ((tmp_path / "f").read_text(), (tmp_path / "f").stat().st_mode) == ("new\n", 0o100640)


@pytest.mark.parametrize("home", ["home", "my home"])
def test_a_checker_sees_the_final_mode(
    module: RunModule, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, home: str
) -> None:
    (tmp_path / home).mkdir()
    monkeypatch.setenv("HOME", str(tmp_path / home))
    command = """sh -c 'test -n "$(find %s -perm 440)"'"""
    assert not module("copy", content="new", dest=tmp_path / "f", mode="0440", validate=command).get("failed")


def test_backrefs_create_no_file(module: RunModule, tmp_path: Path) -> None:
    result = module("lineinfile", path=tmp_path / "d/f", create=True, backrefs=True, regexp="a", line="b", mode="0600")
    assert (result["changed"], result.get("failed"), list(tmp_path.iterdir())) == (False, None, [])


@pytest.mark.needs("patch")
def test_patch_refuses_a_dest_that_the_user_may_not_write(load) -> None:
    patch = load("patch")
    with tempfile.TemporaryDirectory() as name:
        top = Path(name)
        sh("echo a > f; printf '%s\\n' '--- f' '+++ f' '@@ -1 +1 @@' -a +b > p; chmod 444 f p; chmod 777 .", top)

        def work() -> str:
            if os.geteuid() == 0:
                os.setuid(65534)
            args = {"src": f"{top}/p", "dest": f"{top}/f", "remote_src": True}
            return call(patch.run, patch.OPTIONS, args, "m")["msg"]

        assert "is not writable" in in_child(work)
        assert (top / "f").read_text() == "a\n"


@as_root
@pytest.mark.parametrize(("more", "kept"), [({}, True), ({"owner": "0"}, True), ({"owner": "1"}, False)])
def test_capabilities_stay_until_the_owner_changes(module: RunModule, tmp_path: Path, more, kept) -> None:
    (tmp_path / "s").mkdir()
    (program := tmp_path / "s/program").write_text("old")
    os.setxattr(program, CAPABILITY, LOW_PORTS)
    module("copy", src=program, dest=tmp_path / "one", remote_src=True, validate="true %s", **more)
    (tmp_path / "old").touch()
    module("copy", src=program, dest=tmp_path / "old", remote_src=True, **more)
    module("copy", src=tmp_path / "s", dest=tmp_path / "tree", remote_src=True, **more)
    backup = module("copy", content="new", dest=program, backup=True, **more)["backup_file"]
    copies = (program, tmp_path / "one", tmp_path / "old", tmp_path / "tree/s/program", backup)
    assert [CAPABILITY in os.listxattr(path) for path in copies] == [kept, False, kept, kept, True]


@pytest.mark.needs("setfacl")
def test_a_default_acl_reaches_the_files_that_ansible_core_makes_in_its_directory(
    module: RunModule, tmp_path: Path
) -> None:
    sh("mkdir -p t/d s/d; echo a | tee t/old s/d/f; tar cf x -C s d/f; setfacl -dm u:1:rw t", tmp_path)
    top, here = tmp_path / "t", {"_ansible_remote_tmp": tmp_path}
    backup = module("copy", content="b", dest=top / "old", backup=True, **here)["backup_file"]
    module("copy", content="b", dest=top / "new", **here)
    module("lineinfile", line="b", path=top / "line", create=True, **here)
    module("copy", content="b", dest=top / "unprivileged", _ansible_unprivileged=True, **here)
    module("copy", src=top / "new", dest=top / "remote", remote_src=True, **here)
    module("yum_repository", name="a", description="a", baseurl="file:///a", reposdir=top, **here)
    unpack(module, tmp_path)
    with_acl = {path for path in top.rglob("*") if path.is_file() and ACL in os.listxattr(path)}
    assert with_acl == {Path(backup), top / "unprivileged", top / "remote", top / "a.repo"}
    assert (top / "a.repo").stat().st_mode & 0o060 == 0o060


def test_what_cannot_be_read_can_be_written(load) -> None:
    with tempfile.TemporaryDirectory() as name:
        top = Path(name)
        with zipfile.ZipFile(top / "x", "w") as archive:
            archive.writestr("d/unpacked", "a")
        sh("mkdir -p t/d; echo old > t/copied; chmod 200 t/copied; chmod 333 t t/d; chmod 755 .", top)
        tasks = [
            (load("copy"), {"content": "a", "dest": f"{top}/t/copied"}),
            (load("file"), {"src": "copied", "dest": f"{top}/t/link", "state": "link"}),
            (load("unarchive"), {"src": f"{top}/x", "dest": f"{top}/t", "remote_src": True}),
        ]

        def work() -> list[Any]:
            "".encode("cp437")  # another user may be unable to import the codec
            if os.geteuid() == 0:
                os.setuid(65534)
            return [call(each.run, each.OPTIONS, args, "m").get("msg") for each, args in tasks]

        assert in_child(work) == [None] * 3
        sh("chmod 755 t t/d", top)
        assert sorted(path.name for path in (top / "t").rglob("*")) == ["copied", "d", "link", "unpacked"]


def test_content_that_replaces_a_link_is_as_private_as_the_linked_file(module: RunModule, link: Path) -> None:
    sh("mkdir parts; echo new > parts/a; chmod 4700 real; ln -s real other", link.parent)
    module("assemble", src=link.with_name("parts"), dest=link)
    module("get_url", url=link.as_uri(), dest=link.with_name("other"), force=True)
    assert [link.with_name(name).lstat().st_mode for name in ("link", "other")] == [0o100700] * 2


def test_a_hard_link_without_follow_names_the_link(module: RunModule, link: Path) -> None:
    given = {"src": link, "dest": link.with_name("alias"), "state": "hard", "follow": False}
    assert [module("file", **given)["changed"] for _ in range(2)] == [True, False]
    assert link.with_name("alias").lstat().st_ino == link.lstat().st_ino


def test_an_existing_hard_link_needs_no_src(module: RunModule, tmp_path: Path) -> None:
    sh("touch a alone; ln a b", tmp_path)
    assert module("file", path=tmp_path / "b", state="hard", mode="0400")["mode"] == "0400"
    assert "src is required" in module("file", path=tmp_path / "alone", state="hard")["msg"]


@pytest.mark.parametrize("cut", [False, True])
def test_a_tar_that_ends_with_a_jar_is_no_zip(module: RunModule, tmp_path: Path, cut) -> None:
    with zipfile.ZipFile(jar := io.BytesIO(), "w") as inner:
        inner.writestr("A.class", "code")
    with tarfile.open(tmp_path / "x", "w") as archive:
        entry = tarfile.TarInfo("z.jar")
        entry.size = len(jar.getvalue())
        archive.addfile(entry, io.BytesIO(jar.getvalue()))
    if cut:
        os.truncate(tmp_path / "x", 512 + entry.size)
    assert unpack(module, tmp_path).get("failed", False) is cut
    assert [path.name for path in (tmp_path / "t").iterdir()] == ([] if cut else ["z.jar"])


@pytest.mark.needs("unzip")
def test_unzip_takes_over_for_a_method_that_python_lacks(module: RunModule, tmp_path: Path) -> None:
    with zipfile.ZipFile(tmp_path / "x", "w") as archive:
        for name in ("a", "d/excluded", "newer[1]"):
            archive.writestr(zipfile.ZipInfo(name, (1990, 1, 1, 0, 0, 0)), "packed", zipfile.ZIP_DEFLATED)
    data = bytearray((tmp_path / "x").read_bytes())
    data[8] = data[data.find(b"PK\1\2") + 10] = 9  # Deflate64, which writes a short text as Deflate does
    (tmp_path / "x").write_bytes(data)
    sh("mkdir t; printf mine > 't/newer[1]'", tmp_path)
    assert [unpack(module, tmp_path, exclude=["d"], keep_newer=True)["changed"] for _ in range(2)] == [True, False]
    assert {path.name: path.read_text() for path in (tmp_path / "t").iterdir()} == {"a": "packed", "newer[1]": "mine"}


@pytest.mark.needs("xz")
@pytest.mark.parametrize(
    ("script", "options"),
    [
        ("tar c a b | xz --format=lzma > x.lzma", []),
        ("tar cf x --label=monday a b", []),
        ("tar cf x -g snapshot a b", []),
        ("{ tar c a; tar c b; } > x", ["--ignore-zeros"]),
    ],
)
def test_what_tar_reads_is_unpacked_once(module: RunModule, tmp_path: Path, script: str, options: list[str]) -> None:
    sh(f"echo a > a; echo bb > b; {script}", tmp_path)
    results = [unpack(module, tmp_path, extra_opts=options, list_files=True) for _ in range(2)]
    assert [(result["changed"], result["files"]) for result in results] == [(True, ["a", "b"]), (False, ["a", "b"])]


def test_tar_overwrites_in_place_if_it_is_told_to(module: RunModule, tmp_path: Path) -> None:
    sh("mkdir t; echo new > a; tar cf x a; echo older > t/a; ln t/a twin", tmp_path)
    unpack(module, tmp_path, extra_opts=["--overwrite"])
    assert (tmp_path / "twin").read_text() == "new\n"


@pytest.mark.parametrize(
    ("volumes", "expected"),
    [
        pytest.param("small t; mkdir t/d; mount -t tmpfs large t/d", (False, 300 << 10, 2), id="a larger volume below"),
        pytest.param("mkdir t/d; mount --bind t/d t/d", (False, 300 << 10, 2), id="a bind mount below"),
        pytest.param(
            "mount -t tmpfs -o size=400k t t; mkdir t/d; head -c 290k s/d/a > t/d/a",
            (False, 300 << 10, 2),
            id="room for one copy",
        ),
        pytest.param("small t; mkdir t/d; echo old > t/d/a", (True, 4, 1), id="no room"),
    ],
)
def test_an_archive_is_unpacked_if_it_fits_where_it_goes(module: RunModule, tmp_path: Path, volumes, expected) -> None:
    def work() -> tuple[bool, int, int]:
        sh("mkdir -p t s/d; head -c 300k /dev/zero > s/d/a; ln s/d/a s/d/b; tar cf x --sort=name -C s d", tmp_path)
        sh('small() { mount -t tmpfs -o size=64k small "$1"; }; ' + volumes, tmp_path)
        failed, status = unpack(module, tmp_path).get("failed", False), (tmp_path / "t/d/a").stat()
        return failed, status.st_size, status.st_nlink

    assert in_private_system(tmp_path, (), work) == expected


RELEASES = "mkdir -p releases/1 s; ln -s releases/1 current; echo top > x; echo old > releases/x; echo new > s/x"


@pytest.mark.parametrize(
    ("name", "args"),
    [
        ("copy", {"dest": "current/../x", "content": "new\n"}),
        ("copy", {"dest": "current/../x", "src": "s/x", "remote_src": True}),
        ("copy", {"dest": "current/..", "src": "s/", "remote_src": True, "backup": True}),
        ("get_url", {"dest": "current/../x", "url": "file:///proc/self/cwd/s/x", "force": True}),
        ("blockinfile", {"path": "current/../x", "block": "new", "backup": True}),
        ("known_hosts", {"path": "current/../new/x", "name": "new", "key": "new ssh-ed25519 AAAA"}),
    ],
)
def test_two_dots_after_a_link_lead_above_its_target(module: RunModule, tmp_path: Path, monkeypatch, name, args):
    sh(RELEASES, tmp_path)
    monkeypatch.chdir(tmp_path)
    result = module(name, **args)
    assert not result.get("failed"), result
    assert any("new" in path.read_text() for path in (tmp_path / "releases").rglob("x"))
    assert (tmp_path / "x").read_text() == "top\n"
    assert sorted(path.name for path in tmp_path.iterdir()) == ["current", "releases", "s", "x"]


def test_unarchive_shortens_dest_as_text(module: RunModule, tmp_path: Path) -> None:
    sh(RELEASES + "; tar cf a -C s x", tmp_path)
    module("unarchive", src=tmp_path / "a", dest=f"{tmp_path}/current/..", remote_src=True)
    assert [(tmp_path / name).read_text() for name in ("x", "releases/x")] == ["new\n", "old\n"]


@pytest.mark.parametrize("start", ["", "$PWD/"])
def test_a_member_goes_where_a_link_with_two_dots_leads(module: RunModule, tmp_path: Path, start: str) -> None:
    sh("mkdir -p s/logs t/a/b t/a/shared t/shared; touch s/logs/f; tar cf x -C s logs/f", tmp_path)
    sh(f"ln -s a/b current; ln -s {start}current/../shared logs", tmp_path / "t")
    assert [unpack(module, tmp_path)["changed"] for _ in range(2)] == [True, False]
    assert [os.listdir(tmp_path / name) for name in ("t/a/shared", "t/shared")] == [["f"], []]  # noqa: PTH208


@pytest.mark.needs("unzip")
@pytest.mark.parametrize(
    ("options", "expected"),
    [
        (["-B"], {"conf": "new", "conf~": "mine"}),
        (["-qB"], {"conf": "new", "conf~": "mine"}),
        (["-q"], {"conf": "new"}),
    ],
)
def test_unzip_sees_the_real_files(module: RunModule, tmp_path: Path, options: list[str], expected) -> None:
    with zipfile.ZipFile(tmp_path / "x", "w") as archive:
        archive.writestr("conf", "new")
    sh("mkdir t; printf mine > t/conf", tmp_path)
    unpack(module, tmp_path, extra_opts=options)
    assert {path.name: path.read_text() for path in (tmp_path / "t").iterdir()} == expected


@pytest.mark.parametrize("option", ["--keep-directory-symlink", "--dereference", "--skip-old-files"])
def test_a_link_that_tar_keeps_is_no_change(module: RunModule, tmp_path: Path, option: str) -> None:
    sh("mkdir -p s/bin t/real; touch s/bin/run; tar cf x -C s bin; ln -s real t/bin", tmp_path)
    assert [unpack(module, tmp_path, extra_opts=[option])["changed"] for _ in range(2)] == [True, False]
    assert (tmp_path / "t/real/run").exists()


def test_an_incremental_tar_has_the_names_that_tar_shows(module: RunModule, tmp_path: Path) -> None:
    sh("mkdir d; touch d/a d/b; tar cf x -g snapshot d", tmp_path)
    results = [unpack(module, tmp_path, exclude=["d/b"], list_files=True) for _ in range(2)]
    assert [(each["changed"], each["files"]) for each in results] == [(True, ["d/", "d/a"]), (False, ["d/", "d/a"])]


@as_root
@pytest.mark.parametrize(
    ("script", "culprit", "made"),
    [
        ("chmod 777 t/bin", "t/bin", []),
        ("chmod 755 t/bin", "t/bin/run", []),
        ("chown -R 65534 t/bin; chown 0 t; chmod 777 t", "t", []),
        ("chmod 1777 t/bin s/bin; tar cf x --sort=name --no-recursion -C s a a/f bin/run z", "t/bin/run", ["a"]),
    ],
    ids=["mode of a directory", "read-only directory", "mode of dest", "sticky directory"],
)
def test_a_refused_unpacking_says_where_and_whether_it_has_changed(load, script: str, culprit: str, made) -> None:
    with tempfile.TemporaryDirectory() as name:
        top, unarchive = Path(name), load("unarchive")
        sh("umask 22; chmod 755 .; mkdir -p s/a s/bin s/z t/bin; touch s/a/f s/z/f s/bin/run t/bin/run", top)
        sh("umask 22; chmod 555 s/a s/z; tar cf x --sort=name -C s .; chown 65534 t; " + script, top)
        args = {"src": f"{top}/x", "dest": f"{top}/t", "remote_src": True}

        def work() -> list[Any]:
            os.setuid(65534)
            os.umask(0o22)
            results = [call(unarchive.run, unarchive.OPTIONS, dict(args), "m") for _ in range(2)]
            return [(result["msg"].partition(":")[0], result["changed"]) for result in results]

        first, second = in_child(work)
        assert tuple(first) == (f"cannot change {top}/{culprit}", bool(made))
        assert second[0].startswith("cannot ")
        assert sorted(path.name for path in (top / "t").iterdir()) == [*made, "bin"]


def test_a_link_with_a_slash_is_made_once_and_replaces_no_other(module: RunModule, tmp_path: Path) -> None:
    sh("mkdir a b", tmp_path)
    results = [module("file", src=tmp_path / name, dest=f"{tmp_path}/link/", state="link") for name in "aab"]
    assert [(each["changed"], "failed" in each) for each in results] == [(True, False), (False, False), (False, True)]
    assert (tmp_path / "link").readlink() == tmp_path / "a"

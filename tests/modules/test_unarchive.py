"""unarchive: what hostile archives may do, and that a task that fails leaves the destination as it was."""

from __future__ import annotations

import gzip
import io
import os
import shutil
import stat
import tarfile
import zipfile
from typing import TYPE_CHECKING

import pytest

if TYPE_CHECKING:
    from collections.abc import Callable
    from pathlib import Path

    from conftest import RunModule

FILE, LINK, HARD, DIRECTORY = tarfile.REGTYPE, tarfile.SYMTYPE, tarfile.LNKTYPE, tarfile.DIRTYPE
Members = list[tuple[str, bytes, str]]


def make_tar(path: Path, members: Members, mode: int = 0o644) -> None:
    """Make a tar archive; a member is name, kind, and its text or where it leads."""
    with tarfile.open(path, "w") as tar:
        for name, kind, text in members:
            entry = tarfile.TarInfo(name)
            entry.type, entry.mode, entry.mtime = kind, mode, 1000
            if kind == FILE:
                entry.size = len(text)
            else:
                entry.linkname = text
            tar.addfile(entry, io.BytesIO(text.encode()))


def make_zip(path: Path, members: Members, mode: int = 0o644) -> None:
    """Make a zip archive of files and links, as `make_tar` does."""
    with zipfile.ZipFile(path, "w") as bundle:
        for name, kind, text in members:
            info = zipfile.ZipInfo(name, (1990, 1, 1, 0, 0, 0))
            info.external_attr = (stat.S_IFLNK | 0o777 if kind == LINK else stat.S_IFREG | mode) << 16
            bundle.writestr(info, text)


def seen(top: Path) -> dict[str, str]:
    """Return the names below a directory with their texts."""
    return {
        str(path.relative_to(top)): f"-> {path.readlink()}" if path.is_symlink() else path.read_text()
        for path in top.rglob("*")
        if path.is_symlink() or path.is_file()
    }


@pytest.mark.parametrize("make", [make_tar, make_zip])
@pytest.mark.parametrize(
    "members",
    [
        pytest.param([("new", FILE, "new"), ("/etc/pyplay-hostile", FILE, "x")], id="absolute"),
        pytest.param([("new", FILE, "new"), ("../outside/f", FILE, "x")], id="above"),
        pytest.param([("new", FILE, "new"), ("dir/../../outside/f", FILE, "x")], id="above, later"),
        pytest.param([("new", FILE, "new"), ("out/f", FILE, "x")], id="below a link that leads out"),
        pytest.param(
            [("new", FILE, "new"), ("away", LINK, "../outside"), ("away/f", FILE, "x")], id="below a new link"
        ),
        pytest.param([("new", FILE, "new"), ("away", LINK, "/etc"), ("away/f", FILE, "x")], id="below a new far link"),
    ],
)
def test_members_outside_fail_and_nothing_is_unpacked(
    module: RunModule, tmp_path: Path, make: Callable[[Path, Members], None], members: Members
) -> None:
    for name in ("dest/dir", "outside"):
        (tmp_path / name).mkdir(parents=True)
    (tmp_path / "dest/kept").write_text("kept")
    (tmp_path / "dest/out").symlink_to("../outside")
    make(tmp_path / "x", members)
    before = seen(tmp_path / "dest")
    assert module("unarchive", src=tmp_path / "x", dest=tmp_path / "dest", remote_src=True)["failed"]
    assert seen(tmp_path / "dest") == before
    assert list((tmp_path / "outside").iterdir()) == []
    assert sorted(os.listdir(tmp_path / "dest")) == ["dir", "kept", "out"]  # noqa: PTH208  # hidden ones count


@pytest.mark.parametrize(
    "members",
    [
        pytest.param([("kept", FILE, "new"), ("h", HARD, "/etc/passwd")], id="hard link to a file outside"),
        pytest.param([("kept", FILE, "new"), ("h", HARD, "missing")], id="hard link to nothing"),
        pytest.param([("kept", FILE, "new"), ("dir", FILE, "x")], id="a file where a directory is"),
    ],
)
def test_a_task_that_fails_leaves_the_destination_as_it_was(
    module: RunModule, tmp_path: Path, members: Members
) -> None:
    (tmp_path / "dest/dir").mkdir(parents=True)
    (tmp_path / "dest/dir/f").write_text("f")
    (tmp_path / "dest/kept").write_text("old")
    make_tar(tmp_path / "x", members)
    before = seen(tmp_path / "dest")
    result = module("unarchive", src=tmp_path / "x", dest=tmp_path / "dest", remote_src=True)
    assert result["failed"], result
    assert "exit" not in result["msg"].lower()
    assert seen(tmp_path / "dest") == before
    assert not list((tmp_path / "dest").glob(".*"))


def test_links_that_lead_outside_are_created_but_not_followed_later(module: RunModule, tmp_path: Path) -> None:
    (tmp_path / "dest").mkdir()
    (tmp_path / "outside").mkdir()
    make_tar(tmp_path / "x", [("away", LINK, "../outside")])
    make_tar(tmp_path / "y", [("away/f", FILE, "x")])
    assert module("unarchive", src=tmp_path / "x", dest=tmp_path / "dest", remote_src=True)["changed"]
    assert "is outside" in module("unarchive", src=tmp_path / "y", dest=tmp_path / "dest", remote_src=True)["msg"]
    assert list((tmp_path / "outside").iterdir()) == []


def test_links_within_are_followed(module: RunModule, tmp_path: Path) -> None:
    dest = tmp_path / "dest"
    (dest / "real/deep").mkdir(parents=True)
    (dest / "near").symlink_to("real")
    (dest / "far").symlink_to(dest / "real")
    for make in (make_tar, make_zip):
        make(tmp_path / "x", [("near/a", FILE, make.__name__), ("far/deep/b", FILE, make.__name__)])
        assert module("unarchive", src=tmp_path / "x", dest=dest, remote_src=True)["changed"]
        texts = {"real/a": make.__name__, "real/deep/b": make.__name__, "near": "-> real", "far": f"-> {dest / 'real'}"}
        assert seen(dest) == texts
        assert not module("unarchive", src=tmp_path / "x", dest=dest, remote_src=True)["changed"]


@pytest.mark.parametrize(("make", "mode"), [(make_zip, 0o755), (make_tar, 0o4755 if os.geteuid() == 0 else 0o755)])
@pytest.mark.equipped
def test_setuid_of_zips_is_left_out(
    module: RunModule, tmp_path: Path, make: Callable[[Path, Members, int], None], mode: int
) -> None:
    (tmp_path / "dest").mkdir()
    make(tmp_path / "x", [("program", FILE, "x")], 0o4755)
    for changed in (True, False):
        given = {"owner": str(os.geteuid()), "group": str(os.getegid())}
        assert (
            module("unarchive", src=tmp_path / "x", dest=tmp_path / "dest", remote_src=True, **given)["changed"]
            is changed
        )
        assert stat.S_IMODE((tmp_path / "dest/program").stat().st_mode) == mode


def test_zips_leave_existing_directories_as_they_are(module: RunModule, tmp_path: Path) -> None:
    (tmp_path / "dest/dir").mkdir(parents=True, mode=0o750)
    with zipfile.ZipFile(tmp_path / "x", "w") as bundle:
        for name in ("dir/", "new/"):
            info = zipfile.ZipInfo(name, (1990, 1, 1, 0, 0, 0))
            info.external_attr = (stat.S_IFDIR | 0o700) << 16
            bundle.writestr(info, "")
        bundle.writestr("dir/f", "x")
    assert module("unarchive", src=tmp_path / "x", dest=tmp_path / "dest", remote_src=True)["changed"]
    modes = {name: stat.S_IMODE((tmp_path / "dest" / name).stat().st_mode) for name in ("dir", "new")}
    assert modes == {"dir": 0o750, "new": 0o700}


def test_keep_newer_keeps_files_alone(module: RunModule, tmp_path: Path) -> None:
    (tmp_path / "dest").mkdir()
    (tmp_path / "dest/f").write_text("newer")
    (tmp_path / "dest/l").symlink_to("f")
    make_zip(tmp_path / "x", [("f", FILE, "x"), ("l", LINK, "elsewhere")])
    assert module("unarchive", src=tmp_path / "x", dest=tmp_path / "dest", remote_src=True, keep_newer=True)["changed"]
    assert seen(tmp_path / "dest") == {"f": "newer", "l": "-> elsewhere"}


def test_leftovers_of_killed_runs_are_removed_even_if_nothing_is_unpacked(module: RunModule, tmp_path: Path) -> None:
    dest = tmp_path / "dest"
    (dest / ".pyplay-unpacked-0123456789ab/d/sub").mkdir(parents=True)
    (dest / ".pyplay-unpacked-0123456789ab/d/sub/f").write_text("half")
    make_zip(tmp_path / "x", [("f", FILE, "x")])
    for _ in range(2):
        module("unarchive", src=tmp_path / "x", dest=dest, remote_src=True)
        assert [path.name for path in dest.iterdir()] == ["f"]


ODD_NAME = 'q"\\ ü??-\n' + "long" * 30
MOVING = [
    (["--strip-components=1"], "sub"),
    (["--strip-components", "1", "-v"], "sub"),
    (["--transform", "s/^top/new/"], "new/sub"),
    (["--one-top-level=one"], "one/top/sub"),
    (["--one-top-level=@/in/one"], "in/one/top/sub"),
    (["-C", "in"], "in/top/sub"),
    (["-Cin", "--strip-components=1"], "in/sub"),
    (["--directory=@/in"], "in/top/sub"),
]


@pytest.mark.parametrize(("words", "folder"), MOVING, ids=str)
def test_members_are_checked_and_staged_where_the_options_put_them(
    module: RunModule, tmp_path: Path, words: list[str], folder: str
) -> None:
    dest, archive = tmp_path / "dest", tmp_path / "a.tar"
    (dest / "in").mkdir(parents=True)
    words = [word.replace("@", str(dest)) for word in words]

    def unpack() -> dict[str, object]:
        return module("unarchive", src=archive, dest=dest, remote_src=True, mode="0750", extra_opts=words)

    members = [("top/sub/f", FILE, "1"), (f"top/sub/{ODD_NAME}", FILE, "22"), ("top/sub/l", LINK, "f")]
    make_tar(archive, [*members, ("top/sub/h", HARD, "top/sub/missing")])
    assert unpack()["failed"] is True
    assert seen(dest) == {}
    make_tar(archive, members)
    assert [unpack()["changed"] for _ in range(2)] == [True, False]
    assert seen(dest) == {f"{folder}/f": "1", f"{folder}/{ODD_NAME}": "22", f"{folder}/l": "-> f"}
    assert stat.S_IMODE((dest / folder / ODD_NAME).stat().st_mode) == 0o750


@pytest.mark.parametrize("word", ["--backup=simple", "--back=simple", "--suffix=~"])
def test_backups_of_tar_have_the_old_content(module: RunModule, tmp_path: Path, word: str) -> None:
    (tmp_path / "f").write_text("older")
    make_tar(tmp_path / "a.tar", [("f", FILE, "new")])
    module("unarchive", src=tmp_path / "a.tar", dest=tmp_path, remote_src=True, extra_opts=[word])
    assert [(tmp_path / name).read_text() for name in ("f", "f~")] == ["new", "older"]


def test_a_link_that_leads_out_only_through_a_member_is_not_followed(module: RunModule, tmp_path: Path) -> None:
    dest = tmp_path / "dest"
    dest.mkdir()
    (dest / "a").symlink_to("b/b/b/../../..")
    make_tar(tmp_path / "a.tar", [("b", LINK, "."), ("a/escaped", FILE, "x")])
    module("unarchive", src=tmp_path / "a.tar", dest=dest, remote_src=True)
    assert not (tmp_path / "escaped").exists()


@pytest.mark.parametrize("make", [make_tar, make_zip])
def test_other_content_of_the_same_size_and_time_is_a_change(module: RunModule, tmp_path: Path, make: Callable) -> None:
    (tmp_path / "dest").mkdir()
    given = {"src": tmp_path / "release", "dest": tmp_path / "dest", "remote_src": True}
    make(given["src"], [("version", FILE, "1.4.1")])
    module("unarchive", **given)
    make(given["src"], [("version", FILE, "1.4.2")])
    assert module("unarchive", check=True, diff=True, **given)["diff"]["prepared"].startswith(">fc")
    assert [module("unarchive", **given)["changed"] for _ in range(2)] == [True, False]
    assert seen(given["dest"]) == {"version": "1.4.2"}


@pytest.mark.skipif(not shutil.which("unzip"), reason="needs unzip")
def test_a_zip_without_its_directories(module: RunModule, tmp_path: Path) -> None:
    with zipfile.ZipFile(tmp_path / "a.zip", "w") as archive:
        archive.writestr("d/f", "x")
    args = {"src": tmp_path / "a.zip", "dest": tmp_path, "remote_src": True, "extra_opts": ["-j"], "mode": "0750"}
    assert [module("unarchive", **args)["changed"] for _ in range(2)] == [True, False]
    assert ((tmp_path / "f").stat().st_mode & 0o777, (tmp_path / "d").exists()) == (0o750, False)


def test_a_zip_restores_times_and_includes_the_directory(module: RunModule, tmp_path: Path) -> None:
    with zipfile.ZipFile(tmp_path / "a.zip", "w") as archive:
        archive.writestr("a/b/", "")
        info = zipfile.ZipInfo("a/b/f")
        info.extra = b"UT\x05\x00\x01" + (1_100_000_001).to_bytes(4, "little")
        archive.writestr(info, "x")
    args = {"src": tmp_path / "a.zip", "dest": tmp_path, "remote_src": True, "include": ["a/b/*"], "mode": "0750"}
    assert [module("unarchive", **args)["changed"] for _ in range(2)] == [True, False]
    os.utime(tmp_path / "a/b/f", (0, 0))
    assert module("unarchive", **args)["changed"]
    assert ((tmp_path / "a/b/f").stat().st_mtime, (tmp_path / "a/b").stat().st_mode & 0o777) == (1_100_000_001, 0o750)


@pytest.mark.parametrize("pattern", ["config", "sub", "sub/config", "s?b"])
def test_tar_excludes_a_name_at_any_depth(module: RunModule, tmp_path: Path, pattern: str) -> None:
    mine = tmp_path / "dest/app/sub/config"
    mine.parent.mkdir(parents=True)
    mine.write_text("mine")
    mine.chmod(0o600)
    make_tar(tmp_path / "x", [("app/index", FILE, "x"), ("app/sub/config", FILE, "sample")])
    given = {"src": tmp_path / "x", "dest": tmp_path / "dest", "remote_src": True, "exclude": [pattern], "mode": "0755"}
    assert [module("unarchive", **given)["changed"] for _ in range(2)] == [True, False]
    assert (mine.read_text(), stat.S_IMODE(mine.stat().st_mode)) == ("mine", 0o600)


@pytest.mark.parametrize("damage", ["last header", "gzip checksum"])
def test_a_damaged_archive_fails_though_its_readable_part_is_in_place(
    module: RunModule, tmp_path: Path, damage: str
) -> None:
    archive = tmp_path / "archive"
    make_tar(archive, [("first", FILE, "text"), ("second", FILE, "")])
    assert module("unarchive", src=archive, dest=tmp_path, remote_src=True)["changed"]
    data = archive.read_bytes()
    archive.write_bytes(
        data.replace(b"second", b"broken") if damage == "last header" else gzip.compress(data)[:-8] + bytes(8)
    )
    assert "not an archive" in module("unarchive", src=archive, dest=tmp_path, remote_src=True)["msg"]


def test_a_zips_directory_keeps_the_setgid_bit_that_it_inherits(module, tmp_path):
    with zipfile.ZipFile(tmp_path / "x.zip", "w") as archive:
        archive.mkdir("new", 0o755)
    (tmp_path / "dest").mkdir()
    (tmp_path / "dest").chmod(0o2775)
    assert module("unarchive", src=tmp_path / "x.zip", dest=tmp_path / "dest", remote_src=True)["changed"]
    assert stat.S_IMODE((tmp_path / "dest/new").stat().st_mode) == 0o2755


@pytest.mark.parametrize(("creates", "unpacked"), [("a.tar", {}), ("none", {"f": "x"})])
def test_creates_skips_only_if_its_path_exists(module, tmp_path, creates, unpacked) -> None:
    make_tar(tmp_path / "a.tar", [("f", FILE, "x")])
    (tmp_path / "t").mkdir()
    module("unarchive", src=tmp_path / "a.tar", dest=tmp_path / "t", remote_src=True, creates=tmp_path / creates)
    assert seen(tmp_path / "t") == unpacked

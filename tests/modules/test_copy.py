"""copy on the host: owners, modes, links and result keys."""

from __future__ import annotations

import os
from typing import TYPE_CHECKING

import pytest

if TYPE_CHECKING:
    from pathlib import Path

    from conftest import RunModule


@pytest.mark.parametrize(("src", "dest"), [("tree", "t"), ("tree/", "t/tree")])
def test_without_force_a_remote_tree_leaves_a_directory_alone(
    module: RunModule, tmp_path: Path, src: str, dest: str
) -> None:
    (tmp_path / "tree").mkdir()
    (tmp_path / "tree/a").touch()
    (tmp_path / "t/tree").mkdir(parents=True)
    result = module("copy", src=f"{tmp_path}/{src}", dest=tmp_path / dest, remote_src=True, force=False)
    assert (result["changed"], list((tmp_path / "t/tree").iterdir())) == (False, [])


@pytest.mark.parametrize("follow", [False, True])
def test_a_link_to_the_same_content_is_replaced_unless_it_is_followed(module, tmp_path, follow) -> None:
    for name in "a", "target":
        (tmp_path / name).write_text("same")
    (tmp_path / "t").symlink_to("target")
    result = module("copy", src=tmp_path / "a", dest=tmp_path / "t", remote_src=True, follow=follow)
    assert (result["changed"], (tmp_path / "t").is_symlink()) == (not follow, follow)


def test_without_force_a_remote_file_replaces_a_broken_link(module: RunModule, tmp_path: Path) -> None:
    (tmp_path / "a").write_text("a")
    (tmp_path / "t").symlink_to("nowhere")
    assert module("copy", src=tmp_path / "a", dest=tmp_path / "t", remote_src=True, force=False)["changed"]
    assert ((tmp_path / "t").is_symlink(), (tmp_path / "t").read_text()) == (False, "a")


@pytest.mark.parametrize(
    ("old", "args", "mode", "warns"),
    [
        ("old", {}, 0o640, True),
        ("old", {"mode": "g+w"}, 0o660, False),
        ("new", {}, 0o755, False),
        (None, {}, 0o644, False),
    ],
)
def test_the_mode_of_a_file_from_the_host(
    module: RunModule, tmp_path: Path, old: str | None, args: dict[str, str], mode: int, *, warns: bool
) -> None:
    (tmp_path / "a").write_text("new")
    (tmp_path / "a").chmod(0o640)
    if old:
        (tmp_path / "t").write_text(old)
        (tmp_path / "t").chmod(0o755)
    result = module("copy", src=tmp_path / "a", dest=tmp_path / "t", remote_src=True, **args)
    assert ((tmp_path / "t").stat().st_mode & 0o777, "not keep its mode" in str(result.get("warnings"))) == (
        mode,
        warns,
    )


@pytest.mark.skipif(os.geteuid() != 0, reason="only root can give files away")
def test_the_owners_of_copies_on_the_host(module: RunModule, tmp_path: Path) -> None:
    for name in "a/f", "t/sub/mine":
        (tmp_path / name).parent.mkdir(parents=True)
        (tmp_path / name).write_text(name)
    mine, args = tmp_path / "t/sub/mine", {"src": f"{tmp_path}/a/", "dest": tmp_path / "t", "remote_src": True}
    assert [module("copy", owner="1", **args)["changed"] for _ in range(2)] == [True, False]
    assert mine.stat().st_uid == 1
    os.chown(tmp_path / "a/f", 2, 2)
    (tmp_path / "a/f").chmod(0o4755)
    module("copy", src=tmp_path / "a/f", dest=mine, remote_src=True)
    assert (mine.stat().st_uid, mine.stat().st_mode & 0o7777) == (0, 0o755)


def test_an_unmet_checksum_writes_nothing(module: RunModule, tmp_path: Path) -> None:
    result = module("copy", content="a", dest=f"{tmp_path}/n/", _name="t", _unmet_checksum="00")
    assert (result["failed"], result["expected_checksum"], list(tmp_path.iterdir())) == (True, "00", [])


def test_result_keys_of_copy(module: RunModule, link: Path) -> None:
    real = link.with_name("real")
    assert module("copy", src=link, dest=real, remote_src=True, force=False)["size"] == 4
    assert module("copy", src=link, dest=real, remote_src=True, checksum="00")["expected_checksum"] == "00"
    assert "would be created" in module("copy", src=link, dest=f"{real}s/", remote_src=True, check=True)["msg"]
    rejected = module("copy", content="new", dest=real, validate="false %s", diff=True)
    assert (rejected["failed"], rejected["diff"][0]["after"]) == (True, "new")


@pytest.mark.parametrize("edited", [b"", b"x" * 65536, b"x" * 131071 + b"y", b"x" * 131073], ids=len)
def test_a_remote_tree_is_copied_whole_and_compared_by_content(
    module: RunModule, tmp_path: Path, edited: bytes
) -> None:
    source, copy = tmp_path / "tree/file", tmp_path / "copy/file"
    source.parent.mkdir()
    source.write_bytes(b"x" * 131072)
    source.chmod(0o4751)
    os.utime(source, (1000, 1000))
    args = {"src": f"{source.parent}/", "dest": copy.parent, "remote_src": True, "owner": str(os.geteuid())}
    assert module("copy", **args)["changed"]
    assert (copy.stat().st_mode, copy.stat().st_mtime) == (source.stat().st_mode, 1000)
    assert not module("copy", **args)["changed"]
    copy.write_bytes(edited)
    os.utime(copy, (1000, 1000))
    assert module("copy", **args)["changed"]
    assert copy.read_bytes() == source.read_bytes()


def test_new_remote_copies_keep_extended_attributes_and_read_only_directories(module, tmp_path):
    (tmp_path / "tree/sub").mkdir(parents=True)
    (tmp_path / "tree/sub/file").touch()
    for name in ("tree/sub/file", "tree/sub", "tree"):
        try:
            os.setxattr(tmp_path / name, "user.note", b"kept")
        except AttributeError, OSError:
            pytest.skip("the file system has no extended attributes")
        (tmp_path / name).chmod(0o555)
    assert module("copy", src=f"{tmp_path}/tree/", dest=tmp_path / "copy", remote_src=True)["changed"]
    assert module("copy", src=tmp_path / "tree/sub/file", dest=tmp_path / "one", remote_src=True, mode="555")["changed"]
    for name in ("copy", "copy/sub", "copy/sub/file", "one"):
        assert (os.getxattr(tmp_path / name, "user.note"), (tmp_path / name).stat().st_mode & 0o7777) == (
            b"kept",
            0o555,
        )


def test_a_missing_directory_is_named_and_not_made(module, tmp_path) -> None:
    (tmp_path / "a").touch()
    result = module("copy", src=tmp_path / "a", dest=tmp_path / "none/t", remote_src=True)
    assert f"Destination directory {tmp_path}/none does not exist" in result["msg"]
    assert not (tmp_path / "none").exists()


def test_a_remote_file_may_preserve_its_mode(module, tmp_path) -> None:
    (tmp_path / "a").touch()
    (tmp_path / "a").chmod(0o751)
    assert module("copy", src=tmp_path / "a", dest=tmp_path / "t", remote_src=True, mode="preserve")["mode"] == "0751"


@pytest.mark.parametrize(("exists", "changed", "dest"), [(False, True, "t"), (True, False, "t/")])
def test_the_contents_of_an_empty_remote_directory(module, tmp_path, exists, changed, dest) -> None:
    for name in ("tree", "t") if exists else ("tree",):
        (tmp_path / name).mkdir()
    result = module("copy", src=f"{tmp_path}/tree/", dest=tmp_path / "t", remote_src=True)
    assert (result["changed"], result["dest"], (tmp_path / "t").is_dir()) == (changed, f"{tmp_path}/{dest}", True)

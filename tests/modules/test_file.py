"""file: links, times, attributes and diffs."""

from __future__ import annotations

from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from pathlib import Path

    from conftest import RunModule


def test_the_diff_of_a_hard_link_as_a_file(module: RunModule, tmp_path: Path) -> None:
    (tmp_path / "a").touch()
    (tmp_path / "b").hardlink_to(tmp_path / "a")
    result = module("file", path=tmp_path / "b", state="file", diff=True)
    assert (result["changed"], result["diff"]["before"]["state"], result["diff"]["after"]["state"]) == (
        False,
        "hard",
        "file",
    )


def test_refused_attributes_have_details(module: RunModule, tmp_path: Path) -> None:
    result = module("file", path=tmp_path / "l", src=tmp_path, state="link", follow=False, attributes="+A")
    assert (result["failed"], result["details"]) == (True, f"{tmp_path}/l does not support file attributes")


def test_a_hard_link_replaces_a_link_without_force(module: RunModule, tmp_path: Path) -> None:
    (tmp_path / "a").touch()
    (tmp_path / "t").symlink_to("other")
    result = module("file", src=tmp_path / "a", path=tmp_path / "t", state="hard", diff=True)
    assert (result["state"], result["diff"]["before"]["src"]) == ("hard", "other")


def test_recurse_sets_times(module: RunModule, tmp_path: Path) -> None:
    (tmp_path / "t/u").mkdir(parents=True)
    (tmp_path / "t/l").symlink_to("../target")
    paths = [tmp_path / "t/u/f", tmp_path / "target"]
    for path in paths:
        path.touch()
    args = {"path": tmp_path / "t", "recurse": True, "modification_time": "202001021530.45"}
    assert [module("file", **args)["changed"] for _ in range(2)] == [True, False]
    assert all(path.stat().st_mtime < 1_600_000_000 for path in paths)


def test_the_diff_of_file_shows_what_changes_behind_a_link(module: RunModule, link: Path) -> None:
    diff = module("file", path=link, state="touch", mode="0600", diff=True)["diff"]
    assert (diff["before"]["state"], diff["before"]["mode"], diff["after"]["mode"]) == ("link", "0644", "0600")


def test_a_link_that_is_not_followed(module: RunModule, link: Path) -> None:
    result = module("file", path=link, follow=False, modification_time="202001021530.45")
    assert (result["changed"], result["src"]) == (True, None)
    assert link.lstat().st_mtime < 1_600_000_000 < link.stat().st_mtime
    assert module("file", path=link, src=link.with_name("none"), state="hard")["state"] == "link"
    assert module("file", path=link, src=link.with_name("real"), state="hard")["dest"] == str(link)


def test_the_diff_of_a_removed_directory_lists_what_it_held(module, tmp_path) -> None:
    (tmp_path / "d/inner").mkdir(parents=True)
    (tmp_path / "d/f").touch()
    before = module("file", path=tmp_path / "d", state="absent", diff=True)["diff"]["before"]
    assert before["path_content"] == {"directories": [f"{tmp_path}/d/inner"], "files": [f"{tmp_path}/d/f"]}

"""The copy of a tree that an apply gives to ansible-core looks like the tree, whether or not links are followed."""

from __future__ import annotations

from pathlib import Path

import pytest

from pyplay.base.source import inputs
from pyplay.tasks.actions.base import ActionFailed
from pyplay.tasks.ansible_core.sources import as_planned


def seen(path: Path, depth: int = 4) -> object:
    """Return all that an action can find out about `path`."""
    link = path.readlink() if path.is_symlink() else None
    if path.is_dir():
        return link, {each.name: seen(each, depth - 1) for each in path.iterdir()} if depth else None
    return link, (path.read_text(), path.stat().st_mode) if path.is_file() else None


@pytest.fixture
def project(tmp_path: Path) -> Path:
    for name in ("files/tree/a", "files/tree/sub/b", "files/shared/c", "files/empty/d", "private"):
        (file := tmp_path / "project" / name).parent.mkdir(parents=True, exist_ok=True)
        file.write_text(name)
    (tmp_path / "project/private").chmod(0o600)
    (tmp_path / "project/files/alias").symlink_to("shared")
    return tmp_path / "project"


@pytest.mark.parametrize(
    "text", ["a", "sub/", ".", "..", "../../private", "../shared", "../alias/c", "../empty/../shared", "gone", "link"]
)
def test_a_relative_link_leads_to_the_same_in_the_copy(project: Path, tmp_path: Path, text: str) -> None:
    (project / "files/tree/link").symlink_to(text)
    copy = as_planned(f"{project}/files/tree", f"{tmp_path}/copy", with_link_targets=True)
    assert copy.startswith(f"{tmp_path}/copy/")
    assert seen(Path(copy)) == seen(project / "files/tree")


def test_a_source_may_be_a_link_itself(project: Path, tmp_path: Path) -> None:
    copy = as_planned(f"{project}/files/alias", f"{tmp_path}/copy", with_link_targets=False)
    assert seen(Path(copy)) == seen(project / "files/alias")


class Planned(inputs.InputView):
    """Has another text for the file `private`."""

    def content(self, path):
        return b"as planned" if str(path).endswith("/private") else super().content(path)


def test_a_tree_with_an_absolute_link_is_read_in_place_unless_it_has_changed(project: Path, tmp_path: Path) -> None:
    (project / "files/tree/link").symlink_to(project / "private")
    tree = f"{project}/files/tree"
    assert as_planned(tree, f"{tmp_path}/copy", with_link_targets=True) == tree
    before = inputs.install(Planned())
    try:
        with pytest.raises(ActionFailed, match="/private has changed since the plan"):
            as_planned(tree, f"{tmp_path}/copy", with_link_targets=True)
    finally:
        inputs.install(before)

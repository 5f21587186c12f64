"""assemble: validation, and links at the destination."""

from __future__ import annotations

from typing import TYPE_CHECKING

import pytest

if TYPE_CHECKING:
    from pathlib import Path

    from conftest import RunModule


@pytest.mark.parametrize("check", [True, False])
def test_assemble_validates_first(module: RunModule, tmp_path: Path, *, check: bool) -> None:
    (tmp_path / "parts").mkdir()
    (tmp_path / "t").write_text("old")
    args = {"src": tmp_path / "parts", "dest": tmp_path / "t", "backup": True, "check": check}
    assert module("assemble", validate="false %s", **args)["failed"]
    assert sorted(path.name for path in tmp_path.iterdir()) == ["parts", "t"]
    assert module("assemble", validate="true %s", **args)["validation"]["rc"] == 0


def test_assemble_replaces_a_link_to_other_content(module: RunModule, link: Path) -> None:
    parts = link.with_name("parts")
    parts.mkdir()
    for text, stays in (("old\n", True), ("new\n", False)):
        (parts / "a").write_text(text)
        assert module("assemble", src=parts, dest=link)["changed"] is not stays
        assert (link.is_symlink(), link.read_text(), link.with_name("real").read_text()) == (stays, text, "old\n")


@pytest.mark.parametrize(
    ("options", "text"),
    [
        ({}, "h\na\nb\n"),
        ({"regexp": "a$"}, "a\n"),
        ({"ignore_hidden": True}, "a\nb\n"),
        ({"regexp": "[ah]", "ignore_hidden": True}, "a\n"),
    ],
)
def test_which_fragments_are_joined(module, tmp_path, options, text) -> None:
    (tmp_path / "parts/directory").mkdir(parents=True)
    for name in "a", "b", ".h":
        (tmp_path / "parts" / name).write_text(f"{name[-1]}\n")
    module("assemble", src=tmp_path / "parts", dest=tmp_path / "t", **options)
    assert (tmp_path / "t").read_text() == text

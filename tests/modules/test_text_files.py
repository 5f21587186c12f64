"""Modules that edit text files: what their results hold."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

import pytest

if TYPE_CHECKING:
    from pathlib import Path

    from conftest import RunModule


def test_replace_returns_its_diff_only_on_request(module: RunModule, tmp_path: Path) -> None:
    path = tmp_path / "f"
    path.write_text("foo\n")
    asked = {"path": path, "regexp": "foo", "replace": "bar"}
    expected = {"before": "foo\n", "after": "bar\n", "before_header": str(path), "after_header": str(path)}
    assert "diff" not in module("replace", check=True, **asked)
    assert module("replace", diff=True, **asked)["diff"] == expected
    assert "diff" not in module("replace", diff=True, **asked)


@pytest.mark.parametrize(
    ("args", "before", "after"),
    [
        ({"insertafter": "BOF"}, "a\n", "n\na\n"),
        ({"insertbefore": "a", "firstmatch": True}, "a\nn\n", "n\na\nn\n"),
        ({"insertafter": "a", "firstmatch": True, "regexp": "z"}, "a\nb\nn\n", "a\nn\nb\nn\n"),
        ({"insertafter": "a", "firstmatch": True}, "n\na\n", "n\na\n"),
        ({"insertafter": "a"}, "a\nb\nn\n", "a\nb\nn\n"),
        ({"insertbefore": "a", "firstmatch": True, "line": "n\na\no"}, "a\n", "n\na\no\na\n"),
    ],
)
def test_where_a_line_goes(module: RunModule, tmp_path: Path, args: dict[str, Any], before: str, after: str) -> None:
    (tmp_path / "t").write_text(before)
    changes = [module("lineinfile", path=tmp_path / "t", **{"line": "n", **args})["changed"] for _ in range(2)]
    assert ((tmp_path / "t").read_text(), changes) == (after, [before != after, False])


BLOCK = "# BEGIN ANSIBLE MANAGED BLOCK\n%s\n# END ANSIBLE MANAGED BLOCK"


@pytest.mark.parametrize(
    ("name", "args", "before", "after", "warning"),
    [
        ("replace", {"regexp": "x$", "replace": "y"}, "a\rb\r\nx\r\n", "a\rb\r\ny\r\n", ""),
        ("replace", {"regexp": "z"}, "a\r\n", "a\r\n", ""),
        ("blockinfile", {"state": "absent"}, "a\nc", "a\nc\n", ""),
        ("blockinfile", {"block": "n"}, BLOCK % "o", f"{BLOCK % 'o'}\n{BLOCK % 'n'}\n", "has no newline"),
        ("blockinfile", {"block": "", "append_newline": True, "insertafter": "a"}, "a\nz\n", "a\n\nz\n", ""),
        ("blockinfile", {"block": "", "prepend_newline": True}, "a\n", "a\n\n", ""),
        ("lineinfile", {"regexp": "^q", "line": "b"}, "a\nb", "a\nb\n", ""),
        ("sysctl", {"name": "a.b", "value": "1", "reload": False}, "c=1\nc=2\n", "c=1\nc=2\na.b=1\n", ""),
        ("cron", {"name": "n", "state": "absent"}, "A=1\n\n#Ansible: n\n@daily root x\n\n", "A=1\n", ""),
    ],
)
def test_how_an_edit_treats_line_ends_and_repeats(
    module: RunModule, tmp_path: Path, name: str, args: Any, before: str, after: str, warning: str
) -> None:
    path = tmp_path / "t"
    path.write_bytes(before.encode())
    result = module(name, **{{"sysctl": "sysctl_file", "cron": "cron_file"}.get(name, "path"): path}, **args)
    assert (path.read_bytes().decode(), result["changed"]) == (after, before != after)
    assert [warning in text for text in result.get("warnings", [])] == [True] * bool(warning)


def test_removing_a_block_creates_no_file(module: RunModule, tmp_path: Path) -> None:
    assert not module("blockinfile", path=str(tmp_path / "none"), state="absent", create=True)["changed"]
    assert not (tmp_path / "none").exists()


@pytest.mark.parametrize(
    ("name", "args"),
    [
        ("lineinfile", {"line": "new"}),
        ("blockinfile", {"block": "new"}),
        ("replace", {"regexp": "old", "replace": "new"}),
    ],
)
def test_an_edit_through_a_link_leaves_the_targets_mode(
    module: RunModule, link: Path, name: str, args: dict[str, str]
) -> None:
    result = module(name, path=link, mode="0600", **args)
    assert ("new" in link.read_text(), link.is_symlink(), link.stat().st_mode & 0o777) == (True, True, 0o644)
    assert "do not apply to its target" in result["warnings"][0]

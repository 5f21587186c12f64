"""known_hosts: which line a key stands for."""

from __future__ import annotations

from typing import TYPE_CHECKING

import pytest

if TYPE_CHECKING:
    from pathlib import Path

    from conftest import RunModule


@pytest.mark.parametrize(
    ("key", "state", "after"),
    [
        ("a,b ssh-rsa AAAA", "present", "@revoked a ssh-rsa CCCC\na,b ssh-rsa AAAA\n"),
        ("a ssh-rsa AAAA note", "present", "a ssh-rsa AAAA\n@revoked a ssh-rsa CCCC\n"),
        ("a ssh-rsa BBBB", "absent", "@revoked a ssh-rsa CCCC\n"),
        ("a ssh-ed25519 BBBB", "absent", "a ssh-rsa AAAA\n@revoked a ssh-rsa CCCC\n"),
    ],
)
def test_which_known_host_is_meant(module: RunModule, tmp_path: Path, key: str, state: str, after: str) -> None:
    (tmp_path / "t").write_text("a ssh-rsa AAAA\n@revoked a ssh-rsa CCCC\n")
    module("known_hosts", name="a", key=key, state=state, path=tmp_path / "t")
    assert (tmp_path / "t").read_text() == after


def test_known_hosts_returns_the_alias(module: RunModule, tmp_path: Path) -> None:
    assert module("known_hosts", host="a", state="absent", path=tmp_path / "t")["host"] == "a"


@pytest.mark.parametrize(
    "options", [{"state": "absent"}, {"state": "absent", "key": "a ssh-rsa AAAA"}, {"key": "a ssh-rsa BBBB"}]
)
def test_a_link_is_replaced_and_its_target_left_alone(
    module: RunModule, tmp_path: Path, options: dict[str, str]
) -> None:
    shared, own = tmp_path / "shared", tmp_path / "own"
    shared.write_text("a ssh-rsa AAAA\n")
    own.symlink_to(shared)
    assert module("known_hosts", name="a", path=own, **options)["changed"]
    assert (own.is_symlink(), "AAAA" in own.read_text(), shared.read_text()) == (False, False, "a ssh-rsa AAAA\n")

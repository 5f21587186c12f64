"""Root works in the directory of a user who keeps swapping names for links. No file outside is changed or revealed."""

from __future__ import annotations

import contextlib
import os
import stat
import tempfile
import time
from pathlib import Path
from typing import TYPE_CHECKING

import pytest
from tests.support.attacker import NOBODY, PLANT, READ, SECRET, SWAP, attack

from pyplay.remote.module_utils import copies, file_attributes, replacing
from pyplay.remote.module_utils.module import ModuleFailed

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator

    from conftest import RunModule

pytestmark = pytest.mark.skipif(os.geteuid() != 0, reason="needs root, whom an attacker wants to lead astray")

ROUNDS = 2000
KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJ9cZ0000000000000000000000000000000000000000000 c"


@pytest.fixture
def place() -> Iterator[Path]:
    """A directory that other users may enter, unlike pytest's."""
    with tempfile.TemporaryDirectory() as folder:
        Path(folder).chmod(0o755)
        yield Path(folder)


@pytest.fixture
def victim(place: Path) -> Path:
    """A file that root alone may read."""
    path = place / "victim"
    path.write_text("of root alone")
    path.chmod(0o600)
    return path


@pytest.fixture
def lair(place: Path, victim: Path) -> Path:
    """The attacker's directory, with a file and a link to the victim in it."""
    path = place / "lair"
    path.mkdir()
    (path / "mine").write_text("mine")
    (path / "link").symlink_to(victim)
    for each in (path, path / "mine", path / "link"):
        os.chown(each, NOBODY, NOBODY, follow_symlinks=False)
    return path


def mode(lair: Path) -> None:
    file_attributes.apply(str(lair / "mine"), file_attributes.WantedAttributes(mode="0666"), check=False)
    file_attributes.apply(str(lair / "mine"), file_attributes.WantedAttributes(mode="0640"), check=False)


def owner(lair: Path) -> None:
    file_attributes.apply(
        str(lair / "mine"), file_attributes.WantedAttributes(owner="65533", group="65533"), check=False
    )
    file_attributes.apply(
        str(lair / "mine"), file_attributes.WantedAttributes(owner="65534", group="65534"), check=False
    )


def content(lair: Path) -> None:
    with replacing.Replacement(
        str(lair / "new"), file_attributes.WantedAttributes(mode="0666", owner="65534"), follow=False
    ) as new:
        new.write(b"x" * 10000)
        new.commit()


def backups(lair: Path) -> None:
    made = Path(copies.backup(str(lair / "mine")) or "nowhere")
    if made.exists():
        status = made.stat()
        readable = stat.S_IMODE(status.st_mode) & 0o044 or status.st_uid != 0
        assert not (readable and "root" in made.read_text()), "a copy that others may read holds the victim's content"
        made.unlink()


@pytest.mark.long
@pytest.mark.gate_cases("mode-program0")
@pytest.mark.parametrize(
    ("work", "program"), [(mode, SWAP), (owner, SWAP), (content, PLANT), (content, SWAP), (backups, SWAP)]
)
def test_root_is_not_led_to_another_file(lair: Path, victim: Path, work: Callable[[Path], None], program: str) -> None:
    end = time.monotonic() + 6
    with attack(program, lair, victim):
        for _ in range(ROUNDS):
            with contextlib.suppress(ModuleFailed):
                work(lair)
            status = victim.stat()
            assert (stat.S_IMODE(status.st_mode), status.st_uid, victim.read_text()) == (0o600, 0, "of root alone")
            if time.monotonic() > end:
                break


@pytest.mark.long
def test_new_content_is_never_readable_by_those_who_may_not_read_it(lair: Path, victim: Path) -> None:
    """The attacker's world-readable file is replaced by one that only root may read."""
    mine = lair / "mine"
    end = time.monotonic() + 4
    with attack(READ, lair, victim):
        (lair / "link").unlink()
        while time.monotonic() < end:
            for _ in range(50):
                mine.unlink()
                mine.write_text("mine")
                os.chown(mine, NOBODY, NOBODY)
                replacing.replace_content(
                    str(mine), SECRET.encode(), file_attributes.WantedAttributes(owner="0", group="0", mode="0600")
                )
                status = mine.stat()
                assert (stat.S_IMODE(status.st_mode), status.st_uid) == (0o600, 0)
            assert not (lair / "told").exists()


def test_keys_behind_a_link_are_read_with_the_rights_of_the_user(module: RunModule, lair: Path, victim: Path) -> None:
    theirs = lair / "theirs"
    theirs.write_text("# theirs\n")
    theirs.chmod(0o644)
    (lair / "keys").symlink_to(theirs)
    options = {"user": "nobody", "key": f"{KEY}2", "manage_dir": False}
    assert module("authorized_key", path=lair / "keys", **options)["changed"]
    assert (lair / "keys").read_text() == f"# theirs\n{KEY}2\n"
    assert not (lair / "keys").is_symlink()
    for name in ("link", "hard"):
        if name == "hard":
            os.link(victim, lair / name)
        assert "cannot read" in module("authorized_key", path=lair / name, **options)["msg"]
    assert victim.read_text() == SECRET
    assert os.geteuid() == 0

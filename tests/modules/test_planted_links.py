"""What a user prepares in a directory of their own does not make root hand over or reveal its files."""

from __future__ import annotations

import json
import os
import shutil
import subprocess
import sys
from pathlib import Path
from typing import TYPE_CHECKING, Any

import pytest
from profiled import after_call
from tests.support.attacker import NOBODY, SECRET

from pyplay.remote.module_utils import directories

if TYPE_CHECKING:
    from conftest import RunModule

pytestmark = pytest.mark.skipif(os.geteuid() != 0, reason="needs root")
KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGP7 someone"


@pytest.fixture
def home(tmp_path: Path) -> Path:
    """A user's directory with `own` in it, beside `root`, which holds a secret in `keys` and `keys.pub`."""
    for name, owner in (("home", NOBODY), ("home/own", NOBODY), ("root", 0)):
        (tmp_path / name).mkdir(0o700)
        os.chown(tmp_path / name, owner, owner)
    for name in ("keys", "keys.pub"):
        (tmp_path / "root" / name).write_text(SECRET)
    return tmp_path / "home"


@pytest.mark.parametrize("link_owner", [NOBODY, 0], ids=["made by the user", "moved by the user"])
@pytest.mark.parametrize("name", [".ssh/keys", ".ssh/new/keys"])
@pytest.mark.parametrize("manage", [True, False])
def test_keys_do_not_go_through_a_link_into_another_users_directory(
    module: RunModule, home: Path, name: str, link_owner: int, *, manage: bool
) -> None:
    root = home.parent / "root"
    (home / ".ssh").symlink_to(root)
    os.lchown(home / ".ssh", link_owner, link_owner)
    assert module("authorized_key", user="nobody", key=KEY, path=home / name, manage_dir=manage)["failed"]
    assert [path.stat().st_uid for path in (root, *root.iterdir())] == [0, 0, 0]
    assert (root / "keys").read_text() == SECRET


def test_links_of_root_and_links_among_the_users_own_directories_are_followed(module: RunModule, home: Path) -> None:
    (home.parent / "alias").symlink_to(home)
    (home / ".ssh").symlink_to("own")
    path = home.parent / "alias/.ssh/keys"
    assert [module("authorized_key", user="nobody", key=KEY, path=path)["changed"] for _ in range(2)] == [True, False]
    assert (home / "own/keys").read_text() == KEY + "\n"


@pytest.mark.skipif(not shutil.which("ssh-keygen"), reason="needs ssh-keygen")
@pytest.mark.parametrize("key", [".ssh/keys", "own/keys"])
def test_a_public_key_is_not_read_through_a_link(module: RunModule, home: Path, key: str) -> None:
    (home / ".ssh").symlink_to("../root")
    (home / "own/keys.pub").symlink_to("../../root/keys")
    result = module("user", check=True, name="nobody", generate_ssh_key=True, ssh_key_file=home / key)
    assert result["msg"].startswith("cannot read")
    assert SECRET not in str(result)


@pytest.mark.parametrize("replacement", ["own", "../root"])
def test_a_swapped_new_directory_is_noticed(home: Path, replacement: str) -> None:
    swap = after_call(os.mkdir, lambda: (home / replacement).rename(home / "new"))
    with swap, pytest.raises(OSError, match="another process replaced"):
        directories.make_private(str(home / "new"))


@pytest.mark.parametrize(
    ("name", "args"),
    [
        ("authorized_key", {"user": "nobody", "key": KEY, "path": "../root/keys"}),
        ("file", {"path": "../root", "recurse": True, "owner": "nobody"}),
        ("lineinfile", {"path": "../root/keys", "line": "x", "state": "absent", "owner": "nobody"}),
    ],
)
def test_without_proc_a_name_is_not_looked_up_in_the_current_directory(
    home: Path, name: str, args: dict[str, Any]
) -> None:
    without_proc = ["unshare", "-m", "sh", "-c", 'mount -t tmpfs none /proc && exec "$@"', "sh"]
    if not shutil.which("unshare") or subprocess.run([*without_proc, "true"], check=False).returncode:
        pytest.skip("needs a mount namespace")
    (home / "keys").touch()
    program = [sys.executable, "-P", Path(__file__).parents[2] / "modules" / f"{name}.py"]
    subprocess.run([*without_proc, *program], input=json.dumps(args), text=True, cwd=home, check=True)
    assert [(home / path).stat().st_uid for path in ("keys", "../root/keys")] == [0, NOBODY]


@pytest.mark.parametrize("device", [None, "/dev/zero"], ids=["pipe", "device"])
def test_reading_a_pipe_or_a_device_fails_at_once(module: RunModule, home: Path, device: str | None) -> None:
    planted = home / "planted"
    if device:
        planted.symlink_to(device)
    else:
        os.mkfifo(planted)
    assert "a pipe or a device" in module("slurp", src=planted)["msg"]
    assert "a pipe or a device" in module("fetch", src=planted, dest="x")["msg"]
    assert module("wait_for", path=planted, search_regex="a", timeout=0)["failed"]
    assert module("slurp", src=os.devnull)["content"] == ""


def test_pip_imports_nothing_from_its_working_directory(module: RunModule, home: Path) -> None:
    (home / "venv.py").write_text("open('ran', 'w')")
    command = f"'{sys.executable}' -m venv --help"
    module("pip", name="a", chdir=home, virtualenv=home / "new", virtualenv_command=command)
    assert not (home / "ran").exists()


@pytest.mark.parametrize("new_id", ["owner", "group"])
@pytest.mark.parametrize(
    ("name", "args", "mode"),
    [
        ("file", {"mode": "go-w"}, 0o755),
        ("file", {"mode": "go-w", "state": "touch"}, 0o755),
        ("lineinfile", {"line": "a"}, 0o755),
        ("blockinfile", {"block": "a", "mode": "+x"}, 0o755),
        ("replace", {"regexp": "b"}, 0o755),
        ("file", {"mode": "u+s"}, 0o4755),
        ("lineinfile", {"line": "a", "mode": "6755"}, 0o6755),
    ],
)
def test_a_users_set_id_bits_do_not_pass_to_a_new_owner(
    module: RunModule, home: Path, new_id: str, name: str, args: dict[str, Any], mode: int
) -> None:
    program = home / "program"
    program.write_text("b\n")
    os.chown(program, NOBODY, NOBODY)
    program.chmod(0o6755)
    assert module(name, path=program, **{**args, new_id: "0"})["changed"]
    assert program.stat().st_mode & 0o7777 == mode

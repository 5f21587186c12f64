"""user and group, with stand-ins for the programs of shadow-utils, busybox and FreeBSD."""

from __future__ import annotations

import os
import shutil
import sys
from pathlib import Path
from typing import TYPE_CHECKING, Any

import pytest
from standins import program

from pyplay.remote.module_utils.module import call

if TYPE_CHECKING:
    from collections.abc import Callable

    from tests.modules.conftest import RunModule

FAMILIES = {
    "shadow": "useradd usermod userdel groupadd groupmod groupdel chpasswd",
    "busybox": "adduser deluser addgroup delgroup chpasswd",
    "freebsd": "pw",
}
STAND_INS = Path(__file__).with_name("account_stand_ins.py")


@pytest.fixture
def module(private_module: RunModule) -> RunModule:
    """Run every module of this file in a private system."""
    return private_module


@pytest.fixture
def family(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Callable[[str], Path]:
    """Have the modules find one family's programs and work on files under a directory of the test."""
    (tmp_path / "etc").mkdir()
    (tmp_path / "bin").mkdir()
    monkeypatch.setenv("ACCOUNTS", str(tmp_path))
    monkeypatch.setenv("PATH", str(tmp_path / "bin"))

    def choose(name: str) -> Path:
        for command in FAMILIES[name].split():
            program(tmp_path / "bin", command, f'exec "{sys.executable}" -IS "{STAND_INS}" {command} "$@"')
        (tmp_path / "etc/passwd").write_text("root:x:0:0:root:/root:/bin/sh\n")
        (tmp_path / "etc/group").write_text("root:x:0:\nstaff:x:50:\nwheel:x:10:\n")
        (tmp_path / "etc" / ("master.passwd" if name == "freebsd" else "shadow")).write_text("")
        if name == "freebsd":
            kernel = os.uname_result(("FreeBSD", "f", "14.1-RELEASE", "FreeBSD", "amd64"))
            # Patched: Linux cannot report the name of another kernel.
            monkeypatch.setattr(os, "uname", lambda: kernel)
        return tmp_path

    return choose


HOME = {"home": "/nowhere/ann", "create_home": False}
STEPS: list[tuple[str, dict[str, Any], dict[str, list[str]]]] = [
    (
        "group",
        {"name": "web", "gid": 900},
        {
            "shadow": ["groupadd -g 900 web"],
            "busybox": ["addgroup -g 900 web"],
            "freebsd": ["pw groupadd web -g 900"],
        },
    ),
    (
        "group",
        {"name": "web", "gid": 901},
        {"shadow": ["groupmod -g 901 web"], "busybox": [], "freebsd": ["pw groupmod web -g 901"]},
    ),
    (
        "user",
        {
            "name": "ann",
            "uid": 2001,
            "group": "web",
            "groups": ["staff"],
            "comment": "Ann B",
            "shell": "/bin/sh",
            **HOME,
        },
        {
            "shadow": ["useradd -u 2001 -g web -G staff -c Ann B -d /nowhere/ann -s /bin/sh -M ann"],
            "busybox": [
                "adduser -D -g Ann B -h /nowhere/ann -s /bin/sh -G web -u 2001 -H ann",
                "adduser ann staff",
                "chpasswd -e",
            ],
            "freebsd": ["pw useradd -n ann -u 2001 -c Ann B -d /nowhere/ann -g web -s /bin/sh -G staff"],
        },
    ),
    (
        "user",
        {"name": "ann", "uid": 2002, "comment": "Ann C", "shell": "/bin/ksh", **HOME},
        {
            "shadow": ["usermod -u 2002 -c Ann C -s /bin/ksh ann"],
            "busybox": [],
            "freebsd": ["pw usermod -n ann -u 2002 -c Ann C -s /bin/ksh"],
        },
    ),
    (
        "user",
        {"name": "ann", "groups": ["wheel"], "append": True, **HOME},
        {
            "shadow": ["usermod -a -G wheel ann"],
            "busybox": ["adduser ann wheel"],
            "freebsd": ["pw usermod -n ann -G staff,wheel"],
        },
    ),
    (
        "user",
        {"name": "ann", "groups": ["wheel"], **HOME},
        {
            "shadow": ["usermod -G wheel ann"],
            "busybox": ["delgroup ann staff"],
            "freebsd": ["pw usermod -n ann -G wheel"],
        },
    ),
    (
        "user",
        {"name": "ann", "password": "$6$salt$hash", **HOME},
        {"shadow": ["chpasswd -e"], "busybox": ["chpasswd -e"], "freebsd": ["pw usermod -n ann -H 0"]},
    ),
    (
        "user",
        {"name": "ann", "password_lock": True, **HOME},
        {"shadow": ["usermod -L ann"], "busybox": ["chpasswd -e"], "freebsd": ["pw lock ann"]},
    ),
    (
        "user",
        {"name": "ann", "state": "absent", "remove": True},
        {"shadow": ["userdel -r ann"], "busybox": ["deluser --remove-home ann"], "freebsd": ["pw userdel -n ann -r"]},
    ),
    (
        "group",
        {"name": "web", "state": "absent"},
        {"shadow": ["groupdel web"], "busybox": ["delgroup web"], "freebsd": ["pw groupdel web"]},
    ),
]


@pytest.mark.long
@pytest.mark.gate_cases("shadow")
@pytest.mark.parametrize("name", FAMILIES)
def test_the_life_cycle_of_an_account(module: RunModule, family: Callable[[str], Path], name: str) -> None:
    top = family(name)
    log = top / "log"
    for what, args, expected in STEPS:
        log.write_text("")
        before = {path.name: path.read_text() for path in (top / "etc").iterdir()}
        assert module(what, check=True, local=True, **args)["changed"] is True, args
        assert {path.name: path.read_text() for path in (top / "etc").iterdir()} == before
        first = module(what, local=True, **args)
        assert first["changed"] is True, first
        assert "failed" not in first
        assert log.read_text().splitlines() == expected[name]
        assert module(what, local=True, **args)["changed"] is False, args
        assert log.read_text().splitlines() == expected[name]


@pytest.mark.long
@pytest.mark.parametrize("name", FAMILIES)
def test_a_new_password_is_stored_with_its_lock(module: RunModule, family: Callable[[str], Path], name: str) -> None:
    top = family(name)
    for password, lock in ("$6$a$b", True), ("$6$a$c", False), ("$6$a$d", True):
        args = {"name": "ann", "local": True, "password": password, "password_lock": lock, **HOME}
        assert [module("user", **args)["changed"] for _ in range(2)] == [True, False]
    assert len((top / "log").read_text().splitlines()) == 4  # one call makes the user, and one stores each password


@pytest.mark.long
@pytest.mark.parametrize(
    ("settings", "mode"), [("", 0o755), ("UMASK 027", 0o750), ("HOME_MODE 0710\nUMASK 077", 0o710)]
)
def test_the_mode_of_a_missing_home(module: RunModule, family: Callable[[str], Path], settings: str, mode: int) -> None:
    top = family("shadow")
    (top / "etc/login.defs").write_text(settings)
    (top / "etc/passwd").write_text(f"ann:x:0:0::{top}/ann:/bin/sh\n")
    assert "umask applies only to a new user" in module("user", name="ann", local=True, umask="077")["warnings"][0]
    assert (top / "ann").stat().st_mode & 0o777 == mode


@pytest.mark.long
@pytest.mark.skipif(not shutil.which("ssh-keygen"), reason="needs ssh-keygen")
def test_only_force_replaces_an_ssh_key(module: RunModule, family: Callable[[str], Path]) -> None:
    top = family("shadow")
    (top / "etc/passwd").write_text(f"ann:x:0:0::{top}/ann:/bin/sh\n")
    (top / "bin/ssh-keygen").symlink_to(shutil.which("ssh-keygen", path=os.defpath) or "")
    args = {"name": "ann", "local": True, "generate_ssh_key": True, "ssh_key_type": "ed25519"}
    homeless = module("user", create_home=False, **args)
    assert (homeless["failed"], homeless["rc"], homeless["name"]) == (True, 1, "ann")
    first = module("user", **args)["ssh_public_key"]
    results = [module("user", **args, **more) for more in ({}, {"force": True, "check": True}, {"force": True})]
    outcomes = [(result["changed"], result["ssh_public_key"] == first) for result in results]
    assert outcomes == [(False, True), (True, True), (True, False)]


@pytest.mark.long
def test_busybox_never_spoils_an_account(module: RunModule, family: Callable[[str], Path]) -> None:
    top = family("busybox")
    (top / "etc/shadow").write_text("root:!:19000::::::\n")
    before = {path.name: path.read_text() for path in (top / "etc").iterdir()}
    assert module("user", name="root", local=True, create_home=False, password_lock=False)["changed"] is False
    assert "colon" in module("user", name="root", local=True, comment="a:b")["msg"]
    assert "in use" in module("group", name="staff", local=True, gid=0)["msg"]
    assert {path.name: path.read_text() for path in (top / "etc").iterdir()} == before


def test_what_busybox_wrote_to_its_files(module: RunModule, family: Callable[[str], Path]) -> None:
    top = family("busybox")
    module("user", name="ann", local=True, uid=2001, **HOME)
    module("user", name="ann", local=True, uid=2002, comment="Ann", shell="/bin/x", expires=86400 * 20000, **HOME)
    assert (top / "etc/passwd").read_text().splitlines()[1] == "ann:x:2002:1001:Ann:/nowhere/ann:/bin/x"
    assert (top / "etc/shadow").read_text() == "ann:*:19000:0:99999:7::20000:\n"
    module("user", name="ann", local=True, expires=-1, **HOME)
    assert (top / "etc/shadow").read_text() == "ann:*:19000:0:99999:7:::\n"


@pytest.mark.parametrize(
    ("name", "what", "args", "message"),
    [
        ("busybox", "user", {"umask": "077"}, "install the shadow package"),
        ("busybox", "user", {"uid_min": 500}, "uid_min"),
        ("busybox", "group", {"gid_max": 500}, "gid_max"),
        ("freebsd", "user", {"password_expire_max": 5}, "chage"),
        ("shadow", "user", {"append": True}, "groups"),
        ("shadow", "group", {"state": "absent", "force": True}, "parameters are mutually exclusive: force, local"),
        ("shadow", "user", {"group": "nope"}, "Group nope does not exist"),
    ],
)
def test_what_a_family_cannot_do(
    module: RunModule, family: Callable[[str], Path], name: str, what: str, args: dict[str, Any], message: str
) -> None:
    family(name)
    result = module(what, name="bob", local=True, **args, **({"create_home": False} if what == "user" else {}))
    assert result["failed"] is True
    assert message in result["msg"]


@pytest.mark.long
def test_expiry_and_class_on_freebsd(module: RunModule, family: Callable[[str], Path]) -> None:
    top = family("freebsd")
    args = {"name": "ann", "local": True, "expires": 86400 * 20000, "login_class": "staff", **HOME}
    assert module("user", **args)["changed"] is True
    assert module("user", **args)["changed"] is False
    assert (top / "etc/master.passwd").read_text().split(":")[4:7] == ["staff", "0", str(86400 * 20000)]


@pytest.mark.long
@pytest.mark.parametrize(
    ("name", "what", "args"),
    [
        ("freebsd", "user", {"profile": "x"}),
        ("freebsd", "user", {"authorization": "x"}),
        ("shadow", "user", {"role": "x"}),
        ("shadow", "user", {"hidden": True}),
        ("shadow", "user", {"login_class": "staff"}),
        ("shadow", "user", {"seuser": "staff_u"}),
    ],
)
def test_an_option_for_other_systems_changes_nothing_and_says_so(
    module: RunModule, family: Callable[[str], Path], name: str, what: str, args: dict[str, Any]
) -> None:
    family(name)
    module(what, name="ann", local=True, **HOME)
    result = module(what, name="ann", local=True, **args, **HOME)
    assert result["changed"] is False
    assert [option in text for option, text in zip(args, result["warnings"], strict=True)] == [True]


def test_a_failing_program_is_reported_with_its_message(module: RunModule, family: Callable[[str], Path]) -> None:
    top = family("shadow")
    (top / "bin/useradd").write_text("#!/bin/sh\necho useradd: no >&2; exit 4\n")
    result = module("user", name="ann", local=True, **HOME)
    assert (result["rc"], result["name"], result["msg"]) == (4, "ann", "useradd: no")


@pytest.mark.long
def test_libuser_gets_only_options_that_it_has(module: RunModule, family: Callable[[str], Path]) -> None:
    top = family("shadow")
    (top / "bin/luseradd").write_text((top / "bin/useradd").read_text().replace(" useradd ", " luseradd "))
    (top / "bin/luseradd").chmod(0o755)
    assert module("user", name="staff", local=True, groups=["wheel"], **HOME)["changed"] is True
    assert (top / "log").read_text().splitlines() == ["luseradd -d /nowhere/ann -n -M staff", "usermod -G wheel staff"]


@pytest.mark.long
@pytest.mark.parametrize(
    ("password", "lock", "stored"), [("!", False, "!"), ("!!", None, "!!"), ("$6$salt$new", True, "!$6$salt$new")]
)
def test_a_password_is_stored_with_its_exclamation_marks(
    module: RunModule, family: Callable[[str], Path], password: str, lock: object, stored: str
) -> None:
    top = family("shadow")
    module("user", name="ann", local=True, password="$6$salt$old", **HOME)
    module("user", name="ann", local=True, password=password, password_lock=lock, **HOME)
    assert (top / "etc/shadow").read_text().splitlines()[-1].split(":")[1] == stored


def test_a_new_user_gets_no_limit_instead_of_the_default(module: RunModule, family: Callable[[str], Path]) -> None:
    top = family("shadow")
    (top / "bin/chage").write_text(f'#!/bin/sh\necho "$@" > {top}/chage.log\n')
    (top / "bin/chage").chmod(0o755)
    module("user", name="ann", local=True, password_expire_max=-1, **HOME)
    assert (top / "chage.log").read_text() == "-M -1 ann\n"


def test_usermod_sets_the_inactive_days(load: Any, programs: Path) -> None:
    program(programs, "useradd", "exit 1")
    program(programs, "usermod", 'echo "$@"')
    program(programs, "chage", "")
    user, args = load("user"), {"name": "nobody", "create_home": False, "password_expire_account_disable": 3}
    result = call(user.run, user.OPTIONS, args, "user")
    assert (result["changed"], result["stdout"]) == (True, "-f 3 nobody\n")

"""service and hostname on several families of systems, with stand-ins for their programs."""

from __future__ import annotations

import os
import socket
import subprocess
from typing import TYPE_CHECKING, Any

import pytest
from private_system import in_private_system
from standins import program

from pyplay.remote.module_utils.module import call

if TYPE_CHECKING:
    from collections.abc import Callable
    from pathlib import Path

    from tests.modules.conftest import RunModule

RC_SERVICE = """case $2 in
status) [ -e $STORE/$1.up ] && exit 0; exit 3;;
start) : > $STORE/$1.up;;
stop) rm $STORE/$1.up;;
restart|reload) [ -e $STORE/$1.up ];;
*) echo "unknown $2" >&2; exit 1;;
esac
"""
RC_UPDATE = """case $1 in
add) : > $STORE/etc/runlevels/$3/$2;;
delete) rm $STORE/etc/runlevels/$3/$2;;
*) exit 1;;
esac
"""
SERVICE = r"""case $2 in
rcvar) v=NO; [ -e $STORE/$1.rc ] && read v < $STORE/$1.rc; printf '# %s\n#\n%s_enable="%s"\n#   (default: "")\n' $1 $1 $v;;
onestatus) [ -e $STORE/$1.up ] && exit 0; echo "$1 is not running."; exit 1;;
onestart) : > $STORE/$1.up;;
onestop) rm $STORE/$1.up;;
onerestart|onereload) [ -e $STORE/$1.up ];;
*) echo "Cannot '$2' $1" >&2; exit 1;;
esac
"""
SYSRC = """name=${1%%_enable=*}; echo ${1#*=} > $STORE/$name.rc"""
FAMILIES: dict[str, tuple[list[str], dict[str, str], dict[str, list[str]]]] = {
    "openrc": (
        ["sbin/openrc", "etc/init.d/web", "etc/runlevels/default/"],
        {"rc-service": RC_SERVICE, "rc-update": RC_UPDATE},
        {
            "started": ["rc-service web start"],
            "restarted": ["rc-service web restart"],
            "reloaded": ["rc-service web reload"],
            "stopped": ["rc-service web stop"],
            "enabled": ["rc-update add web default"],
            "disabled": ["rc-update delete web default"],
        },
    ),
    "freebsd": (
        ["usr/local/etc/rc.d/web"],
        {"service": SERVICE, "sysrc": SYSRC},
        {
            "started": ["service web onestart"],
            "restarted": ["service web onerestart"],
            "reloaded": ["service web onereload"],
            "stopped": ["service web onestop"],
            "enabled": ["sysrc web_enable=YES"],
            "disabled": ["sysrc web_enable=NO"],
        },
    ),
}
STEPS: list[tuple[dict[str, Any], bool]] = [
    ({"enabled": True}, False),
    ({"state": "started"}, False),
    ({"state": "restarted"}, True),
    ({"state": "reloaded"}, True),
    ({"state": "stopped"}, False),
    ({"enabled": False}, False),
]


@pytest.fixture
def module(private_module: RunModule) -> RunModule:
    """Run every module of this file in a private system."""
    return private_module


@pytest.fixture
def host(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Callable[..., Path]:
    """Return a function that creates the files and programs of the private system."""
    (tmp_path / "bin").mkdir()
    monkeypatch.setenv("STORE", str(tmp_path))
    monkeypatch.setenv("PATH", f"{tmp_path}/bin:/bin")

    def build(present: list[str], programs: dict[str, str], system: str = "Linux") -> Path:
        for name in present:
            path = tmp_path / name
            path.parent.mkdir(parents=True, exist_ok=True)
            path.mkdir() if name.endswith("/") else path.touch()
        for name, text in programs.items():
            path = tmp_path / "bin" / name
            path.write_text(f'#!/bin/sh\necho {name} "$@" >> $STORE/log\n{text}')
            path.chmod(0o755)
        if system != "Linux":
            # Patched: Linux cannot report the name of another kernel.
            uname = os.uname
            monkeypatch.setattr(os, "uname", lambda: os.uname_result((system, *uname()[1:])))
        return tmp_path

    return build


@pytest.mark.long
@pytest.mark.parametrize("family", FAMILIES)
def test_the_life_cycle_of_a_service(module: RunModule, host: Callable[..., Path], family: str) -> None:
    present, programs, expected = FAMILIES[family]
    top = host(present, programs, "FreeBSD" if family == "freebsd" else "Linux")
    asks = ("rc-service web status", "service web rcvar", "service web onestatus")

    def changes(args: dict[str, Any], *, check: bool = False) -> tuple[bool, list[str]]:
        (top / "log").write_text("")
        result = module("service", check=check, name="web", **args)
        assert "failed" not in result, result
        return result["changed"], [line for line in (top / "log").read_text().splitlines() if line not in asks]

    for args, always in STEPS:
        key = args.get("state") or ("enabled" if args["enabled"] else "disabled")
        assert changes(args, check=True) == (True, [])
        assert changes(args) == (True, expected[key])
        if not always:
            assert changes(args) == (False, [])


@pytest.mark.parametrize(
    ("present", "system", "words"),
    [
        (["run/runit/"], "Linux", "community.general.runit"),
        (["run/s6/"], "Linux", "s6"),
        ([], "Linux", "/etc/init.d/web does not exist"),
        ([], "FreeBSD", "/usr/local/etc/rc.d"),
    ],
)
def test_a_service_that_is_missing(
    module: RunModule, host: Callable[..., Path], present: list[str], system: str, words: str
) -> None:
    host(present, {}, system)
    result = module("service", name="web", state="started")
    assert result["failed"] is True
    assert words in result["msg"]


ALPINE = "ID=alpine\nVERSION_ID=3.20.3\n"
NAMES: list[tuple[str, dict[str, str], str, str, str]] = [
    ("Alpine", {"etc/os-release": ALPINE, "etc/hostname": "old\n"}, "Linux", "etc/hostname", "new\n"),
    ("Debian", {"etc/os-release": "ID=debian\n", "etc/hostname": "old\n"}, "Linux", "etc/hostname", "new\n"),
    (
        "old RedHat",
        {"etc/os-release": "ID=centos\n", "etc/sysconfig/network": "NETWORKING=yes\nHOSTNAME=old\n"},
        "Linux",
        "etc/sysconfig/network",
        "NETWORKING=yes\nHOSTNAME=new\n",
    ),
    ("RedHat", {"etc/os-release": "ID=rocky\n", "etc/hostname": "old\n"}, "Linux", "etc/hostname", "new\n"),
    ("SUSE", {"etc/os-release": "ID=sles\n", "etc/HOSTNAME": "old\n"}, "Linux", "etc/HOSTNAME", "new\n"),
    (
        "Gentoo",
        {"etc/os-release": "ID=gentoo\nNAME=Gentoo\n", "etc/conf.d/hostname": '# mine\nhostname="old"\n'},
        "Linux",
        "etc/conf.d/hostname",
        '# mine\nhostname="new"\n',
    ),
    (
        "FreeBSD",
        {"etc/rc.conf": 'sshd_enable="YES"\nhostname="old"\n'},
        "FreeBSD",
        "etc/rc.conf",
        'sshd_enable="YES"\nhostname="new"\n',
    ),
    ("OpenBSD", {"etc/myname": "old\n"}, "OpenBSD", "etc/myname", "new\n"),
]


@pytest.mark.long
@pytest.mark.parametrize(("family", "given", "system", "kept", "text"), NAMES, ids=[row[0] for row in NAMES])
def test_where_a_host_keeps_its_name(
    load: Any, host: Callable[..., Path],
    family: str, given: dict[str, str], system: str, kept: str, text: str,
) -> None:  # fmt: skip
    top = host([], {}, system)
    for name, content in given.items():
        (top / name).parent.mkdir(parents=True, exist_ok=True)
        (top / name).write_text(content)
    hostname = load("hostname")

    def run(*, check: bool) -> tuple[bool, str, str]:
        result = call(hostname.run, hostname.OPTIONS, {"name": "new", "_ansible_check_mode": check}, "hostname")
        return result["changed"], (top / kept).read_text(), socket.gethostname()

    runs = in_private_system(top, ["/etc", "/run"], lambda: [run(check=check) for check in (True, False, False)])
    now = "old" if system == "Linux" else "new"
    assert runs == [(True, given[kept], "old"), (True, text, now), (False, text, now)], family


def test_a_host_with_systemd_asks_hostnamectl(module: RunModule, host: Callable[..., Path]) -> None:
    top = host(["run/systemd/system/"], {"hostnamectl": ""})
    assert module("hostname", name="new")["changed"] is True
    wanted = [f"hostnamectl --{kind} set-hostname new" for kind in ("pretty --static", "transient")]
    assert (top / "log").read_text().splitlines() == wanted


INIT_SCRIPT = """case $2 in
status) [ -e $STORE/$1.up ] && exit 0; exit 3;;
start) : > $STORE/$1.up;;
stop) mv $STORE/$1.up $STORE/$1.down; touch $STORE/$1.down;;
esac
"""


@pytest.fixture
def scripted(host: Callable[..., Path]) -> Callable[..., Path]:
    """Make a host with the init script `web`, which passes its arguments to the program `service`."""

    def build(*more: str, **programs: str) -> Path:
        top = host(["etc/init.d/web", *more], {"service": INIT_SCRIPT, **programs})
        (top / "etc/init.d/web").write_text('#!/bin/sh\nexec service web "$@"\n')
        (top / "etc/init.d/web").chmod(0o755)
        return top

    return build


def lines_of(top: Path) -> list[str]:
    """Return the logged calls of init scripts, except status queries."""
    lines = (top / "log").read_text().splitlines() if (top / "log").exists() else []
    return [line for line in lines if " status" not in line]


@pytest.mark.long
@pytest.mark.parametrize("name", ["service", "sysvinit"])
def test_a_pattern_in_the_process_list_shows_that_a_service_runs(
    module: RunModule, scripted: Callable[..., Path], name: str
) -> None:
    top = scripted()
    with subprocess.Popen([f"{top}/webd", "-s"], executable="/bin/sh", stdin=subprocess.PIPE):
        assert module(name, name="web", state="started", pattern=f"{top}/webd -s")["changed"] is False
    assert lines_of(top) == []
    assert module(name, name="web", state="started", pattern=f"{top}/webd -s")["changed"] is True
    assert lines_of(top) == ["service web start"]


@pytest.mark.long
@pytest.mark.parametrize(("name", "seconds"), [("service", 1), ("sysvinit", 2)])  # one more than the default
def test_a_restart_sleeps_between_stop_and_start(
    module: RunModule, scripted: Callable[..., Path], name: str, seconds: int
) -> None:
    top = scripted("web.up")
    assert module(name, name="web", state="restarted", sleep=seconds)["changed"] is True
    assert lines_of(top) == ["service web stop", "service web start"]
    assert (top / "web.up").stat().st_mtime - (top / "web.down").stat().st_mtime > seconds - 0.05


@pytest.mark.long
def test_arguments_for_a_script(module: RunModule, scripted: Callable[..., Path]) -> None:
    top = scripted()
    assert module("sysvinit", name="web", state="started", arguments="-a 'b'")["changed"] is True
    assert lines_of(top) == ["service web start -a b"]


def test_a_script_may_get_a_session_of_its_own(module: RunModule, scripted: Callable[..., Path]) -> None:
    top = scripted(setsid="")
    assert module("sysvinit", name="web", state="started", daemonize=True)["changed"] is True
    assert lines_of(top) == ["setsid /etc/init.d/web start"]


@pytest.mark.parametrize(("given", "level"), [({}, "default"), ({"runlevel": "boot"}, "boot")])
def test_the_runlevel_of_openrc(
    module: RunModule, host: Callable[..., Path], given: dict[str, Any], level: str
) -> None:
    present, programs, _ = FAMILIES["openrc"]
    top = host([*present, "etc/runlevels/boot/"], programs)
    assert module("service", name="web", enabled=True, **given)["changed"] is True
    assert lines_of(top) == [f"rc-update add web {level}"]


def test_openrc_reports_its_own_states_and_the_runlevels(load: Any, programs: Path) -> None:
    program(programs, "rc-status", r"printf ' web [  started 00:01:02 (0) ]\n old [  stopped  ]\n'")
    program(programs, "rc-update", r"printf ' web | boot default\n old |     \n'")
    facts = load("service_facts")
    services = call(lambda module: {"services": facts.openrc_services(module)}, facts.OPTIONS, {})["services"]
    assert services == {
        "web": {"name": "web", "state": "started", "source": "openrc", "runlevels": ["boot", "default"]},
        "old": {"name": "old", "state": "stopped", "source": "openrc", "runlevels": None},
    }

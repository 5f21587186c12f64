"""sysctl and systemd do not hide what their programs refuse. The programs are stand-ins that log their arguments."""

import os
from pathlib import Path

import pytest

READABLE = Path("/proc/sys/kernel/ostype")
LINUX = pytest.mark.skipif(not READABLE.exists(), reason="needs /proc/sys")


@pytest.fixture
def stand_in(tmp_path, monkeypatch):
    """Return a function that puts a program in PATH, and returns its log."""
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")

    def make(name, script):
        (tmp_path / name).write_text(f'#!/bin/sh\necho "$*" >> {tmp_path}/log\n{script}\n')
        (tmp_path / name).chmod(0o755)
        (tmp_path / "log").touch()
        return tmp_path / "log"

    return make


@LINUX
@pytest.mark.parametrize(
    ("error", "status", "options"),
    [
        ('sysctl: permission denied on key "k"', 1, {}),
        ('sysctl: permission denied on key "k"', 1, {"sysctl_set": True, "reload": False}),
        ('sysctl: setting key "k": Invalid argument', 0, {}),
    ],
)
def test_ignoreerrors_hides_no_refusal(module, stand_in, tmp_path, error, status, options):
    stand_in("sysctl", f"echo '{error}' >&2; exit {status}")
    for _ in range(2):
        result = module(
            "sysctl", name="kernel.ostype", value="x", sysctl_file=tmp_path / "conf", ignoreerrors=True, **options
        )
        assert result["failed"]
        assert error in result["msg"]


@LINUX
@pytest.mark.parametrize(
    ("name", "value", "options", "reloads"),
    [
        ("kernel.ostype", "Linux", {}, False),
        ("kernel.ostype", "other", {}, True),
        ("kernel.ostype", "other", {"reload": False}, False),
        ("never.there", "1", {}, True),
        ("never.there", "1", {"ignoreerrors": True}, True),
    ],
)
def test_the_file_is_loaded_if_the_kernel_differs(module, stand_in, tmp_path, name, value, options, reloads):
    log, conf = stand_in("sysctl", ""), tmp_path / "conf"
    conf.write_text(f"{name}={value}\n")
    assert module("sysctl", name=name, value=value, sysctl_file=conf, **options)["changed"] is reloads
    assert log.read_text() == (f"{'-e ' * ('ignoreerrors' in options)}-p {conf}\n" if reloads else "")


@pytest.mark.parametrize(
    ("options", "masks", "fails"),
    [
        ({"masked": True}, True, False),
        ({"masked": True, "state": "stopped", "enabled": False}, True, True),
        ({"masked": False}, False, False),
        ({"masked": False, "enabled": False}, False, True),
    ],
)
def test_a_missing_unit_can_be_masked_but_has_no_state(module, stand_in, options, masks, fails):
    log = stand_in("systemctl", "echo LoadState=not-found")
    result = module("systemd_service", name="ghost", **options)
    assert ("mask ghost.service" in log.read_text()) is masks
    assert result.get("msg", "").startswith("Could not find the requested service ghost:") is fails


@pytest.mark.parametrize("check", [False, True])
def test_starting_a_masked_unit_fails_only_in_a_real_run(module, stand_in, check):
    refusal = '[ "$1" != start ] || { echo Unit ghost.service is masked. >&2; exit 1; }'
    stand_in("systemctl", f"{refusal}; echo LoadState=masked; echo ActiveState=inactive")
    result = module("systemd_service", name="ghost", state="started", check=check)
    assert ("is masked" in result.get("msg", ""), result["changed"]) == (not check, check)


@pytest.mark.parametrize(
    ("options", "ending"),
    [
        ({"autoremove": True, "fail_on_autoremove": True}, "--force-confold autoremove"),
        ({"name": "ghost", "state": "fixed"}, "--fix-broken install ghost"),
    ],
)
def test_what_apt_get_is_asked(module, stand_in, options, ending):
    stand_in("dpkg-query", "")
    stand_in("apt-mark", "")
    stand_in("apt-cache", "printf 'ghost:\\n  Installed: (none)\\n  Candidate: 1\\n  Version table:\\n     1 500\\n'")
    log = stand_in("apt-get", "")
    assert not module("apt", **options).get("failed")
    assert f"{ending}\n" in log.read_text()


@LINUX
@pytest.mark.parametrize("point", ["new/cache", "old"])
def test_a_failed_mount_leaves_neither_line_nor_directory(module, stand_in, tmp_path, point):
    stand_in("mount", "exit 32")
    (tmp_path / "old").mkdir()
    fstab, text = tmp_path / "fstab", f"tmpfs {tmp_path}/old tmpfs size=1m 0 0\n"
    fstab.write_text(text)
    options = {"src": "tmpfs", "fstype": "tmpfs", "opts": "sise=2m", "fstab": fstab}
    assert module("mount", path=tmp_path / point, state="mounted", **options)["msg"].startswith("Error mounting")
    assert (fstab.read_text(), (tmp_path / "new").exists(), (tmp_path / "old").exists()) == (text, False, True)


def test_a_command_with_too_much_output_runs_to_its_end(module, tmp_path, monkeypatch):
    monkeypatch.setattr("pyplay.remote.module_utils.commands.MAX_OUTPUT", 1000)  # the real limit would take seconds
    result = module("shell", cmd=f"head -c 1000000 /dev/zero && touch {tmp_path}/done")
    assert ("redirect it to a file" in result["msg"], result["rc"], (tmp_path / "done").exists()) == (True, 0, True)

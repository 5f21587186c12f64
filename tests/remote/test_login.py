"""When the Runner runs the shell's start-up files again, and what it then notices."""

import os
import pwd
import sys
from pathlib import Path

import pytest

from pyplay.remote.login import Login, own_shell

LOCKS = "touch ~/shims/.lock; rm ~/shims/.lock"


@pytest.fixture
def home(tmp_path, monkeypatch) -> Path:
    directory = tmp_path / "home"
    (directory / "shims").mkdir(parents=True)
    (directory / "data").mkdir()
    (directory / "data/value").write_text("1")
    for name in ("HOME", "PWD"):
        monkeypatch.setenv(name, str(directory))
    monkeypatch.setenv("PATH", "/usr/bin:/bin")
    monkeypatch.chdir(directory)
    return directory


def log_in(home: Path, program: str, line: str = "") -> Login:
    """Return a login whose profile exports the output of `program`. Its shell reads no file of this machine."""
    scripts = {
        "shims/init": f"echo >>~/data/starts; {program}",
        "sh": f"set -x; PATH=~/shims:$PATH; export VALUE=$(init); {line}",
    }
    for name, text in scripts.items():
        (home / name).write_text(f"#!/bin/sh\n{text}\n")
        (home / name).chmod(0o755)
    login = Login(become=False, shell=str(home / "sh"), profile=False)
    assert not login.has_changed(0)
    return login


def starts(home: Path) -> int:
    return len((home / "data/starts").read_text())


@pytest.mark.parametrize(
    ("program", "line", "most"), [(LOCKS, "", 2), ("", "touch ~/seen", 3), ("mktemp ~/shims/XXXXXX >/dev/null", "", 3)]
)
def test_what_a_profile_writes_is_no_reason_to_run_it_again(home, program, line, most) -> None:
    login = log_in(home, program, line)
    assert not any(login.has_changed(1) for _ in range(20))
    assert starts(home) <= most


@pytest.mark.long
def test_logins_that_share_a_home_leave_each_other_alone(home) -> None:
    logins = [log_in(home, LOCKS), log_in(home, LOCKS)]
    assert not any(login.has_changed(1) for login in logins * 10)
    assert starts(home) == 4


@pytest.mark.long
@pytest.mark.parametrize("name", ["init", "cat"])
def test_an_unreported_new_program_is_noticed_beside_a_lock(home, name) -> None:
    login = log_in(home, f"{LOCKS}; cat ~/data/value")
    assert not any(login.has_changed(changes) for changes in (1, 2, 2))
    (home / "data/new").write_text("#!/bin/sh\necho 2\n")
    (home / "data/new").chmod(0o755)
    (home / "data/new").rename(home / "shims" / name)
    assert login.has_changed(2)


@pytest.mark.long
def test_a_change_during_a_trace_is_noticed(home) -> None:
    (home / "env").touch()
    login = log_in(home, "", ". ~/env; set +x; . ~/data/value 2>/dev/null")
    (home / "data/value").write_text("echo A=1 >~/env")
    assert [login.has_changed(1), login.has_changed(1)] == [False, True]


def test_a_trace_waits_for_a_call_that_can_see_it(home) -> None:
    login = log_in(home, "cat ~/data/value")
    (home / "data/value").write_text("2")
    assert not any(login.has_changed(changes, sees_shell=False) for changes in range(5))
    assert starts(home) == 1
    assert login.has_changed(4)


def test_a_profile_that_exports_another_shell_does_not_get_it_started(monkeypatch) -> None:
    monkeypatch.setenv("SHELL", "/opt/other")
    assert own_shell(become=False) == pwd.getpwuid(os.getuid()).pw_shell


def test_a_file_that_no_trace_shows_is_noticed_after_a_change(home) -> None:
    (home / "bash").write_text('#!/bin/bash\nshift; exec /bin/bash --norc -xc "export VALUE=\\$(<~/data/value); $1"\n')
    (home / "bash").chmod(0o755)
    login = Login(become=False, shell=str(home / "bash"), profile=False)
    assert not login.has_changed(0)
    (home / "data/value").write_text("2")
    assert login.has_changed(1)


@pytest.mark.skipif(sys.platform != "linux", reason="only an ELF file is known to be Python itself")
def test_a_real_python_is_not_started_until_another_comes_first_in_the_path(home, monkeypatch) -> None:
    (home / "data/python3").symlink_to(sys.executable)
    monkeypatch.setenv("PATH", f"{home}/shims:{home}/data")
    login = Login(become=False, shell=None, profile=False, launcher=["python3", "echo >>~/data/starts"])
    assert not any(login.has_changed(changes) for changes in range(3))
    assert not (home / "data/starts").exists()
    (home / "shims/python3").symlink_to(sys.executable)
    assert login.has_changed(3)
